// Values as older and other servers read them: what comes out holds what went in, and nothing that was made to hurt ends otherwise
// than in a refusal.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { AppError } from '../../../../shared/errors.ts';
import { canDowngradeRdbType, canServerReadRdbType, downgradeRdbValue, restorePayloadVersion } from './older-form.ts';
import { redisValueDigest } from '../../../backup/redis/rdb/value-digest.ts';

const FIELDS = Buffer.concat([
  Buffer.of(2, 1, 0x61, 1, 0x31),
  Buffer.alloc(8, 0xff), // a=1, never
  Buffer.of(1, 0x62, 1, 0x32),
  Buffer.of(0, 0x10, 0, 0, 0, 0, 0, 0), // b=2, at 4096
]);

test('fields that expire go from Valkey to Redis and back', () => {
  const valkey = { type: 22, rdbVersion: 80, value: FIELDS };
  const redis = downgradeRdbValue(valkey, { rdbVersion: 12 })!;
  assert.deepEqual([redis.type, redis.rdbVersion], [24, 12]);
  const back = downgradeRdbValue(redis, { rdbVersion: 80 })!;
  assert.deepEqual([back.type, back.rdbVersion], [22, 80]);
  const digests = [valkey, redis, back].map(({ type, rdbVersion, value }) =>
    redisValueDigest(type, value, rdbVersion).toString('hex'),
  );
  assert.equal(new Set(digests).size, 1);
  assert.equal(downgradeRdbValue(valkey, { rdbVersion: 11 }), null, 'Redis 7.2 has no such fields');
});

test('a payload carries no higher a version than its type needs', () => {
  assert.equal(restorePayloadVersion(0, 12), 6);
  assert.equal(restorePayloadVersion(0, 80), 6);
  assert.ok(canServerReadRdbType(16, 80, { rdbVersion: 10 }));
  assert.ok(!canServerReadRdbType(20, 12, { rdbVersion: 10 }) && canDowngradeRdbType(20, { rdbVersion: 10 }));
  assert.ok(!canServerReadRdbType(24, 12, { rdbVersion: 80 }), 'the number means something else in Valkey');
});

test('whatever a value holds, it is rewritten or refused', () => {
  const types = fc.constantFrom(16, 17, 18, 19, 20, 21, 22, 23, 24, 25);
  const bytes = fc.uint8Array({ maxLength: 80 });
  fc.assert(
    fc.property(types, fc.constantFrom(12, 80), fc.constantFrom(9, 10, 12, 80), bytes, (type, from, to, value) => {
      // Half of them as one string, which is how packed values stand there.
      const written = value[0]! % 2 ? Buffer.concat([Buffer.of(value.length & 63), value]) : Buffer.from(value);
      for (const work of [
        () => downgradeRdbValue({ type, rdbVersion: from, value: written }, { rdbVersion: to }),
        () => redisValueDigest(type, written, from),
      ]) {
        try {
          work();
        } catch (error) {
          assert.ok(error instanceof AppError && error.code === 'damaged', String(error));
        }
      }
    }),
    { numRuns: 20_000 },
  );
});
