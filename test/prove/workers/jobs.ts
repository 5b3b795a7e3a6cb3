// The proof of Indexed Jobs: the chart's CronJob backs up a bank under transfers and a Redis Cluster in four parts, on the real control
// plane with the chart's own rights. An ordinary console then verifies and restores the set, and the drivers alone compare.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ListMultipartUploadsCommand } from '@aws-sdk/client-s3';
import type { V1CronJob, V1Job, V1JobSpec, V1Pod } from '@kubernetes/client-node';
import { Cluster } from 'ioredis';
import { Lifetime } from '../../../shared/lifetime.ts';
import { nearConsole, PASSPHRASE } from '../../fixtures/backup/near-console.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { startRig, type Rig } from '../kubernetes/rig.ts';
import { seededRandom, type Prove } from '../proof.ts';
import { audit, openBank } from '../size/bank.ts';
import { CORE, installChart, pathOf } from './chart.ts';
import type { Run } from './guards.ts';
import { createTrials } from './trials.ts';

const JOBS = pathOf({ apiVersion: 'batch/v1', kind: 'Job' });
const PARTS = 4;
const KEYS = Array.from({ length: 300 }, (_, key) => `key:${key}`);
/** The copy of MongoDB takes about twenty seconds, far longer than the server keeps a snapshot. */
const [BANK_BYTES, RATE] = [8e6, 'rate=0.3'];
const SHORT_HISTORY = ['--setParameter', 'minSnapshotHistoryWindowInSeconds=3'];
const PATIENCE_MS = 10 * 60_000;

export const prove: Prove = async (count, { seed: first = 0, only = '' } = {}) => {
  const lifetime = new Lifetime('jobs');
  const trials = createTrials(only);
  try {
    const servers = await serversIn(lifetime);
    const bucket = await s3Server(servers);
    if ('unavailable' in bucket) throw new Error(bucket.unavailable);
    const { client: s3, target } = bucket;
    const rig = await startRig(lifetime);
    const set = await servers.mongoSet({ members: [{}], args: SHORT_HISTORY });
    const cluster = await servers.redisCluster({ primaries: 3, replicasPerPrimary: 0, nodeTimeoutMs: 60_000 });
    const [mongo, redis] = [await set.connect(), new Cluster([...cluster.seeds])];
    lifetime.add(() => mongo.close());
    lifetime.add(() => redis.disconnect());
    const about = { mongo: { seeds: [...set.seeds], replicaSet: set.name }, redis: { seeds: [...cluster.seeds] } };
    const desk = await nearConsole(servers, { bucket }, about);
    const values = {
      connection: { ...desk.profile, stores: [{ ...target, credentials: 'environment' }] },
      schedules: { backup: { run: ['backup.take', RATE] } },
      parts: { count: PARTS },
      continuous: true,
    };
    const { accessKeyId, secretAccessKey } = bucket.keys;
    const manifests = await installChart(rig, values, {
      MARSAD_BACKUP_PASSPHRASE: PASSPHRASE,
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
    });
    const cronJob = manifests.find(({ kind }) => kind === 'CronJob') as V1CronJob;

    async function trial(seed: number, fault: Fault): Promise<string> {
      const random = seededRandom(seed);
      const name = `backup-${seed}`;
      await mongo.db('bank').dropDatabase();
      for (const key of KEYS) await redis.set(key, `${key} of ${seed}`);
      const bank = await openBank(mongo, BANK_BYTES, random);
      let taken: Run;
      try {
        await startJob(rig, name, cronJob.spec!.jobTemplate.spec!);
        const part = await copyingPart(rig, name);
        await sleep(3000 + random() * 6000);
        await fault(rig, name, part);
        taken = await resultOf(rig, name);
      } finally {
        await bank.stop();
      }
      assert.match(await endOf(rig, await runAgain(rig, await newestPart(rig), 'late')), /no longer needs this part/);
      const chosen = `set=${taken.result.set}`;
      await desk.json('run', 'backup.verify', chosen);
      await mongo.db('bank').dropDatabase();
      for (const key of KEYS) await redis.del(key);
      await desk.json('run', 'backup.restore', chosen, 'what=all', 'mode=in-place', '--yes');
      const { transfers, faults } = await audit(mongo.db('bank'), bank);
      assert.deepEqual(faults, []);
      for (const key of KEYS) assert.equal(await redis.get(key), `${key} of ${seed}`);
      const uploads = new ListMultipartUploadsCommand({ Bucket: target.bucket, Prefix: taken.result.set });
      assert.deepEqual((await s3.send(uploads)).Uploads ?? [], []);
      const shown = JSON.stringify([await rig.api('GET', JOBS), manifests, await logsOf(rig)]);
      for (const secret of [PASSPHRASE, secretAccessKey]) assert.ok(!shown.includes(secret), 'a secret is shown');
      return `${transfers} transfers`;
    }

    for (let seed = first; seed < first + count; seed += 1) {
      const [name, fault] = Object.entries(FAULTS)[seed % Object.keys(FAULTS).length]!;
      await trials.judge(`seed ${seed}: ${name}`, () => trial(seed, fault));
    }
    await trials.judge('the Deployment runs continuous backup', async () => {
      const { template } = manifests.find(({ kind }) => kind === 'Deployment')!['spec'] as V1JobSpec;
      await startJob(rig, 'continuous', { template: { spec: { ...template.spec!, restartPolicy: 'Never' } } });
      await patiently('an RPO', async () => /MongoDB.*RPO|RPO.*MongoDB/.test(await logsOf(rig, 'continuous')));
      return '';
    });
  } finally {
    await lifetime.dispose();
  }
  return trials.result();
};

