// What would break a move of Redis, or the applications after it.

import { sum } from '../../../../shared/backups/rto/restore-time.ts';
import { someOf, type Text } from '../../../../shared/text.ts';
import { definitionLabel } from '../../../backup/redis-data.ts';
import { readChosenDefinitions } from '../../../between/redis/choose-keys.ts';
import { sampleSourceKeys } from '../../../between/redis/sample-source.ts';
import { sumOfEstimates, surveyCopy, type CopySurvey } from '../../../between/redis/survey-copy.ts';
import { PLAN_READING_MS } from '../../../inventory/affected/affected.ts';
import { queuesAcrossSlots } from '../../../inventory/affected/queue-slots.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { walkingKeys } from '../../../servers/redis/bulk/key-walk.ts';
import { deniedRestoreCommands, readTargetRdbFormat } from '../../../servers/redis/bulk/write-limits.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import { primariesOf } from '../../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { parseCommandStats } from '../../../servers/redis/traffic/command-stats.ts';
import { failedCheckResult, liveWarning, unprovenCheck } from '../../../steps/make-steps.ts';
import { readOnce, redisReading } from '../../../steps/shared-reading.ts';
import type { DraftWarning, Reading } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { judgeMemory } from '../../redis/copy-from/checks.ts';
import { readSettings } from '../backlogs.ts';
import { text } from '../parts.ts';
import type { SideCheck, Size } from './side-check.ts';

/** A key keeps its time of expiry, so it lives longer or shorter by the difference of the clocks. */
const MOST_SKEW_MS = 2000;
/** These read or write several keys, and a cluster refuses them unless all are in one slot. */
const MULTI_KEY_COMMANDS =
  /^(?:mget|mset(?:nx)?|[sz](?:inter|union|diff)(?:store|card)?|smove|b?lmove|b?rpoplpush|rename(?:nx)?|copy|bitop|pfmerge|exec|eval(?:sha)?|fcall|select|swapdb|move)$/;
const SAMPLE_MS = 200;

const surveys = new WeakMap<object, Promise<CopySurvey>>();

const surveyOf = (source: RunbookContext, target: RunbookContext): Promise<CopySurvey> =>
  readOnce(surveys, target, () =>
    surveyCopy([source.redis!, target.redis!], { patterns: ['*'], databases: null, replaces: true }, target.signal),
  );

const firstPrimary = async (redis: RedisAccess): Promise<string> => (await primariesOf(redis))[0]!.id;

async function entersCluster(source: RunbookContext, target: RunbookContext): Promise<boolean> {
  const [from, to] = await Promise.all([redisReading(source), redisReading(target)]);
  return to.summary.mode === 'cluster' && from.summary.mode !== 'cluster';
}

const verdict = (problem: Text | false, fine: Text): Reading => ({ ok: !problem, text: problem || fine });

/** The speed is that of reading the first keys. */
export async function readRedisSize(source: RunbookContext, target: RunbookContext): Promise<Size> {
  const { databases } = await surveyOf(source, target);
  const { keys, bytes } = sumOfEstimates(databases.map((each) => each.source));
  const [largest] = databases.toSorted((a, b) => b.source.keys - a.source.keys).map((each) => each.databases[0]);
  const { value: msPerKey } = await walkingKeys([source.redis!], target.signal, async (walk) => {
    const pages = walk.pages(walk.nodes[0]!, largest ?? 0, () => true, { mayRepeat: true });
    let [read, tookMs] = [0, 0];
    for await (const page of pages) {
      const beganMs = performance.now();
      const sizes = await walk.sizes(largest ?? 0, page.keys);
      await walk.read(
        largest ?? 0,
        page.keys.filter((_, at) => (sizes[at] ?? 0) < 100_000),
      );
      [read, tookMs] = [read + page.keys.length, tookMs + performance.now() - beganMs];
      if (tookMs > SAMPLE_MS) break;
    }
    return tookMs / Math.max(1, read);
  });
  return { items: keys, bytes, readMs: keys * msPerKey, wholeMs: 0 };
}

