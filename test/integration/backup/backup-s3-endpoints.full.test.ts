// What other endpoints and narrow policies do, imitated by a gateway in front of a real S3 server.

import { ListMultipartUploadsCommand, ListObjectsV2Command } from '@aws-sdk/client-s3';
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { backupFilesInFolder } from '../../../main/backup/set/set-files.ts';
import type { S3Store } from '../../../shared/model/profile.ts';
import { claimEmptySets, makeSetOfKeys } from '../../fixtures/backup/empty-set.ts';
import { s3Server, type S3Server } from '../../fixtures/backup/s3-server.ts';
import {
  bucketStore,
  cutCopy,
  failsAs,
  folderStore,
  hashesIn,
  hashesOf,
  listed,
  MIB,
  SET,
  work,
  writeSet,
} from '../../fixtures/backup/store-sets.ts';
import { httpGateway, refuseAsS3, type GatewayRule, type HttpGateway } from '../../fixtures/network/http-gateway.ts';
import { testServers } from '../../fixtures/servers.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';

const SMALL = { 'mongo/small': randomBytes(1000) };
const LARGE = { 'mongo/large': randomBytes(16 * MIB + 1) };

const servers = await testServers();
const found = await s3Server(servers, { withVersions: true });
const redis = await servers.redisNode();
const node = redis.connect();
servers.lifetime.add(() => node.disconnect());
await node.set('key', 'value');

interface Scene {
  readonly server: S3Server;
  readonly gateway: HttpGateway;
  /** A new bucket, reached through the gateway. */
  readonly target: S3Store;
}

function scene(name: string, kind: Parameters<S3Server['newBucket']>[0], body: (scene: Scene) => Promise<void>): void {
  test(name, async (context) => {
    if ('unavailable' in found) return context.skip(found.unavailable);
    const gateway = await httpGateway(servers.lifetime, found.port);
    await body({ server: found, gateway, target: { ...(await found.newBucket(kind)), endpoint: gateway.url } });
  });
}

/** A console whose only store is the bucket. */
async function benchOn({ keys }: S3Server, target: S3Store) {
  return startBench({
    dataFolder: await servers.newFolder('data'),
    lifetime: servers.lifetime,
    redisSeeds: [`127.0.0.1:${redis.port}`],
    withoutLocal: true,
    stores: [target],
    storeKeys: { offsite: keys },
  });
}

const lineOf = ({ method, url }: IncomingMessage): string => `${method} ${url}`;

const refusing =
  (requests: RegExp, status: number, code: string): GatewayRule =>
  (request, response) =>
    requests.test(lineOf(request)) && refuseAsS3(response, status, code, 'refused');

const uploadsIn = async ({ client }: S3Server, { bucket: Bucket }: S3Store) =>
  (await client.send(new ListMultipartUploadsCommand({ Bucket }))).Uploads ?? [];

scene(
  'silence before the headers or inside a body ends with an error',
  'plain',
  async ({ server, gateway, target }) => {
    // No request here is ever answered in full, so a slow machine cannot change the outcome.
    gateway.rule = ({ url = '' }, response) => {
      if (url.includes('in-body')) response.writeHead(200, { 'content-length': 1000 }).flushHeaders();
      return true;
    };
    const silent = ['in-headers', 'in-body'].flatMap((prefix) => {
      const open = () => bucketStore(servers, { ...target, prefix }, server.keys, { silenceMs: 50 });
      return [
        open().then((store) => store.read()),
        open().then((store) => store.document(SET)),
        open().then((store) => writeSet(store, SMALL)),
        open().then((store) => writeSet(store, LARGE)),
        open().then(async (store) => Array.fromAsync((await store.files(SET)).read('mongo/small', 0, [1000]))),
      ];
    });
    await Promise.all(silent.map((each) => assert.rejects(each, failsAs('s3.silent'))));
  },
);

scene('a download whose body breaks off is resumed', 'plain', async ({ server, gateway, target }) => {
  const store = await bucketStore(servers, target, server.keys);
  await writeSet(store, SMALL);
  gateway.rule = ({ headers }, response) => {
    if (headers.range !== 'bytes=0-999') return false;
    response.writeHead(206, { 'content-length': 1000 });
    response.write(SMALL['mongo/small'].subarray(0, 400), () => response.socket?.end());
    gateway.rule = () => false;
    return true;
  };
  assert.deepEqual(await hashesIn(store), hashesOf(SMALL));
});

scene(
  'an endpoint that refuses SHA-256 for parts, as R2 does, gets MD5',
  'plain',
  async ({ server, gateway, target }) => {
    const isPart = ({ url = '' }: IncomingMessage): boolean => url.includes('partNumber=');
    gateway.rule = (request, response) =>
      isPart(request) &&
      'x-amz-checksum-sha256' in request.headers &&
      refuseAsS3(response, 501, 'NotImplemented', 'no');
    const store = await bucketStore(servers, target, server.keys);
    await writeSet(store, LARGE);
    assert.deepEqual([await hashesIn(store), await uploadsIn(server, target)], [hashesOf(LARGE), []]);
    const withMd5 = gateway.requests.filter((request) => isPart(request) && 'content-md5' in request.headers);
    assert.deepEqual(withMd5.map(({ headers }) => Number(headers['content-length'])).toSorted(), [
      MIB + 1,
      5 * MIB,
      5 * MIB,
      5 * MIB,
    ]);
    assert.equal((await (await bucketStore(servers, target, server.keys)).test()).key, 'tested.store');
    assert.deepEqual(await uploadsIn(server, target), []);
  },
);

