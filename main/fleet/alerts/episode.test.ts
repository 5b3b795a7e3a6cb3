import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../../shared/model/health.ts';
import { text } from '../../../shared/text.ts';
import type { ProblemKind } from '../../../shared/texts/texts.ts';
import {
  initialAlertState,
  advanceAlertEpisodes,
  beginEpisode,
  type AlertEpisode,
  type AlertEpisodeEvent,
  type AlertObservation,
} from './episode.ts';
import { splitByCause } from './open-episodes.ts';
import { rankOf } from '../diagnosis/links.ts';

const MINUTE_MS = 60_000;

function problem(kind: ProblemKind, sinceMs = 0, health: Problem['health'] = 'critical'): Problem {
  const title = text(`problem.${kind}.title`);
  return {
    id: kind,
    kind,
    rank: rankOf({ kind }),
    subject: {},
    facts: {},
    area: kind.split('.')[0] as Problem['area'],
    health,
    title,
    cause: title,
    sinceMs,
  };
}

const table = (...problems: readonly Problem[]): AlertObservation['problems'] =>
  Object.fromEntries(problems.map((each) => [each.id, each]));

/** The first letter of a node is its shard. */
const shardOf = (nodeId: string): string => nodeId[0]!;

const on = (node: string, kind: ProblemKind, minute: number): Problem => ({
  ...problem(kind, minute * MINUTE_MS, 'attention'),
  id: `${kind}/${node}`,
  subject: { id: node.split('/')[0] },
  facts: { code: node.split('/')[1] },
});

interface Begin {
  readonly episodes?: readonly AlertEpisode[];
  readonly seen?: Partial<AlertObservation>;
}

/** `at`: minute → what is wrong from then on. */
function watched(
  at: Readonly<Record<number, readonly Problem[]>>,
  minutes: number,
  { episodes = [], seen }: Begin = {},
) {
  let watch = initialAlertState(0, episodes);
  let problems = table(...(at[0] ?? []));
  const news: [number, AlertEpisodeEvent, string][] = [];
  for (let nowMs = 0; nowMs <= minutes * MINUTE_MS; nowMs += 1000) {
    const change = at[nowMs / MINUTE_MS];
    if (change !== undefined) problems = table(...change);
    const about = {
      problems,
      nowMs,
      shardOf,
      isUnlisted: () => false,
      isExpected: () => false,
      mayTell: () => true,
      answerMs: null,
      ...seen,
    };
    const [next, messages] = advanceAlertEpisodes(watch, about);
    watch = next;
    for (const message of messages) news.push([nowMs / MINUTE_MS, message.news, message.cause.id]);
  }
  return { news, episodes: watch.episodes };
}

const notified = (
  at: Readonly<Record<number, readonly Problem[]>>,
  minutes: number,
  seen: Partial<AlertObservation> = {},
) => watched(at, minutes, { seen }).news;

test('a node that takes its shard with it is one message, named after the cause, and one when it is over', () => {
  const symptoms = [problem('redis.cluster-fail', MINUTE_MS), problem('redis.link-down', MINUTE_MS)];
  const news = notified({ 1: [...symptoms, problem('redis.primary-down', MINUTE_MS)], 9: [] }, 20);
  assert.deepEqual(news, [
    [1.25, 'began', 'redis.primary-down'],
    [10.5, 'over', 'redis.primary-down'],
  ]);
});

test('a failover, a short peak, and advice are no message', () => {
  const minute = (kind: ProblemKind, from: number): Problem => problem(kind, from * MINUTE_MS, 'attention');
  assert.deepEqual(notified({ 1: [problem('redis.primary-down', MINUTE_MS)], 1.25: [] }, 10), []);
  assert.deepEqual(notified({ 1: [minute('redis.evictions', 1)], 4: [] }, 10), []);
  assert.deepEqual(notified({ 1: [minute('redis.no-max-memory', 1)] }, 60), []);
});

test('what stood when Marsad began to watch is told after five minutes, each by itself; what cannot wait is told at once', () => {
  const old = (kind: ProblemKind): Problem => problem(kind, 0, 'attention');
  const stood = [old('backup.none'), old('mongo.disk'), old('redis.shard-on-one-host')];
  assert.deepEqual(notified({ 0: stood }, 600), [
    [5, 'began', 'backup.none'],
    [5, 'also', 'redis.shard-on-one-host'],
    [5, 'also', 'mongo.disk'],
  ]);
  assert.deepEqual(notified({ 0: [...stood, problem('redis.unreachable')] }, 1), [[0.5, 'began', 'redis.unreachable']]);
});

