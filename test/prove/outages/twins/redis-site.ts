// Redis servers on the machines of a site, with Redis' default persistence, and their application. The application and the cells reach each
// server through its Unix socket, so that they can stand on either side of a partition.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { findProgram } from '../../../../main/lab/programs/programs.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import type { Application } from './cell.ts';
import type { Site } from './site.ts';

export const ADMIN = { username: 'dba', password: 'twin' };
const BATCH = 100;

export type RedisServer = Awaited<ReturnType<typeof startRedis>>;

export async function startRedis(site: Site, machine: number, lines: readonly string[] = [], port = 6379) {
  const [host, isSentinel] = [`127.0.${machine}.1`, port === 26_379];
  const folder = site.folderOf(`${host}:${port}`);
  const [file, path] = [join(folder, 'redis.conf'), join(folder, 's')];
  const program = await findProgram('redis-server');
  // Redis 6 connects from its first bind address, and does not wait for replicas when it stops.
  const since7 = (line: string): string[] => (program.version.startsWith('6.') ? [] : [line]);
  const usual = [
    `port ${port}`,
    `bind ${host}`,
    ...since7(`bind-source-addr ${host}`),
    'protected-mode no',
    `dir ${folder}`,
    `unixsocket ${path}`,
    'logfile log',
  ];
  const ofData = isSentinel
    ? []
    : ['maxmemory 100mb', 'repl-diskless-sync-delay 0', 'repl-ping-replica-period 1', ...since7('shutdown-timeout 1')];
  writeFileSync(file, [...usual, ...ofData, 'user dba on >twin ~* &* +@all', ...lines, ''].join('\n'));
  const open = (options: object = { ...ADMIN, path }) =>
    new Redis({
      protocol: 2,
      retryStrategy: null,
      enableReadyCheck: false,
      disableClientInfo: true,
      commandTimeout: 10_000,
      ...options,
    }).on('error', () => undefined);
  /** An error is a reply like any other. */
  async function sendAll(commands: readonly (readonly string[])[], login: object = ADMIN): Promise<string[]> {
    const client = open({ ...login, path });
    const replies = commands.map(([name, ...words]) =>
      client.call(name!, ...words).then(String, ({ message }) => `-${message}`),
    );
    return Promise.all(replies).finally(() => client.disconnect());
  }
  const send = async (command: string, ...more: string[]) => (await sendAll([[...command.split(' '), ...more]]))[0]!;
  const until = (command: string, reply: RegExp) =>
    waitFor(async () => reply.test(await send(command)), { what: `${command}: ${reply}`, intervalMs: 200 });
  const words = [program.path, file, ...(isSentinel ? ['--sentinel'] : [])];
  const server = await site.launch(`${host}:${port}`, words, async () => (await send('PING')) === 'PONG');
  // A busy machine would put a Sentinel into TILT mode.
  if (isSentinel) await send('SENTINEL DEBUG tilt-trigger 120000');
  return Object.assign(server, { host, port, machine, folder, open, send, sendAll, until });
}

export const untilLinked = (replica: RedisServer) => replica.until('INFO replication', /link_status:up/);

/** Cuts these machines off, and closes the connections that a timeout would close. */
export async function cutOff(site: Site, nodes: readonly RedisServer[], ...machines: number[]): Promise<void> {
  site.partition(...machines);
  for (const node of nodes) for (const type of ['master', 'replica']) await node.send(`CLIENT KILL TYPE ${type}`);
}

export async function loseForGood(...servers: RedisServer[]): Promise<void> {
  await Promise.all(servers.map((server) => Object.assign(server, { isGone: true }).stop()));
}

/** Machine 1 has the primary. `lines`: of each server, the primary first. */
export async function replicated(
  site: Site,
  lines: readonly (readonly string[])[] = [[], []],
  sentinelLines?: readonly string[],
) {
  const nodes = await Promise.all(
    lines.map((own, at) => startRedis(site, at + 1, at === 0 ? own : ['replicaof 127.0.1.1 6379', ...own])),
  );
  await Promise.all(nodes.slice(1).map(untilLinked));
  const monitor = [
    'monitor main 127.0.1.1 6379 2',
    'down-after-milliseconds main 4000',
    'failover-timeout main 8000',
    ...(sentinelLines ?? []),
  ];
  const sentinels = await Promise.all(
    (sentinelLines ? [1, 2, 3] : []).map((machine) =>
      startRedis(
        site,
        machine,
        monitor.map((line) => `sentinel ${line}`),
        26_379,
      ),
    ),
  );
  for (const sentinel of sentinels)
    await sentinel.until('INFO sentinel', RegExp(`slaves=${nodes.length - 1},sentinels=3`));
  return filled(site, nodes, sentinels);
}

