// The status file of a connection's continuous backup, in the store that it saves into: which console saves, and up to when. Consoles take turns by it,
// and every console reads the RPO from it. No restore needs it.

import { z } from 'zod';
import { isCooldownOver, type Clock } from '../../../shared/clock.ts';
import { discard, discardAs } from '../../../shared/errors/discard.ts';
import type { ContinuousBackupDatabase } from '../../../shared/model/continuous.ts';
import { REDIS_PITR_GAP_REASONS } from '../../../shared/model/redis-coverage.ts';
import type { BackupSetCatalogue } from '../catalogue.ts';
import { ReplicationBranchSchema } from '../redis/stream/slice-schema.ts';
import { nullIfUnmounted } from '../set/errors.ts';
import { fileStemsOf, ownFileStem } from '../ownership/owned-files.ts';

const Side = z.object({
  phase: z.enum(['starting', 'base', 'saving', 'retrying']),
  savedUpToMs: z.number().nullable(),
  problem: z.object({ en: z.string(), ar: z.string() }).nullable(),
  /** The stores that housekeeping could not copy into, if that is the `problem`. */
  failingStores: z.array(z.string()).readonly().optional(),
  /** Why the console that saves could not restore. Absent: it could, or has not looked yet. */
  unrestorable: z.object({ en: z.string(), ar: z.string() }).optional(),
  /** No full backup can keep the connection's RTO. Every side says the same. */
  unreachableRto: z.object({ objectiveMs: z.number(), leastMs: z.number() }).optional(),
  /** Redis' newest. MongoDB's gaps are read from its slices, which a schedule may save too. */
  gap: z
    .object({
      fromMs: z.number(),
      toMs: z.number(),
      reason: z.enum(REDIS_PITR_GAP_REASONS),
      hasFailover: z.boolean().optional(),
    })
    .optional(),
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
  /** Set while it saves into a later store: that store, the earlier ones, and why the first of them was left. */
  fallback: z.object({ store: z.string(), left: z.array(z.string()), problem: Side.shape.problem }).optional(),
  /** Saving has returned to an earlier store, so this file says nothing. */
  isRetired: z.boolean().optional(),
  sides: z.object({ mongo: Side.optional(), redis: Side.optional() }),
});
export type BackupHeartbeat = z.infer<typeof BackupHeartbeat> & {
  /** True if it is the file of another connection to the same servers, which this one must not continue. */
  readonly isOfOtherConnection?: true;
};
export type HeartbeatByDatabase = BackupHeartbeat['sides'];

const KIND = 'continuous';
const MAX_FILE_BYTES = 64 * 1024;

export const BACKUP_HEARTBEAT_INTERVAL_MS = 2000;
/** No other console can have taken over within so many beats of the last one. */
export const CERTAIN_BEATS = 4;

interface HeartbeatPlace {
  /** Default: the first store. */
  readonly storeId?: string | undefined;
  /** True if only the file that this connection writes counts. */
  readonly isExact?: boolean;
}

/** Reads the file of one store. Null if there is none. A damaged one counts as none, because the next beat replaces it. */
export async function readBackupHeartbeat(
  backups: BackupSetCatalogue,
  profileId: string,
  { storeId, isExact = false }: HeartbeatPlace = {},
): Promise<BackupHeartbeat | null> {
  const { identity, objects } = await backups.find(storeId);
  await identity?.verify(); // the empty folder of an unmounted disk has no file either
  for await (const { stem, source } of isExact
    ? [{ stem: await ownFileStem(backups, KIND, profileId), source: profileId }]
    : fileStemsOf(backups, KIND, profileId)) {
    const content = await objects.get(`${stem}.json`, MAX_FILE_BYTES);
    if (content === null) continue;
    try {
      const heartbeat = BackupHeartbeat.parse(JSON.parse(content.toString()));
      return source === profileId ? heartbeat : { ...heartbeat, isOfOtherConnection: true };
    } catch (error) {
      discard('unknown', error);
      return null;
    }
  }
  return null;
}

/** The file is a lease, so it is overwritten: of two consoles that write together, both must read the later one. */
export async function writeBackupHeartbeat(
  backups: BackupSetCatalogue,
  profileId: string,
  heartbeat: BackupHeartbeat,
  storeId?: string,
): Promise<void> {
  const [{ objects }, stem] = await Promise.all([backups.find(storeId), ownFileStem(backups, KIND, profileId)]);
  await objects.put(`${stem}.json`, `${JSON.stringify(heartbeat)}\n`);
}

export function newestBackupHeartbeat(all: readonly (BackupHeartbeat | null)[]): BackupHeartbeat | null {
  return all.flatMap((each) => (each && !each.isRetired ? each : [])).toSorted((a, b) => b.atMs - a.atMs)[0] ?? null;
}

/**
 * Reads the file that counts. The other stores are asked only if no console is beating in the first. It throws if the first store fails and
 * no other has a file, because nothing is known then.
 */
export async function readNewestBackupHeartbeat(
  backups: BackupSetCatalogue,
  profileId: string,
  clock: Clock,
  read = (storeId: string) => backups.reach(storeId, () => readBackupHeartbeat(backups, profileId, { storeId })),
): Promise<BackupHeartbeat | null> {
  const [firstId = '', ...others] = backups.storeIds;
  const reading = read(firstId);
  const first = await reading.catch(discardAs('unknown', null));
  if (first?.holder && Math.abs(clock.now() - first.atMs) < CERTAIN_BEATS * BACKUP_HEARTBEAT_INTERVAL_MS) return first;
  const ofOthers = await Promise.all(others.map((storeId) => read(storeId).catch(discardAs('unknown', null))));
  return newestBackupHeartbeat([first, ...ofOthers]) ?? reading.catch(nullIfUnmounted);
}

/** False also if that is unknown: the status file must not stop a restore or a revert. Nothing may be deleted by this answer. */
export async function isContinuousBackupOn(
  { backups, clock }: { readonly backups: BackupSetCatalogue; readonly clock: Clock },
  profileId: string,
): Promise<boolean> {
  return (await readNewestBackupHeartbeat(backups, profileId, clock).catch(discardAs('optional', null)))?.on === true;
}

/** The file, turned on. What was saved before it was turned off says nothing of the RPO. */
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
  const remote = new Map<string, { readonly dueMs: number; readonly found: Promise<BackupHeartbeat | null> }>();
  let isOn = false;
  async function readIn(storeId: string): Promise<BackupHeartbeat | null> {
    const known = remote.get(storeId);
    if (known && !isOn && !isCooldownOver(known.dueMs, OFF_LASTS_MS, clock.now())) return known.found;
    const { isRemote } = (await backups.find(storeId)).objects;
    const found = backups.reach(storeId, () => readBackupHeartbeat(backups, profileId, { storeId }));
    if (isRemote) remote.set(storeId, { dueMs: clock.now() + OFF_LASTS_MS, found });
    return found;
  }
  return {
    async read(): Promise<BackupHeartbeat | null> {
      const found = await readNewestBackupHeartbeat(backups, profileId, clock, readIn);
      isOn = found?.on ?? false;
      return found;
    },
    expire: (): void => remote.clear(),
  };
}