type Fault = (rig: Rig, job: string, part: V1Pod) => Promise<void>;

const FAULTS: Readonly<Record<string, Fault>> = {
  async 'a part is killed, another runs twice, and the API server is killed'(rig, _job, part) {
    const others = await podsOf(rig, part.metadata!.labels!['job-name']!);
    rig.node.crash(others.find(({ metadata }) => metadata!.name !== part.metadata!.name)!.metadata!.name!);
    await runAgain(rig, part, 'twin');
    await sleep(2000);
    const startAgain = await rig.killApiServer();
    await sleep(3000);
    await startAgain();
  },
  async 'the pod of the run itself is killed'(rig, job) {
    rig.node.crash((await podsOf(rig, job))[0]!.metadata!.name!);
  },
};

async function patiently<Found>(what: string, look: () => Promise<Found | undefined | false>): Promise<Found> {
  for (const untilMs = Date.now() + PATIENCE_MS; Date.now() < untilMs; await sleep(500)) {
    const found = await look();
    if (found) return found;
  }
  throw new Error(`waited in vain for ${what}`);
}

async function podsOf({ api }: Rig, job: string): Promise<readonly V1Pod[]> {
  return (await api<{ items: V1Pod[] }>('GET', `${CORE}/pods?labelSelector=job-name%3D${job}`)).items;
}

/** As `kubectl create job --from=cronjob/…`, with a scratch volume for the claim. */
async function startJob(rig: Rig, name: string, given: V1JobSpec): Promise<void> {
  const spec = structuredClone(given);
  const pod = spec.template.spec!;
  pod.volumes = pod.volumes!.map((each) => (each.persistentVolumeClaim ? { name: each.name, emptyDir: {} } : each));
  await rig.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec });
}

async function hasFailed(rig: Rig, job: string): Promise<boolean> {
  const { status } = await rig.api<V1Job>('GET', `${JOBS}/${job}`);
  return status?.conditions?.some(({ type }) => type === 'Failed') ?? false;
}

/** A pod of the Job that copies MongoDB, once all of them run. */
function copyingPart(rig: Rig, job: string): Promise<V1Pod> {
  return patiently('four parts', async () => {
    if (await hasFailed(rig, job)) assert.fail(await logsOf(rig));
    const { items } = await rig.api<{ items: V1Job[] }>('GET', JOBS);
    const parts = items.find(({ spec, status }) => spec!.completions === PARTS && status?.ready === PARTS);
    return parts && (await podsOf(rig, parts.metadata!.name!))[0];
  });
}

/** It belongs to the backup that has finished, also where an earlier attempt left another one unfinished. */
async function newestPart({ api }: Rig): Promise<V1Pod> {
  const { items } = await api<{ items: V1Pod[] }>('GET', `${CORE}/pods?labelSelector=job-name`);
  const createdMs = ({ metadata }: V1Pod): number => new Date(metadata!.creationTimestamp!).getTime();
  return items.toSorted((a, b) => createdMs(a) - createdMs(b)).at(-1)!;
}

async function resultOf(rig: Rig, job: string): Promise<Run> {
  const { metadata } = await patiently('the backup', async () => {
    if (await hasFailed(rig, job)) assert.fail(await logsOf(rig, job));
    return (await podsOf(rig, job)).find(({ status }) => status?.phase === 'Succeeded');
  });
  const log = await logsOf(rig, metadata!.name!);
  return JSON.parse(log.slice(log.search(/^\{/m)));
}

/** The same index once more, in a pod that no Job knows of. */
async function runAgain(rig: Rig, { metadata, spec }: V1Pod, suffix: string): Promise<string> {
  const name = `${suffix}-${metadata!.name}`;
  const index = 'batch.kubernetes.io/job-completion-index';
  const marks = { [index]: metadata!.annotations![index] };
  await rig.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: marks, annotations: marks }, spec });
  return name;
}

/** Resolves with its log. */
async function endOf(rig: Rig, pod: string): Promise<string> {
  const phase = async () => (await rig.api<V1Pod>('GET', `${CORE}/pods/${pod}`)).status?.phase ?? '';
  await patiently(`the end of ${pod}`, async () => /Failed|Succeeded/.test(await phase()));
  return logsOf(rig, pod);
}

/** Of the pods whose names begin like this. */
async function logsOf({ folder }: Rig, start = ''): Promise<string> {
  const pods = (await readdir(join(folder, 'pods')).catch(() => [])).filter((name) => name.startsWith(start));
  const logOf = (pod: string) => readFile(join(folder, 'pods', pod, 'marsad.log'), 'utf8').catch(() => '');
  return (await Promise.all(pods.map(logOf))).join('\n');
}
