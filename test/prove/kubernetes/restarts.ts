// Marsad restarts, upgrades and resyncs servers that are pods, under a PodDisruptionBudget and with no more rights than the docs name.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { V1PersistentVolume, V1PersistentVolumeClaim, V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { Cluster } from 'ioredis';
import type { AppError } from '../../../shared/errors.ts';
import { runRunbook, startConsole } from '../../fixtures/console.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { takeWayOut } from '../crash/drive.ts';
import { NAMESPACE, type Part, type Rig } from './rig.ts';
import { addAndOpen, live, RESTART_RULES, rulesFor, type OpenConsole } from './user.ts';
import { folderOfVolume } from './volumes.ts';
import { dnsNameOf, mongoSet, redisCluster } from './workloads.ts';

export const CORE = `/api/v1/namespaces/${NAMESPACE}`;
export const SETS = `/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets`;
export const BUDGETS = `/apis/policy/v1/namespaces/${NAMESPACE}/poddisruptionbudgets`;
const RECORDS = 500;

export const uidsOf = ({ api }: Rig, pods: readonly string[]) =>
  Promise.all(pods.map(async (pod) => (await api<V1Pod>('GET', `${CORE}/pods/${pod}`)).metadata!.uid!));

/** The API server is the witness that `work` gave each pod a successor. */
export async function replacesEach(rig: Rig, pods: readonly string[], work: () => Promise<unknown>): Promise<void> {
  const before = await uidsOf(rig, pods);
  await work();
  assert.deepEqual(
    (await uidsOf(rig, pods)).filter((uid) => before.includes(uid)),
    [],
  );
}

/** Waits until the plan is refused for that reason: controllers take a moment to see a change. */
export function refused(
  { app, profileId }: OpenConsole,
  key: string,
  runbookId: string,
  parameters = {},
): Promise<AppError> {
  return waitFor(
    async () => {
      const error = await app.call('runbooks.plan', { profileId, runbookId, parameters }).then(
        () => undefined,
        (failure: AppError) => failure,
      );
      assert.equal(error?.text?.key, key, error?.message);
      return error;
    },
    { what: key, intervalMs: 500 },
  );
}

export async function addBudget({ api }: Rig, app: string, maxUnavailable: number): Promise<void> {
  await api('POST', BUDGETS, { metadata: { name: app }, spec: { maxUnavailable, selector: { matchLabels: { app } } } });
}

async function changeImage(rig: Rig, set: string, version: 'redis-8.8' | 'mongo-8.3'): Promise<void> {
  rig.node.images.set(version, dirname((await findTestServer(version)).path));
  const { containers } = (await rig.api<V1StatefulSet>('GET', `${SETS}/${set}`)).spec!.template.spec!;
  const template = { spec: { containers: [{ ...containers[0], image: version }] } };
  const updateStrategy = { type: 'OnDelete', rollingUpdate: null };
  await rig.api('PATCH', `${SETS}/${set}`, { spec: { updateStrategy, template } });
}

const planned = ({ app, profileId }: OpenConsole, runbookId: string, parameters = {}) =>
  waitFor(() => app.call('runbooks.plan', { profileId, runbookId, parameters }), { intervalMs: 500 });

export const proveRedisRestarts: Part = async (rig, held) => {
  const cache = await redisCluster(rig, 'cache');
  await addBudget(rig, 'cache', 1);
  const console = await addAndOpen(
    rig,
    await rig.placeFor('dba', [...rulesFor('cache'), ...RESTART_RULES]),
    'redis/cache',
  );
  await console.shows('six nodes', ({ redisNodes }) => live(redisNodes).length === 6);
  const keys = Array.from({ length: RECORDS }, (_, index) => `key:${index}`);
  const onEachKey = (use: (client: Cluster, key: string) => Promise<unknown>) =>
    cache.at('cache-0', async ({ options: { host, port } }) => {
      const client = new Cluster([{ host: host!, port: port! }], { redisOptions: { password: cache.password } });
      return Promise.all(keys.map((key) => use(client, key))).finally(() => client.disconnect());
    });
  await onEachKey((client, key) => client.set(key, key));

  const { steps } = await planned(console, 'redis.restart-nodes');
  const shown = steps.flatMap(({ commands }) => commands.map(({ command }) => command));
  for (const [index, uid] of (await uidsOf(rig, cache.pods)).entries())
    assert.ok(shown.includes(`POST ${CORE}/pods/cache-${index}/eviction uid=${uid}`), shown.join('\n'));
  held('the plan shows each eviction');

  await replacesEach(rig, cache.pods, () => runRunbook(console, 'redis.restart-nodes'));
  assert.deepEqual(await onEachKey((client, key) => client.get(key)), keys);
  held('a rolling restart of a cluster, whose six nodes come back at new addresses');

  await changeImage(rig, 'cache', 'redis-8.8');
  await refused(console, 'machines.image-waits', 'redis.restart-nodes');
  await planned(console, 'redis.restart-nodes', { version: '8.8' });
  await runRunbook(console, 'redis.restart-nodes', { version: '8.8' });
  for (const pod of cache.pods) assert.match(await cache.at(pod, (redis) => redis.info()), /redis_version:8\.8/);
  assert.deepEqual(await onEachKey((client, key) => client.get(key)), keys);
  held('an upgrade to Redis 8.8, which a plain restart refuses to do on the side');
};

