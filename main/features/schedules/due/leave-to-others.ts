// A console that lacks the passwords of a connection could only fail its schedules. So it leaves them for a while to whoever has them: the
// system's own timer, another console, or the person who is about to type them.

import type { Clock } from '../../../../shared/clock.ts';
import type { Schedule } from '../../../../shared/model/schedule.ts';

/** After this it takes them all the same: a failure with its reason is better than silence. */
const LONGEST_MS: Readonly<Record<Schedule['missed'], number>> = {
  'catch-up': 10 * 60_000,
  skip: 60_000, // later it would count as missed, not as failed
};

/** `isDue`: now, and nobody has taken it. Asked only where passwords are missing. */
export function createScheduleDeferral(
  clock: Clock,
  hasPasswords: (profileId: string) => boolean,
): (schedule: Schedule, isDue: () => Promise<boolean>) => Promise<boolean> {
  /** By schedule, when one was first left. */
  const since = new Map<string, number>();
  return async ({ id, profileId, missed }, isDue) => {
    if (hasPasswords(profileId) || !(await isDue())) {
      since.delete(id);
      return false;
    }
    const first = since.get(id) ?? clock.now();
    since.set(id, first);
    return clock.now() - first < LONGEST_MS[missed];
  };
}
