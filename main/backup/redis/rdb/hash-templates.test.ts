// RDB 15, built here by its public descriptions: no server that writes it is at hand. A real server judges the hashes that come out.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AppError } from '../../../../shared/errors.ts';
import { testServers } from '../../../../test/fixtures/servers.ts';
import { restorePayloadVersion } from '../../../servers/redis/rdb/older-form.ts';
import { type RdbEntry, RdbReader } from './rdb-reader.ts';
import { buildRestorePayload } from '../../../servers/redis/rdb/restore-payload.ts';
import { redisValueDigest } from './value-digest.ts';

const servers = await testServers();

type Bytes = readonly number[];
const string = (bytes: Bytes | string): Bytes => [bytes.length, ...Buffer.from(bytes as string)];
function listpack(...elements: readonly (string | number)[]): Bytes {
  const entries = elements.flatMap((each) =>
    typeof each === 'number' ? [each, 1] : [0x80 | each.length, ...Buffer.from(each), each.length + 1],
  );
  return string([entries.length + 7, 0, 0, 0, elements.length, 0, ...entries, 0xff]);
}
const file = (...records: readonly Bytes[]): Buffer =>
  Buffer.concat([Buffer.from('REDIS0015'), Buffer.from([...records.flat(), 0xff]), Buffer.alloc(8)]);

const NAMES = [2, ...string('age'), ...string('name')];
const TEMPLATE = [0xf2, 7, ...NAMES];
const VALUES = [0xc0, 42, ...string('Ada')];
const FORMS: readonly (readonly [number, Bytes])[] = [
  [29, [0, ...listpack('age', 'name'), ...listpack(3, 42, 'Ada')]],
  [29, [1, ...NAMES, ...listpack(3, 42, 'Ada')]],
  [30, listpack(7, 42, 'Ada')],
  [31, [0, ...listpack('age', 'name'), ...VALUES]],
  [31, [1, ...NAMES, ...VALUES]],
  [32, [7, ...VALUES]],
];

function read(bytes: Buffer, portion = bytes.length): readonly RdbEntry[] {
  const entries: RdbEntry[] = [];
  const reader = new RdbReader({ onKey: (entry) => entries.push(entry as RdbEntry) });
  for (let at = 0; at < bytes.length; at += portion) reader.push(bytes.subarray(at, at + portion));
  assert.equal(reader.end().keys, entries.length);
  return entries;
}

test('every form of a hash with a template is restored as the hash that it is', async () => {
  const client = (await servers.redisNode()).connect();
  servers.lifetime.add(() => client.disconnect());
  const bytes = file(TEMPLATE, ...FORMS.map(([type, value], index) => [type, ...string(`k${index}`), ...value]));
  const entries = read(bytes);
  assert.deepEqual(read(bytes, 1), entries);
  assert.equal(entries.length, FORMS.length);
  for (const { key, type, value } of entries) {
    await client.restore(key, 0, buildRestorePayload(type, value, restorePayloadVersion(type, 15)));
    assert.deepEqual(await client.hgetall(key), { age: '42', name: 'Ada' });
  }
  // As DUMP gives them after a restore.
  for (const [type, value] of FORMS.filter(([form]) => form % 2 === 1))
    assert.deepEqual(redisValueDigest(type, Buffer.from(value), 15), redisValueDigest(4, entries[0]!.value, 15));
});

test('a hash that does not match its template is damage, and an unknown type is not', () => {
  const key = string('k');
  for (const [records, errorKey] of [
    [[[32, ...key, 7, ...VALUES]], 'backup.damaged'],
    [[TEMPLATE, TEMPLATE], 'backup.damaged-at'],
    [[TEMPLATE, [30, ...key, ...listpack(7, 42)]], 'backup.damaged-at'],
    [[[31, ...key, 2, ...NAMES, ...VALUES]], 'backup.damaged-at'],
    [[[33, ...key, 0]], 'backup.rdb-type-unknown'],
  ] as const)
    assert.throws(
      () => read(file(...records)),
      (error) => error instanceof AppError && error.text?.key === errorKey,
    );
});
