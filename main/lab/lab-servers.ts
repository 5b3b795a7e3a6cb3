// Starts and fills what the lab consists of. What cannot be had is left out with a clear line, and the rest still runs.
// MongoDB's driver is loaded only by a lab that needs it: every replay of Redis waits for this process to start.

import { labWords } from './lab-words.ts';
import { join } from 'node:path';
import { formatAddress } from '../../shared/address.ts';
import { AppError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/model/profile.ts';
import { freePorts, preferredOrFreePorts } from './servers/free-ports.ts';
import {
  memberCount,
  redisNodeCount,
  type SupervisorOptions,
  type LabTopology,
  type LabMongoTopology,
  type LabRedisTopology,
} from './lab-shape.ts';
import { findLabMongod } from './programs/lab-mongod.ts';
import { findProgram, type FindProgramOptions, type InstalledProgram } from './programs/programs.ts';
import type { LabStartupPhase, ReportLabProgress } from './lab-folder.ts';
import { startRedisCluster } from './servers/redis-cluster.ts';
import { startRedisNode } from './servers/redis-node.ts';
import { startSentinelSetup } from './servers/redis-sentinel.ts';
import { prepareScratchMongod } from './servers/scratch-mongod.ts';
import { clearRedisSlowLogs, withoutMongoSlowLog } from './sample/quiet-seeding.ts';
import { seedRedis } from './sample/seed-redis.ts';
import type { ServerHandle } from './servers/server-process.ts';
import { appError, errorWordingWithHint } from '../kit/app-error.ts';

const SET_NAME = 'almashooq-rs';
/** Small enough that the memory gauge has something to show. */
const REDIS_SETTINGS = { maxmemory: '64mb', 'maxmemory-policy': 'volatile-lru' } as const;

/** Documents or keys per line of progress. */
const STEP = 20_000;

export interface LabServers {
  readonly redis: LabRedis | null;
  readonly mongo: LabMongo | null;
}

export interface LabRedis {
  readonly mode: LabRedisTopology['mode'];
  readonly seeds: readonly string[];
  /** Where the seeds are Sentinels: what they call the primary. */
  readonly master?: string;
  /** Whom the sample keys are given to: any node of a cluster, else the primary. */
  readonly port: number;
}

export interface LabMongo {
  readonly seeds: readonly string[];
  /** Null: a standalone server. */
  readonly setName: string | null;
  readonly uri: string;
}

export interface LabStartContext {
  readonly folder: string;
  readonly options: SupervisorOptions;
  readonly report: ReportLabProgress;
  readonly onSpawn: (server: ServerHandle) => void;
  readonly nowMs: number;
  /** They get no sample data. */
  readonly staysEmpty?: true;
}

/** Throws only when nothing at all could be started. */
export async function startLabServers(context: LabStartContext): Promise<LabServers> {
  const { report, options } = context;
  const shape = options.shape ?? demoShape(options);
  report('programs', 'start', labWords('looking'));
  // A restore drill takes the mongod that its plan has checked.
  const findMongod: Find =
    options.scratch === null
      ? findLabMongod
      : (finding) => findProgram('mongod', { ...finding, path: options.scratch?.mongoProgram });
  const path = options.scratch?.redisProgram;
  const [redisProgram, mongoProgram] = await Promise.all([
    shape.redis ? find((finding) => findProgram('redis-server', { ...finding, path }), report) : null,
    shape.mongo ? find(findMongod, report) : null,
  ]);
  if (!redisProgram && !mongoProgram) {
    throw appError('not_found', 'lab.neither-redis-server-nor-mongod');
  }
  const programs = [redisProgram, mongoProgram].flatMap((program) => (program ? [describe(program)] : [])).join(', ');
  report('programs', 'done', labWords('found', { programs }));
  const [redis, mongo] = await Promise.all([
    shape.redis && redisProgram && startAndFillRedis(context, shape.redis, redisProgram.path),
    shape.mongo && mongoProgram && startAndFillMongo(context, shape.mongo, mongoProgram.path),
  ]);
  if (!redis && !mongo) throw appError('unreachable', 'lab.neither-redis-nor-mongodb-could', {}, { retryable: false });
  return { redis, mongo };
}

export function labProfile(folder: string, { redis, mongo }: LabServers): Profile {
  return {
    id: 'lab',
    name: 'Lab',
    environment: 'lab',
    colour: '#2f9e8f',
    ...(redis && {
      redis: { seeds: [...redis.seeds], ...(redis.master !== undefined && { sentinel: { master: redis.master } }) },
    }),
    ...(mongo && {
      mongo: { seeds: [...mongo.seeds], ...(mongo.setName !== null && { replicaSet: mongo.setName }) },
    }),
    stores: [{ kind: 'local', id: 'lab', folder: join(folder, 'backups') }],
  };
}

const SENTINEL_PORTS = { redis: [6379, 6380, 6381], sentinels: [26_379, 26_380, 26_381] } as const;
const SENTINEL_KEYS = 2000;

/** The lab's other Redis: a primary with two replicas, and three Sentinels that call it `lab`. */
export function startLabSentinels(context: Omit<LabStartContext, 'nowMs'>): Promise<Profile | null> {
  return tryLabStartupPhase('sentinels', context.report, () => startSentinels(context));
}

async function startSentinels(context: Omit<LabStartContext, 'nowMs'>): Promise<Profile> {
  const { folder, options, report, onSpawn } = context;
  report('sentinels', 'start', labWords('startingSentinels'));
  const ports = await preferredOrFreePorts(SENTINEL_PORTS.redis);
  const sentinelPorts = await preferredOrFreePorts(SENTINEL_PORTS.sentinels);
  const settings = redisSettings(options);
  const { name, seeds } = await startSentinelSetup({ folder, ports, sentinelPorts, settings, onSpawn });
  await seedRedis(ports[0]!, { size: { ...options.size, keys: SENTINEL_KEYS }, standalone: true });
  report(
    'sentinels',
    'done',
    labWords('sentinelsUp', { name, ports: listPorts(ports), sentinels: listPorts(sentinelPorts) }),
  );
  return {
    id: 'lab-sentinel',
    name: 'Lab with Sentinel',
    environment: 'lab',
    colour: '#8a63d2',
    redis: { seeds: [...seeds], sentinel: { master: name } },
    stores: [{ kind: 'local', id: 'lab', folder: join(folder, 'backups') }],
  };
}

/** As many servers as ports: half of the nodes primaries with a replica each, and plain members. */
export function demoShape({ redisPorts, mongoPorts }: SupervisorOptions): LabTopology {
  const replicas = Array.from({ length: Math.ceil(redisPorts.length / 2) }, () => 1);
  const members = mongoPorts.map(() => ({}));
  return {
    redis: redisPorts.length === 0 ? null : { mode: 'cluster', replicas },
    mongo: mongoPorts.length === 0 ? null : { mode: 'set', name: SET_NAME, members },
  };
}

async function startAndFillRedis(
  context: LabStartContext,
  shape: LabRedisTopology,
  program: string,
): Promise<LabRedis | null> {
  const { folder, options, report, onSpawn } = context;
  const redis = await tryLabStartupPhase('redis-cluster', report, async (): Promise<LabRedis> => {
    const ports = await choosePorts('redis-nodes', options.redisPorts, redisNodeCount(shape), report);
    const login = options.scratch && { password: options.scratch.password };
    const common = { program, settings: redisSettings(options), onSpawn, ...login };
    const onNodesUp = (): void => {
      report('redis-nodes', 'done', labWords('nodesUp', { count: ports.length, ports: listPorts(ports) }));
      report('redis-cluster', 'start', labWords('meeting'));
    };
    if (shape.mode === 'standalone') {
      const [port] = ports as [number];
      const node = await startRedisNode({
        ...common,
        folder: join(folder, `redis-${port}`),
        port,
        modules: options.scratch?.redisModules,
      });
      onNodesUp();
      report('redis-cluster', 'done', labWords('noCluster'));
      return { mode: 'standalone', seeds: [formatAddress(node)], port };
    }
    if (shape.mode === 'sentinel') {
      const { name, seeds } = await startSentinelSetup({ ...common, ...shape, folder, ports });
      onNodesUp();
      report('redis-cluster', 'done', labWords('sentinelsWatch', { count: seeds.length }));
      return { mode: 'sentinel', seeds, master: name, port: ports[0]! };
    }
    const { replicas } = shape;
    const size = { primaries: replicas.length, replicasPerPrimary: 1, replicas };
    const { seeds } = await startRedisCluster({ ...common, ...size, folder, ports, onNodesUp });
    report('redis-cluster', 'done', labWords('clusterUp'));
    return { mode: 'cluster', seeds, port: ports[0]! };
  });
  if (redis && options.scratch === null && !context.staysEmpty)
    await tryLabStartupPhase('seed-redis', report, () => fillRedis(redis, options, report));
  return redis;
}

function redisSettings({ scratch }: SupervisorOptions): Readonly<Record<string, string>> {
  if (scratch === null) return REDIS_SETTINGS;
  return {
    appendonly: 'no',
    maxmemory: String(scratch.redisMemoryBytes),
    'maxmemory-policy': 'noeviction',
    databases: '1024', // a backup may come from a server with more than the usual 16
    ...(scratch.enablesDebug && { 'enable-debug-command': 'local' }),
  };
}

async function startAndFillMongo(
  context: LabStartContext,
  shape: LabMongoTopology,
  program: string,
): Promise<LabMongo | null> {
  const { folder, options, report, onSpawn } = context;
  const mongo = await tryLabStartupPhase('mongo-primary', report, async (): Promise<LabMongo> => {
    const ports = await choosePorts('mongo-members', options.mongoPorts, memberCount(shape), report);
    if (shape.mode === 'standalone') {
      const [port] = ports as [number];
      const scratch = options.scratch && (await prepareScratchMongod(folder, options.scratch.password));
      const { startMongod } = await import('./servers/mongod.ts');
      const server = await startMongod({ folder: join(folder, `mongod-${port}`), port, program, onSpawn, ...scratch });
      const seed = formatAddress(server);
      report('mongo-members', 'done', labWords('serverUp', { port }));
      report('mongo-primary', 'done', labWords('noSet'));
      return { seeds: [seed], setName: null, uri: `mongodb://${seed}/?directConnection=true` };
    }
    const { name, members } = shape;
    const onMembersUp = (): void => {
      report('mongo-members', 'done', labWords('membersUp', { count: ports.length, ports: listPorts(ports) }));
      report('mongo-primary', 'start', labWords('electing', { name }));
    };
    const { startMongoSet } = await import('./servers/mongo-set.ts');
    const { seeds, uri } = await startMongoSet({ folder, program, name, ports, members, onSpawn, onMembersUp });
    report('mongo-primary', 'done', labWords('elected', { server: seeds[0]!, name }));
    return { seeds, setName: name, uri };
  });
  if (mongo && options.scratch === null && !context.staysEmpty)
    await tryLabStartupPhase('seed-mongo', report, () => fillMongo(mongo, context));
  return mongo;
}

async function fillRedis(
  redis: LabRedis,
  { size, shape }: SupervisorOptions,
  report: ReportLabProgress,
): Promise<void> {
  report('seed-redis', 'start', labWords('writingKeys'));
  const onProgress = (done: number): void =>
    report('seed-redis', 'step', labWords('keysWritten', { done, count: size.keys }));
  const keys = await seedRedis(redis.port, { size, onProgress, standalone: redis.mode !== 'cluster' });
  if (shape === null) await clearRedisSlowLogs(redis.seeds);
  report('seed-redis', 'done', labWords('keys', { count: keys }));
}

async function fillMongo(mongo: LabMongo, { options, report, nowMs }: LabStartContext): Promise<void> {
  report('seed-mongo', 'start', labWords('writingDocuments'));
  const [{ MongoClient }, { seedMongo }] = await Promise.all([import('mongodb'), import('./sample/seed-mongo.ts')]);
  const client = await new MongoClient(mongo.uri, { serverSelectionTimeoutMS: 15_000 }).connect();
  try {
    let reported = 0;
    const documents = await withoutMongoSlowLog(options.shape === null ? mongo.seeds : [], () =>
      seedMongo(client, {
        documents: options.size.documents,
        nowMs,
        onProgress: (done, total) => {
          if (done - reported < STEP) return;
          reported = done;
          report('seed-mongo', 'step', labWords('documentsWritten', { done, count: total }));
        },
      }),
    );
    report('seed-mongo', 'done', labWords('documents', { count: documents }));
  } finally {
    await client.close();
  }
}

/** Those that are wanted when they are free; as many as are needed anyhow. */
async function choosePorts(
  part: LabStartupPhase,
  wanted: readonly number[],
  count: number,
  report: ReportLabProgress,
): Promise<number[]> {
  const ports = wanted.length === count ? await preferredOrFreePorts(wanted) : await freePorts(count);
  const isOther = wanted.length === count && ports.some((port, index) => port !== wanted[index]);
  report(
    part,
    'start',
    isOther
      ? labWords('portsTaken', { wanted: listPorts(wanted), ports: listPorts(ports) })
      : labWords('starting', { ports: listPorts(ports) }),
  );
  return ports;
}

type Find = (options: FindProgramOptions) => Promise<InstalledProgram>;

async function find(lookUp: Find, report: ReportLabProgress): Promise<InstalledProgram | null> {
  return tryLabStartupPhase('programs', report, () =>
    lookUp({ onProgress: (line) => report('programs', 'step', line) }),
  );
}

/** Null, after a line with message and hint, where `work` fails. */
export async function tryLabStartupPhase<T>(
  part: LabStartupPhase,
  report: ReportLabProgress,
  work: () => Promise<T>,
): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    report(part, 'fail', error instanceof AppError ? errorWordingWithHint(error) : { en: message, ar: message });
    return null;
  }
}

function describe(program: InstalledProgram): string {
  return `${program.isValkey ? 'valkey-server' : program.name} ${program.version} (${program.source}: ${program.path})`;
}

/** `7000–7005` for a run of ports, else all of them. */
function listPorts(ports: readonly number[]): string {
  const isRun = ports.every((port, index) => port === ports[0]! + index);
  return isRun && ports.length > 1 ? `${ports[0]}–${ports.at(-1)}` : ports.join(', ');
}
