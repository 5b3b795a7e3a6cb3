// How a store reaches its bucket: credentials, certificate authorities and proxies. Made-up names end in `.invalid`, and are resolved here.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import dns from 'node:dns';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { mock, test, type TestContext } from 'node:test';
import { createServer } from 'node:tls';
import { promisify } from 'node:util';
import type { S3Store } from '../../../shared/model/profile.ts';
import { s3Server, type S3Server } from '../../fixtures/backup/s3-server.ts';
import {
  bucketStore,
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
import { httpGateway } from '../../fixtures/network/http-gateway.ts';
import { testServers } from '../../fixtures/servers.ts';

const HOST = 's3.marsad.invalid';
const CONTENTS = { 'mongo/large': Buffer.alloc(5 * MIB + 1, 'marsad') };

// Also when this file is run alone, the SDK must not ask the cloud's metadata address for credentials.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
for (const name of Object.keys(process.env)) if (/^(https?|no)_proxy$/i.test(name)) delete process.env[name];

const { lookup } = dns;
mock.method(dns, 'lookup', (_host: string, ...rest: unknown[]) => Reflect.apply(lookup, dns, ['127.0.0.1', ...rest]));

const servers = await testServers();
const found = await s3Server(servers);

function withServer(name: string, body: (server: S3Server, context: TestContext) => Promise<void>): void {
  test(name, (context) => ('unavailable' in found ? context.skip(found.unavailable) : body(found, context)));
}

function setEnvironment(context: TestContext, name: string, value: string): void {
  process.env[name] = value;
  context.after(() => void delete process.env[name]);
}

/** Serves `port` over TLS under the name `HOST`, with a certificate that is its own authority. */
async function tlsFront(port: number): Promise<{ readonly port: number; readonly caFile: string }> {
  const folder = await servers.newFolder('tls');
  const [caFile, keyFile] = [join(folder, 'cert.pem'), join(folder, 'key.pem')];
  const request = `req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=${HOST} -addext subjectAltName=DNS:${HOST}`;
  await promisify(execFile)('openssl', [...request.split(' '), '-out', caFile, '-keyout', keyFile]);
  const front = createServer({ cert: await readFile(caFile), key: await readFile(keyFile) }, (socket) =>
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined),
  );
  await new Promise<void>((resolve) => void front.listen(0, '127.0.0.1', resolve));
  servers.lifetime.add(() => void front.close());
  return { port: (front.address() as AddressInfo).port, caFile };
}

withServer(
  'without keys of its own it signs in as AWS’s tools do, and by a named profile only',
  async (server, context) => {
    const file = join(await servers.newFolder('aws'), 'credentials');
    const { accessKeyId, secretAccessKey } = server.keys;
    await writeFile(
      file,
      `[default]\naws_access_key_id = nobody\naws_secret_access_key = wrong\n[backups]\naws_access_key_id = ${accessKeyId}\naws_secret_access_key = ${secretAccessKey}\n`,
    );
    setEnvironment(context, 'AWS_SHARED_CREDENTIALS_FILE', file);
    const tested = async (change: Partial<S3Store>) =>
      (await bucketStore(servers, { ...server.target, credentials: 'environment', ...change }, undefined)).test();
    await tested({ awsProfile: 'backups' });
    await assert.rejects(tested({ awsProfile: 'no-such-profile' }), failsAs('s3.no-credentials'));
    await assert.rejects(tested({}), failsAs('s3.credentials'));
    setEnvironment(context, 'AWS_PROFILE', 'backups');
    await tested({ credentials: 'instance' }); // as an older version wrote it
  },
);

withServer('credentials that are revoked in the middle end the copy, and no set is listed', async (server) => {
  const source = await writeSet(await folderStore(servers), CONTENTS);
  const target = await server.newBucket();
  // The SDK reads the key for every signature.
  const keys = { ...server.keys };
  const onBytes = (): void => void (keys.secretAccessKey = 'rotated');
  const store = await bucketStore(servers, target, keys);
  await assert.rejects(store.put(SET, source, { ...work(), onBytes }, null), failsAs('s3.credentials'));
  assert.deepEqual(await listed(await bucketStore(servers, target, server.keys)), { sets: [], unfinished: [SET] });
});

withServer(
  'HTTP goes through HTTP_PROXY with its password, unless NO_PROXY names the host',
  async (server, context) => {
    const proxy = await httpGateway(servers.lifetime, server.port);
    setEnvironment(context, 'HTTP_PROXY', proxy.url.replace('//', '//dba:p%40ssword@'));
    const target = { ...(await server.newBucket()), endpoint: `http://${HOST}:${server.port}` };
    const open = (change: Partial<S3Store> = {}) => bucketStore(servers, { ...target, ...change }, server.keys);
    const store = await open();
    await writeSet(store, CONTENTS);
    assert.deepEqual(await hashesIn(store), hashesOf(CONTENTS));
    const seen = proxy.requests.map(
      ({ url = '', headers }) => `${new URL(url).origin} ${headers['proxy-authorization']}`,
    );
    assert.deepEqual(new Set(seen), new Set([`${target.endpoint} Basic ${btoa('dba:p@ssword')}`]));
    assert.ok(proxy.requests.some(({ url }) => url?.includes('partNumber=2')));

    proxy.rule = (_, response) => Boolean(response.writeHead(407).end('<html>Sign in</html>'));
    await assert.rejects(
      store.test(),
      (error: Error) => !error.message.includes('ssword') && failsAs('s3.proxy')(error),
    );
    proxy.requests.length = 0;
    await (await open({ endpoint: server.target.endpoint! })).test();
    setEnvironment(context, 'NO_PROXY', 'other.invalid, .marsad.invalid');
    await (await open()).test();
    assert.equal(proxy.requests.length, 0);
  },
);

withServer(
  'HTTPS goes through a tunnel of HTTPS_PROXY, and the certificate is still checked',
  async (server, context) => {
    const { port, caFile } = await tlsFront(server.port);
    const proxy = await httpGateway(servers.lifetime, port);
    setEnvironment(context, 'HTTPS_PROXY', proxy.url);
    const target = { ...(await server.newBucket()), endpoint: `https://${HOST}` };
    const open = (change: Partial<S3Store>, options = {}) =>
      bucketStore(servers, { ...target, ...change }, server.keys, options);
    const store = await open({ caFile });
    await writeSet(store, CONTENTS);
    assert.deepEqual(await hashesIn(store), hashesOf(CONTENTS));
    assert.deepEqual(
      new Set(proxy.requests.map(({ method, url }) => `${method} ${url}`)),
      new Set([`CONNECT ${HOST}:443`]),
    );
    await assert.rejects((await open({})).test(), failsAs('s3.certificate'));
    await assert.rejects((await open({ caFile, endpoint: 'https://other.invalid' })).test(), failsAs('s3.certificate'));
    await assert.rejects((await open({ caFile: `${caFile}.none` })).test(), { code: 'not_found' });

    proxy.tunnel = 'refused';
    await assert.rejects((await open({ caFile })).test(), failsAs('s3.proxy'));
    proxy.tunnel = 'silent';
    await assert.rejects((await open({ caFile }, { silenceMs: 50 })).test(), { code: 'unreachable' });
    proxy.requests.length = 0;
    setEnvironment(context, 'NO_PROXY', `${HOST}:${port}`);
    await (await open({ caFile, endpoint: `https://${HOST}:${port}` })).test();
    assert.equal(proxy.requests.length, 0);
  },
);
