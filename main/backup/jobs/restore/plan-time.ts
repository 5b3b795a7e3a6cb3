// The plan of a restore, from its request. The plan names no slice of Redis' stream, so it stays the same while continuous backup saves
// and merges them.

import { DATABASE_KINDS, DATABASE_KIND_LABELS, type DatabaseKind } from '../../../../shared/backups/annotations.ts';
import {
  compareClusterTimes,
  formatClusterTimeUtc,
  clusterTimeToMs,
  formatExactUtcTime,
} from '../../../../shared/backups/moment.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { textsOf, type Text } from '../../../../shared/text.ts';
import { replayProofSpans } from '../../../../shared/timeline/lanes.ts';
import { generalWarning, lossWarning } from '../../../steps/make-steps.ts';
import { readRestorableOplog } from '../../recovery/read-coverage.ts';
import { planRedisPitr, planMongoPitr } from '../../recovery/planner.ts';
import type { RedisRestoreOptions, RestorePlanData } from '../../restore/plan/choice.ts';
import type { RestoreParameters } from '../../restore/plan/parameters.ts';
import { readRestoreRequest } from '../../restore/plan/read-request.ts';
import type { RestoreRequest } from '../../restore/plan/request.ts';
import type { RedisPitrTarget } from '../../redis/replay/history.ts';
import { readPersistenceModes, readRestoreTargetLimits } from '../../redis/restore/target.ts';
import { whyRedisTakesNoWrites } from '../../redis/restore/target-checks.ts';
import { deniedRestoreCommands, readTargetRdbFormat } from '../../../servers/redis/bulk/write-limits.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { defaultReplayServerId } from '../../scratch/spare-server.ts';
import type { PlanDraft } from '../../../steps/step.ts';
import type { JobContext } from '../../context.ts';
import { keptLibraryWarnings } from './forecast/kept-libraries.ts';
import { withRestoreOutcomeSummary } from './forecast/outcome.ts';
import { planRestoreFromBackup, definitionLabelsOf, restoreWayBack } from './plan.ts';
import { runningWrites, runningWriteText, writesTo } from '../../../steps/running-writes.ts';
import type { RestoreWords } from '../word-keys.ts';
import { countsFor } from '../../../../shared/backups/stores/own-sets.ts';

const text = textsOf<RestoreWords>();

/** MongoDB's times are whole seconds. */
const SAME_TIME_MS = 1000;
/** Running writes only change a sentence of the plan, so the primary of the plan before is asked. The checks find the primary anew. */
const JUST_PLANNED_MS = 2000;

export async function planRestore(context: JobContext, typed: RestoreParameters): Promise<PlanDraft<RestorePlanData>> {
  const request = await readRestoreRequest(context, typed);
  // The engine asks next which commands the servers withhold. The answers are remembered, and take new connections, so they begin now.
  if (request.mongo) context.mongo?.withheld([]).catch(discardAs('optional'));
  if (request.redis && context.redis) readTargetAhead(context.redis);
  const [draft, writes] = await Promise.all([
    planRequest(context, request).then((planned) => withRestoreOutcomeSummary(context, typed, planned)),
    runningWrites(
      context,
      request.mongo?.where.mode === 'in-place' ? ['*'] : [],
      context.isConfirmed ? JUST_PLANNED_MS : 0,
    ),
  ]);
  const doubts = await Promise.all(
    [failedProofs, unreplayableCommands].map((find) => find(context, request, draft.data)),
  );
  const { mongo } = draft.data;
  const replaced = mongo?.mode === 'in-place' ? (mongo.only ?? mongo.databases.map((name) => `${name}.*`)) : [];
  const running = writes?.find((write) => writesTo(write, replaced));
  const outcome = running && { ...draft.outcome!, sentence: runningWriteText(running, context.profile.id) };
  return { ...draft, ...(outcome && { outcome }), warnings: [...doubts.flat(), ...draft.warnings] };
}

/** The checks share these replies with the plan, so they need no round trips after it. They also report the errors. */
function readTargetAhead(redis: RedisAccess): void {
  const reads = [deniedRestoreCommands, readTargetRdbFormat, readRestoreTargetLimits, whyRedisTakesNoWrites];
  void Promise.allSettled([redis.withheld(['RESTORE', 'EXISTS', 'CLIENT ID']), ...reads.map((read) => read(redis))]);
}

async function unreplayableCommands(
  { backups }: JobContext,
  { source }: RestoreRequest,
  { mongo }: RestorePlanData,
): Promise<readonly Text[]> {
  if (!mongo?.replay?.slices.length) return [];
  const { after, upTo, slices } = mongo.replay;
  const planned = new Set(slices.map(({ id }) => id));
  const stop = (await readRestorableOplog(backups.oplog, source))
    .flatMap(({ id, unreplayable = [] }) => (planned.has(id) ? unreplayable : []))
    .findLast(({ before, last }) => compareClusterTimes(after, last) < 0 && compareClusterTimes(before, upTo) < 0);
  return stop ? [text('warning.unreplayable', { until: stop.before })] : [];
}

