// Saves the oplog as it is written: every few seconds one slice, of the kind that `backup.oplog-slice` writes. It saves only what a majority
// has confirmed, so an election takes nothing back from it.

import { compareClusterTimes, maxClusterTime } from '../../../../shared/backups/moment.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { OplogSlice } from '../../../../shared/model/coverage.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { toMongoError } from '../../../servers/mongo/errors.ts';
import type { MongoAccess } from '../../../servers/mongo/mongo-access.ts';
import { MongoWriteActivityRecorder } from '../../activity/mongo-activity.ts';
import { unlessAborted } from '../../../kit/within-time.ts';
import {
  followedStoreOf,
  type ContinuousBackupFollower,
  type BackupFollowerContext,
} from '../../continuous/follower.ts';
import { watchForRemovals } from '../../continuous/store-watch.ts';
import { writeBackupSlice } from '../../continuous/write-slice.ts';
import { pitrBaseBackups, readOplogSlices } from '../../recovery/read-coverage.ts';
import { backupSizeBytes, buildOplogSliceHeader } from '../../set/manifest-figures.ts';
import { withWorkerPool, type WorkerPool } from '../../workers/worker-pool.ts';
import { dumpOplog } from './dump-oplog.ts';
import { findNextOplogSliceRange, type OplogSliceRange } from './slice-range.ts';
import { oplogSliceEndLink } from '../../../../shared/backups/branches.ts';
import type { SavedOplogHistory } from './lineage.ts';
import { computeOplogCoverage } from '../../../../shared/backups/coverage.ts';
import { prioritiseSlice } from '../../continuous/turns.ts';
import type { ErrorId } from '../../../../shared/errors.ts';
import { isError } from '../../../../shared/errors/kinds.ts';
import { OplogGap } from '../../../servers/mongo/oplog/read-oplog.ts';

/** The history is read again this often, for what others have added to the store. */
const LISTING_LASTS_MS = 5 * 60_000;
/** After the end was asked for, a slice under way gets this long. */
const LAST_SLICE_MS = 10_000;
const NEEDS_BASE: readonly ErrorId[] = ['backup.oplog-outrun', 'backup.oplog-rolled-back', 'backup.no-slice-yet'];

export const followOplog: ContinuousBackupFollower<MongoAccess> = async (following) => {
  const { access, signal } = following;
  const [hardStop, { left }] = [new AbortController(), followedStoreOf(following)];
  let timer: NodeJS.Timeout | undefined;
  const onAbort = (): void => void (timer = setTimeout(() => hardStop.abort(signal.reason), LAST_SLICE_MS));
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    await access.ready;
    await access.client().db('admin').command({ ping: 1 }); // during an outage, each new try would list the store
    // A thread would hold 20 MB for as long as the console runs, to save milliseconds for each slice.
    const stop = AbortSignal.any([hardStop.signal, left]);
    await unlessAborted(
      left,
      withWorkerPool((pool) => follow(following, pool, stop), 0),
    );
  } catch (error) {
    if (left.aborted) return; // it is started again, and reads from the oplog what the next store lacks
    if (error instanceof OplogGap) throw appError('conflict', 'backup.oplog-changed-while-read-does');
    throw toMongoError(error, errorPart('server.primary'));
  } finally {
    signal.removeEventListener('abort', onAbort);
    clearTimeout(timer);
  }
};

