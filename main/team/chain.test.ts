import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import fc from 'fast-check';
import { contentOf, newSigningKey, parseBatches, sealBatch } from './batch.ts';
import { rangesOfChain } from './chain-files.ts';
import { isSameDeployment } from './place.ts';

const key = newSigningKey();
const place = { profileId: 'shop', addresses: 'a', servers: {} };
const content = {
  operator: 'سارة',
  machine: 'db-1',
  beats: [],
  pieces: [{ kind: 'run', name: 'r', start: 0, lines: ['{}'] }],
};
const seal = (number: number, previous: string | null, dataKey = null, by = key) =>
  sealBatch(by, dataKey, { number, previous, writtenMs: 1, place, seen: {} }, content);
const first = seal(1, null);
const lines = [first.line, seal(2, first.hash).line];

test('a batch with any character changed, added or removed is not taken', () => {
  assert.deepEqual(
    parseBatches(lines, key.consoleId, 1).map((batch) => contentOf(batch, null)),
    [content, content],
  );
  fc.assert(
    fc.property(fc.nat(1), fc.nat(), fc.nat(1), fc.string({ maxLength: 1 }), (index, at, removed, added) => {
      const line = lines[index];
      // The last characters of base64 have bits that stand for nothing.
      const changed = [...line].toSpliced(at % (line.length - 5), removed, added).join('');
      fc.pre(changed !== line);
      assert.equal(typeof parseBatches(lines.with(index, changed), key.consoleId, 1)[index], 'string');
    }),
    { numRuns: 300 },
  );
});

test("a batch counts only in its own place, and under its own console's name", () => {
  assert.deepEqual(parseBatches(lines.toReversed(), key.consoleId, 1), ['damaged', 'damaged']);
  assert.deepEqual(parseBatches([seal(1, null, null, newSigningKey()).line], key.consoleId, 1), ['damaged']);
});

test('the encrypted content of one console does not open as that of another', () => {
  const dataKey = { wrapped: { by: 'key', keyId: '0'.repeat(16), key: '' }, key: randomBytes(32) };
  const [batch] = parseBatches([seal(1, null, dataKey).line], key.consoleId, 1);
  assert.deepEqual(contentOf(batch, dataKey.key), content);
  assert.equal(contentOf({ ...batch, consoleId: newSigningKey().consoleId }, dataKey.key), null);
});

test('the files of a chain hold each batch once, and are few', () => {
  fc.assert(
    fc.property(fc.nat(50_000), (count) => {
      const ranges = rangesOfChain(count, () => 1);
      assert.deepEqual(
        [...ranges.map(({ first: from }) => from), count + 1],
        [1, ...ranges.map(({ last }) => last + 1)],
      );
      assert.ok(ranges.length <= 62 + count / 1024);
    }),
  );
  assert.equal(rangesOfChain(1024, ({ first: from, last }) => (last - from + 1) * 100_000).length, 32);
});

const ids = (processes: string, data = '') => ({ processes: [processes], data: data ? [data] : [] });
const known = { ...place, servers: { mongo: ids('p1', 'set'), redis: ids('r1') } };
for (const [name, other, isSame] of [
  ['the same servers by other names and addresses', { ...known, profileId: 'x', addresses: 'b' }, true],
  ['only its MongoDB', { profileId: 'x', addresses: 'b', servers: { mongo: ids('p1', 'set') } }, true],
  ['the same servers after a restart', { ...known, servers: { mongo: ids('p2', 'set'), redis: ids('r2') } }, true],
  ['a copy of the disks elsewhere', { ...known, addresses: 'b', servers: { mongo: ids('p2', 'set') } }, false],
  ['another replica set at the same address', { ...known, servers: { mongo: ids('p2', 'other') } }, false],
  [
    'its MongoDB with another Redis',
    { ...known, addresses: 'b', servers: { ...known.servers, redis: ids('r2') } },
    false,
  ],
  ['silent servers of another name', { profileId: 'x', addresses: 'a', servers: {} }, false],
])
  test(`${name}: ${isSame ? 'one deployment' : 'two deployments'}`, () =>
    assert.deepEqual([isSameDeployment(known, other), isSameDeployment(other, known)], [isSame, isSame]));
