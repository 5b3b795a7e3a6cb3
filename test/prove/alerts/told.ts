// A console that records and watches, and what it told people of its servers.

import type { AlertNotice } from '../../../shared/model/alerting/notification.ts';
import type { TestConsole } from '../../fixtures/console.ts';

export interface Told {
  /** Oldest first; ends with `began`, `worse`, `still` or `over`. */
  all(): readonly AlertNotice[];
  stop(): void;
}

/** Alerts of the desktop, which every console with a page has. */
export function listen({ app }: TestConsole): Told {
  const heard = new Map<string, AlertNotice>();
  const stop = app.watch(
    'notifications.watch',
    {},
    { onState: ({ alerts }) => Object.values(alerts).forEach((alert) => heard.set(alert.id, alert)) },
  );
  return { all: () => [...heard.values()].sort((a, b) => a.atMs - b.atMs), stop };
}

export const whatOf = ({ id }: AlertNotice): string => id.split(' ').at(-1)!;
