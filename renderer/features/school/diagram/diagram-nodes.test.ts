import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import type { ClassLabServer } from '../../../../shared/model/school/class-lab.ts';
import { liveDiagramNodes, diagramNodesByShard } from './diagram-nodes.ts';

const server = (number: number, process: ClassLabServer['process'] = 'running'): ClassLabServer => ({
  name: `redis-${number}`,
  kind: 'redis',
  address: `127.0.0.1:700${number}`,
  pid: number,
  process,
});
const node = (number: number, more: Partial<RedisNode>) => {
  const id = String(number).repeat(40);
  return [id, { id, port: 7000 + number, presence: 'live', role: 'primary', primary: null, ranges: [], ...more }];
};

test('after a failover the diagram shows the roles that the servers tell, and leaves no server out', () => {
  const redisNodes = Object.fromEntries([
    node(1, { role: 'replica', primary: '2'.repeat(40) }),
    node(2, { ranges: [{ from: 0, to: 16_383 }] }),
    node(3, { role: 'replica', primary: '1'.repeat(40), presence: 'unread' }),
    node(4, { presence: 'down' }),
  ]) as Record<string, RedisNode>;
  const servers = [server(1), server(2), server(3), server(4, 'paused'), server(5)];
  assert.deepEqual(
    diagramNodesByShard(liveDiagramNodes(servers, { redisNodes, mongoMembers: {} })).map((shard) =>
      shard.map(({ name, role, state }) => `${name} ${role} ${state}`),
    ),
    [
      ['redis-2 primary running', 'redis-1 replica running'],
      ['redis-3 replica silent'],
      ['redis-4 empty paused'],
      ['redis-5 outside running'],
    ],
  );
});

test('before the servers are read, no role is claimed', () => {
  assert.equal(liveDiagramNodes([server(1)], undefined)[0]!.role, 'unknown');
});
