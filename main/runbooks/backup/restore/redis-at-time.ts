// The steps that restore Redis to a point in time. The stream is replayed into a temporary backup, and the steps of an ordinary restore
// then read that backup. A console that resumes the run and does not find it replays again.

import { inBoth, say, text } from '../../../../shared/text.ts';
import type { RedisPitrTarget } from '../../../backup/redis/replay/history.ts';
import { eachKeyToRestore } from '../../../backup/redis/restore/each-key.ts';
import { hasExpired } from '../../../backup/redis/restore/keys.ts';
import { eachKeyNotInBackup, removeKeysNotInBackup } from '../../../backup/redis/restore/newer-keys.ts';
import type { OpenedBackup } from '../../../backup/set/open-set.ts';
import { appError } from '../../../kit/app-error.ts';
import type { ActStep, CheckStep, ChangeEstimate, StepContext, RunbookContext } from '../../../runbook/runbook.ts';
import { check, journalledAct } from '../../parts.ts';
import { keysChecks, redisTargetCheck, roomCheck } from './checks.ts';
import type { RestoreData } from './choice.ts';
import { redisSizeOf, REPLAYED_KEYS } from './forecast/duration.ts';
import { estimateRedis } from './forecast/estimate.ts';
import { functionsIn } from './plan.ts';
import { forgetReplayed, prepareReplay, replayedSet, withRedisAt, MEMORY_PER_BYTE } from './redis-state.ts';
import { compareRedis, keysOptions, checkKeyConflicts, restoreFunctions, restoreRedis } from './redis.ts';
import { exactTimeText } from '../../../../shared/backups/moment.ts';
import { planRedisPitr } from '../../../backup/recovery/planner.ts';
import { estimateRestoreMemory } from '../../../backup/redis/restore/room-for-keys.ts';
import { readByTrial } from './forecast/trial.ts';
import { usualSpare } from './spare-server.ts';

export interface RedisSteps {
  readonly checks: readonly CheckStep[];
  /** They change nothing, and come before MongoDB is put in place. */
  readonly preparing: readonly ActStep[];
  readonly writing: readonly ActStep[];
}

export function redisAtTime(asked: RestoreData, time: RedisPitrTarget): RedisSteps {
  const data = { ...asked, fetchFrom: null };
  const { conflict, functions, removesNewer, expectsNoFunctions } = data.redis!;
  const replayed = (context: StepContext): Promise<OpenedBackup> => replayedSet(context, time, context.runId);
  const onReplayed = (step: ActStep): ActStep => ({
    ...step,
    act: async (context) => step.act(reading(context, await replayed(context))),
  });
  const hasFunctions = async (context: StepContext) => context.recorded(LIBRARIES) !== 0;
  const keys = restoreRedis(data);
  /** Libraries that only the stream has loaded come with the keys. */
  const withFunctions: ActStep['act'] = async (context) => {
    if (functions && expectsNoFunctions && (await hasFunctions(context))) await restoreFunctions(data).act(context);
    return keys.act(context);
  };
  return {
    checks: [redisTargetCheck(), replayCheck(time), roomAtTimeCheck(data, time)],
    preparing: [replayRedis(data, time), ...(conflict === 'fail' ? [onReplayed(checkKeyConflicts(data))] : [])],
    writing: [
      ...[
        { ...keys, act: withFunctions, estimate: estimate(data, time) },
        compareRedis(data),
        ...(removesNewer ? [removeNewer(data)] : []),
      ].map(onReplayed),
      ...(functions && !expectsNoFunctions ? [{ ...onReplayed(restoreFunctions(data)), when: hasFunctions }] : []),
      forget(),
    ],
  };
}

const LIBRARIES = 'redis-libraries';

/** Whichever backup a step opens, it gets this one. */
function reading<Context extends RunbookContext>(context: Context, set: OpenedBackup): Context {
  return { ...context, backups: { ...context.backups, open: async () => set, manifestOf: async () => set.manifest } };
}

const replayCheck = (time: RedisPitrTarget): CheckStep =>
  check('redisReplay', async (context) => {
    const { server, version } = (await prepareReplay(context, time)).program;
    return { ok: true, text: text('redisReplay.ok', { server: `${server} ${version}` }) };
  });

