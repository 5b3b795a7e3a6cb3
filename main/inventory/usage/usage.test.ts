import assert from 'node:assert/strict';
import { test } from 'node:test';
import { habitsIn, useOfKey } from './key-traffic.ts';
import { loggedApplication, withObservedUses } from './observed.ts';
import { usesInSlowLog } from './redis-records.ts';

function application(name: string, more = {}) {
  const known = { system: 'redis', role: 'application', driver: '', user: '', hosts: ['10.0.0.1'], connections: 1 };
  return { id: name, name, ...known, ...more };
}

const commandsOf = (lines: string) =>
  lines.split(', ').map((line) => ({ database: 0, command: line.split(' ')[0], key: Buffer.from(line.split(' ')[1]) }));

test('one write after a read is a refill, and a second one or a renewed TTL is an update', () => {
  const habits = (lines: string) =>
    habitsIn(commandsOf(lines))
      .map(({ habit }) => habit)
      .join();
  assert.equal(habits('get a:1, set a:1, expire a:1, get a:1'), 'refilled');
  assert.equal(habits('get a:1, set a:2'), '');
  assert.equal(habits('get a:1, expire a:1'), 'updated');
  assert.equal(habits('get a:1, set a:1, get a:1, set a:1'), 'refilled,updated');
});

test('a log entry is given to an application only where one fits', () => {
  const connected = [
    application('web-*'),
    application('api', { id: 'old' }),
    application('api', { id: 'new', hosts: ['10.0.0.2'] }),
    application('', { id: 'nameless' }),
  ];
  const of = (name: string, host: string) => loggedApplication('redis', connected, name, host);
  assert.deepEqual(
    [of('web-7', '10.0.0.9'), of('api', '10.0.0.2'), of('api', '10.0.0.9'), of('', '10.0.0.1'), of('', '10.0.0.9')].map(
      (each) => each?.id,
    ),
    ['web-*', 'new', undefined, 'nameless', undefined],
  );
  assert.equal(of('nightly', '10.0.0.9').connections, 0);
});

test('recorded uses reach their own group without the ids of keys, also those of an application that has left', () => {
  const group = (member: string, purpose: string) => ({
    system: 'redis',
    database: 0,
    members: [member],
    purpose,
    usedBy: [],
  });
  const groups = [group('queue:mail', 'queue'), group('queue:sms', 'queue'), group('sess:*', 'sessions')];
  const [web, mailer] = [application('web'), application('mailer')];
  const [pop, push, read] = commandsOf('brpop queue:sms, lpush queue:mail, get sess:81f3a07c5d2e4b69');
  const uses = [useOfKey(mailer, pop), useOfKey(web, push), useOfKey(web, read)];
  assert.equal(uses[2].on, 'sess:*');
  const map = withObservedUses({ applications: [web], groups }, uses);
  assert.deepEqual(
    map.groups.map(({ usedBy }) => usedBy.map((use) => `${use.application} ${use.as}`).join()),
    ['web client', 'mailer consumer', 'web client'],
  );
  assert.deepEqual(
    map.applications.map(({ connections }) => connections),
    [1, 0],
  );
});

test('an entry of the slow log counts if it is recent, and its database is known', () => {
  const entry = (seconds: number, key: string) => [
    1,
    seconds,
    9,
    ['HGETALL', key].map((word) => Buffer.from(word)),
    Buffer.from('10.0.0.1:5'),
    Buffer.from('web'),
  ];
  const log = { reply: [entry(200, 'cart:1'), entry(50, 'old:1')], connections: [] };
  const uses = (databases: number[]) => usesInSlowLog({ ...log, databases }, [application('web')], 100_000);
  assert.deepEqual(
    uses([3]).map(({ database, on }) => [database, on]),
    [[3, 'cart:*']],
  );
  assert.deepEqual(uses([0, 3]), []);
});
