// A run notes in the store when it deletes or overwrites data, and where. The timeline of every console then shows those writes as that run's.

import { hash } from 'node:crypto';
import { z } from 'zod';
import type { Clock } from '../../../shared/clock.ts';
import type { DataLossEvent } from '../../../shared/model/timeline.ts';
import type { BackupCatalogue } from '../catalogue.ts';
import type { NamedEvent } from '../revert/ledger/saved-events.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { inRecognisedStore } from '../stores/store-answers.ts';

const FOLDER = 'changes';
const SLICE_FOLDERS = ['oplog', 'redis-stream'];
const KEPT_NOTES = 500;
const MAX_NOTE_BYTES = 2 ** 20;
/** A write reaches the log a little after the run has sent it, and clocks differ. */
const CLOCK_SLACK_MS = 2000;

/** No other run sends a flush, whichever keys it changes. */
const FLUSHING_RUNBOOK = 'redis.command';
/** It names the collections that it writes to, and never drops one. */
const NEVER_DROPPING_RUNBOOK = 'backup.revert';

/** The patterns of the collections and keys that a run changes. */
export type DataChangeScope = Readonly<Record<DataLossEvent['database'], readonly string[]>>;

/** An encrypted store shows no names, so a note has the hash of what precedes a pattern's first wildcard. `length` is absent for a whole name. */
const Names = z.array(z.object({ hash: z.string(), length: z.number().optional() }));
const Note = z.object({ runId: z.string(), runbookId: z.string(), operator: z.string(), mongo: Names, redis: Names });
export type DataChangeNote = z.infer<typeof Note> & Period;
type Run = NonNullable<DataLossEvent['run']>;

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

const digest = (runId: string, name: string): string => hash('sha256', `${runId} ${name}`).slice(0, 16);

export function hashedNames(runId: string, patterns: readonly string[]): z.infer<typeof Names> {
  return patterns.map((pattern) => {
    const length = pattern.search(/[*?[\\]/);
    return length < 0 ? { hash: digest(runId, pattern) } : { hash: digest(runId, pattern.slice(0, length)), length };
  });
}

/** Returns the function that saves the note with a new end. A store without continuous backup has no timeline, and gets no note. */
export function noteDataChange(
  backups: BackupCatalogue,
  run: Run,
  scope: DataChangeScope,
  clock: Clock,
): (toMs: number) => Promise<unknown> {
  const fromMs = Math.floor(clock.now());
  const note = { ...run, mongo: hashedNames(run.runId, scope.mongo), redis: hashedNames(run.runId, scope.redis) };
  const saveIn = async (objects: ObjectStore, toMs: number): Promise<void> => {
    if (!(await objects.folders()).some((name) => SLICE_FOLDERS.includes(name))) return;
    const folder = `${FOLDER}/${(await (await backups.deployment()).recentIdentity()).id}`;
    const name = `${fromMs}-${Math.ceil(toMs)}.${run.runId}`;
    await objects.put(`${folder}/${name}`, JSON.stringify(note));
    const others = [...(await objects.folder(folder).sizes()).keys()].filter((each) => each !== name).sort();
    const isReplaced = (each: string): boolean => each.startsWith(`${fromMs}-`) && each.endsWith(`.${run.runId}`);
    for (const each of new Set([...others.filter(isReplaced), ...others.slice(0, -KEPT_NOTES)]))
      await objects.folder(folder).remove(each);
  };
  return (toMs) =>
    Promise.allSettled(
      backups.storeIds.map((id) => inRecognisedStore(backups, id, ({ objects }) => saveIn(objects, toMs))),
    );
}

const covers = (note: Period, writes: Period): boolean =>
  writes.fromMs >= note.fromMs - CLOCK_SLACK_MS && writes.toMs <= note.toMs + CLOCK_SLACK_MS;

const overlaps = ({ fromMs, toMs }: Period, event: DataLossEvent): boolean =>
  event.atMs <= toMs + CLOCK_SLACK_MS && event.toMs >= fromMs - CLOCK_SLACK_MS;

/** The notes of the runs that were at work during these events. Without its note, an event counts as a client's. */
export async function readDataChangeNotes(
  backups: BackupCatalogue,
  profileId: string,
  events: readonly DataLossEvent[],
): Promise<readonly DataChangeNote[]> {
  const notes = new Map<string, DataChangeNote>();
  const readFrom = async (objects: ObjectStore, folder: string): Promise<void> => {
    for (const name of (await objects.folder(folder).sizes()).keys()) {
      const [fromMs = NaN, toMs = NaN] = name.split(/[-.]/).map(Number);
      if (notes.has(name) || !events.some((event) => overlaps({ fromMs, toMs }, event))) continue;
      const note = Note.safeParse(JSON.parse(String(await objects.get(`${folder}/${name}`, MAX_NOTE_BYTES))));
      if (note.success) notes.set(name, { ...note.data, fromMs, toMs });
    }
  };
  for await (const owner of (await backups.deployment()).fileOwnersOf(profileId))
    if (owner !== null)
      await Promise.allSettled(
        backups.storeIds.map((id) =>
          inRecognisedStore(backups, id, ({ objects }) => readFrom(objects, `${FOLDER}/${owner}`)),
        ),
      );
  return [...notes.values()];
}

/** The run that sent the writes of the event. The keys that expire later because of those writes are that run's too. */
export function runThatWrote(notes: readonly DataChangeNote[], event: NamedEvent): Run | undefined {
  const { database, kind, atMs, toMs, burst } = event;
  const found = notes.find((note) => {
    const has = (name: string): boolean =>
      note[database].some((each) => each.hash === digest(note.runId, name.slice(0, each.length)));
    // The pattern of a run may select only a part of a family.
    const isOwn = (name: string): boolean => has(name) || (burst?.examples.get(name)?.every(has) ?? false);
    return (
      covers(note, burst ?? { fromMs: atMs, toMs }) &&
      (!kind.startsWith('flush') || note.runbookId === FLUSHING_RUNBOOK) &&
      (!kind.startsWith('drop') || note.runbookId !== NEVER_DROPPING_RUNBOOK) &&
      (event.collections ?? event.families ?? ['']).every(isOwn)
    );
  });
  return found && { runId: found.runId, runbookId: found.runbookId, operator: found.operator };
}

/** Whether a run may have made this event, whose names are not read yet. */
export function isDuringRun(notes: readonly DataChangeNote[], event: DataLossEvent): boolean {
  return notes.some((note) => note[event.database].length > 0 && overlaps(note, event));
}
