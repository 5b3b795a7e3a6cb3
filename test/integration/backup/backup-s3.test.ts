// A store in a bucket of a real S3 server: uploads and fetches cut in the middle and gone on with, and every failure told in words.
// What runbooks make of it is in backup-s3-runs.test.ts. Skips by name where the server cannot be had.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFile, copyFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { before, test, type TestContext } from 'node:test';
import { manifestText, NEW_MANIFEST } from '../../../main/backup/set/manifest.ts';
import { createS3Store, type OpenS3Store } from '../../../main/backup/stores/s3-store.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import type { S3Store, StoreKeys } from '../../../shared/model/profile.ts';
import { smallDisk } from '../../fixtures/faults.ts';
import { makeCertificates } from '../../../main/lab/servers/certificates.ts';
import { s3Server, type S3Server } from '../../fixtures/backup/s3-server.ts';
import { httpGateway } from '../../fixtures/network/http-gateway.ts';
import { testServers } from '../../fixtures/servers.ts';
import { folderFiles } from '../../../main/backup/set/set-files.ts';
import { createLocalStore } from '../../../main/backup/stores/local-store.ts';

const SET = '2026-11-20T02-00-00Z-k3f9';
const PART_BYTES = 8 * 1024 * 1024;
const PARTS = 5;

// Also when this file is run alone, the SDK must not ask the cloud's metadata address for credentials.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

const servers = await testServers();
let found: Awaited<ReturnType<typeof s3Server>>;

before(async () => {
  found = await s3Server(servers);
});

/** The server, or the test is skipped with the reason. */
function serverOf(context: TestContext): S3Server | null {
  if (!('unavailable' in found)) return found;
  context.skip(found.unavailable);
  return null;
}

async function openStore(
  target: S3Store,
  keys: StoreKeys | undefined,
): Promise<OpenS3Store & { readonly folder: string }> {
  const folder = await servers.newFolder('console');
  const store = createS3Store({
    target,
    keys,
    clock: systemClock,
    madeFolder: join(folder, 'made'),
    fetchedFolder: join(folder, 'fetched'),
  });
  servers.lifetime.add(store.close);
  return Object.assign(store, { folder });
}

/** A folder that looks like a set: an empty file, a small one, one of several parts. */
async function makeSet(): Promise<string> {
  const folder = join(await servers.newFolder('made'), SET);
  await mkdir(join(folder, 'mongo', 'shop'), { recursive: true });
  await writeFile(join(folder, 'mongo', 'shop', 'empty.bson.gz'), '');
  await writeFile(join(folder, 'mongo', 'shop', 'a b%2F.bson.gz'), 'small');
  await writeFile(join(folder, 'mongo', 'shop', 'large.bson.gz'), randomBytes(PART_BYTES * (PARTS - 1) + 7));
  await writeFile(
    join(folder, 'manifest.json'),
    manifestText({
      ...NEW_MANIFEST,
      tool: { name: 'marsad', version: '1.2.3' },
      id: SET,
      profileId: 'orders',
      operator: 'tester',
      parameters: {},
      startedMs: 1,
      finishedMs: 2,
      mongo: null,
      redis: null,
      files: [],
    }),
  );
  return folder;
}

/** Copies the set into a new folder. */
async function download(store: OpenS3Store): Promise<string> {
  const folder = await servers.newFolder('here');
  const here = createLocalStore({ id: 'here', folder, makesParents: true, clock: systemClock });
  await here.put(SET, await store.files(SET), work(), null);
  return join(folder, SET);
}

const unfinishedIn = async (store: OpenS3Store): Promise<readonly string[]> =>
  (await store.read()).unfinished.map(({ name }) => name);

const work = () => ({ signal: new AbortController().signal });

test('a set that was cut in the middle of an upload is none, and the next try sends only what is missing', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const gateway = await httpGateway(servers.lifetime, server.port);
  const partsSent = (): number => gateway.requests.filter(({ url }) => url?.includes('partNumber=')).length;
  const target = { ...server.target, endpoint: gateway.url, prefix: 'cut' };
  const folder = await makeSet();
  const first = await openStore(target, server.keys);
  const cut = new AbortController();
  let sent = 0;
  const onBytes = (bytes: number): void => {
    sent += bytes;
    if (sent > PART_BYTES * 2) cut.abort(new Error('cut'));
  };
  await assert.rejects(first.put(SET, folderFiles(folder), { signal: cut.signal, onBytes }, null), /cut/);
  assert.deepEqual((await first.read()).sets, []);
  assert.deepEqual(await unfinishedIn(first), [SET]);

  const sentBefore = partsSent();
  assert.ok(sentBefore >= 2, `${sentBefore} parts were sent`);
  const second = await openStore(target, server.keys);
  await second.put(SET, folderFiles(folder), work(), null);
  assert.ok(partsSent() < sentBefore + PARTS, 'parts that are there are not sent again');
  const reading = await second.read();
  assert.deepEqual(
    reading.sets.map(({ header }) => header.id),
    [SET],
  );
  assert.deepEqual(reading.unfinished, []);
  assert.equal(await second.incompleteness(SET), null);

  const fetched = await download(second);
  for (const path of await readdir(join(folder, 'mongo', 'shop')))
    assert.deepEqual(
      await readFile(join(fetched, 'mongo', 'shop', path)),
      await readFile(join(folder, 'mongo', 'shop', path)),
    );
  await assert.rejects(second.removeUnfinished(SET), { code: 'bad_request' });
  await second.remove(SET);
  assert.deepEqual((await second.read()).sets, []);
});