export const REDIS_CHECKS: Readonly<Record<string, SideCheck>> = {
  async 'redis-empty'(source, target) {
    const keys = sum((await surveyOf(source, target)).databases.map((each) => each.target.keys));
    return verdict(keys > 0 && text('empty.keys', { name: target.profile.name, keys }), text('empty.ok'));
  },

  'redis-room': async (source, target) => judgeMemory((await surveyOf(source, target)).memory),

  async 'redis-target'(source, target) {
    const [{ databases }, wanted, offered, denied] = await Promise.all([
      surveyOf(source, target),
      ...[source, target].map(({ redis }) => readModules(redis!)),
      deniedRestoreCommands(target.redis!, [['UNLINK', 'key']]),
    ]);
    const numbers = databases.filter((each) => !each.existsOnTarget).map((each) => each.databases[0]);
    const [modules, { name }] = [wanted!.filter((each) => !offered!.includes(each)), target.profile];
    if (numbers.length > 0) return { ok: false, text: text('target.databases', { name, numbers: numbers.join(', ') }) };
    if (denied!.length > 0) return { ok: false, text: text('target.denied', { name, commands: denied!.join(', ') }) };
    // Redis 8 comes with modules that an application may never have used.
    return modules.length > 0
      ? unprovenCheck(text('target.modules', { name, modules: modules.join(', ') }))
      : { ok: true, text: text('target.ok') };
  },

  async 'redis-log'(source, target) {
    const redis = source.redis!;
    const { 'lua-replicate-commands': replicatesEffects } = await readSettings(redis, await firstPrimary(redis), [
      'lua-replicate-commands',
    ]);
    if (replicatesEffects === 'no') return { ok: false, text: text('log.scripts', { name: source.profile.name }) };
    const { value } = await walkingKeys([redis], target.signal, (walk) =>
      readChosenDefinitions(walk, ['*'], 0, target.signal),
    );
    const rule = value.definitions.find(({ kind }) => kind === 'rule');
    return rule
      ? failedCheckResult(errorPart('move.compaction-rule', { rule: definitionLabel(rule) }))
      : { ok: true, text: text('log.ok') };
  },

  async 'redis-clocks'(source, target) {
    const readings = await Promise.all([source, target].map(({ redis }) => redis!.read({ isExact: true })));
    const ahead = readings.flatMap(({ clocksAheadMs = {} }) => Object.values(clocksAheadMs));
    if (readings.some(({ clocksAheadMs = {} }) => Object.keys(clocksAheadMs).length === 0))
      return unprovenCheck(text('clocks.unknown'));
    const skewMs = Math.round(Math.max(...ahead) - Math.min(...ahead));
    return verdict(skewMs > MOST_SKEW_MS && text('clocks.apart', { skewMs }), text('clocks.ok'));
  },

  async 'redis-slots'(source, target) {
    if (!(await entersCluster(source, target))) return { ok: true, isNeedless: true, text: text('slots.ok') };
    const reading = {
      databases: [[0, 0] as const],
      patterns: ['*'],
      untilMs: performance.now() + PLAN_READING_MS,
      signal: target.signal,
    };
    const old = await sampleSourceKeys(source.redis!, reading);
    const change = { system: 'redis', effect: 'fills', database: 0, patterns: ['*'], old } as const;
    const names = queuesAcrossSlots(change, (await source.readDeclarations?.()) ?? []);
    if (names.length > 0) return { ok: false, text: text('slots.queues', { names: someOf(names, 5) }) };
    return old.isWhole ? { ok: true, text: text('slots.ok') } : unprovenCheck(text('slots.sampled'));
  },
};

/** Empty if the server does not tell. */
async function readModules(redis: RedisAccess): Promise<readonly string[]> {
  const [modules] = await redis.pipeline(await firstPrimary(redis), [['MODULE', 'LIST']]);
  // Valkey lists its Lua engine as a module.
  return (Array.isArray(modules) ? modules : [])
    .map((fields) => String((fields as Buffer[])[1]))
    .filter((name) => name !== 'lua');
}

export async function redisWarnings(source: RunbookContext, target: RunbookContext): Promise<readonly DraftWarning[]> {
  const [from, to] = await Promise.all([source, target].map(({ redis }) => readTargetRdbFormat(redis!)));
  const warnings: DraftWarning[] =
    from && to && to.rdbVersion < from.rdbVersion ? [text('warning.older', { from: from.name, to: to.name })] : [];
  if (!(await entersCluster(source, target))) return warnings;
  const stats = parseCommandStats(
    parseInfo(String(await source.redis!.command(await firstPrimary(source.redis!), ['INFO', 'commandstats']))),
  );
  const commands = stats.filter(({ name }) => MULTI_KEY_COMMANDS.test(name)).map(({ name }) => name.toUpperCase());
  const used =
    commands.length > 0 ? [liveWarning(text('warning.multiKey', { commands: someOf(commands.toSorted(), 10) }))] : [];
  return [...warnings, text('warning.cluster'), ...used];
}
