// One suite for every kind of store: a folder, versitygw, MinIO and Azurite must behave alike behind `ObjectStore` and `BackupSetStore`. What only buckets
// have follows it, on both servers. A server that cannot be had is skipped by name.

import {
  CreateMultipartUploadCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectLockConfigurationCommand,
} from '@aws-sdk/client-s3';
import assert from 'node:assert/strict';
import { randomBytes, createHash } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { serialiseManifest } from '../../../main/backup/set/manifest-text.ts';
import type { BackupSetStore } from '../../../main/backup/stores/set-store.ts';
import type { S3Store } from '../../../shared/model/profile.ts';
import { s3Server, type S3Server } from '../../fixtures/backup/s3-server.ts';
import {
  bucketStore,
  containerStore,
  cutCopy,
  failsAs,
  finishSet,
  folderStore,
  hashesIn,
  hashesOf,
  listed,
  manifestOf,
  MIB,
  SET,
  work,
  writeFiles,
  writeSet,
} from '../../fixtures/backup/store-sets.ts';
import { httpGateway, refuseAsS3, type GatewayRule } from '../../fixtures/network/http-gateway.ts';
import { testServers } from '../../fixtures/servers.ts';
import type { IncomingMessage } from 'node:http';
import { sentence } from '../../fixtures/sentence.ts';
import { azurite } from '../../fixtures/backup/azurite.ts';

const DAY_MS = 86_400_000;
const NOTHING = { sets: [], unfinished: [] };
const COMPLETE = { sets: [SET], unfinished: [] };
const UNFINISHED = { sets: [], unfinished: [SET] };

const BYTES = randomBytes(16 * MIB + 7);
/** Names that URLs, XML and prefixes treat specially. */
const SMALL = {
  'mongo/shop/empty': BYTES.subarray(0, 0),
  "mongo/shop/a b+%2F&='.bson": BYTES.subarray(0, 1),
  'mongo/shop2/طلبات': BYTES.subarray(1, 1000),
};
/** Sizes at which a bucket changes how it uploads. */
const EDGES = Object.fromEntries(
  [MIB / 4, MIB / 4 + 1, 5 * MIB, 5 * MIB + 1].map((size) => [`mongo/edge/${size}`, BYTES.subarray(-size)]),
);
/** Three parts of a copy, which is more than it can have under way at once. */
const LARGE = { 'mongo/large': BYTES };

const servers = await testServers();
const smallSet = await writeSet(await folderStore(servers), SMALL);
const largeSet = await writeSet(await folderStore(servers), LARGE);

