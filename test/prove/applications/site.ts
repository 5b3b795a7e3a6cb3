// Servers that require a login, and a console that has nothing but Marsad's command line.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';
import { programsFolder } from '../../../main/lab/programs/programs.ts';
import type { ServerHandle } from '../../../main/lab/servers/server-process.ts';
import { setElectionTimeout, STEADY_ELECTION_MS } from '../../fixtures/clocks/election-timeout.ts';
import { environmentOf } from '../../fixtures/processes/command-line.ts';
import { STEADY_CLUSTER, type TestServers } from '../../fixtures/servers.ts';
import type { ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

export interface Shape {
  readonly redis: 'sentinel' | 'cluster';
  readonly version?: ServerVersion;
}

export interface Site {
  readonly shape: Shape;
  readonly mongo: MongoClient;
  /** What the applications sign in with. Marsad, the replicas and the Sentinels share their Redis user. */
  readonly logins: { mongo: string; redis: string };
  /** For the applications. */
  addresses(): {
    mongo: string;
    redis: { seeds: { host: string; port: number }[]; master: string | undefined; password: string };
  };
  /** For `marsad connections add`. */
  readonly urls: readonly string[];
  /** Sends a command to each Redis node that has this role now. */
  onRedis(role: 'master' | 'slave', ...command: [string, ...string[]]): Promise<{ address: string; reply: unknown }[]>;
  destroy(): Promise<void>;
}

export const MONGO_PASSWORD = 'of-the-dba';

export async function startSite(servers: TestServers, shape: Shape, logins: Site['logins']): Promise<Site> {
  const keyFile = join(await servers.newFolder(), 'key');
  await writeFile(keyFile, 'ofthisproof', { mode: 0o600 });
  const options = {
    password: logins.redis,
    settings: { maxmemory: '64mb' },
    ...(shape.version && { version: shape.version }),
  };
  const [set, redis] = await Promise.all([
    servers.mongoSet({ keyFile, admin: { username: 'dba', password: MONGO_PASSWORD } }),
    shape.redis === 'cluster'
      ? servers.redisCluster({ ...options, ...STEADY_CLUSTER })
      : servers.redisSentinel({ ...options, downAfterMs: 30_000 }),
  ]);
  await setElectionTimeout(set, STEADY_ELECTION_MS);
  const mongo = await set.connect();
  servers.lifetime.add(() => mongo.close());
  const master = 'sentinels' in redis ? redis.name : undefined;
  const all: ServerHandle[] = [...set.members, ...redis.nodes, ...('sentinels' in redis ? redis.sentinels : [])];
  const seeds = redis.seeds.map((seed) => ({ host: '127.0.0.1', port: Number(seed.split(':')[1]) }));
  return {
    shape,
    mongo,
    logins,
    addresses: () => ({
      mongo: `mongodb://${logins.mongo}@${set.seeds.join()}/shop?replicaSet=${set.name}`,
      redis: { seeds, master, password: logins.redis },
    }),
    urls: [
      `mongodb://dba@${set.seeds.join()}/?replicaSet=${set.name}`,
      master ? `redis-sentinel://default@${redis.seeds.join()}/${master}` : `redis://default@${redis.seeds[0]}`,
    ],
    async onRedis(role, ...command) {
      const replies = [];
      for (const { host, port } of redis.nodes) {
        const client = new Redis({ host, port, password: logins.redis, retryStrategy: null }).on('error', () => {});
        try {
          if ((await client.role())[0] === role)
            replies.push({ address: `${host}:${port}`, reply: await client.call(...command) });
        } finally {
          client.disconnect();
        }
      }
      return replies;
    },
    destroy: async () => void (await Promise.all(all.map((server) => server.stop()))),
  };
}

export interface Output {
  readonly code: number | null;
  readonly stdout: string;
  /** Both streams. */
  readonly text: string;
}

export interface Desk {
  marsad(...words: string[]): Promise<Output>;
  /** Starts continuous backup, or restarts it with the passwords of now. */
  startSaving(): Promise<void>;
  stopSaving(): Promise<void>;
  /** Resolves once both databases can be restored to this time. */
  waitUntilSaved(atMs: number): Promise<void>;
}

/** `program` starts Marsad. `records` is the folder that gets the backups and the transcript. */
export async function openDesk(
  servers: TestServers,
  site: Site,
  program: readonly string[],
  records: string,
): Promise<Desk> {
  const folder = await servers.newFolder('desk');
  const passwords = join(folder, 'passwords.json');
  const env = {
    ...environmentOf(folder, join(folder, 'lab')),
    XDG_STATE_HOME: join(folder, 'state'),
    MARSAD_PROGRAMS_DIR: programsFolder(),
    LC_ALL: 'C.UTF-8',
    TZ: 'UTC',
  };
  const launch = (words: readonly string[]) => {
    const known = { redisPassword: site.logins.redis, mongoPassword: MONGO_PASSWORD };
    writeFileSync(passwords, JSON.stringify(known), { mode: 0o600 });
    const args = [...program.slice(1), ...words, '--password-file', passwords];
    const child = spawn(program[0]!, args, { env, stdio: ['ignore', 'pipe', 'pipe'], timeout: 3_600_000 });
    let [stdout, text] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (chunk) => ((stdout += chunk), (text += chunk)));
    child.stderr.setEncoding('utf8').on('data', (chunk) => (text += chunk));
    const output = once(child, 'close').then(([code]): Output => {
      const shown = words.includes('--json') ? '' : text;
      const heading = `${new Date().toISOString()} $ marsad ${words.join(' ')} → ${code}`;
      appendFileSync(join(records, 'transcript.txt'), `${heading}\n${shown}\n`);
      return { code, stdout, text };
    });
    return { child, output };
  };
  let saver: ReturnType<typeof launch> | undefined;
  const desk: Desk = {
    marsad: (...words) => launch(words).output,
    async startSaving() {
      await desk.stopSaving();
      await desk.marsad('backups', 'continuous', 'on');
      saver = launch(['backups', 'continuous', 'run']);
      await desk.waitUntilSaved(Date.now());
    },
    async stopSaving() {
      saver?.child.kill();
      await saver?.output;
    },
    async waitUntilSaved(atMs) {
      const isSaved = async (): Promise<boolean> => {
        const { lanes } = JSON.parse((await desk.marsad('backups', 'timeline', '--json')).stdout);
        const reaches = ({ spans }: { spans: { toMs: number }[] }) => spans.some(({ toMs }) => toMs >= atMs);
        return lanes.filter(reaches).length === 2;
      };
      await waitFor(isSaved, { what: 'continuous backup', intervalMs: 1500 });
    },
  };
  servers.lifetime.add(() => desk.stopSaving());
  const store = ['--environment', 'staging', '--backups', join(records, 'store')];
  const added = await desk.marsad('connections', 'add', 'shop', ...site.urls, ...store);
  if (added.code !== 0) throw new Error(added.text);
  return desk;
}
