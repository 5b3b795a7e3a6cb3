// Who moves the data: Marsad on its command line, a peer with its defaults, or else the servers' own replication.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import type { MovedSystem, MoveStatus } from '../../../shared/model/move.ts';
import { mongoOf, redisOf } from '../../fixtures/data/move.ts';
import { commandLineWith } from '../../fixtures/data/two-sides.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { startProgram, timeOf, type Program } from './program.ts';
import { mongoStore, startMongo, startRedis, type MongoStore, type RedisStore, type Store } from './stores.ts';

/** The launcher, because it gives the engine its memory settings. It keeps its process id. */
const MARSAD = join(import.meta.dirname, '../../../main/cli/marsad.mjs');

type Pair<Side> = readonly [old: Side, new: Side];

export async function marsadBetween(
  servers: TestServers,
  stores: { redis?: Pair<RedisStore>; mongo?: Pair<MongoStore> },
) {
  const connectionOf = (side: 0 | 1) => ({
    ...(stores.redis && { redis: redisOf([stores.redis[side].node]) }),
    ...(stores.mongo && { mongo: mongoOf(stores.mongo[side].set) }),
  });
  const state = { XDG_STATE_HOME: await servers.newFolder('state') };
  const { env } = await commandLineWith(servers, { old: connectionOf(0), new: connectionOf(1) }, state);
  const start = (...words: string[]): Program =>
    startProgram(servers.lifetime, process.execPath, [MARSAD, ...words, '--profile', 'new'], { env });
  return {
    run: (...words: string[]) => start('run', ...words, '--confirm', 'new', '--reason', 'benchmark'),
    follow: () => start('move', 'follow', '--json'),
  };
}

/** What a follower has printed last. */
export const statusOf = ({ said }: Program): MoveStatus | null => JSON.parse(said.stdout.split('\n').at(-2) ?? 'null');

export const untilReady = (follower: Program) =>
  timeOf('the move is ready', () => statusOf(follower)?.isReady === true, follower.failed);

/** A move that has begun. */
export interface Moving {
  readonly startMs: number;
  readonly target: Store;
  /** Null for native replication. */
  readonly copier: Program | null;
  /** Resolves when it has nothing left to do but to follow. */
  copied?(): Promise<unknown>;
  /** The process that follows. */
  follow(): Promise<Pick<Program, 'pid'> & Partial<Program>>;
}

export interface Mover<Source> {
  readonly name: string;
  /** The variable that would have named the peer, if this only stands in for it. */
  readonly lacks?: string;
  begin(servers: TestServers, source: Source): Promise<Moving>;
}

export interface Contest<Source extends Store = Store> {
  startSource(servers: TestServers): Promise<Source>;
  readonly marsad: Mover<Source>;
  readonly peer: Mover<Source>;
}

async function beginMarsad(target: Store, ...between: Parameters<typeof marsadBetween>): Promise<Moving> {
  const marsad = await marsadBetween(...between);
  const copier = marsad.run('move.start', 'from=old');
  return {
    startMs: copier.startMs,
    target,
    copier,
    copied: () => copier.ended,
    async follow() {
      const follower = marsad.follow();
      await untilReady(follower);
      return follower;
    },
  };
}

const movingBy = (copier: Program, target: Store): Moving => ({
  startMs: copier.startMs,
  target,
  copier,
  follow: async () => copier,
});

const redisShake = (path: string): Mover<RedisStore> => ({
  name: 'RedisShake',
  async begin(servers, source) {
    const [target, cwd] = [await startRedis(servers), await servers.newFolder('shake')];
    const settings = `[sync_reader]\naddress = "${source.address}"\n[redis_writer]\naddress = "${target.address}"\n`;
    await writeFile(join(cwd, 'shake.toml'), settings);
    return movingBy(startProgram(servers.lifetime, path, ['shake.toml'], { cwd }), target);
  },
});

const clusterSync = (path: string): Mover<MongoStore> => ({
  name: 'Percona ClusterSync',
  async begin(servers, source) {
    const [target, [port]] = [await startMongo(servers, 'new'), await freePorts(1)];
    const words = ['--source', source.set.uri, '--target', target.set.uri, '--port', String(port), '--start'];
    return movingBy(startProgram(servers.lifetime, path, words, {}), target);
  },
});

const redisReplica: Mover<RedisStore> = {
  name: 'native replication',
  lacks: 'MARSAD_REDIS_SHAKE',
  async begin(servers, source) {
    const [target, startMs] = [await startRedis(servers), performance.now()];
    await target.send([['replicaof', '127.0.0.1', source.node.port]]);
    return { startMs, target, copier: null, follow: async () => target.node };
  },
};

const mongoSecondary: Mover<MongoStore> = {
  name: 'native replication',
  lacks: 'MARSAD_PCSM',
  async begin(servers, source) {
    const [member, admin] = [await servers.mongod({ replicaSet: source.set.name }), source.client.db('admin')];
    const target = mongoStore(servers, await member.connect());
    const [{ config }, startMs] = [await admin.command({ replSetGetConfig: 1 }), performance.now()];
    // Without a vote, the source's writes do not wait for it.
    const members = [...config.members, { _id: 1, host: `127.0.0.1:${member.port}`, priority: 0, votes: 0 }];
    await admin.command({ replSetReconfig: { ...config, version: config.version + 1, members } });
    return { startMs, target, copier: null, follow: async () => member };
  },
};

const { MARSAD_REDIS_SHAKE, MARSAD_PCSM } = process.env;

export const CONTESTS: Readonly<Record<MovedSystem, Contest>> = {
  redis: {
    startSource: startRedis,
    marsad: {
      name: 'Marsad',
      async begin(servers, source) {
        const target = await startRedis(servers);
        return beginMarsad(target, servers, { redis: [source, target] });
      },
    },
    peer: MARSAD_REDIS_SHAKE ? redisShake(MARSAD_REDIS_SHAKE) : redisReplica,
  } satisfies Contest<RedisStore>,
  mongo: {
    startSource: (servers) => startMongo(servers, 'old'),
    marsad: {
      name: 'Marsad',
      async begin(servers, source) {
        const target = await startMongo(servers, 'new');
        return beginMarsad(target, servers, { mongo: [source, target] });
      },
    },
    peer: MARSAD_PCSM ? clusterSync(MARSAD_PCSM) : mongoSecondary,
  } satisfies Contest<MongoStore>,
};
