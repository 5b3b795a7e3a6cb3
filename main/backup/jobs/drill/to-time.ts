// The part of a drill that restores to a point in time, by the steps of backup.restore. No copy of that moment exists to compare with, so
// it checks each link: the bases and slices by their hashes, that the servers take every replayed write, and every key against the replay.

import { clusterTimeToMs, msToClusterTime, formatUtcTime } from '../../../../shared/backups/moment.ts';
import { textsOf } from '../../../../shared/text.ts';
import type { ScratchServerKinds } from '../../context.ts';
import { readMongoPitrCoverage } from '../../recovery/read-coverage.ts';
import { readDrillTimeRanges, drawCoveredSecondMs } from '../../drill/choose-time.ts';
import { compareRedisWithBackup } from '../../drill/compare-restored.ts';
import { drillRedisProgram } from '../../drill/start-servers.ts';
import { incompleteNamespaces } from '../../restore/run/journal.ts';
import { removeReplayedBackup, replayIntoTempBackup } from '../../scratch/replay-redis.ts';
import { parseTypedTime } from '../../restore/plan/request.ts';
import { appError } from '../../../kit/app-error.ts';
import type { ActStep, StepContext } from '../job.ts';
import { journalledAct } from '../../../steps/make-steps.ts';
import { scratchStepContext, restoreWithoutComparison, startDrillServers } from './scratch.ts';
import { mongoRestorePointsAt } from '../../../../shared/backups/coverage.ts';
import type { DrillWords } from '../word-keys.ts';

const text = textsOf<DrillWords>();

export const pointInTimeDrillStep = (until: string, mongoVersion: string | undefined): ActStep =>
  journalledAct('drilled-to-time', {
    id: 'drill-time',
    title: text('drill.time.act'),
    cancellable: true,
    cleanUp: (context) => removeReplayedBackup(context, context.runId),
    async act(context) {
      const startedMs = context.clock.now();
      const { kinds, seconds } = await readDrillTimeRanges(context);
      const isDrawn = until === 'random' || until === 'if-covered';
      const atMs = isDrawn ? drawCoveredSecondMs(seconds) : clusterTimeToMs(parseTypedTime(until, 'until').moment);
      if (atMs === undefined && until === 'if-covered') return text('drill.time.none');
      if (atMs === undefined) throw appError('bad_request', 'drill.no-covered-second');
      await context.output('until', new Date(atMs).toISOString());
      await removeReplayedBackup(context, context.runId); // an interrupted attempt drew another second
      const keys = await restoreTo(context, atMs, { ...kinds, mongoVersion }).finally(() =>
        removeReplayedBackup(context, context.runId),
      );
      const databases = [kinds.mongo && 'MongoDB', kinds.redis && 'Redis'].filter(Boolean).join(', ');
      return text('drill.time.done', {
        moment: formatUtcTime(atMs),
        took: context.clock.now() - startedMs,
        databases,
        keys,
      });
    },
  });

/** Resolves with the number of keys that were compared. Throws `damaged`, and what backup.restore throws. */
async function restoreTo(context: StepContext, atMs: number, kinds: ScratchServerKinds): Promise<number> {
  // The replay comes first, because only one set of scratch servers runs at a time. The restore then finds its result.
  const replayed = kinds.redis
    ? await replayIntoTempBackup(context, { atMs }, context.runId, { timedUpToMs: atMs })
    : null;
  const stop = new AbortController();
  const redisProgram = replayed ? await drillRedisProgram(context, { set: replayed.manifest.id }) : undefined;
  const servers = await startDrillServers(context, { ...kinds, redisProgram }, stop);
  try {
    const inside = scratchStepContext(context, servers, AbortSignal.any([context.signal, stop.signal]));

    // Where two branches were live, either will do.
    const [, second] = mongoRestorePointsAt(
      await readMongoPitrCoverage(context.backups, context.profile.id),
      msToClusterTime(atMs),
    );
    const branch = kinds.mongo ? second?.branch : undefined;
    const asked = { until: new Date(atMs).toISOString(), what: 'all', redisConflict: 'replace', branch };
    await restoreWithoutComparison(inside, asked);
    const redis =
      replayed && (await compareRedisWithBackup(inside, replayed, () => context.note(text('drill.compare.redis'))));
    const [first] = [...incompleteNamespaces(inside), ...(redis?.differences ?? [])];
    if (first !== undefined) throw appError('damaged', 'drill.time-differs', { moment: formatUtcTime(atMs), first });
    return redis?.compared.keys ?? 0;
  } catch (error) {
    throw servers.causeOf(error);
  } finally {
    await servers.close();
  }
}
