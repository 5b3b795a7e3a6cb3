import assert from 'node:assert/strict';
import { test } from 'node:test';
import { combineContentHashes, ContentHash, hashKindOf, type HashKind } from './content-hash.ts';
import { addMurmur3 } from './murmur3.ts';

test('MurmurHash3 gives the verification value of SMHasher', () => {
  const keys = new DataView(Uint8Array.from({ length: 256 }, (_, byte) => byte).buffer);
  const hashes = new DataView(new ArrayBuffer(256 * 16));
  for (let length = 0; length < 256; length += 1) {
    const lanes = new Uint32Array(4);
    addMurmur3(lanes, keys, 0, length, 256 - length);
    for (const [index, lane] of lanes.entries()) hashes.setUint32(length * 16 + index * 4, lane, true);
  }
  const last = new Uint32Array(4);
  addMurmur3(last, hashes, 0, hashes.byteLength);
  assert.equal(last[0], 0xb3ece62a);
});

function hashOf(kind: HashKind, ...documents: readonly Buffer[]): string {
  const content = new ContentHash(kind);
  for (const document of documents) content.add(document);
  return content.toString();
}

for (const kind of ['murmur3', 'sha256'] as const) {
  test(`${kind}: the text of a hash tells its kind, and two of them add up`, () => {
    const [a, b] = [Buffer.from('one document'), Buffer.from('and another, longer one')];
    assert.equal(hashKindOf(hashOf(kind, a)), kind);
    assert.equal(combineContentHashes(hashOf(kind, a), hashOf(kind, b)), hashOf(kind, b, a));
  });

  test(`${kind}: every bit of a document counts`, () => {
    const hashes = new Set([hashOf(kind, Buffer.alloc(45))]);
    for (let bit = 0; bit < 45 * 8; bit += 1) {
      const document = Buffer.alloc(45);
      document[bit >> 3] = 1 << (bit % 8);
      hashes.add(hashOf(kind, document));
    }
    assert.equal(hashes.size, 45 * 8 + 1);
  });
}