export const proveMongoRestarts: Part = async (rig, held) => {
  rig.node.images.set('mongo', dirname((await findTestServer('mongo-8.0')).path));
  const db = await mongoSet(rig, 'db');
  await addBudget(rig, 'db', 1);
  const ofClaims = { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: ['get', 'delete'] };
  const place = await rig.placeFor('dba', [...rulesFor('db'), ...RESTART_RULES, ofClaims]);
  const console = await addAndOpen(rig, place, 'mongo/db', '--pod-ca', rig.tls.caFile);
  const isWhole = () =>
    console.shows('three members', ({ mongoMembers }) => {
      const states = live(mongoMembers).map(({ state }) => state);
      return states.toSorted().join() === 'PRIMARY,SECONDARY,SECONDARY';
    });
  await isWhole();
  const hello = () => db.at('db-0', (client) => client.db('admin').command({ hello: 1 }));
  const primary = async (): Promise<string> => (await hello())['primary'].split('.')[0];
  const orders = Array.from({ length: RECORDS }, (_, number) => ({ number }));
  await db.at(await primary(), (client) =>
    client
      .db('shop')
      .collection('orders')
      .insertMany(orders, { writeConcern: { w: 3 } }),
  );
  const holdsAll = async (pod: string): Promise<void> =>
    assert.equal(await db.at(pod, (client) => client.db('shop').collection('orders').countDocuments()), RECORDS);

  await planned(console, 'mongo.restart-members');
  await replacesEach(rig, db.pods, () => runRunbook(console, 'mongo.restart-members'));
  for (const pod of db.pods) await holdsAll(pod);
  held('a rolling restart of a replica set');

  await isWhole();
  const leader = await primary();
  const pod = db.pods.find((each) => each !== leader)!;
  const member = ((await hello())['hosts'] as string[]).find((host) => host.startsWith(dnsNameOf(pod)))!;
  const { hint } = await refused(console, 'kubernetes.forbidden-in-cluster', 'mongo.resync-member', { member });
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  const metadata = { name: 'dba' };
  await rig.api('POST', `${rbac}/clusterroles`, { metadata, rules: [JSON.parse(/\{.*\}/.exec(hint!)![0])] });
  await rig.api('POST', `${rbac}/clusterrolebindings`, {
    metadata,
    subjects: [{ kind: 'ServiceAccount', name: 'dba', namespace: NAMESPACE }],
    roleRef: { kind: 'ClusterRole', name: 'dba' },
  });
  const notRetained = await refused(console, 'machines.volume-not-retained', 'mongo.resync-member', { member });
  const [, volume = '', patch = ''] = /kubectl patch pv (\S+) -p '(.*)'/.exec(notRetained.hint!)!;
  await rig.api('PATCH', `/api/v1/persistentvolumes/${volume}`, JSON.parse(patch));
  held('a resync is refused while Kubernetes would delete the old files, and the hints put that right');

  const claim = () => rig.api<V1PersistentVolumeClaim>('GET', `${CORE}/persistentvolumeclaims/data-${pod}`);
  await planned(console, 'mongo.resync-member', { member });
  assert.equal((await claim()).metadata!.deletionTimestamp, undefined, 'a plan changes nothing');
  const order = { folder: join(rig.folder, 'killed'), profile: console.profile };
  const child = JSON.stringify({ ...order, runbookId: 'mongo.resync-member', parameters: { member } });
  await assert.rejects(promisify(execFile)(process.execPath, [join(import.meta.dirname, 'dying-console.ts'), child]), {
    signal: 'SIGKILL',
  });
  assert.ok((await claim()).metadata!.deletionTimestamp, 'it was killed between the two requests');
  const next = await startConsole({ ...order, lifetime: rig.lifetime });
  const [runId] = await readdir(join(next.host.paths.data, 'runs'));
  const { way, state } = await takeWayOut(next, runId!, 'resume');
  assert.deepEqual([way, state.run.status], ['resume', 'done'], state.run.error?.message);
  assert.notEqual((await claim()).spec!.volumeName, volume);
  await holdsAll(pod);
  const old = await rig.api<V1PersistentVolume>('GET', `/api/v1/persistentvolumes/${volume}`);
  assert.equal(old.status!.phase, 'Released');
  assert.ok((await readdir(folderOfVolume(rig.folder, volume))).includes('WiredTiger.wt'));
  held('a resync onto a new volume, with the old one kept, although its console is killed before the eviction');

  await changeImage(rig, 'db', 'mongo-8.3');
  await refused(console, 'machines.image-waits', 'mongo.resync-member', { member });
  await planned(console, 'mongo.restart-members', { version: '8.3' });
  await runRunbook(console, 'mongo.restart-members', { version: '8.3' });
  for (const each of db.pods) {
    assert.match((await db.at(each, (client) => client.db('admin').command({ buildInfo: 1 })))['version'], /^8\.3/);
    await holdsAll(each);
  }
  held('an upgrade from MongoDB 8.0 to 8.3');
};