test('a console that starts again tells nothing twice, and tells what ended meanwhile', () => {
  const full = problem('mongo.disk', MINUTE_MS, 'attention');
  const { news, episodes } = watched({ 1: [full] }, 10);
  assert.deepEqual(news, [[6, 'began', 'mongo.disk']]);
  const kept = JSON.parse(JSON.stringify([{ ...episodes[0], answeredBy: 'sara' }])) as AlertEpisode[];
  const still = watched({ 0: [{ ...full, sinceMs: 0 }] }, 60, { episodes: kept });
  assert.deepEqual([still.news, still.episodes[0]?.answeredBy], [[], 'sara']);
  const [[minute, what, cause] = []] = watched({ 0: [] }, 60, { episodes: kept }).news;
  assert.deepEqual([Math.round(minute!), what, cause], [2, 'over', 'mongo.disk']);
  // While MongoDB cannot be read the disk is not over.
  const silent: Problem = { ...problem('mongo.unreachable'), area: 'mongo' };
  assert.deepEqual(
    watched({ 0: [silent], 5: [full] }, 60, { episodes: kept }).news.map(([, each, about]) => [each, about]),
    [
      ['also', 'mongo.unreachable'],
      ['ended', 'mongo.unreachable'],
    ],
  );
});

test('an outage ends, and is told again when it comes again, though something small goes on', () => {
  const full = problem('mongo.disk', MINUTE_MS, 'attention');
  const lost = (minute: number): Problem => problem('redis.primary-down', minute * MINUTE_MS);
  const news = notified({ 1: [full], 10: [full, lost(10)], 20: [full], 60: [full, lost(60)], 70: [full], 80: [] }, 100);
  assert.deepEqual(news, [
    [6, 'began', 'mongo.disk'],
    [10.5, 'also', 'redis.primary-down'],
    [21.5, 'ended', 'redis.primary-down'],
    [60.5, 'also', 'redis.primary-down'],
    [71.5, 'ended', 'redis.primary-down'],
    [81.5, 'over', 'mongo.disk'],
  ]);
});

test('one that comes and goes is told once; one that gets worse is told again; one that stays is remembered', () => {
  const down = [problem('redis.node-down', MINUTE_MS, 'attention')];
  const flapping = Object.fromEntries(
    Array.from({ length: 20 }, (_, minute) => [minute + 1, minute % 2 === 0 ? down : []]),
  );
  assert.deepEqual(
    notified(flapping, 20).map(([, what]) => what),
    ['began'],
  );
  const worse = notified({ 1: down, 5: [...down, problem('redis.primary-down', 5 * MINUTE_MS)] }, 10);
  assert.deepEqual(
    worse.map(([minute, what]) => [minute, what]),
    [
      [2, 'began'],
      [5.5, 'worse'],
    ],
  );
  const everyHour = ([minute, what]: readonly [number, AlertEpisodeEvent, string]): unknown => [
    Math.round(minute / 60),
    what,
  ];
  assert.deepEqual(notified({ 1: [problem('redis.save-failed', MINUTE_MS)] }, 500).map(everyHour), [
    [0, 'began'],
    [4, 'still'],
    [8, 'still'],
  ]);
  assert.deepEqual(notified({ 1: down }, 1500).map(everyHour), [
    [0, 'began'],
    [24, 'still'],
  ]);
});

test('what follows from a trouble and outlasts it is no trouble of its own', () => {
  const lost = problem('redis.primary-down', MINUTE_MS);
  const copies = problem('redis.full-copies', 3 * MINUTE_MS, 'attention');
  assert.deepEqual(notified({ 1: [lost], 3: [lost, copies], 4: [copies], 12: [] }, 30), [
    [1.5, 'began', 'redis.primary-down'],
    [5.5, 'ended', 'redis.primary-down'],
    [13.5, 'over', 'redis.full-copies'],
  ]);
});

test('what a run of Marsad causes is expected; in quiet hours only what cannot wait is told', () => {
  const down = [problem('redis.node-down', MINUTE_MS)];
  assert.deepEqual(notified({ 1: down }, 60, { isExpected: () => true }), []);
  const lost: Problem = { ...problem('mongo.no-primary', MINUTE_MS), area: 'mongo' };
  const isExpected = ({ area }: Problem): boolean => area === 'redis';
  assert.deepEqual(notified({ 1: [...down, lost] }, 60, { isExpected }), [[1.5, 'began', 'mongo.no-primary']]);
  const isQuiet = { mayTell: (level: string) => level === 'page' };
  assert.deepEqual(notified({ 1: down, 20: [] }, 60, isQuiet), []);
  assert.equal(notified({ 1: [problem('mongo.no-primary', MINUTE_MS)] }, 5, isQuiet).length, 1);
});

