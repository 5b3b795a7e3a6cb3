// The network of the class lab, on real servers: what each impairment does to clients and to elections, and that it ends.

import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import type { LabPlatform, ServerRole } from '../../../main/school/class-lab/platform.ts';
import { createLabServerPool } from '../../../main/school/class-lab/servers/server-pool.ts';
import { chooseClassLabPorts } from '../../../main/school/class-lab/servers/ports.ts';
import { startLabPlatform } from '../../../main/school/class-lab/servers/start-platform.ts';
import { CLASS_LAB_TOPOLOGIES } from '../../../main/school/class-lab/shapes.ts';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { LabTopologyName } from '../../../shared/model/school/class-lab.ts';
import { TINY_SAMPLE } from '../../fixtures/class-lab.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

/** Resolves with what it saw, and rejects where that is wrong. `folder` is empty, and its own. */
export type Trial = (lifetime: Lifetime, folder: string) => Promise<string>;

export const secondsSince = (beganMs: number): string => `${((performance.now() - beganMs) / 1000).toFixed(1)} s`;

/** In this process, without a supervisor: the trial holds the Platform itself. */
async function platformOf(name: LabTopologyName, lifetime: Lifetime, folder: string): Promise<LabPlatform> {
  const shape = { ...CLASS_LAB_TOPOLOGIES[name], size: TINY_SAMPLE };
  const pool = createLabServerPool({
    shape,
    folder,
    lifetime,
    ports: await chooseClassLabPorts(shape, {}, true),
    onSpawn: () => {},
  });
  const programs = { redis: (await findProgram('redis-server')).path, mongod: (await findProgram('mongod')).path };
  const { platform } = await startLabPlatform({
    pool,
    programs,
    lifetime,
    saved: null,
    backupsFolder: folder,
    signal: new AbortController().signal,
    report: console.error,
    tell: () => {},
  });
  return platform;
}

const namesWith = async (platform: LabPlatform, role: ServerRole): Promise<string[]> =>
  (await platform.withRole(role)).map(({ name }) => name);

/** Through the relay, as every client. */
function clientOf(platform: LabPlatform, name: string, lifetime: Lifetime): Redis {
  const client = new Redis({ host: '127.0.0.1', port: platform.server(name).port });
  lifetime.add(() => client.disconnect());
  return client.on('error', () => undefined);
}

export const NETWORK_TRIALS: Readonly<Record<string, Trial>> = {
  async 'partition of a cluster'(lifetime, folder) {
    const platform = await platformOf('cluster', lifetime, folder);
    const began = performance.now();
    const heal = await platform.network.impair({ kind: 'partition', servers: ['redis-1'] });
    await waitFor(async () => (await namesWith(platform, 'redis-primary')).includes('redis-4'));
    const took = secondsSince(began);
    const alone = clientOf(platform, 'redis-1', lifetime);
    assert.match(await alone.info('replication'), /role:master/, 'it has heard of no election');
    await waitFor(async () => String(await alone.call('CLUSTER', 'INFO')).includes('cluster_state:fail'));
    await heal();
    await waitFor(async () => /master_link_status:up/.test(await alone.info('replication')));
    return `the majority elects after ${took}; a client reaches the old primary, which follows after the healing`;
  },

  async 'partition of a set'(lifetime, folder) {
    const platform = await platformOf('set', lifetime, folder);
    const began = performance.now();
    const heal = await platform.network.impair({ kind: 'partition', servers: ['mongo-1'] });
    await waitFor(async () => (await namesWith(platform, 'mongo-primary')).some((name) => name !== 'mongo-1'));
    const took = secondsSince(began);
    const alone = new MongoClient(`mongodb://${platform.server('mongo-1').address}/?directConnection=true`);
    const set = new MongoClient(`mongodb://${platform.profile.mongo!.seeds.join(',')}/`);
    lifetime.add(async () => void (await Promise.all([alone.close(), set.close()])));
    await waitFor(async () => (await alone.db().command({ hello: 1 }))['secondary'] === true);
    await set.db('proof').collection('rows').insertOne({});
    const rows = alone.db('proof').collection('rows', { readPreference: 'nearest' });
    assert.equal(await rows.countDocuments(), 0);
    await heal();
    await waitFor(async () => (await rows.countDocuments()) === 1);
    return `the majority elects after ${took} and takes writes; the old primary gets them after the healing`;
  },

  async 'partition with Sentinels'(lifetime, folder) {
    const platform = await platformOf('sentinel', lifetime, folder);
    const began = performance.now();
    const heal = await platform.network.impair({ kind: 'partition', servers: ['redis-1', 'sentinel-1'] });
    await waitFor(async () => (await namesWith(platform, 'redis-primary')).length === 2);
    const took = secondsSince(began);
    const alone = clientOf(platform, 'redis-1', lifetime);
    assert.equal(await alone.set('split', 'brain'), 'OK');
    await heal();
    await waitFor(async () => (await alone.get('split')) === null);
    return `two primaries after ${took}; what the old one took meanwhile is lost after the healing`;
  },

  async 'slow, lossy, cut'(lifetime, folder) {
    const platform = await platformOf('sentinel', lifetime, folder);
    const [server, { network }] = ['redis-2', platform];
    const client = clientOf(platform, server, lifetime);
    const pings = async (count: number): Promise<number[]> => {
      const times = [];
      for (let turn = 0; turn < count; turn += 1) {
        const began = performance.now();
        await client.ping();
        times.push(performance.now() - began);
      }
      return times.sort((a, b) => a - b);
    };
    const plain = (await pings(101))[50]!;
    let end = await network.impair({ kind: 'slow', server, delayMs: 100 });
    const slow = await pings(11);
    assert.ok(slow[0]! >= 99);
    await end();
    end = await network.impair({ kind: 'lossy', server, share: 0.15 });
    const stalled = (await pings(60)).filter((ms) => ms >= 199).length;
    assert.ok(stalled > 0 && stalled < 60);
    await end();
    end = await network.impair({ kind: 'cut', server });
    let isAnswered = false;
    const asked = client.ping().then(() => (isAnswered = true));
    const watcher = clientOf(platform, 'sentinel-1', lifetime);
    await waitFor(async () =>
      JSON.stringify(await watcher.call('SENTINEL', 'REPLICAS', 'almashooq')).includes('s_down'),
    );
    assert.equal(isAnswered, false);
    assert.deepEqual(await namesWith(platform, 'redis-replica'), ['redis-2', 'redis-3'], 'the direct way is open');
    await end();
    await asked;
    return `a ping takes ${plain.toFixed(2)} ms, slow ${slow[5]!.toFixed(0)} ms; ${stalled} of 60 stall; cut is silent`;
  },
};