async function follow(
  following: BackupFollowerContext<MongoAccess>,
  pool: WorkerPool,
  hardStop: AbortSignal,
): Promise<void> {
  const { access, backups, clock, signal, sliceEveryMs } = following;
  const watch = watchForRemovals([backups, backups.oplog], following);
  await watch.hasLost();
  let saved = await readSaved(following);
  let listedMs = clock.now();
  const work = { pool, signal: hardStop, activity: new MongoWriteActivityRecorder() };
  for (;;) {
    const [isLast, askedMs] = [signal.aborted, clock.now()];
    const range = saved.isCutOff
      ? null
      : await findNextOplogSliceRange(access.client(), saved, hardStop).catch(unlessBaseIsNeeded);
    hardStop.throwIfAborted();
    if (range === null) {
      if (isLast) return;
      await following.takeBase();
      saved = await readSaved(following);
      continue;
    }
    if (range.from.at !== range.upTo.at) {
      const slice = await save(following, range, work);
      watch.add(slice.id);
      saved = (slice.swaps ?? slice.unreplayable) ? await readSaved(following) : { ...saved, slices: [slice] };
    }
    hardStop.throwIfAborted();
    if (!saved.isCutOff) following.onSaved(askedMs);
    if (isLast) return;
    if ((await watch.hasLost()) || Math.abs(clock.now() - listedMs) > LISTING_LASTS_MS)
      [saved, listedMs] = [await readSaved(following), askedMs];
    const restMs = Math.min(sliceEveryMs, Math.max(0, askedMs + sliceEveryMs - clock.now()));
    await clock.sleep(restMs, signal).catch(discardAs('wait-ended')); // the end: one more slice
  }
}

function unlessBaseIsNeeded(error: unknown): null {
  if (isError(error, ...NEEDS_BASE)) return null;
  throw error;
}

interface Followed extends SavedOplogHistory {
  /** No backup leads to the end of the newest slice, because of a swap of collections or a command that cannot be replayed. */
  readonly isCutOff: boolean;
}

/**
 * Continues only from slices that lead back to a full backup, in any store that can be read. Where one in the middle is gone, the oplog may
 * still fill the gap.
 */
async function readSaved({ backups, profile, storeId }: BackupFollowerContext<MongoAccess>): Promise<Followed> {
  // A store that cannot be read must not be taken for an empty one.
  for (const catalogue of [backups, backups.oplog]) {
    const store = await catalogue.find(storeId);
    store.expire();
    await store.read();
  }
  const sets = pitrBaseBackups(await backups.list(), profile.id);
  const { spans } = computeOplogCoverage(sets, await readOplogSlices(backups.oplog, profile.id));
  const slices = [...new Set(spans.flatMap((span) => span.slices))];
  const end = slices.map(({ upTo }) => upTo).reduce(maxClusterTime, '0.0');
  const isCutOff = slices.length > 0 && spans.every(({ to }) => compareClusterTimes(to, end) < 0);
  // A new chain begins at the newest backup: nobody asked for the days since an older one.
  const newest = sets.toSorted((a, b) => compareClusterTimes(a.moment, b.moment)).slice(-1);
  return { sets: slices.length === 0 ? newest : sets, slices, isCutOff };
}

async function save(
  { access, backups, profile, storeId, operator, clock }: BackupFollowerContext<MongoAccess>,
  { from, upTo, lineage, previous, gap }: OplogSliceRange,
  { pool, signal, activity }: { pool: WorkerPool; signal: AbortSignal; activity: MongoWriteActivityRecorder },
): Promise<OplogSlice> {
  using _priority = prioritiseSlice();
  const admin = access.client().db('admin');
  const [hello, build] = await Promise.all([admin.command({ hello: 1 }), admin.command({ buildInfo: 1 })]);
  const server = { version: `${build['version']}`, replicaSet: `${hello['setName']}`, readFrom: `${hello['me']}` };
  const source = { client: () => access.client(), renew: () => Promise.resolve() };
  const target = { catalogue: backups.oplog, storeId, profileId: profile.id, operator, clock, pool, signal };
  const manifest = await writeBackupSlice(target, async (format) => {
    const { file, ...content } = await dumpOplog({
      source,
      format,
      from,
      upTo,
      signal,
      activity,
      onBytes: () => undefined,
    });
    const range = {
      after: from.at,
      upTo: upTo.at,
      term: upTo.term,
      previous: previous && oplogSliceEndLink(previous),
      gap,
      lineage,
    };
    return { oplog: { ...server, ...range, ...content, file: file.path }, files: [file] };
  });
  return {
    id: manifest.id,
    sizeBytes: backupSizeBytes(manifest),
    ...buildOplogSliceHeader(manifest.id, manifest.oplog!, manifest.files),
  };
}
