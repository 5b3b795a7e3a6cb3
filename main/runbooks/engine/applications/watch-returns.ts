// Surrounds a run that makes clients reconnect: it notes the applications before the first change, and waits for them after the last step.

import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { applicationNotesKey } from '../../../../shared/model/runs/conclusion.ts';
import { wordingToText } from '../../../../shared/text.ts';
import type { RunExecutionContext } from '../step-context.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import {
  describeAbsences,
  findAbsences,
  unreadClientsWords,
  waitingWords,
  type Absence,
  type ClientReading,
} from './returns.ts';

export interface ReturnWatch {
  /** Call it before each step that may change something. */
  before(): Promise<void>;
  /** An application that is known to be absent leaves the run incomplete. Any other is only named. */
  finish(): Promise<void>;
}

type Area = 'redis' | 'mongo';

/** The usual drivers reconnect within a few seconds, and workers that poll do so about every five. */
const PATIENCE_MS = 10_000;
const LOOK_EVERY_MS = { first: 50, last: 500 } as const;
/** A console that resumes the run compares with the same clients. */
const CLIENTS_BEFORE = 'clients-before';

/** Begins to read at once, beside the run's first checks. */
export function watchReturns({ runbook, view, observer, write, signal, steps }: RunExecutionContext): ReturnWatch {
  const { data, records, begun } = view.record();
  if (!runbook.intends?.(data).includes('reconnects-clients'))
    return { before: async () => {}, finish: async () => {} };
  const areas = runbookTargetAreas(runbook, data).filter((area): area is Area => Boolean(observer[area as Area]));
  const { clock } = observer;

  async function read(area: Area): Promise<ClientReading> {
    const { readMongoClients, readRedisClients } = await import('./clients.ts');
    try {
      return await (area === 'redis' ? readRedisClients : readMongoClients)({ ...observer, signal });
    } catch (error) {
      if (!(error instanceof AppError) && !signal.aborted) throw error;
      return { clients: [], isWhole: false };
    }
  }

  const known = records[CLIENTS_BEFORE] as readonly ClientReading[] | undefined;
  const reading = known || begun.length > 0 ? Promise.resolve(known ?? []) : Promise.all(areas.map(read));
  reading.catch(discardAs('reported')); // `before` throws it
  let recording: Promise<void> | undefined;

  async function waitIn(area: Area, before: ClientReading | undefined) {
    if (!before?.clients.length) return { absences: [], isWhole: true };
    const [after, untilMs] = [[] as ClientReading[], clock.now() + PATIENCE_MS];
    for (let pauseMs: number = LOOK_EVERY_MS.first; ; pauseMs = Math.min(LOOK_EVERY_MS.last, 1.5 * pauseMs)) {
      after.push(await read(area));
      const absences = findAbsences(before, after);
      // An idle client connects when it is next used, which may be in an hour.
      const awaited = absences.filter(({ kind }) => kind !== 'idle');
      const isWhole = after.at(-1)!.isWhole && !signal.aborted;
      if (awaited.length === 0 || clock.now() >= untilMs || signal.aborted) return { absences, isWhole };
      view.note(steps.at(-1)!.id, wordingToText(waitingWords(awaited)));
      await clock.sleep(pauseMs, signal).catch(discardAs('wait-ended'));
    }
  }

  return {
    before: () =>
      (recording ??= reading.then(async (before) => {
        if (!known && before.some(({ clients }) => clients.length > 0))
          await write({ type: 'record', name: CLIENTS_BEFORE, data: before });
      })),
    async finish() {
      const before = await reading;
      const found = await Promise.all(areas.map((area, index) => waitIn(area, before[index])));
      const absences: readonly Absence[] = found.flatMap((each) => each.absences);
      const isUnread = found.some((each) => each.absences.length > 0 && !each.isWhole);
      const { certain = [], doubtful = [] } = Object.groupBy(absences, ({ isCertain }) =>
        isCertain && !signal.aborted ? 'certain' : 'doubtful',
      );
      for (const [index, line] of describeAbsences(certain).entries())
        await write({ type: 'missing', name: `applications-absent-${index}`, what: wordingToText(line) });
      const notes = [...describeAbsences(doubtful), ...(isUnread ? [unreadClientsWords()] : [])];
      if (notes.length > 0) await write({ type: 'record', name: applicationNotesKey('absent'), data: notes });
    },
  };
}
