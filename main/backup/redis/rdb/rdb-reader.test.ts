// The reader on RDBs a real Redis wrote, whole, in portions, and with every kind of damage.

import assert from 'node:assert/strict';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { before, test } from 'node:test';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { AppError } from '../../../../shared/errors.ts';
import { testServers } from '../../../../test/fixtures/servers.ts';
import { Crc64 } from '../../../servers/redis/rdb/crc64.ts';
import { decodeRedisModuleName } from '../../../servers/redis/rdb/rdb-grammar.ts';
import { type LargeRdbEntry, type RdbEntry, RdbReader } from './rdb-reader.ts';
import { buildRestorePayload } from '../../../servers/redis/rdb/restore-payload.ts';

const servers = await testServers();
let rdb: Buffer;
let client: Redis;

before(async () => {
  const node = await servers.redisNode();
  client = new Redis({ host: '127.0.0.1', port: node.port });
  servers.lifetime.add(() => client.disconnect());
  await client.set('text', 'x'.repeat(3000));
  await client.set('number', 12_345);
  await client.set('timed', 'v', 'PXAT', Date.now() + 10_000_000);
  await client.rpush('list', ...Array.from({ length: 400 }, (_, index) => `item ${index} ${'z'.repeat(index)}`));
  await client.sadd('ints', 1, 2, 3);
  await client.sadd('members', ...Array.from({ length: 300 }, (_, index) => `m${index}`));
  await client.zadd('scores', ...Array.from({ length: 300 }, (_, index) => [index / 7, `m${index}`]).flat());
  await client.hset('small', { a: 1 });
  await client.hset(
    'fields',
    Object.fromEntries(Array.from({ length: 600 }, (_, index) => [`f${index}`, `v${index}`])),
  );
  for (let index = 0; index < 150; index += 1) await client.xadd('stream', '*', 'field', index);
  await client.xgroup('CREATE', 'stream', 'group', '0');
  await client.xreadgroup('GROUP', 'group', 'reader', 'COUNT', 10, 'STREAMS', 'stream', '>');
  await client.call('FUNCTION', 'LOAD', `#!lua name=library\nredis.register_function('f', function() return 1 end)`);
  await client.select(2);
  await client.set('elsewhere', '1');
  await client.select(0);
  await client.save();
  const [, folder] = (await client.config('GET', 'dir')) as [string, string];
  const [, name] = (await client.config('GET', 'dbfilename')) as [string, string];
  assert.ok((await stat(join(folder, name))).size > 0);
  rdb = await readFile(join(folder, name));
});

/** Copies what the reader only lends. */
function read(bytes: Buffer, portion = bytes.length, totalBytes?: number): { entries: RdbEntry[]; reader: RdbReader } {
  const entries: RdbEntry[] = [];
  const onKey = (entry: RdbEntry | LargeRdbEntry): void => {
    assert.ok('value' in entry, 'no value here is large');
    entries.push({ ...entry, value: Buffer.from(entry.value) });
  };
  const reader = new RdbReader({ onKey, ...(totalBytes === undefined ? {} : { totalBytes }) });
  for (let at = 0; at < bytes.length; at += portion) reader.push(bytes.subarray(at, at + portion));
  return { entries, reader };
}

test('the reader finds every key with its database and expiry time', () => {
  const { entries, reader } = read(rdb);
  const summary = reader.end();
  assert.equal(summary.keys, 11);
  assert.equal(summary.keysWithTtl, 1);
  assert.equal(summary.functions, 1);
  assert.equal(summary.hasChecksum, true);
  assert.equal(summary.bytes, rdb.length);
  assert.match(summary.about['redis-ver'] ?? '', /^7\./);
  assert.equal(entries.find(({ key }) => key.toString() === 'elsewhere')?.database, 2);
  assert.ok(entries.find(({ key }) => key.toString() === 'timed')!.expiresAtMs! > Date.now());
});

test('the result does not depend on the chunk size', () => {
  const whole = read(rdb).entries;
  for (const portion of [1, 7, 64, 1000]) {
    const { entries, reader } = read(rdb, portion, rdb.length);
    reader.end();
    assert.deepEqual(entries, whole);
  }
});

test('the payload of every key is the one DUMP gives', async () => {
  const { entries, reader } = read(rdb);
  for (const { key, type, value, database } of entries) {
    await client.select(database);
    const payload = buildRestorePayload(type, value, reader.version);
    const dumped = (await client.dumpBuffer(key))!;
    assert.equal(payload.length, dumped.length, key.toString());
    if (type !== 2 && type !== 4) assert.deepEqual(payload, dumped, key.toString());
  }
  await client.select(0);
});

/** With a checksum that fits: then only the structure can tell. */
function resealed(bytes: Buffer): Buffer {
  const sealed = Buffer.from(bytes);
  sealed.set(new Crc64().update(sealed, 0, sealed.length - 8).digest(), sealed.length - 8);
  return sealed;
}

function refusal(bytes: Buffer, portion?: number, totalBytes?: number): AppError | undefined {
  try {
    read(bytes, portion, totalBytes).reader.end();
    return undefined;
  } catch (error) {
    assert.ok(error instanceof AppError, String(error));
    assert.ok(['damaged', 'unsupported', 'limited'].includes(error.code), error.code);
    return error;
  }
}

