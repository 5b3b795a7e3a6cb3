// Loads a component's code when it is first shown. With React's `lazy`, Suspense would hold its first appearance back for 300 ms.

import type { ComponentType } from 'react';
import { ErrorState } from '../../components/States.tsx';
import { useAnswer } from '../../rpc/use-answer.ts';

export function onDemand<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  return function OnDemand(props: Props) {
    const { data: Loaded, error, ask } = useAnswer('', load);
    if (error) return <ErrorState error={error} onRetry={ask} />;
    return Loaded && <Loaded {...props} />;
  };
}
