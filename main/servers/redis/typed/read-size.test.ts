import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSizeOf } from './read-size.ts';

test('a command is sized by the count that fits its keys and its range', () => {
  const sized = (line: string) => {
    const size = readSizeOf(line.split(' ').map((word) => Buffer.from(word)));
    return size && `${size.counts.map((count) => count.join(' ')).join(', ')}: ${size.bound(1000)}`;
  };
  const expected = {
    'hgetall k': 'HLEN k: 1000',
    'SUNION a b': 'SCARD a, SCARD b: 1000',
    'ZUNION 2 a b WITHSCORES': 'ZCARD a, ZCARD b: 1000',
    'LRANGE k 0 -1': 'LLEN k: 1000',
    'LRANGE k -10 -1': 'LLEN k: 10',
    'ZRANGE k 990 5000': 'ZCARD k: 10',
    'ZRANGE k 9 1 BYSCORE REV': 'ZCOUNT k 1 9: 1000',
    'ZRANGEBYLEX k - + LIMIT 0 5': 'ZLEXCOUNT k - +: 5',
    'ZREVRANGEBYSCORE k 9 1 LIMIT 0 -1': 'ZCOUNT k 1 9: 1000',
    'XRANGE count - +': 'XLEN count: 1000',
    'XREVRANGE k + - COUNT 3': 'XLEN k: 3',
    'XRANGE k 1-0 2-0': null,
    'HGET k field': null,
  };
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((line) => [line, sized(line)])), expected);
});
