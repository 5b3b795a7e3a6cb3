// A button that opens a short list of actions, and how everything looks that one chooses from with arrows.

import { useState, type ReactNode } from 'react';
import { Menu, MenuItem, MenuTrigger, Popover } from 'react-aria-components';
import { ChevronDown, Hourglass } from 'lucide-react';
import { Button } from './Button.tsx';

export const MENU_CLASSES = {
  popover: 'border border-line-strong rounded-panel bg-panel shadow-raised',
  /** The list as a whole is no choice yet: no ring around all of it. */
  list: 'max-h-[60vh] p-6 overflow-auto focus-visible:outline-none',
  header: 'px-10 pt-6 pb-4 text-muted text-[11px] font-semibold',
  item: 'row gap-10 px-10 py-7 rounded-small cursor-pointer outline-none data-focused:bg-hover',
  separator: 'h-1 my-6 bg-line',
};

export interface MenuAction {
  readonly id: string;
  readonly label: string;
  readonly icon?: ReactNode;
  /** While a promise that it returns is open, the button shows that. */
  readonly onAction: () => unknown;
}

export interface MenuButtonProps {
  readonly label: string;
  readonly actions: readonly MenuAction[];
  /** Shown instead of the label, which is read aloud. */
  readonly icon?: ReactNode;
}

export function MenuButton({ label, actions, icon }: MenuButtonProps) {
  const [open, setOpen] = useState(0);
  const act = (id: unknown): void => {
    const work = actions.find((each) => each.id === id)?.onAction();
    if (!(work instanceof Promise)) return;
    setOpen((count) => count + 1);
    void work.finally(() => setOpen((count) => count - 1));
  };
  return (
    <MenuTrigger>
      {icon === undefined ? (
        <Button isPending={open > 0}>
          {label}
          {open > 0 ? <Hourglass size={13} aria-hidden /> : <ChevronDown size={13} aria-hidden />}
        </Button>
      ) : (
        <Button kind="quiet" icon aria-label={label}>
          {icon}
        </Button>
      )}
      <Popover className={`${MENU_CLASSES.popover} min-w-200`} placement="bottom end">
        <Menu className={MENU_CLASSES.list} onAction={act}>
          {actions.map((action) => (
            <MenuItem
              key={action.id}
              id={action.id}
              textValue={action.label}
              className={`${MENU_CLASSES.item} [&_svg]:text-muted`}
            >
              {action.icon}
              {action.label}
            </MenuItem>
          ))}
        </Menu>
      </Popover>
    </MenuTrigger>
  );
}
