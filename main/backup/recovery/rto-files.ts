// A connection's RTO and the timings of its restores. They lie in its stores, so that they hold for whichever console saves or restores.
// They name no data, and no restore needs them.

import { z } from 'zod';
import { joinRestoreTimings, withRestoreTiming, type RestoreTiming } from '../../../shared/backups/rto/restore-time.ts';
import type { Clock } from '../../../shared/clock.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import { appError } from '../../kit/app-error.ts';
import { withTimeout } from '../../kit/within-time.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';
import { fileStemsOf, ownFileStem } from '../ownership/owned-files.ts';
import { nullIfUnmounted } from '../set/errors.ts';
import {
  changeJoinedFiles,
  readJoinedFiles,
  RECORDS_FOLDER,
  type JoinedFiles,
  type JoinedValue,
} from '../stores/joined/joined-files.ts';
import type { BackupSetStore } from '../stores/set-store.ts';
import { inFirstWorkingStore } from '../stores/store-answers.ts';

/** The first store may be the one that is lost, while a restore reads another. */
const WAIT_MS = 2000;
const MAX_FILE_BYTES = 64 * 1024;

const Objective = z.object({ objectiveMs: z.number().positive().nullable() });
const Timings = z.object({
  timings: z
    .array(
      z.object({
        step: z.string(),
        work: z.number().positive(),
        tookMs: z.number().min(0),
        atMs: z.number(),
        isStandalone: z.boolean().optional(),
      }),
    )
    .readonly(),
});

type Kind<Value extends object> = Pick<JoinedFiles<Value>, 'schema' | 'join'> & { readonly name: string };

const OBJECTIVE: Kind<z.infer<typeof Objective>> = {
  name: 'rto-objective',
  schema: Objective,
  // Of two that were set at the same time, the stricter one counts.
  join: (a, b) => ((a.objectiveMs ?? Infinity) <= (b.objectiveMs ?? Infinity) ? a : b),
};

const TIMINGS: Kind<{ readonly timings: readonly RestoreTiming[] }> = {
  name: 'rto-timings',
  schema: Timings,
  join: (a, b) => ({ timings: joinRestoreTimings(a.timings, b.timings) }),
};

function filesOf<Value extends object>({ schema, join }: Kind<Value>, stem: string): JoinedFiles<Value> {
  return { folder: RECORDS_FOLDER, stem, firstFile: `${stem}.json`, maxBytes: MAX_FILE_BYTES, schema, join };
}

/** Reads the first store that answers. */
function read<Value extends object>(
  backups: BackupSetCatalogue,
  kind: Kind<Value>,
  source: string,
): Promise<JoinedValue<Value> | null> {
  return inFirstWorkingStore(backups, async ({ objects }) => {
    const listed = await objects.files(RECORDS_FOLDER);
    for await (const { stem } of fileStemsOf(backups, kind.name, source)) {
      const found = await readJoinedFiles(objects, filesOf(kind, stem), listed);
      if (found.value || found.unread.length > 0) return found;
    }
    return null;
  }).catch(nullIfUnmounted);
}

/** Throws `damaged`: an RTO must not lapse unnoticed. */
export async function readRtoTarget(backups: BackupSetCatalogue, profileId: string): Promise<number | null> {
  const { value, unread: [name] = [] } = (await read(backups, OBJECTIVE, profileId)) ?? {};
  if (name !== undefined) throw appError('damaged', 'continuous.rto-damaged', { name });
  return value?.objectiveMs ?? null;
}

function writeObjective(backups: BackupSetCatalogue, profileId: string, objectiveMs: number | null, storeId: string) {
  return backups.reach(storeId, async ({ objects }) => {
    const files = filesOf(OBJECTIVE, await ownFileStem(backups, OBJECTIVE.name, profileId));
    await changeJoinedFiles(objects, files, () => ({ objectiveMs }));
  });
}

/** The first store must take it, because its files count whenever they can be read. */
export async function writeRtoTarget(
  backups: BackupSetCatalogue,
  profileId: string,
  objectiveMs: number | null,
): Promise<void> {
  await writeObjective(backups, profileId, objectiveMs, backups.storeIds[0]!);
  await copyRtoTarget(backups, profileId, objectiveMs);
}

/** Gives it to the other stores. False if one of them has failed. */
export async function copyRtoTarget(
  backups: BackupSetCatalogue,
  profileId: string,
  objectiveMs: number | null,
): Promise<boolean> {
  const writes = backups.storeIds.slice(1).map((storeId) => writeObjective(backups, profileId, objectiveMs, storeId));
  return (await Promise.allSettled(writes)).every(({ status }) => status === 'fulfilled');
}

/** A damaged file counts as none, because the next restore replaces it. */
export async function readRestoreTimings(
  backups: BackupSetCatalogue,
  profileId: string,
): Promise<readonly RestoreTiming[]> {
  return (await read(backups, TIMINGS, profileId))?.value?.timings ?? [];
}

export async function addRestoreTiming(
  backups: BackupSetCatalogue,
  profileId: string,
  timing: RestoreTiming,
): Promise<void> {
  // A new store, or a new deployment, starts with the timings that have counted so far.
  const known = await readRestoreTimings(backups, profileId);
  const write = async ({ objects }: BackupSetStore): Promise<void> => {
    // Writing would create the folder of a store whose disk is not mounted.
    if (!objects.isRemote && (await objects.folders()).length === 0) return;
    const files = filesOf(TIMINGS, await ownFileStem(backups, TIMINGS.name, profileId));
    await changeJoinedFiles(objects, files, (before) => ({
      timings: withRestoreTiming(joinRestoreTimings(known, before?.timings ?? []), timing),
    }));
  };
  await Promise.allSettled(backups.storeIds.map((storeId) => backups.reach(storeId, write)));
}

/** Null if the work fails or is late. Timings never fail a restore or its plan, and hold neither up for long. */
export function nullOnErrorOrTimeout<Result>(work: Promise<Result>, clock: Clock): Promise<Result | null> {
  return withTimeout(work, { clock, timeoutMs: WAIT_MS }).catch(discardAs('unknown', null));
}
