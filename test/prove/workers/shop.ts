// What the backups in Kubernetes are taken of: a bank under transfers and a Redis Cluster, with an encrypted bucket. The drivers alone compare.

import assert from 'node:assert/strict';
import { ListMultipartUploadsCommand } from '@aws-sdk/client-s3';
import { Cluster } from 'ioredis';
import { nearConsole, PASSPHRASE } from '../../fixtures/backup/near-console.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { available } from '../../fixtures/systems/needs.ts';
import type { Rig } from '../kubernetes/rig.ts';
import { seededRandom } from '../proof.ts';
import { audit, openBank } from '../size/bank.ts';
import type { Run } from './guards.ts';
import { JOBS, logsOf } from './pods.ts';

const KEYS = Array.from({ length: 300 }, (_, key) => `key:${key}`);
/** The copy of MongoDB takes about twenty seconds, far longer than the server keeps a snapshot. */
const BANK_BYTES = 8e6;
export const RATE = 'rate=0.3';
const SHORT_HISTORY = ['--setParameter', 'minSnapshotHistoryWindowInSeconds=3'];

export async function openShop(rig: Rig) {
  const { lifetime } = rig;
  const servers = await serversIn(lifetime);
  const bucket = available(await s3Server(servers));
  const set = await servers.mongoSet({ members: [{}], args: SHORT_HISTORY });
  const cluster = await servers.redisCluster({ primaries: 3, replicasPerPrimary: 0, nodeTimeoutMs: 60_000 });
  const [mongo, redis] = [await set.connect(), new Cluster([...cluster.seeds])];
  lifetime.add(() => mongo.close());
  lifetime.add(() => redis.disconnect());
  const about = { mongo: { seeds: [...set.seeds], replicaSet: set.name }, redis: { seeds: [...cluster.seeds] } };
  const { accessKeyId, secretAccessKey } = bucket.keys;
  return {
    servers,
    bucket,
    about,
    /** An ordinary console, next to the servers. */
    desk: await nearConsole(servers, { bucket }, about),
    /** Of the chart's Secret. */
    variables: {
      MARSAD_BACKUP_PASSPHRASE: PASSPHRASE,
      AWS_ACCESS_KEY_ID: accessKeyId,
      AWS_SECRET_ACCESS_KEY: secretAccessKey,
    },
    async assertNoSecretIn(manifests: unknown): Promise<void> {
      const shown = JSON.stringify([await rig.api('GET', JOBS), manifests, await logsOf(rig)]);
      for (const secret of [PASSPHRASE, secretAccessKey]) assert.ok(!shown.includes(secret), 'a secret is shown');
    },
    async underTransfers(seed: number, take: () => Promise<Run>) {
      await mongo.db('bank').dropDatabase();
      for (const key of KEYS) await redis.set(key, `${key} of ${seed}`);
      const bank = await openBank(mongo, BANK_BYTES, seededRandom(seed));
      const taken = await take().finally(() => bank.stop());
      return {
        taken,
        async loseAll(): Promise<void> {
          await mongo.db('bank').dropDatabase();
          for (const key of KEYS) await redis.del(key);
        },
        /** Resolves with a note for the table. */
        async assertRestored(): Promise<string> {
          const { transfers, faults } = await audit(mongo.db('bank'), bank);
          assert.deepEqual(faults, []);
          for (const key of KEYS) assert.equal(await redis.get(key), `${key} of ${seed}`);
          const uploads = new ListMultipartUploadsCommand({ Bucket: bucket.target.bucket, Prefix: taken.result.set });
          assert.deepEqual((await bucket.client.send(uploads)).Uploads ?? [], []);
          return `${transfers} transfers`;
        },
      };
    },
  };
}
