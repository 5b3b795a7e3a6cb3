// Redis alone, with Sentinel or as a cluster, read and changed with the plain client.

import { hash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { STEADY_CLUSTER, type TestServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Site, Topology } from './cell.ts';
import type { Dump } from './judge.ts';
import { USER } from './marsad.ts';

type Word = string | number | Buffer;
/** Its second word is the key. */
export type Command = readonly [string, string, ...Word[]];
type Node = Awaited<ReturnType<TestServers['redisSentinel']>>['sentinels'][number];
export type RedisSite = Awaited<ReturnType<typeof openRedisSite>>;

/** The user for runbooks, as docs/connecting.md has it. */
const RULES = '~* &* +@all -acl +acl|list +acl|whoami +acl|dryrun +acl|log -debug -shutdown -flushall -flushdb';
const USUAL = {
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  'proto-max-bulk-len': '512mb',
  'client-query-buffer-limit': '1gb',
};

export function slotOf(key: string): number {
  let crc = 0;
  for (const byte of Buffer.from(/\{(.+?)\}/.exec(key)?.[1] ?? key)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % 16_384;
}

async function using<Result>(node: Node, work: (client: Redis) => Promise<Result>): Promise<Result> {
  const client = node.connect();
  return work(client).finally(() => client.disconnect());
}

export const ask = <Reply = string>(node: Node, command: string, ...words: Word[]) =>
  using(node, (client) => client.call(command, ...words) as Promise<Reply>);

async function startServers(servers: TestServers, topology: Topology) {
  // Without compression, the link sees the values.
  const settings = { rdbcompression: 'no', 'repl-diskless-load': 'swapdb' };
  if (topology === 'cluster')
    return { ...(await servers.redisCluster({ ...STEADY_CLUSTER, settings })), sentinels: [] };
  if (topology === 'sentinel')
    return servers.redisSentinel({ replicas: 1, sentinels: 1, downAfterMs: 60_000, settings });
  const node = await servers.redisNode({ settings, users: [{ ...USER, rules: RULES }] });
  return { nodes: [node], seeds: [`127.0.0.1:${node.port}`], sentinels: [] };
}

export async function openRedisSite(servers: TestServers, topology: Topology) {
  const { nodes, seeds, sentinels } = await startServers(servers, topology);
  const [sentinel] = sentinels;
  const isCluster = topology === 'cluster';
  const onAll = (command: string, ...words: Word[]) => Promise.all(nodes.map((node) => ask(node, command, ...words)));
  const nodeAt = (port: number | string): Node => nodes.find((node) => node.port === Number(port))!;
  const namedBySentinel = async () => nodeAt((await ask(sentinel!, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'lab'))[1]!);
  // Sentinel then learns of a promotion at once. Redis 6 rejects this command.
  if (sentinel) await Promise.allSettled([ask(sentinel, 'SENTINEL', 'DEBUG', 'info-period', 200)]);

  /** A node that imports a slot does not learn of its new owner. */
  async function informed(): Promise<Node[]> {
    const views = isCluster ? await onAll('CLUSTER', 'NODES') : [];
    return nodes.filter((_, at) => !views[at]?.includes('-<-'));
  }
  async function ranges(asked?: Node): Promise<{ from: number; to: number; node: Node }[]> {
    if (!isCluster) return [{ from: 0, to: 16_383, node: sentinel ? await namedBySentinel() : nodes[0]! }];
    const reply = await ask<[number, number, [string, number]][]>(asked ?? (await informed())[0]!, 'CLUSTER', 'SLOTS');
    return reply.map(([from, to, [, port]]) => ({ from, to, node: nodeAt(port) }));
  }
  async function owners(): Promise<(slot: number) => Node> {
    const all = await ranges();
    return (slot) => all.find(({ from, to }) => from <= slot && slot <= to)!.node;
  }
  const primaries = async () =>
    [...new Set((await ranges()).map(({ node }) => node))].toSorted((a, b) => a.port - b.port);

  async function isSettled(): Promise<boolean> {
    const views = await Promise.all(
      (await informed()).map(async (node) =>
        (await ranges(node)).map((range) => `${range.from} ${range.node.port}`).join(),
      ),
    );
    const states = await onAll('INFO', 'replication');
    const linked = states.filter((state) => state.includes('master_link_status:up')).length;
    const online = states.filter((state) => /slave0:.*state=online/.test(state)).length;
    const isUp = !isCluster || (await onAll('CLUSTER', 'INFO')).every((info) => info.includes('cluster_state:ok'));
    return isUp && new Set(views).size === 1 && linked === Math.floor(nodes.length / 2) && online >= linked;
  }
  const settle = () => waitFor(isSettled, { what: 'one primary and one replica in each shard' });

  /** Returns the replies, with null for an error. */
  async function send(commands: readonly Command[], database = 0): Promise<Map<Command, unknown>> {
    const ownerOf = await owners();
    const replies = new Map<Command, unknown>();
    for (const [node, own] of Map.groupBy(commands, ([, key]) => ownerOf(slotOf(key))))
      await using(node, async (client) => {
        await client.select(database);
        const results = (await client.pipeline(own.map((command) => ['call', ...command])).exec())!;
        own.forEach((command, at) => replies.set(command, results[at]![1] ?? null));
      });
    return replies;
  }

  /** An entry is `database key`, with the hash of its value and the minute in which it expires. */
  async function dumpOf(client: Redis): Promise<[string, string][]> {
    const entries: [string, string][] = [];
    for (const [, database] of (await client.info('keyspace')).matchAll(/^db(\d+):/gm)) {
      await client.select(database!);
      const keys = await client.keys('*');
      const pipeline = client.pipeline();
      const asking = () => (isCluster ? pipeline.asking() : pipeline);
      for (const key of keys) {
        asking().dumpBuffer(key);
        asking().pttl(key);
      }
      const results = (await pipeline.exec())!;
      for (const [error] of results) if (error && !error.message.startsWith('MOVED')) throw error;
      const replies = results.map(([, reply]) => reply).filter((reply) => reply !== 'OK');
      keys.forEach((key, at) => {
        const [value, ttlMs] = [replies[2 * at] as Buffer | undefined, replies[2 * at + 1] as number];
        const expiry = ttlMs < 0 ? 'never' : Math.round((Date.now() + ttlMs) / 60_000);
        // A key in another node's slot answers MOVED. No client can reach it.
        if (value) entries.push([`${database} ${key}`, `${hash('md5', value)} expires ${expiry}`]);
      });
    }
    const [listed] = await Promise.allSettled([client.call('FUNCTION', 'LIST', 'WITHCODE') as Promise<string[][]>]);
    for (const library of listed.status === 'fulfilled' ? listed.value : [])
      entries.push([`#function ${library[1]}`, library.at(-1)!]);
    if (isCluster && /->-|-<-/.test(String(await client.call('CLUSTER', 'NODES'))))
      entries.push(['#open slots', 'some']);
    return entries;
  }

  /** As redis-cli does it. With `share` below 1, the slot stays open and only that share of its keys moves. */
  async function moveSlot(slot: number, from: Node, to: Node, share = 1): Promise<void> {
    const [fromId, toId] = [await ask(from, 'CLUSTER', 'MYID'), await ask(to, 'CLUSTER', 'MYID')];
    await ask(to, 'CLUSTER', 'SETSLOT', slot, 'IMPORTING', fromId);
    await ask(from, 'CLUSTER', 'SETSLOT', slot, 'MIGRATING', toId);
    const all = await ask<string[]>(from, 'CLUSTER', 'GETKEYSINSLOT', slot, 100_000);
    const keys = all.slice(0, all.length * share);
    if (keys.length > 0) await ask(from, 'MIGRATE', to.host, to.port, '', 0, 60_000, 'REPLACE', 'KEYS', ...keys);
    if (share === 1) for (const node of [to, from]) await ask(node, 'CLUSTER', 'SETSLOT', slot, 'NODE', toId);
  }

  async function calm(): Promise<void> {
    for (const [setting, value] of Object.entries(USUAL)) await onAll('CONFIG', 'SET', setting, value);
    await onAll('ACL', 'SETUSER', USER.name, 'resetkeys', 'on', `>${USER.password}`, ...RULES.split(' '));
    if (sentinel) {
      // Sentinel would do this after eight seconds.
      const primary = await namedBySentinel();
      for (const node of nodes) if (node !== primary) await ask(node, 'REPLICAOF', primary.host, primary.port);
    }
    await settle();
  }

  /** Resolves when the replicas have all that was written. */
  const replicated = () =>
    waitFor(
      async () =>
        (await onAll('INFO', 'replication'))
          .flatMap((state) => /master_replid:\w+[^]*master_repl_offset:\d+/.exec(state)![0].replace(/\r[^]*:/, ' '))
          .filter((position, _, all) => all.indexOf(position) === all.lastIndexOf(position)).length === 0,
      { what: 'replicas without lag' },
    );

  const site = {
    ports: [...nodes, ...sentinels].map(({ port }) => port),
    profile: (addressMap: Readonly<Record<string, string>>) => ({
      redis: {
        ...{ seeds: seeds.map((seed) => addressMap[seed]), addressMap, username: USER.name },
        ...(sentinel && { sentinel: { master: 'lab' } }),
      },
    }),
    calm,
    async empty(): Promise<void> {
      await calm();
      for (const node of await primaries()) {
        await ask(node, 'FLUSHALL');
        await Promise.allSettled([ask(node, 'FUNCTION', 'FLUSH')]);
      }
      // A cell may have left slots open.
      for (const node of isCluster ? await primaries() : [])
        for (const [, slot] of (await ask(node, 'CLUSTER', 'NODES')).matchAll(/\[(\d+)-[<>]/g))
          await ask(node, 'CLUSTER', 'SETSLOT', slot!, 'STABLE');
      await onAll('CONFIG', 'RESETSTAT');
      await settle();
    },
    dump: async (): Promise<Dump> =>
      new Map((await Promise.all((await primaries()).map((node) => using(node, dumpOf)))).flat()),
    async failOver(port: number): Promise<void> {
      await replicated();
      const old = sentinel ? await namedBySentinel() : nodeAt(port);
      if (sentinel) {
        await waitFor(() => ask(sentinel, 'SENTINEL', 'FAILOVER', 'lab'), { what: 'Sentinel to begin a failover' });
        await waitFor(async () => (await namedBySentinel()) !== old, { what: 'the promotion' });
        return;
      }
      // The server at work may be a replica that a backup reads.
      const [role, , others] = await ask<[string, unknown, string[][]]>(old, 'ROLE');
      const replica = role === 'master' ? nodeAt(others.find(([, at]) => nodeAt(at!))![1]!) : old;
      await ask(replica, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
      await waitFor(async () => (await primaries()).includes(replica), { what: 'the promotion' });
      await settle();
    },
  };
  await calm();
  return { ...(site satisfies Site), nodes, onAll, send, owners, primaries, moveSlot, settle };
}
