// Ways in which Redis deployments differ while their application is still served.

import { waitFor } from '../../../fixtures/wait-for.ts';
import { setup, type Generator, type Line, type Trait } from '../case.ts';
import { APP, TAGS } from './application.ts';
import * as runs from './runs.ts';
import type { Node, RedisSite, Shape } from './site.ts';

const KB = 1024;

const everyNode = (site: RedisSite): Node[] => [...site.running, ...(site.spare ? [site.spare] : [])];

/** Nodes that serve no client yet. */
async function standingBy(site: RedisSite): Promise<Node[]> {
  return [...(await site.withRole('slave')), ...(site.spare ? [site.spare] : [])];
}

async function limitMemory(node: Node, policy: string, headroomBytes: number): Promise<void> {
  await node.set('maxmemory-policy', policy);
  await node.set('maxmemory', Number(await node.info('used_memory')) + headroomBytes);
}

function largeKeys(count: number, kilobytes: number): Line<RedisSite> {
  const keys = Array.from({ length: count }, (_, n) => `report:{${TAGS[0]}}:${n}`);
  const small = Array.from({ length: 600 }, (_, n) => `flag:{f}:${n}`); // on the same shard, so that its average key is small
  return setup(`slot 3300 holds ${count} keys of ${kilobytes} kB`, async (site) => {
    if (site.hasMemoryLimit) return;
    await site.application.load(small, 0);
    await site.application.load(keys, kilobytes * KB);
  });
}

export function traitsOf({ topology, replicas }: Shape): Trait<RedisSite>[] {
  const promotions: Generator<RedisSite>[] = {
    single: [],
    replicated: [],
    sentinel: [runs.sentinelFailover],
    cluster: [runs.growCluster, ...(replicas > 0 ? [runs.failover] : [])],
  }[topology];
  const moves = topology === 'cluster' ? [runs.moveSlots, runs.moveSlots, runs.rebalance] : [];

  const differingSetting: Trait<RedisSite> = (draw) => {
    const [setting, value] = draw.of(runs.HARMLESS_SETTINGS);
    const line = setup<RedisSite>(`the first node has ${setting} ${value}`, (site) =>
      site.nodes[0]!.set(setting, value),
    );
    return { lines: [line], related: [] };
  };

  const memoryLimit: Trait<RedisSite> = (draw) => {
    const [policy, headroomKb] = [draw.of(runs.EVICTION_POLICIES), draw.of([2000, 3000])];
    const limit = setup<RedisSite>(`every node has ${headroomKb} kB left under ${policy}`, async (site) => {
      if (site.hasMemoryLimit) return;
      site.isRisky = site.hasMemoryLimit = true;
      for (const node of await site.withRole('slave')) await site.caughtUp(node);
      for (const node of everyNode(site)) await limitMemory(node, policy, headroomKb * KB);
    });
    const skew = draw.chance(0.75) ? [largeKeys(draw.int(12, 20), draw.of([300, 400]))] : [];
    return { lines: [...skew, limit], related: [...moves, ...moves, ...promotions, runs.configure] };
  };

  const busyCache: Trait<RedisSite> = (draw) => {
    const policy = draw.of(['volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl']);
    const line = setup<RedisSite>(`it is a full cache that evicts all the time under ${policy}`, async (site) => {
      if (site.hasMemoryLimit) return;
      site.hasMemoryLimit = true;
      site.isRisky ||= site.application.has(/^report:/);
      const primaries = await site.serving();
      const pages = Array.from({ length: 400 * primaries.length }, (_, n) => `page:old:${n}`);
      await site.application.load(pages, 10 * KB, ['EX', 3600]);
      site.application.expectEvictions(/^(page|session):/);
      const used = await Promise.all(primaries.map((node) => node.info('used_memory')));
      for (const node of everyNode(site)) {
        await node.set('maxmemory-policy', policy);
        await node.set('maxmemory', Math.min(...used.map(Number)));
      }
      site.application.fillsCache = true;
      for (const node of primaries)
        await waitFor(async () => Number(await node.info('evicted_keys')) > 30, { what: 'evictions', intervalMs: 200 });
    });
    return { lines: [line], related: [...moves, ...promotions, runs.changeKeys] };
  };

  const differingUser: Trait<RedisSite> = (draw) => {
    const rules = draw.chance(0.4) ? undefined : draw.of(runs.LOCKING_RULES);
    const change = rules === undefined ? ['DELUSER', APP.username] : ['SETUSER', APP.username, ...rules.split(' ')];
    const line = setup<RedisSite>(`nodes that serve no client yet got ACL ${change.join(' ')}`, async (site) => {
      site.isRisky = true;
      for (const node of await standingBy(site)) await node.send('ACL', ...change);
    });
    const growth = topology === 'cluster' && draw.chance(0.5) ? runs.addShard(draw) : [];
    return { lines: [line, ...growth], related: promotions };
  };

  const unfitStandby: Trait<RedisSite> = (draw) => {
    const settings = draw.of([
      { 'min-replicas-to-write': '3' },
      { maxmemory: '1mb', 'maxmemory-policy': draw.of(runs.EVICTION_POLICIES) },
    ]);
    const line = setup<RedisSite>(`nodes that serve no client yet have ${JSON.stringify(settings)}`, async (site) => {
      site.isRisky = site.hasMemoryLimit = true;
      for (const node of await standingBy(site))
        for (const [setting, value] of Object.entries(settings)) await node.set(setting, value);
    });
    return { lines: [line], related: promotions };
  };

  const needsReplicas: Trait<RedisSite> = () => {
    const line = setup<RedisSite>(`every node has min-replicas-to-write ${replicas}`, async (site) => {
      site.isRisky = true;
      for (const node of everyNode(site)) await node.set('min-replicas-to-write', replicas);
    });
    return {
      lines: [line],
      related: [...promotions, ...(topology === 'cluster' ? [runs.removeNode, runs.follow] : [])],
    };
  };

  const delayedSync: Trait<RedisSite> = () => {
    const line = setup<RedisSite>('every node has repl-diskless-sync-delay 2', async (site) => {
      for (const node of everyNode(site)) await node.set('repl-diskless-sync-delay', 2);
    });
    return { lines: [line], related: [runs.backup] };
  };

  return [
    differingSetting,
    memoryLimit,
    busyCache,
    ...(topology === 'cluster' ? [memoryLimit] : [delayedSync]),
    ...(promotions.length > 0 ? [differingUser, unfitStandby] : []),
    ...(replicas > 0 ? [needsReplicas] : []),
  ];
}
