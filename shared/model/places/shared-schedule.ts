// The schedules of other consoles. They are only listed: this console never runs one.

import type { Language } from '../../text.ts';
import type { ScheduleDraft } from '../schedule.ts';
import type { TeamConsole } from '../team.ts';

export interface SharedSchedule extends Omit<ScheduleDraft, 'missed' | 'notify'> {
  /** Only its own console knows it by this id. `profileId` is this console's id for the connection. */
  readonly id: string;
  readonly console: TeamConsole;
  readonly inWords: Readonly<Record<Language, string>>;
}

type Work = Pick<ScheduleDraft, 'profileId' | 'runbookId' | 'parameters' | 'enabled'>;

/** A console adds these to a schedule when it saves it. */
const ADDED_PARAMETERS: readonly string[] = ['applications', 'silent'];

function doSameWork(a: Work, b: Work): boolean {
  if (a.runbookId === 'backup.take') {
    const kinds = [a, b].map(({ parameters }) => parameters['what'] || 'all');
    return kinds[0] === kinds[1] || kinds.includes('all');
  }
  // Each connection's retention deletes only the backups that it took.
  if (a.runbookId === 'backup.retain') return false;
  return Object.keys({ ...a.parameters, ...b.parameters }).every(
    (name) => ADDED_PARAMETERS.includes(name) || a.parameters[name] === b.parameters[name],
  );
}

/** The schedule of another console that does the same work, at whatever times. */
export function findDuplicateSchedule(draft: Work, others: readonly SharedSchedule[]): SharedSchedule | undefined {
  return others.find(
    (other) =>
      draft.enabled &&
      other.enabled &&
      other.profileId === draft.profileId &&
      other.runbookId === draft.runbookId &&
      doSameWork(draft, other),
  );
}