/** The restore may still be the best there is, so it is not refused. */
async function failedProofs(
  { backups }: JobContext,
  { source }: RestoreRequest,
  { mongo, redis }: RestorePlanData,
): Promise<readonly Text[]> {
  const times = { mongo: mongo?.replay && clusterTimeToMs(mongo.replay.upTo), redis: redis?.time?.atMs };
  if ((times.mongo ?? times.redis) === undefined) return [];
  const sets = (await backups.list()).filter((set) => countsFor(set, source));
  const hasFailed = (side: DatabaseKind, atMs = -1): boolean =>
    replayProofSpans(sets, side).some(
      ({ outcome, fromMs, toMs }) => outcome === 'failed' && fromMs <= atMs && atMs <= toMs,
    );
  return DATABASE_KINDS.filter((side) => hasFailed(side, times[side])).map((side) =>
    lossWarning(text('warning.proofFailed', { database: DATABASE_KIND_LABELS[side] })),
  );
}

async function planRequest(context: JobContext, request: RestoreRequest): Promise<PlanDraft<RestorePlanData>> {
  const [mongo, redis] = [request.mongo?.when, request.redis?.when];
  const set =
    mongo?.kind === 'time'
      ? (mongo.set ?? (await planMongoPitr(context.backups, request.source, mongo)).set.id)
      : [mongo, redis].find((when) => when?.kind === 'backup')?.set;
  const ofBackup = set === undefined ? null : await planRestoreFromBackup(context, request, set);
  const draft = redis?.kind === 'time' ? await withRedis(context, request, redis.time, ofBackup) : ofBackup!;
  return { ...draft, warnings: [...draft.warnings, ...(await keptLibraryWarnings(context, draft.data))] };
}

async function withRedis(
  context: JobContext,
  { redis: asked, remarks, bytesPerSecond }: RestoreRequest,
  time: RedisPitrTarget,
  mongo: PlanDraft<RestorePlanData> | null,
): Promise<PlanDraft<RestorePlanData>> {
  const { histories, exactMs } = await planRedisPitr(context.backups, context.profile.id, time, context.signal);
  const own = context.profile.redis?.database;
  const redis: RedisRestoreOptions = {
    ...asked!.options,
    ...definitionLabelsOf(histories[0]!.set.manifest),
    ...(histories.every(({ base }) => !base?.functions) && { expectsNoFunctions: true }),
    ...(remarks.has('asks-about-keys') && { needsEmptyTarget: true }),
    time,
  };
  const alone = { set: histories[0]!.set.manifest.id, mongo: null, bytesPerSecond };
  const data: RestorePlanData = { ...(mongo?.data ?? alone), redis, isWhole: false };
  const moment = formatExactUtcTime(time.atMs);
  const sum = (figure: 'keys' | 'keysWithTtl'): number =>
    histories.reduce((all, { base }) => all + (base?.[figure] ?? 0), 0);
  const nodes = await readPersistenceModes(context.redis!).catch(discardAs('tried-again', [])); // a check says the same
  const chosen = { moment, pattern: redis.keys ?? '*', database: redis.database ?? '*' };
  const upTo = mongo?.data.mongo?.replay?.upTo;
  const mode = mongo?.data.mongo?.mode ?? 'redis';
  const isAll = redis.conflict === 'replace' && (redis.keys ?? redis.database) === undefined;
  const spare = time.replayOn ?? defaultReplayServerId();
  const ttls = { withTtl: sum('keysWithTtl'), keys: sum('keys') };
  const warnings: readonly (Text | false)[] = [
    mongo === null &&
      time.source !== undefined &&
      generalWarning(text('warning.otherProfile', { profileId: time.source })),
    redis.conflict === 'skip' && !redis.needsEmptyTarget && generalWarning(text('warning.time.existing')),
    generalWarning(text(time.stop ? 'warning.time.flush' : 'warning.time.exact', { moment, exactMs })),
    time.stop === 'flushdb' && generalWarning(text('warning.time.flushdb')),
    histories.length > 1 && !time.stop && generalWarning(text('warning.time.shards')),
    remarks.has('one-time') && generalWarning(text('warning.time.clocks', { moment: formatClusterTimeUtc(upTo!) })),
    sum('keysWithTtl') > 0 &&
      (redis.shiftsTimes ? text('warning.time.shifted', ttls) : generalWarning(text('warning.time.expired', ttls))),
    redis.removesNewer === true && lossWarning(text('warning.time.removes')),
    spare !== undefined && text('warning.spare', { name: spare }),
    own !== undefined &&
      redis.database === undefined &&
      time.stop !== 'flushdb' &&
      text('warning.redisDatabases', { database: own }),
    nodes.some(({ keeps }) => keeps === 'nothing') && !redis.saves && text('warning.redisNotKept'),
  ];
  return {
    title:
      mode !== 'redis' && upTo !== undefined && Math.abs(clusterTimeToMs(upTo) - time.atMs) > SAME_TIME_MS
        ? text(`plan.times.${mode}`, { moment, mongoMoment: formatClusterTimeUtc(upTo) })
        : text(mongo === null && redis.keys ? 'plan.time.keys' : `plan.time.${mode}`, chosen),
    changes: [
      ...(mongo?.changes ?? []),
      {
        where: 'Redis',
        now: text('change.time.now'),
        after: text(isAll ? 'change.time.all' : `change.time.${redis.conflict}`, chosen),
      },
    ],
    warnings: [...(mongo?.warnings ?? []), ...warnings.filter((warning) => warning !== false)],
    ...(spare !== undefined && { writesElsewhere: true }),
    wayBack: restoreWayBack(data),
    data,
  };
}
