// What goes wrong with Redis, with the words by which the board may name it and the remedy that the manual gives.

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitFor } from '../../../fixtures/wait-for.ts';
import { fault, harmless, nth, risky, run, type Fault, type Generator, type Order } from '../case.ts';
import { APP, KEEPER } from './application.ts';
import { connect, HOST, MASTER_NAME } from './router.ts';
import { LOCKING_RULES } from './runs.ts';
import type { Node, RedisSite, Shape } from './site.ts';

type Faults = Generator<RedisSite>;

const configure = (setting: string, value: string): Order => harmless('redis.configure', { setting, value });
const command = (node: Node, text: string): Order => harmless('redis.command', { command: text, node: node.address });
/** Matches a problem of this node, except those about memory, which it may have had before. */
const naming = ({ port }: Node): RegExp => new RegExp(`^(?!.{0,14}(memory|evictions)).*:${port}\\b`);

function atPrimary(label: string, apply: (node: Node, site: RedisSite) => Promise<Fault | undefined>): Faults {
  return (draw) => {
    const index = draw.int(0, 2);
    return [
      fault(`${label} at primary ${index}`, async (site) => {
        const node = nth(await site.serving(), index);
        return node && apply(node, site);
      }),
    ];
  };
}

const tooFewReplicas = atPrimary('min-replicas-to-write is not met', async (node) => {
  await node.set('min-replicas-to-write', 4);
  return { cause: /NOREPLICAS|min-replicas-to-write/, remedy: [configure('min-replicas-to-write', '0')] };
});

const outOfMemory = atPrimary('memory is full under noeviction', async (node) => {
  await node.set('maxmemory-policy', 'noeviction');
  await node.set('maxmemory', 500_000);
  return { cause: /OOM/, remedy: [configure('maxmemory', '200mb')] };
});

const failedSave = atPrimary('a snapshot cannot be saved', async (node) => {
  const file = join(node.server.folder, 'dump.rdb');
  await rm(file, { force: true });
  await mkdir(file); // no file can be renamed onto a folder
  await node.set('save', '3600 1');
  await waitFor(() => node.send('BGSAVE'), { what: 'a snapshot begins' });
  await node.until('rdb_last_bgsave_status', 'err');
  return { cause: /MISCONF/, remedy: [configure('stop-writes-on-bgsave-error', 'no')] };
});

const busyScript = atPrimary('a Lua script does not end', async (node, site) => {
  // A failover would end the fault before the operator can.
  await site.setNodeTimeout(600_000);
  for (const each of site.sentinels)
    await each.send('SENTINEL', 'SET', MASTER_NAME, 'down-after-milliseconds', 600_000);
  await node.set('lua-time-limit', 100);
  const client = connect(node.port, 600_000, KEEPER);
  site.lifetime.add(() => client.disconnect());
  client.eval('while true do end', 0).catch(() => undefined); // it ends only by being killed
  await waitFor(async () => (await node.send('PING').catch(String)).includes('BUSY'), { what: 'the script runs' });
  const afterRemedy = async (): Promise<void> => {
    await node.set('lua-time-limit', 5000);
    await site.setNodeTimeout(); // it also paces the gossip that later runs wait for
  };
  return { cause: /BUSY|SCRIPT KILL/, remedy: [command(node, 'SCRIPT KILL')], afterRemedy };
});

const pausedWrites = atPrimary('CLIENT PAUSE WRITE was left on', async (node) => {
  await node.send('CLIENT', 'PAUSE', 600_000, 'WRITE');
  return { cause: /pause/i, remedy: [command(node, 'CLIENT UNPAUSE')] };
});

const tooManyClients = atPrimary('maxclients is reached', async (node) => {
  await node.set('maxclients', 1);
  return { cause: /maxclients|max number of clients/ };
});

const lockedOut: Faults = (draw) => {
  const rules = draw.of(LOCKING_RULES);
  return atPrimary(`ACL SETUSER app ${rules}`, async (node) => {
    await node.send('ACL', 'SETUSER', APP.username, ...rules.split(' '));
    return { cause: /WRONGPASS|NOPERM/ };
  })(draw);
};

const demoted = atPrimary('REPLICAOF a server that is gone', async (node, site) => {
  const other = await site.startNode();
  await other.server.kill();
  await node.send('REPLICAOF', HOST, other.port);
  return { cause: /READONLY|^redis\.(link-down|primary-lost):/ };
});