test('what cannot wait and nobody answers is told to everybody, once', () => {
  const lost = [problem('mongo.no-primary', MINUTE_MS)];
  const news = notified({ 1: lost }, 60, { answerMs: 10 * MINUTE_MS });
  assert.deepEqual(
    news.map(([minute, what]) => [minute, what]),
    [
      [1.5, 'began'],
      [11.5, 'unanswered'],
    ],
  );
  assert.equal(notified({ 1: [problem('redis.node-down', MINUTE_MS)] }, 60, { answerMs: MINUTE_MS }).length, 1);
});

test('a small lasting trouble does not hide an outage, nor does its answer', () => {
  const save = problem('redis.save-failed', MINUTE_MS);
  const lost: Problem = { ...problem('mongo.no-primary', 10 * MINUTE_MS), area: 'mongo' };
  const down = problem('redis.primary-down', 20 * MINUTE_MS);
  const news = notified({ 1: [save], 10: [save, lost], 20: [save, lost, down] }, 40);
  assert.deepEqual(
    news.map(([minute, what, cause]) => [minute, what, cause]),
    [
      [2, 'began', 'redis.save-failed'],
      [10.5, 'also', 'mongo.no-primary'],
      [20.5, 'also', 'redis.primary-down'],
    ],
  );
});

test('what comes due while a failover has just begun is told as what it is', () => {
  const full = problem('redis.evictions', MINUTE_MS, 'attention');
  const news = notified({ 1: [full], 5.9: [full, problem('redis.primary-down', 5.9 * MINUTE_MS)], 6.1: [full] }, 10);
  assert.deepEqual(news, [[6, 'began', 'redis.evictions']]);
});

test('another server that goes down is told, and needs an answer of its own; what follows from the first is not', () => {
  const node = (name: string, atMs: number): Problem => ({
    ...problem('redis.node-down', atMs, 'attention'),
    id: `redis.node-down/${name}`,
    subject: { id: name },
  });
  const bare = problem('redis.no-healthy-replica', 2 * MINUTE_MS, 'attention');
  const first = node('a', MINUTE_MS);
  const news = notified({ 1: [first], 2: [first, bare], 10: [first, bare, node('b', 10 * MINUTE_MS)] }, 30);
  assert.deepEqual(news, [
    [2, 'began', 'redis.node-down/a'],
    [11, 'also', 'redis.node-down/b'],
  ]);
});

test('a problem that began by a clock that was ahead is told in time', () => {
  const later = problem('redis.primary-down', 60 * MINUTE_MS);
  assert.deepEqual(notified({ 1: [later] }, 3), [[1.5, 'began', 'redis.primary-down']]);
});

test('problems that do not cause each other have their own alerts, headlines and ends', () => {
  const none = problem('backup.none', 0, 'attention');
  const rule: Problem = { ...on('clients', 'redis.own-rule', 5), tell: { level: 'notify', lastsMs: 0 } };
  const dead = on('a2', 'redis.node-down', 7);
  const story = { 0: [none], 5: [none, rule], 7: [none, rule, dead], 10: [none, dead], 15: [none], 20: [] };
  assert.deepEqual(notified(story, 30), [
    [5, 'began', 'backup.none'],
    [5, 'also', rule.id],
    [8, 'also', dead.id],
    [11.5, 'ended', rule.id],
    [16.5, 'ended', dead.id],
    [21.5, 'over', 'backup.none'],
  ]);
  assert.equal(new Set(watched(story, 9).episodes.map(({ id }) => id)).size, 3);
});

test('a failing store does not explain continuous backup that no console runs', () => {
  const store: Problem = { ...problem('backup.store'), causes: ['store:second'] };
  const behind = problem('backup.rpo', 10 * MINUTE_MS);
  const began = [5, 'began', 'backup.store'];
  assert.deepEqual(notified({ 0: [store], 10: [store, behind] }, 15), [began]);
  assert.deepEqual(notified({ 0: [store], 10: [store, { ...behind, causes: ['console'] }] }, 15), [
    began,
    [11, 'also', 'backup.rpo'],
  ]);
});

test('a lost node explains what happens in its own shard, and nothing else', () => {
  const dead = on('a2', 'redis.node-down', 1);
  const later = [
    on('a1', 'redis.no-healthy-replica', 3),
    on('b2', 'redis.link-down', 3),
    on('a1', 'redis.evictions', 3),
  ];
  assert.deepEqual(notified({ 1: [dead], 3: [dead, ...later] }, 30), [
    [2, 'began', dead.id],
    [4, 'also', 'redis.link-down/b2'],
    [8, 'also', 'redis.evictions/a1'],
  ]);
});

