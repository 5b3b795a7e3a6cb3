// Servers as they should be in production: they ask for a login and speak TLS only. Beside the rest of the lab, with a connection of its own.

import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Profile, Secrets } from '../../shared/model/profile.ts';
import { seedMongo } from './sample/seed-mongo.ts';
import { labWords } from './lab-words.ts';
import { tryLabStartupPhase, type LabStartContext } from './lab-servers.ts';
import { makeCertificates } from './servers/certificates.ts';
import { startMongoSet } from './servers/mongo-set.ts';
import { startRedisNode } from './servers/redis-node.ts';

export interface SecureLab {
  readonly profile: Profile;
  /** The console knows them: whoever starts a lab need not type them. */
  readonly secrets: Secrets;
}

const SET_NAME = 'almashooq-secure';
const ADMINISTRATOR = 'lab_admin';
const DOCUMENTS = 2_000;
/** A lab that is kept may run for a while. */
const VALID_DAYS = 365;

export function startSecureLab(context: Omit<LabStartContext, 'nowMs'>): Promise<SecureLab | null> {
  return tryLabStartupPhase('secure', context.report, () => startSecure(context));
}

async function startSecure({ folder, report, onSpawn }: Omit<LabStartContext, 'nowMs'>): Promise<SecureLab> {
  report('secure', 'start', labWords('startingSecure'));
  const place = join(folder, 'secure');
  const tls = await makeCertificates(join(place, 'certificates'), VALID_DAYS);
  const [redisPassword, mongoPassword] = [randomBytes(18).toString('hex'), randomBytes(18).toString('hex')];
  const keyFile = join(place, 'set.key');
  await writeFile(keyFile, randomBytes(48).toString('base64'), { mode: 0o600 });
  const [redis, set] = await Promise.all([
    startRedisNode({ folder: join(place, 'redis'), password: redisPassword, tls, onSpawn }),
    startMongoSet({
      folder: place,
      name: SET_NAME,
      members: [{}, {}, {}],
      keyFile,
      tls,
      onSpawn,
      admin: { username: ADMINISTRATOR, password: mongoPassword },
    }),
  ]);
  const client = await set.connect();
  try {
    await seedMongo(client, { documents: DOCUMENTS, nowMs: Date.now(), onProgress: () => undefined });
  } finally {
    await client.close();
  }
  report('secure', 'done', labWords('secureUp', { redis: redis.port, mongo: set.seeds.join(', ') }));
  const { caFile } = tls;
  return {
    profile: {
      id: 'lab-secure',
      name: 'Lab with login',
      environment: 'lab',
      colour: '#b0713c',
      redis: { seeds: [`localhost:${redis.port}`], asksPassword: true, tls: { caFile } },
      mongo: { seeds: [...set.seeds], replicaSet: SET_NAME, username: ADMINISTRATOR, tls: { caFile } },
      stores: [{ kind: 'local', id: 'lab', folder: join(folder, 'backups') }],
    },
    secrets: { redisPassword, mongoPassword },
  };
}