const unownedSlot: Faults = () => [
  fault('every node forgets the owner of slot 3300', async (site) => {
    await Promise.all(site.running.map((node) => node.send('CLUSTER', 'DELSLOTS', 3300).catch(String)));
    return { cause: /CLUSTERDOWN/ };
  }),
];

async function noticeDeathsSoon(site: RedisSite): Promise<void> {
  await site.setNodeTimeout(4000);
  for (const each of site.sentinels) await each.send('SENTINEL', 'SET', MASTER_NAME, 'down-after-milliseconds', 4000);
}

const deadPrimary = atPrimary('the server is killed', async (node, site) => {
  await noticeDeathsSoon(site);
  await node.server.kill();
  // Replication is asynchronous: the last writes may have died with the server, through no fault of a later run.
  site.application.expectGone(/^order:/);
  return { cause: new RegExp(`${naming(node).source}|^redis\\.unreachable:`), isAlwaysShown: true };
});

function atReplica(label: string, apply: (node: Node, site: RedisSite) => Promise<unknown>): Faults {
  return (draw) => {
    const index = draw.int(0, 2);
    return [
      fault(`replica ${index} ${label}`, async (site) => {
        const node = nth(await site.withRole('slave'), index);
        if (node === undefined) return undefined;
        await apply(node, site);
        // Outside a cluster, a console that opens later finds no trace of a replica that is gone.
        const isAlwaysShown = site.shape.topology !== 'replicated';
        return { cause: naming(node), isAlwaysShown };
      }),
    ];
  };
}

const deadReplica = atReplica('is killed', async (node, site) => {
  await noticeDeathsSoon(site);
  await node.server.kill();
});

const replicaLockedOut = atReplica('has a wrong masterauth', async (node) => {
  await node.set('masteruser', KEEPER.username);
  await node.set('masterauth', 'wrong');
  await node.send('CLIENT', 'KILL', 'TYPE', 'master');
});

/** No command makes this state, but races in failovers do. */
const chainedReplica: Faults = () => [
  fault('a replica follows another replica', async (site) => {
    const [node, other] = await site.withRole('slave');
    if (node === undefined || other === undefined) return undefined;
    const id = await other.send('CLUSTER', 'MYID');
    await node.send('CLUSTER', 'SAVECONFIG');
    await node.server.kill();
    const file = join(node.server.folder, 'nodes.conf');
    await writeFile(file, (await readFile(file, 'utf8')).replace(/myself,slave \w+/, `myself,slave ${id}`));
    await node.server.restart();
    await node.until('master_link_status', 'up');
    await site.announce(node);
    return { cause: naming(node), isAlwaysShown: true };
  }),
];

const newAddresses: Faults = (draw) => {
  let formerAddress = '';
  const moved = fault<RedisSite>('all nodes restart at new addresses', async (site) => {
    formerAddress = (await site.serving()).at(-1)?.address ?? '';
    await site.moveAllNodes();
    const [first, ...others] = site.nodes as [Node, ...Node[]];
    await waitFor(async () => (await first.send('CLUSTER', 'NODES')).includes('fail?'), { intervalMs: 200 });
    const remedy = others.map((node) => command(first, `CLUSTER MEET ${HOST} ${node.port}`));
    return {
      cause: /CLUSTER MEET|(new|other) address/,
      isAlwaysShown: true,
      remedy,
      afterRemedy: () => site.setNodeTimeout(),
    };
  });
  // Every server runs, so nothing is "lost for good", and the application expects to keep all its keys.
  const giveUp = run<RedisSite>('redis.give-up-shard of a former address', () =>
    formerAddress === '' ? undefined : risky('redis.give-up-shard', { node: formerAddress, consent: formerAddress }),
  );
  return draw.chance(0.3) ? [moved, giveUp] : [moved];
};

export function faultsOf({ topology, replicas, version }: Shape): Faults[] {
  const repairsChains = version === 'redis-8.8' || version === 'valkey-9.1';
  return [
    ...[tooFewReplicas, outOfMemory, failedSave, busyScript, pausedWrites, tooManyClients, lockedOut, deadPrimary],
    ...(replicas > 0 ? [deadReplica, replicaLockedOut] : []),
    ...(topology === 'single' || topology === 'replicated' ? [demoted] : []),
    ...(topology === 'cluster' ? [unownedSlot, newAddresses, newAddresses] : []),
    ...(topology === 'cluster' && replicas > 0 && !repairsChains
      ? [chainedReplica, chainedReplica, chainedReplica]
      : []),
  ];
}