async function everyStore(context: TestContext, newStore: () => Promise<BackupSetStore>): Promise<void> {
  const check = (name: string, body: (store: BackupSetStore) => Promise<void>) =>
    context.test(name, async () => body(await newStore()));

  await check('a named object is replaced in one step, listed, read in ranges and removed', async ({ objects }) => {
    const [name, folder] = ['undo/a b/1', objects.folder('undo')];
    const state = async () => [await objects.get(name, 99), [...(await folder.sizes())]];
    assert.deepEqual([await state(), await objects.stat(name), await objects.folders('undo')], [[null, []], null, []]);
    await objects.put(name, 'first');
    const first = await objects.stat(name);
    await objects.put(name, BYTES.subarray(0, 50));
    assert.deepEqual(await state(), [BYTES.subarray(0, 50), [['a b/1', 50]]]);
    assert.equal(first?.sizeBytes, 5);
    assert.notEqual((await objects.stat(name))?.version, first.version);
    assert.deepEqual([await objects.folders(), await objects.folders('undo')], [['undo'], ['a b']]);
    assert.deepEqual(await Array.fromAsync(folder.read('a b/1', 7, [3])), [BYTES.subarray(7, 10)]);
    await assert.rejects(objects.get(name, 49), /too large/);
    await assert.rejects(objects.put('undo/../../1', ''), { code: 'bad_request' });
    await folder.remove('a b');
    assert.deepEqual(await state(), [null, []]);
  });

  await check('a streamed set reads back, whole and in ranges', async (store) => {
    const contents = { ...SMALL, ...EDGES };
    const files = await writeSet(store, contents);
    assert.deepEqual([await listed(store), await store.incompleteness(SET)], [COMPLETE, null]);
    assert.deepEqual(await hashesIn(store), hashesOf(contents));
    for (const [path, bytes] of Object.entries(contents)) {
      // The first piece is inside the file, the second crosses its end, and the third lies behind it.
      const from = Math.max(0, bytes.length - 300);
      const expected = [bytes.subarray(from, from + 200), bytes.subarray(from + 200), Buffer.alloc(0)];
      assert.deepEqual(await Array.fromAsync(files.read(path, from, [200, 200, 9])), expected, path);
    }
    assert.deepEqual(await Array.fromAsync(files.read('mongo/shop2/طلبات', 5000, [9])), [Buffer.alloc(0)]);
    await assert.rejects(Array.fromAsync(files.read('mongo/none', 0, [9])), { code: /^(not_found|damaged)$/ });
  });

  await check('a draft is no set, keeps its finished files for the next try, and can be discarded', async (store) => {
    const { files } = await store.begin(SET, work());
    await writeFiles(files, SMALL);
    await assert.rejects(files.create('mongo/shop/empty'), { code: 'conflict' });
    const abandoned = await files.create('mongo/abandoned');
    await abandoned.write(BYTES.subarray(0, 5 * MIB + 1));
    await abandoned.abandon();
    assert.deepEqual([await listed(store), await store.has(SET)], [NOTHING, false]);
    await assert.rejects(store.document(SET), { code: 'not_found' });

    const again = (await store.begin(SET, work())).files;
    const intact = async (contents: typeof EDGES) => again.intact(manifestOf(SET, contents).files, work().signal);
    assert.deepEqual(await intact({ ...SMALL, 'mongo/abandoned': BYTES }), new Set(Object.keys(SMALL)));
    assert.deepEqual(await intact({ 'mongo/shop2/طلبات': Buffer.alloc(999) }), new Set());
    await again.remove('mongo/shop');
    await again.remove('mongo/none');
    const left = [...(await store.sizesOf(SET))].filter(([path]) => path.startsWith('mongo/'));
    assert.deepEqual(left, [['mongo/shop2/طلبات', 999]]);
    await assert.rejects(finishSet(store, SMALL), { code: 'conflict' });
    await store.discard(SET);
    assert.deepEqual([await listed(store), (await store.sizesOf(SET)).size], [NOTHING, 0]);
  });

  await check('a complete set keeps what is learnt, notices a lost file, and goes only by `remove`', async (store) => {
    await store.put(SET, smallSet, work(), null);
    const verified = { atMs: 3, ok: true, by: 'tester', faults: [] };
    await store.recordVerification(SET, { verified });
    const document = serialiseManifest({ ...manifestOf(SET, SMALL), operator: 'another' });
    await store.replaceManifest(SET, document);
    await store.discard(SET);
    await assert.rejects(store.removeUnfinished(SET), { code: 'bad_request' });
    const files = await store.files(SET);
    assert.deepEqual([(await store.verification(SET)).verified, await files.manifestText()], [verified, document]);
    assert.deepEqual(await store.test(), { key: 'tested.store', values: { place: store.place, backups: 1 } });
    assert.equal(await store.lockedUntilMs(SET), null);

    const copy = await folderStore(servers);
    await copy.put(SET, files, work(), null);
    assert.deepEqual(await hashesIn(copy), hashesOf(SMALL));
    await files.remove('mongo/shop2');
    assert.notEqual(await store.incompleteness(SET), null);
    assert.ok(!(await store.remove(SET))?.keptVersions);
    assert.deepEqual(await listed(store), NOTHING);
  });

  await check('a source that differs from its manifest is not copied', async (store) => {
    const document = serialiseManifest(manifestOf(SET, { ...SMALL, 'mongo/shop2/طلبات': Buffer.alloc(999) }));
    const source = { ...smallSet, manifestText: async () => document };
    await assert.rejects(store.put(SET, source, work(), null), { code: 'damaged' });
    assert.deepEqual((await listed(store)).sets, []);
  });

  await check('of three copies of one set at a time, all succeed and one sends it', async (store) => {
    let sent = 0;
    const onBytes = (bytes: number) => void (sent += bytes);
    await Promise.all([1, 2, 3].map(() => store.put(SET, largeSet, { ...work(), onBytes }, null)));
    assert.deepEqual([await listed(store), await hashesIn(store), sent], [COMPLETE, hashesOf(LARGE), BYTES.length]);
    assert.equal((await store.objects.folder('.copying').sizes()).size, 0);
  });

  await check('a cut copy is listed as unfinished, and can be removed', async (store) => {
    await assert.rejects(cutCopy(store, largeSet, 1), /cut/);
    assert.deepEqual(await listed(store), UNFINISHED);
    await store.removeUnfinished((await store.read()).unfinished[0]!.name);
    assert.deepEqual(await listed(store), NOTHING);
  });
}