test('any changed byte is found', () => {
  fc.assert(
    fc.property(fc.nat(rdb.length - 1), fc.integer({ min: 1, max: 255 }), (at, change) => {
      const harmed = Buffer.from(rdb);
      harmed[at]! ^= change;
      assert.ok(refusal(harmed, 4096, harmed.length), `byte ${at}`);
    }),
    { numRuns: 1500 },
  );
});

test('any truncation is detected', () => {
  fc.assert(
    fc.property(fc.nat(rdb.length - 1), (length) => assert.ok(refusal(rdb.subarray(0, length)))),
    { numRuns: 500 },
  );
});

test('a malformed RDB with a valid checksum is read or rejected, and never hangs the reader', () => {
  const harm = fc.array(fc.tuple(fc.nat(rdb.length - 9), fc.nat(255)), { minLength: 1, maxLength: 8 });
  fc.assert(
    fc.property(harm, fc.boolean(), (changes, isKnown) => {
      const hostile = Buffer.from(rdb);
      for (const [at, value] of changes) hostile[at] = value;
      refusal(resealed(hostile), 512, isKnown ? hostile.length : undefined);
    }),
    { numRuns: 3000, interruptAfterTimeLimit: 20_000 },
  );
});

test('bytes after the end are refused', () => {
  assert.equal(refusal(Buffer.concat([rdb, Buffer.from('x')]))?.code, 'damaged');
});

const MODULE_ID = Buffer.alloc(9, 0x81);
MODULE_ID.writeBigUInt64BE(
  [...'ReJSON-RL'].reduce(
    (bits, letter) =>
      (bits << 6n) | BigInt('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'.indexOf(letter)),
    0n,
  ) << 10n,
  1,
);

test('module values are copied unchanged, and counted by type name', () => {
  // A number, a float, a double, a string and a packed number of 64 bits; then the end.
  const items = Buffer.concat([
    Buffer.of(2, 5, 3, 0, 0, 0, 0, 4, ...Buffer.alloc(8), 5, 3, 0x61, 0x62, 0x63, 1),
    MODULE_ID,
    Buffer.of(0),
  ]);
  const file = Buffer.concat([
    Buffer.from('REDIS0012'),
    ...[Buffer.of(0xf7), MODULE_ID, items], // beside its keys
    ...[Buffer.of(7, 1, 0x6b), MODULE_ID, items], // the key k
    Buffer.of(0, 1, 0x6c, 1, 0x76, 0xff), // the string l, and the end
    Buffer.alloc(8),
  ]);
  for (const portion of [1, 5, file.length]) {
    const { entries, reader } = read(file, portion);
    assert.deepEqual(reader.end().modules, { 'ReJSON-RL': { keys: 1, hasMore: true } });
    assert.deepEqual(
      entries.map(({ key }) => key.toString()),
      ['k', 'l'],
    );
    assert.deepEqual(entries[0]!.value, Buffer.concat([MODULE_ID, items]));
  }
  const unknown = Buffer.concat([Buffer.from('REDIS0012'), Buffer.of(7, 1, 0x6b), MODULE_ID, Buffer.of(6, 0, 0xff)]);
  assert.equal(refusal(unknown)?.code, 'damaged');
});

test('a key to which a module attached something is read without it, and that is noted', () => {
  const attached = Buffer.of(0xf3, 1, 9, 9, 9, 9, 2, 5, 0); // one class with one number
  const file = Buffer.concat([
    Buffer.from('REDIS0013'),
    attached,
    Buffer.of(0, 1, 0x6c, 1, 0x76, 0xff),
    Buffer.alloc(8),
  ]);
  for (const portion of [1, file.length]) {
    const { entries, reader } = read(file, portion);
    assert.deepEqual(reader.end().modules, { keymeta: { keys: 0, hasMore: true } });
    assert.deepEqual(
      entries.map(({ key, value }) => `${key}${value}`),
      ['l\x01v'],
    );
  }
});

test('a module value that only its module can parse is rejected with the name of the module type', () => {
  assert.equal(decodeRedisModuleName(MODULE_ID.readBigUInt64BE(1)), 'ReJSON-RL');
  const error = refusal(Buffer.concat([Buffer.from('REDIS0010'), Buffer.from([6, 1, 107]), MODULE_ID]));
  assert.equal(error?.code, 'unsupported');
  assert.match(error.message, /ReJSON-RL/);
});

test('a future version is read, and its unknown records are told apart from damage', () => {
  for (const header of ['REDIS0019', 'VALKEY081']) {
    const file = (...record: number[]) =>
      Buffer.concat([Buffer.from(header), Buffer.of(...record, 0xff), Buffer.alloc(8)]);
    assert.equal(refusal(file(0, 1, 0x6b, 1, 0x76)), undefined);
    assert.equal(refusal(file(40, 1, 0x6b, 1, 0x76))?.code, 'unsupported');
    assert.equal(refusal(file(0xef, 0xc9))?.code, 'unsupported');
  }
  assert.equal(refusal(Buffer.from('not an RDB at all'))?.code, 'damaged');
});
