// A button that asks something of the engine. It is pending until the engine has answered, and a refusal becomes a toast.

import { useState } from 'react';
import { Button, type ButtonProps } from './Button.tsx';
import { showErrorToast } from './toasts.ts';

/** For a panel with a button beside its title, where words are muted: a muted button looks disabled. */
export const PANEL_HEADER_BUTTON_CLASS = '[&>header_button]:text-text';

export function AsyncActionButton({ act, ...props }: ButtonProps & { readonly act: () => Promise<unknown> }) {
  const [isPending, setIsPending] = useState(false);
  const press = (): void => {
    setIsPending(true);
    void act()
      .catch(showErrorToast)
      .finally(() => setIsPending(false));
  };
  return <Button {...props} isPending={isPending} onPress={press} />;
}
