// Loads a component's code when it is first shown. React's `lazy` is not used: Suspense holds the component back for 300 ms, and then draws
// it at a priority that every new reading interrupts, so a slow machine may never show it.

import type { ComponentType, ReactNode } from 'react';
import { discardAs } from '../shared/errors/discard.ts';
import { useAnswer } from './rpc/use-answer.ts';

/** `preload` fetches the code beforehand. If that fails, it is tried again when the component is shown. */
export function lazyComponent<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  placeholder?: ReactNode,
): ComponentType<Props> & { readonly preload: () => void } {
  let known: ComponentType<Props> | undefined;
  const loadOnce = async (): Promise<ComponentType<Props>> => (known ??= await load());
  function OnDemand(props: Props) {
    const { data: Loaded = known, error } = useAnswer('', loadOnce);
    // An error boundary offers a reload, which a page needs once its console has been upgraded.
    if (error) throw error;
    return Loaded ? <Loaded {...props} /> : placeholder;
  }
  return Object.assign(OnDemand, { preload: () => void loadOnce().catch(discardAs('optional')) });
}
