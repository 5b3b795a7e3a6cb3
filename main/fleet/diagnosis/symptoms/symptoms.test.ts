import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { translateEngineText } from '../../../../shared/texts/say-server.ts';
import { boardStepsFor } from '../../../../shared/views/cures.ts';
import { fleetSummary } from '../../../../shared/views/fleet.ts';
import {
  problemsOf,
  wellBackups,
  withFigures,
  withMongo,
  withRedis,
} from '../../../../test/fixtures/fleet-problems.ts';
import { nodeId, redisReading } from '../../../../test/fixtures/fleet-rows.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import { RedisTraffic } from '../../../servers/redis/traffic/traffic-symptoms.ts';
import { buildAlertNotification } from '../../alerts/notice.ts';
import { withFleetProblems } from '../../state.ts';

/** The states of twelve seconds, in which each primary answers with these lines of INFO. */
function statesOf(linesAt: (second: number, shard: number) => readonly string[]): FleetState[] {
  const [traffic, reading] = [new RedisTraffic(), redisReading()];
  const primaries = Object.values(reading.nodes).filter(({ role }) => role === 'primary');
  return Array.from({ length: 12 }, (_, second) => {
    const report = traffic.read(primaries, (id) => ({
      atMs: second * 1000,
      info: parseInfo(
        [
          'role:master',
          ...linesAt(
            second,
            primaries.findIndex((node) => node.id === id),
          ),
          '',
        ].join('\r\n'),
      ),
    }));
    return withRedis({ ...reading, summary: { ...reading.summary, ...report } });
  });
}

const stat = (name: string, calls: number, { usec = calls, rejected = 0 } = {}): string =>
  `cmdstat_${name}:calls=${calls},usec=${usec},usec_per_call=1.00,rejected_calls=${rejected},failed_calls=0`;

const TRAFFIC: Readonly<Record<string, (count: number, shard: number) => readonly string[]>> = {
  'redis.client-errors': (count) => [
    stat('mget', 0, { rejected: count * 5 }),
    `errorstat_CROSSSLOT:count=${count * 5}`,
  ],
  'redis.redirects': (count) => [
    stat('get', count * 5, { rejected: count * 10 }),
    `errorstat_MOVED:count=${count * 10}`,
  ],
  'redis.costly-commands': (count) => [stat('hgetall', count * 100, { usec: count * 400_000 })],
  'redis.large-replies': (count) => [
    stat('get', count * 20),
    `total_net_output_bytes:${count * 2e7}`,
    'total_net_repl_output_bytes:0',
  ],
  'redis.connection-churn': (count) => [stat('get', count * 200), `total_connections_received:${count * 200}`],
  'redis.connection-leak': (count) => [`connected_clients:${count * 20}`],
  'redis.dropped-clients': (count) => [`client_output_buffer_limit_disconnections:${count}`],
  'redis.repeated-flushes': (count) => [stat('flushdb', count)],
  'redis.hot-shard': (count, shard) => [stat('get', count * (shard === 0 ? 9000 : 300))],
};

for (const [kind, lines] of Object.entries(TRAFFIC))
  test(`${kind} is one problem for all servers while it lasts, and none after one burst`, () => {
    assert.deepEqual(problemsOf(statesOf(lines)[5]!), [kind]);
    assert.deepEqual(statesOf((second, shard) => lines(second < 4 ? 0 : 50, shard)).flatMap(problemsOf), []);
  });

test('heavy, even traffic with rare errors is healthy', () => {
  const states = statesOf((second) => [
    stat('get', second * 90_000, { rejected: second * 9 }),
    `errorstat_ERR:count=${second * 9}`,
  ]);
  assert.deepEqual(states.flatMap(problemsOf), []);
});

test('a shard with far more keys than the others is a problem', () => {
  assert.deepEqual(problemsOf(withRedis(withFigures(0, { keys: 5e7 }))), [`redis.heavy-shard/${nodeId(0)}`]);
});

test('a flush is one problem with its effects, dates from the flush, and is not critical', () => {
  const state = withRedis(withFigures(0, { keys: 5e7 }));
  const atMs = state.clock.atMs - 500;
  const losses = [{ database: 'redis', kind: 'flushall', count: 1, atMs, toMs: atMs, revert: { mark: 'm' } }];
  const board = withFleetProblems({ ...state, losses }, wellBackups);
  assert.partialDeepStrictEqual(board.problems, {
    'redis.data-lost': { health: 'attention', sinceMs: atMs, runbook: { id: 'backup.revert' } },
    [`redis.heavy-shard/${nodeId(0)}`]: { causedBy: 'redis.data-lost' },
  });
  assert.equal(fleetSummary(board)[0]!.values!['count'], 1);
});

test('the alert of a dead member gives the first step of the board, and no rolling restart', () => {
  const state = withMongo();
  const member = Object.values(state.mongoMembers).find((each) => each.state === 'SECONDARY')!;
  const mongoMembers = { ...state.mongoMembers, [member.key]: { ...member, state: 'DOWN', presence: 'down' } };
  const { problems } = withFleetProblems({ ...state, mongoMembers }, wellBackups);
  const cause = problems[`mongo.member-down/${member.key}`]!;
  const about = {
    news: 'began',
    cause,
    episode: { told: [], sinceMs: 0 },
    problems: [],
    contacts: [],
    rules: [],
    isOpen: true,
    profile: { name: 'shop' },
  };
  const { notice } = buildAlertNotification({ ...about, steps: boardStepsFor(cause, problems) }, { infos: () => [] });
  assert.ok(notice.text.en.includes(translateEngineText(cause.cure![0]!.text)), notice.text.en);
  assert.doesNotMatch(notice.text.en, /restart-members/);
});