test('lost members and their lost majority are one alert, and so is one problem on many servers at once', () => {
  const members = ['a', 'b'].map((key): Problem => ({ ...on(key, 'mongo.member-down', 1), area: 'mongo' }));
  const lost = [...members, problem('mongo.no-primary', MINUTE_MS), problem('apps.none-serving', MINUTE_MS)];
  assert.deepEqual(notified({ 1: lost, 5: [] }, 10), [
    [1.5, 'began', 'mongo.no-primary'],
    [6.5, 'over', 'mongo.no-primary'],
  ]);
  assert.equal(notified({ 1: [...'abcdef'].map((node) => on(node, 'redis.node-down', 1)) }, 10).length, 1);
});

test('each urgent alert escalates by itself, and a rule may escalate at once', () => {
  const rule: Problem = { ...on('up', 'apps.own-rule', 2), tell: { level: 'page', lastsMs: 0, escalates: true } };
  const save = problem('redis.save-failed', MINUTE_MS);
  const seen = { answerMs: 10 * MINUTE_MS };
  const escalated = (minutes: number) =>
    watched({ 1: [save], 2: [save, rule] }, minutes, { seen }).episodes.map(({ isEscalated }) => isEscalated);
  assert.deepEqual(
    [escalated(3), escalated(13)],
    [
      [false, true],
      [true, true],
    ],
  );
});

test('an episode of an earlier release that joined several causes gives each its end', () => {
  const { episodes } = watched({ 1: [problem('backup.none', MINUTE_MS), on('a', 'redis.node-down', 1)] }, 7);
  const joined = {
    ...episodes[0]!,
    told: episodes.flatMap(({ told }) => told).map((each) => ({ ...each, named: false })),
  };
  assert.deepEqual(
    watched({}, 5, { episodes: splitByCause(joined) }).news.map(([, what, cause]) => [what, cause]),
    [
      ['ended', 'redis.node-down/a'],
      ['over', 'backup.none'],
    ],
  );
});

test('the headline is the cause, also where its effect is due first and does more harm', () => {
  const refused: Problem = { ...on('a1/MISCONF', 'redis.refuses-clients', 1), grave: true };
  assert.deepEqual(notified({ 1: [refused, on('a1', 'redis.save-failed', 1)] }, 10), [
    [1.25, 'began', 'redis.save-failed/a1'],
  ]);
});

test('a value past its limit is not resolved while its server is down', () => {
  const about = (id: string, kind: ProblemKind, server: string, minute: number): Problem => ({
    ...on(id, kind, minute),
    subject: { id, server },
  });
  const measured = { value: 2, limit: 1, as: 'ms' };
  const rule: Problem = { ...about('lag', 'mongo.own-rule', 'a:1', 1), measured, tell: { level: 'page', lastsMs: 0 } };
  for (const past of [rule, { ...about('a', 'mongo.disk', 'a:1', 1), measured }]) {
    const endOf = (server: string) =>
      notified({ 1: [past], 20: [about(server[0]!, 'mongo.member-down', server, 20)], 40: [] }, 50).find(
        ([, news, id]) => id === past.id && (news === 'ended' || news === 'over'),
      )?.[0];
    assert.deepEqual([endOf('a:1'), endOf('b:1')], [41.5, 21.5], past.id);
  }
});

test('after a restart, a replica that its primary no longer lists is still down, until somebody acknowledges that', () => {
  const down = on('a:2', 'redis.node-down', 1);
  const episodes = watched({ 1: [down] }, 20).episodes.map((episode) => ({
    ...episode,
    told: episode.told.map((each) => ({ ...each, atMs: -1 })),
  }));
  const newsOf = (isUnlisted: boolean, answeredBy: string | null) =>
    watched({}, 10, {
      episodes: episodes.map((episode) => ({ ...episode, answeredBy })),
      seen: { isUnlisted: () => isUnlisted },
    }).news.map(([, news]) => news);
  assert.deepEqual([newsOf(true, null), newsOf(false, null), newsOf(true, 'dba')], [[], ['over'], ['over']]);
});

test('a single reading ends an alert at once, and dates the end to itself', () => {
  const nowMs = 3 * MINUTE_MS;
  const open = beginEpisode(problem('schedule.failed'), [], 0);
  const [, [message]] = advanceAlertEpisodes(initialAlertState(nowMs, [open]), {
    problems: {},
    nowMs,
    isSingleReading: true,
    shardOf,
    isUnlisted: () => false,
    isExpected: () => false,
    mayTell: () => true,
    answerMs: null,
  });
  assert.deepEqual([message?.news, message?.episode.told[0]?.goneMs], ['over', nowMs]);
});
