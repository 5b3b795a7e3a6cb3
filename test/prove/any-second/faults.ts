// What goes wrong with the servers and the console while the writes are saved.

import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import { runRunbook } from '../../fixtures/console.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { oneOf } from '../proof.ts';
import type { Node, Site } from './site.ts';

export type Faults = Readonly<Record<string, () => Promise<unknown>>>;

/** After any other fault, the saved stream has to go on where it ended. */
export const BREAKS_STREAM: ReadonlySet<string> = new Set(['backlog overrun', 'restart', 'atomic slot move']);
/** The console does not see a primary for a while. The writes are saved, but not when they were made. */
const HIDES_TIMES: ReadonlySet<string> = new Set([
  ...BREAKS_STREAM,
  'console killed',
  'console frozen',
  'primary killed',
]);

export function explains(fault: string, gap: string): boolean {
  // A node keeps no backlog until somebody attaches, so keys that reach it before the console does are in no stream.
  if (fault === 'new shard' && gap === 'new-shard') return true;
  return (gap === 'late' ? HIDES_TIMES : BREAKS_STREAM).has(fault);
}

const FROZEN_MS = 6000;
const MOVED_SLOTS = 300;
const ignore = (): void => undefined;

export function faultsAt(site: Site, random: () => number): Faults {
  const { saver, redis, mongo, setup } = site;
  const ofShape = { cluster: clusterFaults, sentinel: sentinelFaults, single: singleFaults }[setup.shape];
  const election = () => mongo.db('admin').command({ replSetStepDown: 5, secondaryCatchUpPeriodSecs: 4 }).catch(ignore);
  return {
    ...site.storeFaults,
    ...ofShape(site, random),
    async 'console killed'() {
      await saver.stop('SIGKILL');
      saver.start();
    },
    'console frozen': () => saver.freeze(FROZEN_MS),
    async 'backlog overrun'() {
      await saver.stop('SIGKILL');
      for (let n = 0; n < 48; n += 1) await waitFor(() => redis.set(`ballast:${n % 8}`, Buffer.alloc(500_000, n)));
      saver.start();
    },
    ...(setup.members > 1 && { election }),
  };
}

function singleFaults({ nodes }: Site): Faults {
  return {
    'link cut': () => nodes[0]!.client.call('CLIENT', 'KILL', 'TYPE', 'replica'),
    restart: () => nodes[0]!.server.kill('SIGTERM').then(() => nodes[0]!.server.restart()),
  };
}

function sentinelFaults(site: Site, random: () => number): Faults {
  const primary = async () => String(await site.sentinel!.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'lab'));
  return {
    ...deaths(site, random),
    async failover() {
      const before = await primary();
      await waitFor(() => site.sentinel!.call('SENTINEL', 'FAILOVER', 'lab'), { what: 'a failover' });
      await waitFor(async () => (await primary()) !== before, { what: 'a new primary' });
    },
  };
}

function deaths({ withRole }: Site, random: () => number): Faults {
  return {
    async 'primary killed'() {
      const { server, client } = await waitFor(async () => {
        const node = oneOf(random, await withRole('master'));
        return /,port=\d+,state=online/.test(await node.client.info('replication')) && node;
      });
      const before = (await withRole('master')).length;
      await server.kill();
      await waitFor(async () => (await withRole('master')).length === before, { what: 'a promoted replica' });
      await server.restart();
      await waitFor(() => client.ping());
    },
    'replica killed': async () => oneOf(random, await withRole('slave')).server.restart(),
  };
}

