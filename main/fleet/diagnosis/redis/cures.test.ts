// redis.configure sends one value to all nodes, so a cure for one node must not tighten the limit of another.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leakedConnections } from './client-causes.ts';
import { freeConnections, raiseBacklog, serveClientsAgain } from './cures.ts';

const node = (address, info, replicas, more = {}) => ({
  address,
  info,
  map: [],
  settings: { 'min-replicas-to-write': replicas },
  ...more,
});
const evidence = {
  state: { redisNodes: {} },
  redis: [
    node('a:1', { maxclients: '100', connected_clients: '99', repl_backlog_size: String(2 ** 20) }, '2', {
      idleClients: { host: 'app', count: 90 },
    }),
    node('b:1', { maxclients: '10000', repl_backlog_size: String(256 * 2 ** 20) }, '0'),
  ],
};
const problem = { id: 'redis.full-copies/a', title: { values: { server: 'a:1', code: 'NOREPLICAS', good: 1 } } };

test('a cure loosens a limit on the affected node, and tightens it on no other', () => {
  const cures = [
    leakedConnections(evidence)[0].cure,
    ...[freeConnections, raiseBacklog, serveClientsAgain].map((cure) => cure(problem, evidence)),
  ];
  assert.deepEqual(
    cures.map(([step]) => step.runbook.parameters.value),
    ['10000', '10000', '256mb', '0'],
  );
});
