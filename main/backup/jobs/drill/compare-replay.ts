// Replays the oplog on a scratch server up to the position of a full backup, by the steps of backup.restore, and compares the result with it.

import type { MongoRestorePoint } from '../../../../shared/model/coverage.ts';
import {
  type ReplayComparison,
  requireScratchMongoFor,
  compareReplayedCollections,
} from '../../drill/compare-replay.ts';
import type { OpenedBackup } from '../../set/open-set.ts';
import type { StepContext } from '../job.ts';
import { scratchStepContext, restoreWithoutComparison, startDrillServers } from './scratch.ts';

export async function compareMongoReplay(
  context: StepContext,
  set: OpenedBackup,
  point: MongoRestorePoint,
): Promise<ReplayComparison> {
  await requireScratchMongoFor(context, set);
  const stop = new AbortController();
  const servers = await startDrillServers(context, { mongo: true, redis: false }, stop);
  try {
    const signal = AbortSignal.any([context.signal, stop.signal]);
    // What a replay leaves out shows as a difference.
    const scratchRun = (runId: string): StepContext => ({
      ...scratchStepContext(context, servers, signal),
      runId,
      missing: async () => undefined,
    });
    const inside = scratchRun(context.runId);
    await restoreWithoutComparison(inside, {
      set: point.set.id,
      what: 'mongo',
      until: point.moment,
      branch: point.branch,
    });
    const ofSet = scratchRun(`${context.runId}-set`);
    return await compareReplayedCollections(inside, set, point, async () => {
      await restoreWithoutComparison(ofSet, { set: set.manifest.id, what: 'mongo' });
      return ofSet;
    });
  } catch (error) {
    throw servers.causeOf(error);
  } finally {
    await servers.close();
  }
}
