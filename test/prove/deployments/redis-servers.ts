// The Redis servers of a site: started, broken and read by redis-cli alone.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import type { RedisNodeHandle } from '../../../main/lab/servers/redis-node.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import { findRedisModule, type ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { RedisServers, Step } from './deployment.ts';
import { KEEPER, redisCli } from './redis-cli.ts';
import { field, redisDifferences } from './redis-truth.ts';
import { authorities, fillIn, Processes, type Known, type SiteServers } from './servers-of-site.ts';

const READS = ['INFO', 'CLUSTER INFO', 'CLUSTER NODES'];
const CONSOLE_PASSWORD = 'of the console';

export async function startRedisServers(servers: TestServers, wanted: RedisServers): Promise<SiteServers> {
  const signed = wanted.withTls ? await authorities(servers.folder, wanted.certificateDays) : undefined;
  const tls = signed?.own;
  const module = wanted.withModule ? { loadmodule: await findRedisModule() } : {};
  const { versions = [] } = wanted;
  const optionsOf = (some: readonly (ServerVersion | null | undefined)[]) => ({
    ...(wanted.version && { version: wanted.version }),
    ...(tls && { tls }),
    users: [KEEPER],
    settings: {
      maxmemory: '256mb',
      ...(some.includes('redis-6.2') ? {} : { 'enable-debug-command': 'yes' }), // DEBUG DIGEST
      ...module,
      ...wanted.settings,
    },
  });
  const isCluster = wanted.alone === undefined || wanted.settings?.['cluster-enabled'] === 'yes';
  const nodes: readonly RedisNodeHandle[] =
    wanted.alone === undefined
      ? (
          await servers.redisCluster({
            ...optionsOf([wanted.version, ...versions]),
            ...(wanted.versions && { versions }),
            replicasPerPrimary: wanted.replicas ?? 1,
          })
        ).nodes
      : await Promise.all([
          ...Array.from({ length: wanted.alone }, (_, index) => {
            const version = versions[index] ?? wanted.version;
            return servers.redisNode({
              ...optionsOf([version]),
              ...(version && { version }),
              ...(isCluster && { cluster: {} }),
            });
          }),
          ...(await sentinelsOf(servers, wanted.sentinels ?? 0)),
        ]);
  const processes = new Processes(nodes);
  const cli = (node: RedisNodeHandle, lines: readonly string[], mayBeRefused = false): Promise<string> =>
    redisCli(node, lines, { tls, follows: false, mayBeRefused });
  const ids = isCluster ? await Promise.all(nodes.map(async (node) => (await cli(node, ['CLUSTER MYID'])).trim())) : [];
  const answering = (): RedisNodeHandle[] => nodes.filter((_, index) => processes.answers(index));
  const read = (node: RedisNodeHandle): Promise<string> => cli(node, READS, true);

  async function primaries(): Promise<RedisNodeHandle[]> {
    const said = await Promise.all(answering().map(async (node) => [node, await read(node)] as const));
    return said.filter(([, answer]) => field(answer, 'role') === 'master').map(([node]) => node);
  }

  const known: Known = (what, number) => {
    if (what === 'authority') return signed!.known(what, number);
    const node = nodes[number - 1]!;
    return what === 'id' ? ids[number - 1]! : String(what === 'bus' ? node.busPort : node.port);
  };

  async function carryOut(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      if (typeof step !== 'string') throw new Error('a command for MongoDB among steps for Redis');
      if (await processes.carryOut(step)) continue;
      const [, until] = /^\d+ until (.+)$/.exec(step) ?? [];
      if (until !== undefined) {
        const node = nodes[Number.parseInt(step, 10) - 1]!;
        await waitFor(async () => (await read(node)).includes(until), {
          what: step,
          intervalMs: 100,
        });
        continue;
      }
      const [, where, command] = /^(all|any|\d+): ([^]+)$/.exec(step) ?? [];
      if (command === undefined) throw new Error(`no step: ${step}`);
      if (where === 'any') await redisCli(nodes[0]!, [command], { tls, follows: isCluster });
      else
        await Promise.all(
          (where === 'all' ? answering() : [nodes[Number(where) - 1]!]).map((node) => cli(node, [command])),
        );
    }
  }

  await carryOut(fillIn(wanted.steps ?? [], known));
  return {
    known,
    carryOut,
    async recover() {
      await processes.reviveAll();
      await waitFor(
        async () =>
          (await Promise.all(nodes.slice(0, wanted.alone).map(read))).every(
            (answer) =>
              field(answer, 'loading') === '0' &&
              field(answer, 'master_link_status') !== 'down' &&
              (!isCluster || (field(answer, 'cluster_state') === 'ok' && !/ (master|slave),fail/.test(answer))),
          ),
        { what: 'the Redis servers are in step again', intervalMs: 100 },
      );
    },
    async connectionOf({ user, seeds, connection }) {
      if (user && 'rules' in user)
        await Promise.all(
          answering().map((node) => cli(node, [`ACL SETUSER console reset on ">${CONSOLE_PASSWORD}" ${user.rules}`])),
        );
      const named = seeds?.map((number) => nodes[number - 1]!) ?? nodes;
      return {
        redis: {
          seeds: named.map(({ port }) => `127.0.0.1:${port}`),
          ...(tls && { tls: { caFile: tls.caFile } }),
          ...(user && { username: 'console' }),
          ...connection,
        },
        secrets: user ? { redisPassword: CONSOLE_PASSWORD } : {},
      };
    },
    async differences(board, isPartial) {
      const looked = isCluster
        ? nodes
        : nodes.filter(({ port }) => board.fleet.redis?.nodes.some((row) => row.port === port));
      const said = await Promise.all(
        looked.map(async (node) => ({
          port: node.port,
          firstId: ids[nodes.indexOf(node)] ?? null,
          answer: answering().includes(node) ? await read(node) : null,
        })),
      );
      return redisDifferences(said, board, isPartial);
    },
    async content() {
      const said = await Promise.all(
        (await primaries()).map(async (node) =>
          (await cli(node, ['DEBUG DIGEST', 'INFO keyspace'])).replaceAll(/,(avg_ttl|subexpiry)=\d+/g, ''),
        ),
      );
      return said.sort().join('\n');
    },
    async loseData() {
      await Promise.all((await primaries()).map((node) => cli(node, ['FLUSHALL'])));
    },
  };
}

async function sentinelsOf(servers: TestServers, count: number): Promise<readonly Promise<RedisNodeHandle>[]> {
  if (count === 0) return [];
  const program = await sentinelProgram(servers.folder);
  return Array.from({ length: count }, () => servers.redisNode({ program, users: [KEEPER] }));
}

/** The same program, told by an argument. */
async function sentinelProgram(folder: string): Promise<string> {
  const program = join(folder, 'redis-sentinel');
  const { path } = await findProgram('redis-server');
  await writeFile(program, `#!/bin/sh\nexec '${path}' "$@" --sentinel\n`, { mode: 0o755 });
  return program;
}