/** It replays only if the full backup and the stream together might not fit. A plan writes to no spare server. */
const roomAtTimeCheck = (data: RestoreData, time: RedisPitrTarget): CheckStep =>
  check('redisRoom', async (context) => {
    const { histories } = await planRedisPitr(context.backups, context.profile.id, time, context.signal);
    const { manifest } = histories[0]!.set;
    const nodes = await estimateRestoreMemory({ redis: context.redis!, manifest, set: null, isChosen: () => true });
    if (nodes.length === 0) return { ok: true, text: text('redisRoom.unlimited') };
    const grownBytes = MEMORY_PER_BYTE * histories.reduce((sum, { streamBytes }) => sum + streamBytes, 0);
    const least = nodes.reduce((a, b) => (a.freeBytes - a.needBytes <= b.freeBytes - b.needBytes ? a : b));
    const needBytes = Math.ceil(least.needBytes + grownBytes);
    if (needBytes <= least.freeBytes) return { ok: true, text: text('redisRoom.ok', { ...least, needBytes }) };
    const bytes =
      (time.replayOn ?? usualSpare())
        ? Infinity
        : histories.reduce((sum, { base }) => sum + (base?.memoryBytes ?? 0), grownBytes);
    return readByTrial(context, bytes, (own) =>
      withRedisAt(own, time, (set) => roomCheck(data).read(reading(own, set))),
    );
  });

const replayRedis = (data: RestoreData, time: RedisPitrTarget): ActStep =>
  journalledAct('redis-replayed', {
    id: 'redis-replay',
    title: text('act.redisReplay', { moment: exactTimeText(time.atMs) }),
    cancellable: true,
    cleanUpTitle: text('act.redisForget'),
    cleanUp: (context) => forgetReplayed(context, context.runId),
    async act(context) {
      const set = await replayedSet(context, time, context.runId, {
        timedUpToMs: time.atMs,
        onWaiting: () => context.note(text('redisReplay.waiting')),
        onShards: (done, total) => context.progress({ done, total, unit: 'files', detail: null }),
      });
      const inside = reading(context, set);
      await requireFitting(inside, data);
      await context.record(LIBRARIES, functionsIn(set.manifest));
      await context.record(REPLAYED_KEYS, redisSizeOf(set.manifest));
      let [keys, expired] = [0, 0];
      await eachKeyToRestore(await keysOptions(inside, data), (key) => {
        if (hasExpired(key, context.clock)) expired += 1;
        else keys += 1;
        return undefined;
      });
      return text('redisReplay.done', { commands: Number(set.manifest.parameters['commands']), keys, expired });
    },
  });

const estimate =
  (data: RestoreData, time: RedisPitrTarget) =>
  (context: StepContext): Promise<ChangeEstimate> =>
    withRedisAt(context, time, async (set) => {
      const options = await keysOptions(reading(context, set), data, async ({ clock }) => clock.now());
      const { changes, text: summary } = await estimateRedis(options, data);
      const after = text(data.redis!.removesNewer ? 'after.newer.remove' : 'after.stays');
      const newer = { where: '*', now: text('now.newer', { keys: await eachKeyNotInBackup(options) }), after };
      return { text: summary, changes: [...changes, newer] };
    });

/** What a plan checks for an ordinary backup can be checked only now, still before anything is written. */
async function requireFitting(context: StepContext, data: RestoreData): Promise<void> {
  const { texts } = context.runbook('backup.restore');
  for (const step of keysChecks(data)) {
    const found = await step.read(context);
    if (found.ok) continue;
    const reason = inBoth((language) => say(texts[language] ?? texts.en, found.text, language));
    throw appError('blocked', 'backup.replay-does-not-fit', { reason }, { retryable: false });
  }
}

const removeNewer = (data: RestoreData): ActStep =>
  journalledAct('redis-newer-removed', {
    id: 'redis-remove-newer',
    title: text('act.redisNewer'),
    commands: [{ where: 'Redis', command: 'UNLINK <key>' }],
    cancellable: true,
    act: async (context) =>
      text('redisNewer.done', { keys: await removeKeysNotInBackup(await keysOptions(context, data)) }),
  });

const forget = (): ActStep =>
  journalledAct('redis-forgotten', {
    id: 'redis-forget',
    title: text('act.redisForget'),
    cancellable: false,
    act: (context) => forgetReplayed(context, context.runId).then(() => undefined),
  });