test('what is unfinished can be removed, with its parts', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const target = { ...server.target, prefix: 'removed' };
  const store = await openStore(target, server.keys);
  const cut = new AbortController();
  const folder = await makeSet();
  await assert.rejects(
    store.put(SET, folderFiles(folder), { signal: cut.signal, onBytes: () => cut.abort(new Error('cut')) }, null),
    /cut/,
  );
  store.expire();
  await store.removeUnfinished(SET);
  assert.deepEqual((await store.read()).unfinished, []);
});

test('what is wrong with a store is said with a way out', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const { target, keys } = server;
  const told = async (change: Partial<S3Store>, expected: object, withKeys = keys): Promise<void> => {
    const store = await openStore({ ...target, ...change }, withKeys);
    await assert.rejects(store.test(), (error: { hint?: string; message: string }) => {
      assert.ok((error.hint ?? '').length > 20, error.message);
      assert.ok(!JSON.stringify(error).includes(keys.secretAccessKey));
      assert.partialDeepStrictEqual({ ...error, code: (error as { code?: string }).code }, expected);
      return true;
    });
  };
  await told({}, { code: 'denied' }, { ...keys, secretAccessKey: 'wrong' });
  await told({}, { code: 'denied' }, { ...keys, accessKeyId: 'nobody' });
  await told({ bucket: 'no-such-bucket' }, { code: 'not_found' });
  await told({ endpoint: 'http://127.0.0.1:9' }, { code: 'unreachable' });
  await told({ caFile: '/no/such/file.pem' }, { code: 'not_found' });
  await told({ credentials: 'environment', awsProfile: 'no-such-profile' }, { code: 'denied' });
});

test('without keys of its own it signs in as AWS’s tools do: by a profile, and by what an older version wrote', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const file = join(await servers.newFolder('aws'), 'credentials');
  const { accessKeyId, secretAccessKey } = server.keys;
  await writeFile(
    file,
    `[default]\naws_access_key_id = nobody\naws_secret_access_key = wrong\n[backups]\naws_access_key_id = ${accessKeyId}\naws_secret_access_key = ${secretAccessKey}\n`,
  );
  process.env['AWS_SHARED_CREDENTIALS_FILE'] = file;
  context.after(() => void delete process.env['AWS_SHARED_CREDENTIALS_FILE']);
  const opened = (change: Partial<S3Store>) => openStore({ ...server.target, ...change }, undefined);
  await (await opened({ credentials: 'environment', awsProfile: 'backups' })).test();
  await assert.rejects((await opened({ credentials: 'environment' })).test(), { code: 'denied' });
  process.env['AWS_PROFILE'] = 'backups';
  context.after(() => void delete process.env['AWS_PROFILE']);
  await (await opened({ credentials: 'instance' })).test();
});

test('credentials that are revoked in the middle end the upload with words, and nothing is listed', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const own = await s3Server(servers);
  if ('unavailable' in own) return;
  const folder = await makeSet();
  const { secretAccessKey } = own.keys;
  // The SDK reads the key for every signature: from the second part on it is one that the server does not know.
  const keys = { ...own.keys };
  const store = await openStore(own.target, keys);
  const onBytes = (): void => void (keys.secretAccessKey = 'rotated');
  await assert.rejects(store.put(SET, folderFiles(folder), { signal: new AbortController().signal, onBytes }, null), {
    code: 'denied',
    message: /does not accept the credentials/,
  });
  const right = await openStore(own.target, { ...own.keys, secretAccessKey });
  assert.deepEqual((await right.read()).sets, []);
  assert.deepEqual(await unfinishedIn(right), [SET]);
});

test('another certificate authority is refused, and accepted once its file is given', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const certificates = await makeCertificates(await servers.newFolder('certificates'));
  const others = await makeCertificates(await servers.newFolder('others'));
  const own = await s3Server(servers, { tls: certificates });
  if ('unavailable' in own) return;
  const caFile = join(await servers.newFolder('trusted'), 'ca.pem');
  await copyFile(certificates.caFile, caFile);
  const store = await openStore({ ...own.target, caFile }, own.keys);
  assert.equal((await store.test()).key, 'tested.store');
  const changed = await openStore({ ...own.target, caFile: others.caFile }, own.keys);
  await assert.rejects(changed.test(), { code: 'denied', message: /certificate that is not trusted/ });
  await appendFile(others.caFile, await readFile(certificates.caFile));
  assert.equal((await changed.test()).key, 'tested.store');
});

test('a full bucket is said to be full, and the set is not listed', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const disk = await smallDisk(servers.lifetime, join(await servers.newFolder('disk'), 'small'), 24 * 1024 * 1024);
  if ('unavailable' in disk) return context.skip(disk.unavailable);
  const own = await s3Server(servers, { root: disk.folder });
  if ('unavailable' in own) return;
  const store = await openStore(own.target, own.keys);
  await assert.rejects(store.put(SET, folderFiles(await makeSet()), work(), null), {
    code: 'limited',
    message: /is full/,
  });
  assert.deepEqual((await store.read()).sets, []);
});

test('object lock and storage class reach the bucket', async (context) => {
  const server = serverOf(context);
  if (!server) return;
  const own = await s3Server(servers, { withObjectLock: true });
  if ('unavailable' in own) return;
  const store = await openStore(
    { ...own.target, storageClass: 'STANDARD', objectLock: { mode: 'governance', days: 1 } },
    own.keys,
  );
  await store.put(SET, folderFiles(await makeSet()), work(), null);
  assert.equal(await store.incompleteness(SET), null);
  const lock = await own.lockOf(`${own.target.prefix}/${SET}/manifest.json`);
  assert.equal(lock, 'GOVERNANCE');
});
