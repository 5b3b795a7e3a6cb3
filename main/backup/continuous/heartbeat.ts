// The status file of a connection's continuous backup, in its first store: which console saves, and up to when. Consoles take turns by it,
// and every console reads the RPO from it. No restore needs it.

import { z } from 'zod';
import { isCooldownOver, type Clock } from '../../../shared/clock.ts';
import type { ContinuousBackupDatabase } from '../../../shared/model/continuous.ts';
import { REDIS_PITR_GAP_REASONS } from '../../../shared/model/redis-coverage.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';
import { ReplicationBranchSchema } from '../redis/stream/slice-schema.ts';
import { readOwnedFile, writeOwnedFile } from '../ownership/owned-files.ts';

const Side = z.object({
  phase: z.enum(['starting', 'base', 'saving', 'retrying']),
  savedUpToMs: z.number().nullable(),
  problem: z.object({ en: z.string(), ar: z.string() }).nullable(),
  /** Why the console that saves could not restore. Absent: it could, or has not looked yet. */
  unrestorable: z.object({ en: z.string(), ar: z.string() }).optional(),
  /** No full backup can keep the connection's RTO. Every side says the same. */
  unreachableRto: z.object({ objectiveMs: z.number(), leastMs: z.number() }).optional(),
  /** Redis' newest. MongoDB's gaps are read from its slices, which a schedule may save too. */
  gap: z.object({ fromMs: z.number(), toMs: z.number(), reason: z.enum(REDIS_PITR_GAP_REASONS) }).optional(),
  forks: z
    .array(ReplicationBranchSchema.extend({ lostMs: z.number() }))
    .readonly()
    .optional(),
});

const BackupHeartbeat = z.object({
  /** False once somebody turned it off: then nothing is promised any more. */
  on: z.boolean(),
  sinceMs: z.number(),
  atMs: z.number(),
  holder: z.object({ token: z.string(), host: z.string(), pid: z.int().positive(), started: z.string() }).nullable(),
  /** Raised by the holder as long as it is alive. */
  beat: z.number(),
  sides: z.object({ mongo: Side.optional(), redis: Side.optional() }),
});
export type BackupHeartbeat = z.infer<typeof BackupHeartbeat>;
export type HeartbeatByDatabase = BackupHeartbeat['sides'];

const KIND = 'continuous';

/** Null if there is none. A damaged one counts as none, because the next beat replaces it. `isExact`: as in {@link readOwnedFile}. */
export async function readBackupHeartbeat(
  backups: BackupSetCatalogue,
  profileId: string,
  how: { readonly isExact?: boolean } = {},
): Promise<BackupHeartbeat | null> {
  const found = await readOwnedFile(backups, { kind: KIND, source: profileId }, how);
  try {
    return found && BackupHeartbeat.parse(JSON.parse(found.content.toString()));
  } catch {
    return null;
  }
}

export function writeBackupHeartbeat(
  backups: BackupSetCatalogue,
  profileId: string,
  heartbeat: BackupHeartbeat,
): Promise<void> {
  return writeOwnedFile(backups, { kind: KIND, source: profileId }, heartbeat);
}

/** The same, turned on. What was saved before it was turned off says nothing of the RPO. */
export function enabledBackupHeartbeat(
  heartbeat: BackupHeartbeat | null,
  databases: readonly ContinuousBackupDatabase[],
  nowMs: number,
): BackupHeartbeat {
  const before = heartbeat?.on ? heartbeat : { sinceMs: nowMs, holder: null, sides: {} as HeartbeatByDatabase };
  const fresh = { phase: 'starting', savedUpToMs: null, problem: null };
  return {
    ...before,
    on: true,
    atMs: nowMs,
    beat: (heartbeat?.beat ?? 0) + 1,
    sides: Object.fromEntries(databases.map((database) => [database, before.sides[database] ?? fresh])),
  };
}

const OFF_LASTS_MS = 60_000;

/** For the board. Requests cost money, so a bucket is asked only once a minute while continuous backup is off. */
export function createBackupHeartbeatReader(backups: BackupSetCatalogue, profileId: string, clock: Clock) {
  let last: BackupHeartbeat | null = null;
  let dueMs = Number.NEGATIVE_INFINITY;
  return {
    async read(): Promise<BackupHeartbeat | null> {
      if (!isCooldownOver(dueMs, OFF_LASTS_MS, clock.now())) return last;
      if (!last?.on && (await backups.find()).objects.isRemote) dueMs = clock.now() + OFF_LASTS_MS;
      last = await readBackupHeartbeat(backups, profileId);
      if (last?.on) dueMs = Number.NEGATIVE_INFINITY;
      return last;
    },
    expire: (): void => void (dueMs = Number.NEGATIVE_INFINITY),
  };
}