/** Machines 1 to 3 have the primaries, and the next ones their replicas. */
export async function cluster(site: Site, count = 6, linesOf: (at: number) => readonly string[] = () => []) {
  const nodes = await Promise.all(
    Array.from({ length: count }, (_, at) =>
      startRedis(site, at + 1, ['cluster-enabled yes', 'cluster-node-timeout 4000', ...linesOf(at)]),
    ),
  );
  const ids = await Promise.all(nodes.map((node) => node.send('CLUSTER MYID')));
  for (const [at, node] of nodes.entries()) {
    await node.send(`CLUSTER SET-CONFIG-EPOCH ${at + 1}`);
    const slots = Array.from({ length: 5462 }, (_, index) => at * 5462 + index).filter((slot) => slot < 16_384);
    if (at < 3) await node.send('CLUSTER ADDSLOTS', ...slots.map(String));
    for (const other of nodes.slice(0, at)) await node.send(`CLUSTER MEET ${other.host} 6379`);
  }
  for (const [at, node] of nodes.slice(3).entries())
    await node.until(`CLUSTER REPLICATE ${ids[at]}`, /^OK/).then(() => untilLinked(node));
  for (const node of nodes)
    await node
      .until('CLUSTER NODES', RegExp(`(?:slave[^]*){${count - 3}}`))
      .then(() => node.until('CLUSTER INFO', /state:ok/));
  return { ids, ...(await filled(site, nodes, [])) };
}

/** Half of the first writes are in every snapshot, and half only in memory. */
async function filled(site: Site, nodes: RedisServer[], sentinels: RedisServer[]) {
  const app = redisApplication(site, nodes, sentinels);
  for (const batch of ['saved', 'unsaved']) {
    await waitFor(async () => (await app.write(batch)) === BATCH);
    await waitFor(app.isSettled);
    if (batch === 'saved') for (const node of nodes) await node.until('SAVE', /^OK/);
  }
  const seeds = (sentinels.length > 0 ? sentinels : nodes).map(({ address }) => address);
  const redis = { seeds, username: ADMIN.username, ...(sentinels.length > 0 && { sentinel: { master: 'main' } }) };
  return { nodes, sentinels, app, connection: { redis }, env: { MARSAD_REDIS_PASSWORD: ADMIN.password } };
}

/** In a partition it is on the side that Marsad cannot reach. Without Sentinels, it stays with a primary for as long as that is one. */
function redisApplication(site: Site, nodes: RedisServer[], sentinels: RedisServer[]) {
  const acknowledged = new Set<string>();
  const isNear = ({ machine, isRunning }: RedisServer): boolean =>
    isRunning && (site.apart.length === 0 || site.apart.includes(machine));
  const fieldOf = (info: string, name: string) => RegExp(`^${name}:(.*)`, 'm').exec(info)?.[1];
  let last: RedisServer | undefined;
  async function primaries(): Promise<RedisServer[]> {
    const near = nodes.filter(isNear);
    const named = await sentinels.find(isNear)?.send('SENTINEL GET-MASTER-ADDR-BY-NAME main');
    if (named) return near.filter(({ host }) => named.startsWith(host));
    const infos = await Promise.all(near.map((node) => node.send('INFO')));
    const all = near.filter((_, at) => fieldOf(infos[at]!, 'role') === 'master');
    if (infos.some((info) => fieldOf(info, 'cluster_enabled') === '1') || all.length === 0) return all;
    return [(last = all.includes(last!) ? last! : all[0]!)];
  }
  /** The keys for which some primary gives that reply. The others of a cluster answer MOVED. */
  async function answered(
    keys: string[],
    name: string,
    more: string[],
    reply: string,
    to?: RedisServer,
    login?: object,
  ) {
    const commands = keys.map((key) => [name, key, ...more]);
    const replies = await Promise.all((to ? [to] : await primaries()).map((node) => node.sendAll(commands, login)));
    return keys.filter((_, at) => replies.some((own) => own[at] === reply));
  }
  const app = {
    login: ADMIN,
    async write(batch: string, { to = undefined as RedisServer | undefined, bytes = 1 } = {}) {
      const keys = Array.from({ length: BATCH }, (_, at) => `${batch}:${at}`);
      const written = await answered(keys, 'SET', ['x'.repeat(bytes)], 'OK', to, app.login);
      for (const key of written) acknowledged.add(key);
      return written.length;
    },
    missing: async () => [...acknowledged.difference(new Set(await answered([...acknowledged], 'EXISTS', [], '1')))],
    async isSettled() {
      const [near, serving] = [nodes.filter(isNear), await primaries()];
      const infos = await Promise.all(near.map((node) => node.send('INFO replication')));
      const states = await Promise.all(
        serving.flatMap((node) => [node.send('CLUSTER INFO'), node.send('CLUSTER NODES')]),
      );
      // A node that has just started serves until it notices that an owner of slots is missing.
      if (/state:fail|disconnected \d/.test(states.join())) return false;
      const positionOf = (info: string) => `${fieldOf(info, 'master_replid')} ${fieldOf(info, 'master_repl_offset')}`;
      const positions = serving.map((node) => positionOf(infos[near.indexOf(node)]!));
      return infos.every(
        (info) => positions.includes(positionOf(info)) && fieldOf(info, 'master_link_status') !== 'down',
      );
    },
    async strangerAccess() {
      const replies = await Promise.all(nodes.map((node) => node.sendAll([['PING']], {})));
      return nodes.flatMap(({ address }, at) => (replies[at]![0] === 'PONG' ? address : []));
    },
  };
  return app satisfies Application;
}

/** For `keeps` of a scene. */
export const repliesOf = (nodes: readonly RedisServer[], command: string) => () =>
  Promise.all(nodes.map((node) => node.send(command)));
