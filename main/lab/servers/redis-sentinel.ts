// A primary with replicas, watched by Sentinels: real redis-server processes, the latter with `--sentinel`. It resolves when every Sentinel
// knows all the others and every replica.

import { join } from 'node:path';
import { quoteRedisConfValue } from '../../../shared/writers/redis-conf.ts';
import { findProgram } from '../programs/programs.ts';
import { freePorts } from './free-ports.ts';
import { startRedisNode, type RedisNodeHandle, type RedisNodeOptions } from './redis-node.ts';
import { startRedisProcess, type RedisProcess } from './redis-process.ts';
import type { ServerHandle } from './server-process.ts';
import { labWords } from '../lab-words.ts';
import { LAB_CONVERGE_TIMEOUT_MS, pollUntil } from './until.ts';

export interface SentinelSetupOptions extends Pick<
  RedisNodeOptions,
  'program' | 'password' | 'tls' | 'settings' | 'onSpawn'
> {
  readonly folder: string;
  /** What the Sentinels call the primary. Default `lab`. */
  readonly name?: string;
  /** Default 2. */
  readonly replicas?: number;
  /** Default 3. */
  readonly sentinels?: number;
  /** The first port is the primary's. Default: free ones. */
  readonly ports?: readonly number[];
  readonly sentinelPorts?: readonly number[];
  /** The Sentinels themselves ask for this password. */
  readonly sentinelPassword?: string;
  /** After so long a silence a Sentinel takes a server for down. Default 5 s. */
  readonly downAfterMs?: number;
  /** Further lines of sentinel.conf. */
  readonly sentinelSettings?: Readonly<Record<string, string>>;
}

export interface SentinelSetupHandle {
  readonly name: string;
  /** The first primary stands first. The roles are those of the beginning. */
  readonly nodes: readonly RedisNodeHandle[];
  readonly sentinels: readonly RedisProcess[];
  /** `127.0.0.1:26379` of every Sentinel. */
  readonly seeds: readonly string[];
  stop(): Promise<void>;
}

export async function startSentinelSetup(options: SentinelSetupOptions): Promise<SentinelSetupHandle> {
  const { folder, name = 'lab', replicas = 2, sentinels: sentinelCount = 3, settings } = options;
  const free = await freePorts(1 + replicas + sentinelCount);
  const { ports = free.slice(0, 1 + replicas), sentinelPorts = free.slice(1 + replicas) } = options;
  const program = options.program ?? (await findProgram('redis-server')).path;
  const { password, tls, onSpawn } = options;
  const common = { program, ...(password && { password }), ...(tls && { tls }), ...(onSpawn && { onSpawn }) };
  const started: ServerHandle[] = [];
  const stop = async (): Promise<void> => void (await Promise.all(started.map((server) => server.stop())));
  const each = async <Handle extends ServerHandle>(starts: readonly Promise<Handle>[]): Promise<Handle[]> => {
    const results = await Promise.allSettled(starts);
    const handles = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    started.push(...handles);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return handles;
  };
  try {
    const nodes = await each(
      ports.map((port, index) =>
        startRedisNode({
          ...common,
          folder: join(folder, `redis-${port}`),
          port,
          settings: { ...settings, ...(index > 0 && { replicaof: `127.0.0.1 ${ports[0]}` }) },
        }),
      ),
    );
    await pollUntil(() => areReplicasOnline(nodes), {
      what: labWords('wait.replicas'),
      timeoutMs: LAB_CONVERGE_TIMEOUT_MS,
    });
    const sentinels = await each(
      sentinelPorts.map((port) => startSentinel({ ...options, program, name, port, primaryPort: ports[0]! })),
    );
    await pollUntil(() => haveSentinelsDiscovered(sentinels, name, replicas), {
      what: labWords('wait.sentinels'),
      timeoutMs: LAB_CONVERGE_TIMEOUT_MS,
    });
    return { name, nodes, sentinels, seeds: sentinels.map(({ host, port }) => `${host}:${port}`), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

interface SentinelOptions extends SentinelSetupOptions {
  readonly program: string;
  readonly name: string;
  readonly port: number;
  readonly primaryPort: number;
}

/** It writes what it learns into its own configuration file. */
function startSentinel(options: SentinelOptions): Promise<RedisProcess> {
  const { name, port, program, primaryPort, password, sentinelPassword, tls, downAfterMs = 5000, onSpawn } = options;
  const quorum = Math.floor((options.sentinels ?? 3) / 2) + 1;
  return startRedisProcess({
    kind: 'sentinel',
    folder: join(options.folder, `sentinel-${port}`),
    program,
    port,
    password: sentinelPassword,
    tls,
    onSpawn,
    args: ['--sentinel'],
    settings: {
      ...(sentinelPassword && { requirepass: quoteRedisConfValue(sentinelPassword) }),
      ...options.sentinelSettings,
    },
    lines: [
      `sentinel monitor ${name} 127.0.0.1 ${primaryPort} ${quorum}`,
      `sentinel down-after-milliseconds ${name} ${downAfterMs}`,
      // A second failover may follow after twice this time.
      `sentinel failover-timeout ${name} 10000`,
      ...(password ? [`sentinel auth-pass ${name} ${password}`] : []),
      ...(sentinelPassword ? [`sentinel sentinel-pass ${sentinelPassword}`] : []),
    ],
  });
}

export async function areReplicasOnline([primary, ...replicas]: readonly RedisProcess[]): Promise<boolean> {
  const client = primary!.connect();
  try {
    return (await client.info('replication')).split('state=online').length - 1 === replicas.length;
  } finally {
    client.disconnect();
  }
}

/** Every Sentinel knows the others, and so many replicas. */
export async function haveSentinelsDiscovered(
  sentinels: readonly RedisProcess[],
  name: string,
  replicas: number,
): Promise<boolean> {
  const counts = await Promise.all(
    sentinels.map(async (sentinel) => {
      const client = sentinel.connect();
      try {
        const words = (await client.call('SENTINEL', 'MASTER', name)) as string[];
        const valueOf = (field: string): number => Number(words[words.indexOf(field) + 1]);
        return valueOf('num-slaves') === replicas && valueOf('num-other-sentinels') === sentinels.length - 1;
      } finally {
        client.disconnect();
      }
    }),
  );
  return counts.every(Boolean);
}
