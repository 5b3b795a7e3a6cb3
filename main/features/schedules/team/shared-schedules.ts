// Tells the other consoles of this one's schedules, and reads theirs. What is read here never reaches the scheduler.

import { z } from 'zod';
import { discard } from '../../../../shared/errors/discard.ts';
import { withoutPasswords } from '../../../../shared/input/passwords.ts';
import { Schedule, type ScheduleDraft } from '../../../../shared/model/schedule.ts';
import type { SharedSchedule } from '../../../../shared/model/places/shared-schedule.ts';
import { machineName } from '../../../kit/platform/process-table.ts';
import { findRunbookInfo } from '../../../runbooks/engine/runbook.ts';
import type { SchedulesServices } from '../services.ts';
import { cronInWords } from '../times/cron-in-words.ts';
import { validateCronSchedule } from '../times/due-times.ts';
import { requireNoDuplicateSchedule } from './require-no-duplicate.ts';

const { id, name, runbookId, parameters, cron, timeZone, enabled } = Schedule.shape;
const PostedSchedule = z.object({ id, name, runbookId, parameters, cron, timeZone, enabled });
/** Each line has all schedules of one connection, so the newest one counts. */
const Line = z.object({ schedules: z.array(z.unknown()).max(1000) });

export interface SharedSchedules {
  /** Posts the schedules of each connection that has or had some, unless they are as last posted. */
  post(): Promise<void>;
  list(): readonly SharedSchedule[];
  /** Throws `conflict`. */
  requireNoDuplicate(draft: ScheduleDraft): void;
}

/** `own`: this console's schedules now. `atStart`: those that it had before this process changed any. */
export function createSharedSchedules(
  { team, library }: Pick<SchedulesServices, 'team' | 'library'>,
  own: () => readonly Schedule[],
  atStart: readonly Schedule[],
): SharedSchedules {
  const profileIds = new Set(atStart.map(({ profileId }) => profileId));
  const posted = new Map<string, string>();

  function toPosted(schedule: Schedule): z.infer<typeof PostedSchedule> {
    // The file may have been edited by hand, and only the runbook knows which parameter may hold a password.
    const fields = findRunbookInfo(library, schedule.runbookId)?.fields;
    return PostedSchedule.parse({
      ...schedule,
      parameters: fields ? withoutPasswords(fields, schedule.parameters) : {},
    });
  }

  const shared: SharedSchedules = {
    requireNoDuplicate: (draft) => requireNoDuplicateSchedule(draft, shared.list()),
    async post() {
      for (const { profileId } of own()) profileIds.add(profileId);
      for (const profileId of profileIds) {
        const schedules = own().filter((each) => each.profileId === profileId);
        const now = JSON.stringify(schedules);
        if (posted.get(profileId) === now || !team.isShared(profileId)) continue;
        posted.set(profileId, now);
        await team.post('schedules', profileId, profileId, JSON.stringify({ schedules: schedules.map(toPosted) }));
      }
    },
    list() {
      const logs = [...team.names('schedules').keys()].flatMap((log) => team.logs('schedules', log));
      const all = logs.flatMap(({ profileId, console, lines }) =>
        schedulesIn(lines.at(-1) ?? '').map((schedule) => ({ ...schedule, profileId, console })),
      );
      // A timer with a data folder of its own, and this console before it got a new key, post the same schedules.
      const isOwn = (other: SharedSchedule): boolean =>
        other.console.machine === machineName() && own().some((each) => each.id === other.id);
      return all.filter((other) => !isOwn(other));
    },
  };
  return shared;
}

/** What a damaged line or a newer version says is left out. */
function schedulesIn(line: string) {
  const orNone = <Result>(read: () => Result[]): Result[] => {
    try {
      return read();
    } catch (error) {
      discard('invalid', error);
      return [];
    }
  };
  return orNone(() => Line.parse(JSON.parse(line)).schedules).flatMap((each) =>
    orNone(() => {
      const schedule = PostedSchedule.parse(each);
      validateCronSchedule(schedule);
      return [{ ...schedule, inWords: cronInWords(schedule.cron) }];
    }),
  );
}