async function everyBucket(context: TestContext, server: S3Server): Promise<void> {
  const { client, keys } = server;
  const open = (target: S3Store) => bucketStore(servers, target, keys);
  /** Asks by the exact key, which is the only way that MinIO always answers. */
  const uploadsIn = async ({ bucket: Bucket, prefix }: S3Store) =>
    (await client.send(new ListMultipartUploadsCommand({ Bucket, Prefix: `${prefix}/${SET}/mongo/large` }))).Uploads ??
    [];

  await context.test('another machine resumes a cut copy with the missing parts only', async () => {
    const gateway = await httpGateway(servers.lifetime, server.port);
    const target = await server.newBucket();
    await assert.rejects(cutCopy(await open(target), largeSet, 1), /cut/);
    const store = await open({ ...target, endpoint: gateway.url });
    await store.put(SET, largeSet, work(), null);
    const sent = new Set(gateway.requests.flatMap(({ url = '' }) => /partNumber=\d+/.exec(url) ?? []));
    assert.ok(sent.size > 0 && sent.size < 3, [...sent].join());
    assert.deepEqual([await hashesIn(store), await uploadsIn(target)], [hashesOf(LARGE), []]);
  });

  await context.test(
    'the upload of a killed backup is aborted when its set is removed, and Test leaves nothing',
    async () => {
      const target = await server.newBucket();
      const Key = `${target.prefix}/${SET}/mongo/large`;
      await client.send(new CreateMultipartUploadCommand({ Bucket: target.bucket, Key }));
      assert.equal((await uploadsIn(target)).length, 1);
      const store = await open(target);
      assert.deepEqual(await listed(store), UNFINISHED);
      await store.removeUnfinished(SET);
      assert.deepEqual(await uploadsIn(target), []);
      await store.test();
      const { Uploads = [] } = await client.send(new ListMultipartUploadsCommand({ Bucket: target.bucket }));
      const { Contents = [] } = await client.send(new ListObjectsV2Command({ Bucket: target.bucket }));
      assert.deepEqual([Uploads, Contents], [[], []]);
    },
  );

  await context.test('a bucket with versions says that a removal frees nothing, and keeps them', async () => {
    const target = await server.newBucket('versioned');
    const store = await open(target);
    assert.equal((await store.test()).key, 'tested.store.warned');
    assert.equal(await server.versionsOf('', target.bucket), 0);
    await writeSet(store, SMALL);
    const before = await server.versionsOf('', target.bucket);
    assert.deepEqual([await store.remove(SET), await listed(store)], [{ keptVersions: true }, NOTHING]);
    assert.equal(await server.versionsOf('', target.bucket), 2 * before);
  });

  await context.test('object lock protects streamed and copied sets, and no draft', async () => {
    const objectLock = { mode: 'compliance', days: 1 } as const;
    await assert.rejects((await open({ ...(await server.newBucket()), objectLock })).test(), failsAs('s3.no-lock'));
    const target = { ...(await server.newBucket('locked')), objectLock, storageClass: 'STANDARD' };
    const store = await open(target);
    assert.equal((await store.test()).key, 'tested.store');
    await writeFiles((await store.begin(SET, work())).files, SMALL);
    await store.discard(SET);
    assert.equal(await server.versionsOf('', target.bucket), 0);
    const files = await writeSet(store, SMALL);
    await (await open({ ...target, prefix: 'copy' })).put(SET, files, work(), null);
    for (const prefix of [target.prefix, 'copy'])
      for (const path of [...Object.keys(SMALL), 'manifest.json'])
        assert.equal(await server.lockOf(`${prefix}/${SET}/${path}`, target.bucket), 'COMPLIANCE', path);
    assert.ok((await store.lockedUntilMs(SET))! > Date.now() + DAY_MS / 2);
    await assert.rejects(store.remove(SET), { code: 'denied' });
    assert.deepEqual(await hashesIn(store), hashesOf(SMALL));
  });

  await context.test('a longer default retention of the bucket does not stop a backup', async () => {
    const target = { ...(await server.newBucket('locked')), objectLock: { mode: 'governance', days: 1 } as const };
    const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 2 } } as const;
    const ObjectLockConfiguration = { ObjectLockEnabled: 'Enabled', Rule } as const;
    await client.send(new PutObjectLockConfigurationCommand({ Bucket: target.bucket, ObjectLockConfiguration }));
    const store = await open(target);
    await store.test();
    await writeSet(store, SMALL);
    assert.deepEqual(await listed(store), COMPLETE);
  });

  await context.test('wrong keys and a wrong bucket are told apart, without the secret', async () => {
    for (const wrong of [{ secretAccessKey: 'wrong-secret' }, { accessKeyId: 'nobody' }]) {
      const store = await bucketStore(servers, server.target, { ...keys, ...wrong });
      await assert.rejects(store.test(), (error: Error) => {
        assert.doesNotMatch(JSON.stringify(error), new RegExp(`wrong-secret|${keys.secretAccessKey}`));
        return failsAs('s3.credentials')(error);
      });
    }
    await assert.rejects((await open({ ...server.target, bucket: 'no-such-bucket' })).test(), failsAs('s3.no-bucket'));
  });
}

