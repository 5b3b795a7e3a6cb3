// A problem that a run only uncovers is no harm.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import { withRedis, wellBackups } from '../../../../test/fixtures/fleet-problems.ts';
import { nodeId, redisReading } from '../../../../test/fixtures/fleet-rows.ts';
import { withFleetProblems } from '../../../fleet/state.ts';
import { parseAclList } from '../../../servers/redis/acl/acl-user.ts';
import { AclUserComparison } from '../../../servers/redis/health/user-comparison.ts';
import { HarmLedger } from './ledger.ts';
import type { HarmSample } from './sample.ts';
import { findHarmSymptoms } from './symptoms.ts';

const USER = 'user repl on nopass +psync';

/** `users`: what ACL LIST gives on the replica. Null: it was not read. */
function sampleOf(replica: Partial<RedisNode>, users: readonly string[] | null = [USER]): HarmSample {
  const [reading, comparison] = [redisReading(1, { 1: replica }), new AclUserComparison()];
  comparison.compare(0, Object.values(reading.nodes), (id) =>
    id === nodeId(0) ? parseAclList([USER]) : users && parseAclList([...users]),
  );
  const state = withRedis({ ...reading, summary: { ...reading.summary, ...comparison.summary } });
  const board = withFleetProblems(state, wellBackups);
  return { area: 'redis', atMs: 0, board, servers: [], stock: null, users: comparison.ofAllNodes };
}

const UNLINKED = { replicationLink: 'down' } as const;
const REFUSING = { refusals: [{ code: 'MISCONF', evidence: 'counted' }] } as unknown as Partial<RedisNode>;

const CASES: Record<string, readonly [before: HarmSample, after: HarmSample, harm: readonly string[]]> = {
  'an unlinked replica lacked the user already': [sampleOf(UNLINKED, []), sampleOf({}, []), []],
  'the users of a replica were not read': [sampleOf({ presence: 'down' }, null), sampleOf({}, []), []],
  'the user was removed from a ready replica': [sampleOf({}), sampleOf({}, []), ['redis.user-differs']],
  'the user was removed from an unlinked replica': [sampleOf(UNLINKED), sampleOf({}, []), ['redis.user-differs']],
  'a user with other rules was removed': [
    sampleOf(UNLINKED, ['user repl on nopass +ping']),
    sampleOf({}, []),
    ['redis.user-differs'],
  ],
  'a server that was down rejects clients': [sampleOf({ presence: 'down' }), sampleOf(REFUSING), []],
  'a server that served rejects clients': [sampleOf({}), sampleOf(REFUSING), ['redis.refuses-clients']],
};

for (const [name, [before, after, harm]] of Object.entries(CASES))
  test(`${name}: ${harm.length > 0 ? 'harm' : 'no harm'}`, () => {
    const ledger = new HarmLedger(before, before);
    ledger.add(after);
    const found = findHarmSymptoms(ledger, { hasCommands: false, collections: [] });
    assert.deepEqual(
      found.map(({ id }) => id.split('/')[0]),
      harm,
    );
  });