function clusterFaults(site: Site, random: () => number): Faults {
  const { withRole, nodes, setup } = site;
  const idOf = async ({ client }: Node) => String(await client.call('CLUSTER', 'MYID'));
  const cli = async (command: string, ...words: string[]) => {
    const program = (await findProgram('redis-server')).path.replace(/server$/, 'cli');
    await promisify(execFile)(program, ['--cluster', command, `127.0.0.1:${nodes[0]!.server.port}`, ...words]).catch(
      ({ stdout }) => {
        // A node that gives away its last slot becomes a replica, at times before redis-cli has told it of the new owner.
        if (!stdout.includes('SETSLOT only with masters'))
          throw new Error(`redis-cli --cluster ${command}: ${stdout.slice(-300)}`);
      },
    );
  };
  const agreed = () => waitFor(() => cli('check').then(() => true), { what: 'the nodes to agree', intervalMs: 300 });
  const rangeOf = async ({ client }: Node) => {
    const [, first, last] = / myself,.* connected.*? (\d+)-(\d+)/.exec(String(await client.call('CLUSTER', 'NODES')))!;
    return { first: Number(first), last: Number(last) };
  };
  const move = async (from: Node, to: Node): Promise<void> => {
    await agreed();
    // A node refuses keys for its first two seconds.
    await waitFor(async () => String(await to.client.call('CLUSTER', 'INFO')).includes('cluster_state:ok'));
    const ends = ['--cluster-from', await idOf(from), '--cluster-to', await idOf(to)];
    await cli('reshard', ...ends, '--cluster-slots', `${MOVED_SLOTS}`, '--cluster-yes');
  };
  const addNode = async (): Promise<readonly [from: Node, added: Node]> => {
    const [from] = (await withRole('master')) as [Node];
    const added = await site.addNode();
    await from.client.call('CLUSTER', 'MEET', '127.0.0.1', added.server.port, added.server.busPort!);
    const knowsAll = async ({ client }: Node) =>
      String(await client.call('CLUSTER', 'NODES')).match(/^(?!.*handshake).* connected/gm)?.length === nodes.length;
    await waitFor(async () => (await Promise.all(nodes.map(knowsAll))).every(Boolean), { what: 'the new node' });
    return [from, added];
  };
  const failover =
    (...how: string[]) =>
    async (): Promise<void> => {
      const { client } = oneOf(random, await withRole('slave'));
      await client.call('CLUSTER', 'FAILOVER', ...how);
      await delay(1000);
    };
  const moveAtomically = async (): Promise<void> => {
    const [from, to] = (await withRole('master')) as [Node, Node];
    const { first, last } = await rangeOf(from);
    const range = [first, Math.min(last, first + MOVED_SLOTS)];
    await (setup.version === 'valkey-9.1'
      ? from.client.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', ...range, 'NODE', await idOf(to))
      : to.client.call('CLUSTER', 'MIGRATION', 'IMPORT', ...range));
    await waitFor(async () => (await rangeOf(from)).first !== first, { what: 'the slots to move' });
  };
  return {
    ...deaths(site, random),
    failover: failover(),
    takeover: failover('TAKEOVER'),
    'slot move': async () => move(...((await withRole('master')) as [Node, Node])),
    async 'slot move by Marsad'() {
      const [from, to] = (await withRole('master')) as [Node, Node];
      const { first, last } = await rangeOf(from);
      await agreed();
      const slots = `${first}-${Math.min(last, first + MOVED_SLOTS)}`;
      await runRunbook({ ...site.console, replans: true }, 'redis.move-slots', { slots, to: await idOf(to) });
    },
    'new shard': async () => move(...(await addNode())),
    async 'shard removed'() {
      const [from, added] = await addNode();
      const isFollowed = async () => /state=online/.test(await added.client.info('replication'));
      await waitFor(isFollowed, { what: 'the console to attach to the new node' });
      await move(from, added);
      const id = await idOf(added);
      await move(added, from);
      await waitFor(() => cli('del-node', id).then(() => true), { what: 'the node to leave' });
      await nodes.pop()!.server.stop();
    },
    ...(['redis-8.8', 'valkey-9.1'].includes(setup.version ?? '') && { 'atomic slot move': moveAtomically }),
  };
}
