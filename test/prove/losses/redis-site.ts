// The Redis deployments of the table, with clients at work on them.

import { findTestProgram, findTestServer } from '../../fixtures/test-servers.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { startRedisWorkload, type RedisWorkloadOptions } from '../../fixtures/workload/redis.ts';
import { ask } from '../hazards/redis-site.ts';
import { addressOf, drawn, type Needs, type Site } from './row.ts';

export type Node = Awaited<ReturnType<TestServers['redisSentinel']>>['sentinels'][number];

export interface RedisSite extends Site {
  /** The primaries come first, and then their replicas in the same order. */
  readonly nodes: readonly Node[];
  /** The Sentinels, the empty node that can join a cluster, the source of a copy, or the new cluster of a move. */
  readonly others: readonly Node[];
  /** The path of the server's program. */
  readonly program: string;
}

interface Options extends RedisWorkloadOptions {
  /** Of each shard. */
  readonly replicas?: readonly number[];
  readonly settings?: Readonly<Record<string, string>>;
  readonly other?: 'spare' | 'source' | 'new';
}

const VERSIONS = ['redis-7.0', 'redis-8.8', 'valkey-9.1'] as const;
/** All are longer than a stall, so that a stall brings no failover. */
const NODE_TIMEOUTS_MS = [5000, 6000, 10_000];
const DOWN_AFTER_MS = [10_000, 5000, 7000];

/** It matches only at the start of a command, and so not where a plan asks whether the command is allowed. */
export function redisCommand(...names: string[]): RegExp {
  const nextWord = String.raw`\r\n\$\d+\r\n`;
  return new RegExp(String.raw`\*\d+${nextWord}(${names.join('|').replaceAll(' ', () => nextWord)})\r`, 'i');
}

export const isPrimary = async (node: Node): Promise<boolean> => (await ask<string[]>(node, 'ROLE'))[0] === 'master';
export const idOf = (node: Node): Promise<string> => ask(node, 'CLUSTER', 'MYID');

export async function follows(replica: Node, primary: Node): Promise<boolean> {
  const [role, , port] = await ask<unknown[]>(replica, 'ROLE');
  return role === 'slave' && port === primary.port;
}

async function draw(turn: number, timeouts: readonly number[], setting: string) {
  const { version, timeoutMs } = drawn(turn, VERSIONS, timeouts);
  const { path } = await (version === 'redis-7.0' ? findTestProgram('redis-server') : findTestServer(version));
  const lag: Site['lag'] = (replica, ms) => ask<void>(replica as Node, 'CLIENT', 'PAUSE', ms, 'WRITE');
  return { database: 'redis', variant: `${version}, ${setting} ${timeoutMs}`, timeoutMs, program: path, lag } as const;
}

const portsOf = (nodes: readonly Node[]): number[] => nodes.map(({ port }) => port);
const profileOf =
  (seeds: readonly Node[], more = {}): Site['profile'] =>
  (addressMap) => ({
    redis: { seeds: seeds.map((seed) => addressMap[addressOf(seed)]), addressMap, ...more },
  });

/** A replica that has never had its primary's data cannot take over. */
async function untilLinked(replicas: readonly Node[]): Promise<void> {
  for (const replica of replicas)
    await waitFor(async () => (await ask(replica, 'INFO', 'replication')).includes('master_link_status:up'));
}

export const cluster =
  ({ replicas = [1, 1, 1], settings = {}, other, ...options }: Options = {}) =>
  async ({ servers, turn }: Needs): Promise<RedisSite> => {
    const base = await draw(turn, NODE_TIMEOUTS_MS, 'cluster-node-timeout');
    const { program, timeoutMs: nodeTimeoutMs } = base;
    const startCluster = async () => (await servers.redisCluster({ program, nodeTimeoutMs, replicas, settings })).nodes;
    const startNode = async () => [
      await servers.redisNode({ program, ...(other === 'spare' && { cluster: { nodeTimeoutMs } }) }),
    ];
    const [nodes, others] = await Promise.all([
      startCluster(),
      other === 'new' ? startCluster() : other ? startNode() : [],
    ]);
    await untilLinked([...nodes.slice(3), ...others.slice(3)]);
    const standby = other === 'new' && { standby: { ports: portsOf(others) } };
    const workload = await startRedisWorkload({ ports: portsOf(nodes) }, servers.lifetime, { ...options, ...standby });
    return {
      ...{ ...base, nodes, others, servers: [...nodes, ...others], workload, profile: profileOf(nodes) },
      ...(other === 'source' && { source: () => ({ redis: { seeds: others.map(addressOf) } }) }),
      ...(other === 'new' && { source: profileOf(nodes), profile: profileOf(others) }),
    };
  };

export async function withSentinels({ servers, turn }: Needs): Promise<RedisSite> {
  const base = await draw(turn, DOWN_AFTER_MS, 'down-after-milliseconds');
  const { nodes, sentinels, name } = await servers.redisSentinel({
    program: base.program,
    downAfterMs: base.timeoutMs,
  });
  const workload = await startRedisWorkload({ ports: portsOf(sentinels), sentinelName: name }, servers.lifetime, {
    groups: 4,
  });
  const profile = profileOf(sentinels, { sentinel: { master: name } });
  return { ...base, nodes, others: sentinels, servers: [...nodes, ...sentinels], workload, profile };
}

/** A primary and two replicas, without Sentinels. */
export async function replicated({ servers, turn }: Needs): Promise<RedisSite> {
  const base = await draw(turn, [0], 'no timeout');
  const primary = await servers.redisNode({ program: base.program });
  const replica = () =>
    servers.redisNode({ program: base.program, settings: { replicaof: `127.0.0.1 ${primary.port}` } });
  const nodes = [primary, await replica(), await replica()];
  await untilLinked(nodes.slice(1));
  const workload = await startRedisWorkload({ ports: portsOf(nodes) }, servers.lifetime, { groups: 4 });
  return {
    ...base,
    variant: base.variant.split(',')[0]!,
    nodes,
    others: [],
    servers: nodes,
    workload,
    profile: profileOf(nodes),
  };
}

export async function untilInSync(primary: Node, replicas: readonly Node[]): Promise<void> {
  const offsetOf = async (node: Node) =>
    Number(/master_repl_offset:(\d+)/.exec(await ask(node, 'INFO', 'replication'))![1]);
  const offset = await offsetOf(primary);
  for (const replica of replicas) await waitFor(async () => (await offsetOf(replica)) >= offset);
}

/** Crashes a primary whose replicas have every write, so that the scene itself loses nothing. */
export async function crashCleanly({ workload }: RedisSite, primary: Node, replicas: readonly Node[]): Promise<void> {
  await workload.hold();
  await untilInSync(primary, replicas);
  await primary.kill();
  workload.release();
}
