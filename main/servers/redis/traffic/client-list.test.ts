import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInfo } from '../reading/parse-info.ts';
import { isReplicationLink, parseClientList } from './client-list.ts';
import { callsIn, parseCommandStats } from './command-stats.ts';

test('a client’s name may look like a field, and a monitor is no replica', () => {
  const clients = parseClientList(
    Buffer.from(
      'id=3 addr=[::1]:5 laddr=[::1]:6 name=db=4 age=30 idle=16 flags=OS db=2 sub=1 psub=2 omem=7 cmd=monitor user=app\r\n' +
        'id=4 addr=10.0.0.1:5 name= age=3 idle=0 flags=S db=0 sub=0 psub=0 omem=0 tot-mem=9 cmd=replconf\n',
    ),
  );
  assert.deepEqual(
    clients.map(({ host, name, database, idleMs, subscriptions, bytes, user }) => [
      host,
      name,
      database,
      idleMs,
      subscriptions,
      bytes,
      user,
    ]),
    [
      ['[::1]', 'db=4', 2, 16_000, 3, null, 'app'],
      ['10.0.0.1', '', 0, 0, 0, 9, ''],
    ],
  );
  assert.deepEqual(clients.map(isReplicationLink), [false, true]);
});

test('a counter of failures that the server does not report is not zero', () => {
  const info = parseInfo(
    'cmdstat_get:calls=5,usec=9,usec_per_call=1.80\r\ncmdstat_client|list:calls=1,usec=2,usec_per_call=2.00,rejected_calls=3,failed_calls=4',
  );
  assert.deepEqual(parseCommandStats(info), [
    { name: 'get', calls: 5, micros: 9, rejected: null, failed: null },
    { name: 'client|list', calls: 1, micros: 2, rejected: 3, failed: 4 },
  ]);
  assert.deepEqual([callsIn(info, 'get'), callsIn(info, 'client')], [5, 0]);
});