test('a folder', (context) => everyStore(context, () => folderStore(servers)));

for (const program of ['versitygw', 'minio'] as const) {
  test(program === 'versitygw' ? 'versitygw @full' : program, async (context) => {
    const server = await s3Server(servers, { program, withVersions: true });
    if ('unavailable' in server) return context.skip(server.unavailable);
    await everyStore(context, async () => bucketStore(servers, await server.newBucket(), server.keys));
    await everyBucket(context, server);
  });
}

test('Azurite @full', async (context) => {
  const azure = await azurite(servers);
  await everyStore(context, async () => {
    const target = await azure.newContainer();
    return containerStore(servers, target, await azure.sasAddressOf(target));
  });
});

const hasChecksum = ({ headers }: IncomingMessage): boolean =>
  Object.keys(headers).some((name) => /^x-amz-(sdk-)?checksum/.test(name));

/** What these services are reported to refuse. None of them is contacted. */
const LOOKALIKES: Readonly<Record<string, GatewayRule>> = {
  'Google Cloud Storage': (request, response) =>
    request.method === 'PUT'
      ? hasChecksum(request) && refuseAsS3(response, 403, 'SignatureDoesNotMatch', 'Access denied.')
      : (hasChecksum(request) || request.url!.includes('?delete')) &&
        refuseAsS3(response, 400, 'ExcessHeaderValues', 'no'),
  'Backblaze B2': (request, response) =>
    hasChecksum(request) && refuseAsS3(response, 400, 'InvalidArgument', 'Unsupported header'),
  // Its table of checksum types has SHA-256 as COMPOSITE only.
  'Cloudflare R2, as documented': (request, response) =>
    ((hasChecksum(request) && !/[?&]upload/.test(request.url!)) || /[?&](versions|retention)/.test(request.url!)) &&
    refuseAsS3(response, 501, 'NotImplemented', 'no'),
  'Cloudflare R2': (request, response) =>
    ((hasChecksum(request) && request.url!.includes('partNumber=')) || /[?&](versions|retention)/.test(request.url!)) &&
    refuseAsS3(response, 501, 'NotImplemented', 'no'),
};

test('endpoints that only resemble S3 @full', async (context) => {
  const server = await s3Server(servers);
  if ('unavailable' in server) return context.skip(server.unavailable);
  const gateway = await httpGateway(servers.lifetime, server.port);
  const newStore = async () =>
    bucketStore(servers, { ...(await server.newBucket()), endpoint: gateway.url }, server.keys);
  for (const [name, rule] of Object.entries(LOOKALIKES)) {
    gateway.rule = rule;
    await context.test(`like ${name}`, (inner) => everyStore(inner, newStore));
  }
  const uploads = gateway.requests.filter(({ method }) => method === 'PUT');
  assert.ok(uploads.every((request) => hasChecksum(request) || 'content-md5' in request.headers));

  // This one acknowledges whatever checksum it is sent.
  const ofNothing = createHash('md5').digest('base64');
  gateway.rule = (request, response) =>
    (hasChecksum(request) || request.headers['content-md5'] === ofNothing) && Boolean(response.end());
  assert.match(JSON.stringify(await (await newStore()).test()), sentence('s3.warning.unchecked'));
});