scene('without DeleteObjects, objects are deleted one by one', 'plain', async ({ server, gateway, target }) => {
  const store = await bucketStore(servers, target, server.keys);
  for (const [status, code] of [
    [501, 'NotImplemented'],
    [400, 'InvalidArgument'],
  ] as const) {
    gateway.rule = refusing(/^POST .*\?delete/, status, code);
    await writeSet(store, SMALL);
    assert.deepEqual(await store.remove(SET), { keptVersions: false });
    const { Contents = [] } = await server.client.send(new ListObjectsV2Command({ Bucket: target.bucket }));
    assert.deepEqual(Contents, []);
  }
  await writeSet(store, SMALL);
  gateway.rule = refusing(/^POST .*\?delete/, 403, 'AccessDenied');
  await assert.rejects(store.remove(SET), failsAs('s3.refuses'));
});

scene('an archived object spoils its own set only, and is no damage', 'plain', async ({ server, gateway, target }) => {
  const bench = await benchOn(server, { ...target, storageClass: 'GLACIER' });
  const archive = (paths: string): void =>
    void (gateway.rule = refusing(new RegExp(`^GET [^?]*${paths}`), 403, 'InvalidObjectState'));
  archive('/redis/');
  const old = await bench.take();
  assert.equal(old.verified, null);
  const archived = gateway.requests.filter(
    ({ headers, url }) => headers['x-amz-storage-class'] && url?.includes(old.id),
  );
  assert.deepEqual(new Set(archived.map(({ url = '' }) => url.includes('/redis/'))), new Set([true]));
  assert.equal((await bench.run('backup.verify', { set: old.id })).run.error?.code, 'blocked');
  assert.equal((await bench.catalogue.verificationOf(old.id)).verified, null);

  // A lifecycle rule archives the manifest too.
  archive(old.id);
  const other = await benchOn(server, { ...target, keep: { count: 1 } });
  const fresh = await other.take({ verify: 'false' });
  assertDone(await other.run('backup.retain'));
  const { sets, troubles, unfinished } = await (await other.catalogue.find('offsite')).read();
  assert.deepEqual([sets.map(({ header }) => header.id), troubles.length, unfinished], [[fresh.id], 1, []]);
  gateway.rule = () => false;
  assertDone(await bench.run('backup.verify', { set: old.id }));
});

scene(
  'retention in a bucket with versions says that no space was freed',
  'versioned',
  async ({ server, gateway, target }) => {
    const bench = await benchOn(server, { ...target, keep: { count: 1 } });
    const [store, folder] = [await bench.catalogue.find('offsite'), await servers.newFolder('sets')];
    const addSet = async (daysAgo: number): Promise<void> => {
      const id = await makeSetOfKeys(folder, daysAgo, 'bench', 100);
      await store.put(id, backupFilesInFolder(join(folder, id)), work(), null);
    };
    await claimEmptySets(bench.catalogue);
    await addSet(1);
    for (const rule of [() => false, refusing(/^POST .*\?delete/, 501, 'NotImplemented')]) {
      gateway.rule = rule;
      await addSet(2);
      const state = await bench.run('backup.retain');
      assertDone(state);
      assert.match(JSON.stringify(state.steps), /"remove\.versions"/);
      assert.equal((await bench.catalogue.list()).length, 1);
    }
  },
);

const OPTIONAL_RIGHTS = {
  's3:AbortMultipartUpload': /^DELETE .*uploadId=/,
  's3:ListMultipartUploadParts': /^GET .*uploadId=/,
  's3:ListBucketVersions': /^GET .*[?&]versions/,
  's3:GetObjectRetention': /^GET .*\?retention/,
  's3:PutObjectRetention': /^PUT .*\?retention/,
};

scene(
  'a missing optional right is a warning, and blocks no backup',
  'locked',
  async ({ server, gateway, target: bare }) => {
    const target = { ...bare, objectLock: { mode: 'governance', days: 1 } as const };
    const store = await bucketStore(servers, target, server.keys);
    for (const [right, requests] of Object.entries(OPTIONAL_RIGHTS)) {
      gateway.rule = refusing(requests, 403, 'AccessDenied');
      assert.deepEqual(new Set(JSON.stringify(await store.test()).match(/s3:\w+/g)), new Set([right]));
    }
    assert.deepEqual(await uploadsIn(server, target), []);

    const all = Object.values(OPTIONAL_RIGHTS).map(({ source }) => source);
    gateway.rule = refusing(new RegExp(all.join('|')), 403, 'AccessDenied');
    const bench = await benchOn(server, target);
    const { steps } = await bench.engine.plan('bench', 'backup.take', {});
    assert.equal(steps.find(({ id }) => id === 'check-store-offsite')?.reading?.text.key, 'engine.store-warned');
    const { id } = await bench.take({ verify: 'false' });
    for (const { path } of (await bench.catalogue.manifestOf(id)).files)
      assert.equal(await server.lockOf(`${target.prefix}/${id}/${path}`, target.bucket), 'GOVERNANCE', path);

    const source = await writeSet(await folderStore(servers), LARGE);
    await assert.rejects(cutCopy(store, source, 1), /cut/);
    await store.put(SET, source, work(), null);
    assert.ok((await listed(store)).sets.includes(SET));

    gateway.rule = refusing(/^POST .*\?uploads/, 403, 'AccessDenied');
    assert.ok((await bench.engine.plan('bench', 'backup.take', {})).blocked);
  },
);
