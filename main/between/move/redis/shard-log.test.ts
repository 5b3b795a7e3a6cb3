import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { BusyKeys } from './busy-keys.ts';
import { ShardLog } from './shard-log.ts';

const encoded = (words) =>
  Buffer.from(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`, 'latin1');

function logFrom(saved) {
  const seen = { names: [], lost: 0, crossed: [] };
  const listener = {
    busy: new BusyKeys(() => assert.fail()),
    changed: (database, key) => seen.names.push(`${database} ${key}`),
    lostTrack: () => (seen.lost += 1),
    definitionsChanged() {},
    crossedSlots: (example) => seen.crossed.push(example()),
  };
  return { seen, log: new ShardLog('node', listener, saved) };
}

const START = { replicationId: 'a', offset: 100, database: 0 };
const key = fc.uint8Array({ maxLength: 6 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
/** A command, and the keys that it writes. */
const command = fc.oneof(
  key.map((one) => [['SET', one, '\r\n*1'], [one]]),
  key.map((one) => [['lpush', one, 'job'], [one]]),
  fc.tuple(key, key).map((two) => [['MSET', two[0], '1', two[1], '2'], two]),
  fc.tuple(key, key).map((two) => [['RENAME', ...two], two]),
  fc.tuple(key, key).map((two) => [['SUNIONSTORE', ...two], [two[0]]]),
  fc.constantFrom([['PING'], []], [['PUBLISH', 'news', 'text'], []], [['SELECT', '0'], []], [['SELECT', '7'], []]),
);

test('a log that is cut anywhere, and read again from its checkpoint, names every written key with its database', () => {
  const property = fc.property(fc.array(command, { maxLength: 20 }), fc.nat(), (commands, anywhere) => {
    let database = '0';
    const expected = commands.flatMap(([words, keys]) => {
      if (words[0] === 'SELECT') database = words[1];
      return keys.map((name) => `${database} ${name}`);
    });
    const stream = Buffer.concat(commands.map(([words]) => encoded(words)));
    const first = logFrom(START);
    first.log.receive(stream.subarray(0, anywhere % (stream.length + 1)));
    const second = logFrom(first.log.checkpoint);
    for (const byte of stream.subarray(first.log.checkpoint.offset - START.offset)) second.log.receive(Buffer.of(byte));
    assert.deepEqual(new Set([...first.seen.names, ...second.seen.names]), new Set(expected));
    assert.deepEqual(
      [second.log.checkpoint.offset, first.seen.lost + second.seen.lost],
      [START.offset + stream.length, 0],
    );
  });
  fc.assert(property);
});

function read(...lines) {
  const { log, seen } = logFrom(START);
  log.receive(Buffer.concat(lines.map((line) => encoded(line.split(' ')))));
  return { ...seen, clientWrites: log.clientWrites };
}

test('a command that changes keys without naming them calls for a comparison', () => {
  for (const line of ['FLUSHALL', 'FLUSHDB ASYNC', 'SWAPDB 0 1', 'RENAMED-FLUSH'])
    assert.equal(read(line).lost, 1, line);
});

test('a write or a transaction over two slots is reported, and one within a hash tag is not', () => {
  assert.deepEqual(read('MSET a 1 b 2', 'MULTI', 'INCR a', 'INCR b', 'EXEC').crossed, [
    'MSET "a" "b"',
    'MULTI "a" "b"',
  ]);
  assert.deepEqual(read('MSET {t}a 1 {t}b 2', 'INCR a', 'INCR b', 'MULTI', 'DEL a', 'INCR b', 'EXEC').crossed, []);
});

test('what an expiry can have written does not count as the write of a client', () => {
  assert.deepEqual([read('DEL a', 'UNLINK b', 'HDEL c field').clientWrites, read('INCR a').clientWrites], [0, 1]);
});
