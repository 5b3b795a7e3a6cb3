// An endpoint that answers anything at all: the console ends every wait with an error, holds no more than it should, and writes
// nothing outside of its own folder.

import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { systemClock } from '../../kit/system-clock.ts';
import type { RemoteSetStore } from './remote/remote-sets.ts';
import { createS3Store } from './bucket/s3-store.ts';
import { createLocalBackupStore } from './local-store.ts';
import { CURRENT_MANIFEST_FORMAT } from '../set/manifest.ts';
import { serialiseManifest } from '../set/manifest-text.ts';

const SET = '2026-11-20T14-00-00Z-aaaa';
const XML = '<?xml version="1.0" encoding="UTF-8"?>';
const NONE = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

async function hostile(
  context: TestContext,
  answer: RequestListener,
): Promise<{ store: RemoteSetStore; root: string }> {
  const server = createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const root = await mkdtemp(join(tmpdir(), 'marsad-bucket-'));
  const store = createS3Store({
    target: {
      kind: 's3',
      id: 'offsite',
      region: 'us-east-1',
      bucket: 'backups',
      prefix: 'sets',
      pathStyle: true,
      endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      credentials: 'keystore',
    },
    keys: { accessKeyId: 'a', secretAccessKey: 'b' },
    clock: systemClock,
    madeFolder: join(root, 'made'),
    fetchedFolder: join(root, 'cache', 'fetched'),
  });
  context.after(async () => {
    store.close();
    server.closeAllConnections();
    server.close();
    await rm(root, { recursive: true });
  });
  return { store, root };
}

/** Until the other side has had enough. */
function pour(response: ServerResponse, part: string): void {
  while (!response.destroyed && response.write(part));
  if (!response.destroyed) response.once('drain', () => pour(response, part));
}

const listing = (inside: string): string => `${XML}<ListBucketResult>${inside}</ListBucketResult>`;

async function fetching({ store, root }: { store: RemoteSetStore; root: string }): Promise<void> {
  const here = createLocalBackupStore({
    id: 'here',
    folder: join(root, 'a', 'b'),
    makesParents: true,
    clock: systemClock,
  });
  await here.put(SET, await store.files(SET), { signal: new AbortController().signal }, null);
}

const MANIFEST = serialiseManifest({
  ...CURRENT_MANIFEST_FORMAT,
  tool: { name: 'marsad', version: '1.2.3' },
  id: SET,
  profileId: 'orders',
  operator: 'tester',
  parameters: {},
  startedMs: 1,
  finishedMs: 2,
  mongo: null,
  redis: null,
  files: [{ path: 'redis/keys', sizeBytes: 4, sha256: NONE }],
});

/** A bucket whose set consists of one object of four bytes. */
const objects =
  (path: string, content: (response: ServerResponse) => void): RequestListener =>
  ({ url = '' }, response) => {
    const entry = `<Contents><Key>sets/${SET}/${path}</Key><Size>4</Size></Contents>`;
    if (url.includes('list-type')) response.end(listing(entry));
    else if (url.includes('manifest.json')) response.end(MANIFEST);
    else content(response);
  };

test('a listing without an end, of names or of pages, ends', async (context) => {
  const endless = await hostile(context, (_, response) => {
    response.write(`${XML}<ListBucketResult>`);
    pour(response, '<Contents><Key>sets/a</Key></Contents>'.repeat(5000));
  });
  await assert.rejects(endless.store.read(), /is not terminated/);
  let pages = 0;
  const turning = await hostile(context, (_, response) => {
    pages += 1;
    response.end(listing('<IsTruncated>true</IsTruncated><NextContinuationToken>again</NextContinuationToken>'));
  });
  await assert.rejects(turning.store.read(), { code: 'damaged', message: /listing of .* does not end/ });
  assert.equal(pages, 2);
});

test('entities of XML are not opened, and names that lead elsewhere are no sets', async (context) => {
  const doubled = Array.from({ length: 30 }, (_, n) => `<!ENTITY e${n + 1} "&e${n};&e${n};">`).join('');
  const bomb = `${XML}<!DOCTYPE x [<!ENTITY e0 "ha"><!ENTITY file SYSTEM "file:///etc/hostname">${doubled}]>`;
  const names = ['sets/../../etc/', 'elsewhere/', '&e30;', '&file;'];
  const prefixes = names.map((name) => `<CommonPrefixes><Prefix>${name}</Prefix></CommonPrefixes>`).join('');
  const { store } = await hostile(context, (_, response) => {
    response.end(`${bomb}<ListBucketResult>${prefixes}</ListBucketResult>`);
  });
  const reading = await store.read().catch((error: Error) => error);
  if (!(reading instanceof Error)) assert.deepEqual(reading.sets, []);
});

test('a set that names files outside of itself, or gives other bytes than it says, is refused', async (context) => {
  const outside = await hostile(
    context,
    objects('../../escaped', (response) => response.end('evil')),
  );
  await assert.rejects(fetching(outside), { code: 'damaged' });
  const longer = await hostile(
    context,
    objects('redis/keys', (response) => pour(response, 'x'.repeat(65_536))),
  );
  await assert.rejects(fetching(longer), { code: 'damaged', message: /longer than/ });
  const shorter = await hostile(
    context,
    objects('redis/keys', (response) => response.end('x')),
  );
  await assert.rejects(fetching(shorter), { code: 'damaged', message: /SHA-256/ });
  for (const { root } of [outside, longer, shorter]) {
    const made = await readdir(root, { recursive: true });
    assert.deepEqual(
      made.filter((name) => name.includes('escaped') || name.endsWith(SET)),
      [],
    );
  }
});

test('a manifest without an end is not held', async (context) => {
  const { store } = await hostile(context, (_, response) => pour(response, ' '.repeat(1024 * 1024)));
  await assert.rejects(store.has(SET), { code: 'damaged', message: /too large for a file of its kind/ });
});
