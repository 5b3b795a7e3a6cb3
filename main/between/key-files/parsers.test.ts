import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RedisValue, redisValueText } from '../../backup/redis-data.ts';
import { KeyRowParser } from './key-rows.ts';
import { KeyLineParser } from './read-lines.ts';
import { dumpLines, keyLine } from './write-lines.ts';

const NOW_MS = Date.UTC(2030, 0);

/** Byte by byte, so that every key is cut everywhere. */
function keysIn(text: string) {
  const parser = text.startsWith('{') ? new KeyLineParser(NOW_MS) : new KeyRowParser(text, NOW_MS);
  const keys = [...Buffer.from(text)].flatMap((byte) => [...parser.parse(Buffer.of(byte), false)]);
  return [...keys, ...parser.parse(Buffer.alloc(0), true)].map(({ key, value, expiresAtMs }) => [
    String(key),
    redisValueText(RedisValue.encoded(value)),
    expiresAtMs,
  ]);
}

test('a table has a hash in each row, or a string or a field', () => {
  assert.deepEqual(keysIn('Users\r\nKey;name;type;TTL\r\nu:1;حلب;a;60\r\n;;;\r\nu:2;;b;-1\r\n'), [
    ['u:1', '{ "name": "حلب", "type": "a" }', NOW_MS + 60_000],
    ['u:2', '{ "type": "b" }', null],
  ]);
  assert.deepEqual(keysIn('key, field, value\nh, a, 1\nh, b, "2, 3"\ns, , 007'), [
    ['h', '{ "a": "1", "b": "2, 3" }', null],
    ['s', '"007"', null],
  ]);
});

test('the TTL of a field comes back', () => {
  const fields = new Map([['a', [Buffer.from('1'), Buffer.from(String(NOW_MS))]]]).set('b', [Buffer.from('2')]);
  const value = RedisValue.ofMembers('hash', fields)!;
  assert.deepEqual(keysIn(keyLine(Buffer.from('h'), value, null)), [['h', redisValueText(value), null]]);
});

test('what would be stored as something else is refused', () => {
  const { dump } = RedisValue.ofList(['a', 'b'])!;
  const dumped = (bytes: Buffer): string => [...dumpLines(Buffer.from('k'), bytes, null)].join('');
  assert.equal(keysIn(dumped(dump)).length, 1);
  const faults = {
    '{"key":"k","value":"a"': 'no-json',
    '{"key":"k","value":"a","expires":5}': 'unknown-name',
    '{"key":"k","value":{"a":"b"}}': 'wrong-form',
    '{"key":"k","value":{"base64":"a b"}}': 'wrong-form',
    '{"key":"k","value":"\\ud800"}': 'wrong-form',
    '{"key":"k","type":"set","value":[]}': 'empty-value',
    '{"key":"k","type":"zset","value":{"a":9007199254740993}}': 'score',
    '{"key":"k","value":"a","expiresAt":1893456000}': 'expiry',
    '{"key":"k","value":"a","expiresAt":"2030-02-30T00:00:00Z"}': 'expiry',
    [dumped(Buffer.from(dump).fill(7, 11, 12))]: 'dump',
    [dumped(dump).replace('}', ',"more":true}')]: 'dump',
    [dumped(dump).replace('}', ',"value":["c"]}')]: 'edited',
    'a,1\nb,2': 'no-header',
    'key,field,valeu\na,b,1': 'no-value',
    'key,value\na,1,5': 'cells',
    'key,value\na,"1\nb,2': 'open-quote',
    'key,value,ttl\na,1,0': 'ttl',
    'key,field,value\nh,a,1\nh,a,2': 'hash-rows',
  };
  for (const [text, id] of Object.entries(faults)) assert.throws(() => keysIn(text), { id: `key-file.${id}` }, text);
});
