// A connection's RTO and the timings of its restores. They lie in its first store, so that they hold for whichever console saves or restores.
// They name no data, and no restore needs them.

import { z } from 'zod';
import { withRestoreTiming, type RestoreTiming } from '../../../shared/backups/rto/restore-time.ts';
import type { Clock } from '../../../shared/clock.ts';
import { appError } from '../../kit/app-error.ts';
import { withTimeout } from '../../kit/within-time.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';

export const RTO_FILE_PREFIX = 'rto-';
const LARGEST_FILE_BYTES = 64 * 1024;
/** The first store may be the one that is lost, while a restore reads another. */
const WAIT_MS = 2000;

const Objective = z.object({ objectiveMs: z.number().positive().nullable() });
const Timings = z.object({
  timings: z.array(
    z.object({
      step: z.string(),
      work: z.number().positive(),
      tookMs: z.number().min(0),
      atMs: z.number(),
      isStandalone: z.boolean().optional(),
    }),
  ),
});

const nameOf = (kind: 'objective' | 'timings', profileId: string): string =>
  `${RTO_FILE_PREFIX}${kind}-${encodeURIComponent(profileId)}.json`;

async function read<Content>(backups: BackupSetCatalogue, name: string, schema: z.ZodType<Content>) {
  const content = await (await backups.find()).objects.get(name, LARGEST_FILE_BYTES);
  try {
    return content && schema.parse(JSON.parse(content.toString()));
  } catch {
    return 'damaged';
  }
}

async function write(backups: BackupSetCatalogue, name: string, content: object): Promise<void> {
  await (await backups.find()).objects.put(name, `${JSON.stringify(content)}\n`);
}

/** Throws `damaged`: an RTO must not lapse unnoticed. */
export async function readRtoTarget(backups: BackupSetCatalogue, profileId: string): Promise<number | null> {
  const name = nameOf('objective', profileId);
  const found = await read(backups, name, Objective);
  if (found === 'damaged') throw appError('damaged', 'continuous.rto-damaged', { name });
  return found?.objectiveMs ?? null;
}

export function writeRtoTarget(
  backups: BackupSetCatalogue,
  profileId: string,
  objectiveMs: number | null,
): Promise<void> {
  return write(backups, nameOf('objective', profileId), { objectiveMs });
}

/** A damaged file counts as none, because the next restore replaces it. */
export async function readRestoreTimings(
  backups: BackupSetCatalogue,
  profileId: string,
): Promise<readonly RestoreTiming[]> {
  const found = await read(backups, nameOf('timings', profileId), Timings);
  return found === 'damaged' ? [] : (found?.timings ?? []);
}

export async function addRestoreTiming(
  backups: BackupSetCatalogue,
  profileId: string,
  timing: RestoreTiming,
): Promise<void> {
  const timings = withRestoreTiming(await readRestoreTimings(backups, profileId), timing);
  // Writing would create the folder of a store whose disk is not mounted.
  if (timings.length === 1 && (await (await backups.find()).objects.folders()).length === 0) return;
  await write(backups, nameOf('timings', profileId), { timings });
}

/** Null if the work fails or is late. Timings never fail a restore or its plan, and hold neither up for long. */
export function nullOnErrorOrTimeout<Result>(work: Promise<Result>, clock: Clock): Promise<Result | null> {
  return withTimeout(work, { clock, timeoutMs: WAIT_MS }).catch(() => null);
}
