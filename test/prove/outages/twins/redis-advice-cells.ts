// The advice outside the board for Redis and its backups. The application's own keys say nothing of their purpose, so they are the only copy.

import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { adviceCellsOf, type Cell } from './cell.ts';
import { ADMIN, cluster, replicated, repliesOf, startRedis } from './redis-site.ts';

const many = (node, count: number, command: (at: number) => string) =>
  node.sendAll(Array.from({ length: count }, (_, at) => command(at).split(' ')));
const cachePages = (node, count = 1000, bytes = 1, ttl = '') =>
  many(node, count, (at) => `SET cache:page:${at} ${'x'.repeat(bytes)}${ttl}`);
const mark = (site, pattern: string) => site.marsad('cache-advice', '--mark', pattern);

/** One server with a cache, beside the keys that these commands write. They must end without a TTL, as on the twin. */
async function withCache(site, lines: readonly string[] = [], ...commands: readonly string[]) {
  const it = await replicated(site, [lines]);
  const [node] = it.nodes;
  await cachePages(node);
  for (const command of commands) await node.send(command);
  const keys = ['saved:1', ...commands.map((command) => command.split(' ')[1]!)];
  const keeps = async () =>
    (await node.sendAll(keys.map((key) => ['TTL', key]))).map((ttl) => Math.min(0, Number(ttl)));
  return { ...it, node, keeps };
}

const markedCache = async (site) => ({
  ...(await withCache(site, [], 'RPUSH mail:queue job')),
  before: () => mark(site, 'cache:page:*'),
});

/** Later, a burst goes beyond maxmemory. It is removed again, because a server at its limit accepts writes by chance. */
async function nearlyFull(site, policy = 'noeviction', ...commands: readonly string[]) {
  const it = await withCache(site, ['maxmemory 8mb', `maxmemory-policy ${policy}`], ...commands);
  await cachePages(it.node, 560, 10_000);
  async function later(): Promise<void> {
    await many(it.node, 300, (at) => `SET cache:more:${at} ${'x'.repeat(10_000)}`);
    await many(it.node, 300, (at) => `DEL cache:more:${at}`);
  }
  return { ...it, later };
}

/** The person says that the application can rebuild its keys. */
const allCaches = (site, it) => ({
  ...it,
  keeps: undefined,
  app: { ...it.app, missing: async () => [] },
  before: async () => site.marsad('cache-advice', '--mark', 'cache:page:*', 'saved:*', 'unsaved:*'),
});

/** Lookups miss, and a backup has the keys, beside a job that has been done since. */
async function missing(site, prefix: string, ...commands: readonly string[]) {
  const it = await withCache(site, [], 'SET done:1 job');
  async function before(): Promise<void> {
    await mark(site, 'cache:page:*');
    await many(it.node, 50, (at) => `SET ${prefix}:${at} x`);
    await site.marsad('run', 'backup.take', '--yes');
    await it.node.send('FLUSHALL');
    await it.node.send(`SET ${prefix}:0 x`);
    await it.node.send('CONFIG RESETSTAT');
    await many(it.node, 2000, (at) => commands[0]?.replace('N', String(at)) ?? `GET ${prefix}:${at}`);
  }
  return {
    ...it,
    before,
    keeps: () =>
      it.node.sendAll([
        ['EXISTS', 'done:1'],
        ['CONFIG', 'GET', 'notify-keyspace-events'],
      ]),
  };
}

async function crowded(site, count: number) {
  const it = await replicated(site, [['maxclients 100']]);
  const idle = Array.from({ length: count }, () => it.nodes[0].open({ ...ADMIN, host: it.nodes[0].host }));
  await Promise.all(idle.map((client) => client.ping()));
  return { ...it, later: async () => idle.map((client) => client.disconnect()) };
}

async function differing(site, primary: string, replica: string, kept: string) {
  const it = await replicated(site, [[primary], [replica]]);
  return { ...it, about: / nodes=/, keeps: repliesOf([it.nodes[0]], `CONFIG GET ${kept}`) };
}

const SHOP = { username: 'shop', password: 'p' };

/** `command`: what a client that stays connected has sent. */
async function withShop(site, rules: string, command?: string) {
  const it = await replicated(site, [['user default off', `user shop on ~* &* ${rules}`]]);
  it.app.login = SHOP;
  await it.nodes[0].send('CONFIG RESETSTAT');
  if (command) await it.nodes[0].open({ ...SHOP, host: it.nodes[0].host }).call(...command.split(' '));
  return { ...it, answers: { password: createHash('sha256').update('p').digest('hex') } };
}

const blocked = async (scene) => ({ ...(await scene), runs: /:3$/ });

async function lopsided(site, count: number) {
  const it = await cluster(site, 3);
  await many(it.nodes[0], count, (at) => `SET page:${at} x`);
  return it;
}

async function withSpare(site, nodes: number) {
  const it = await cluster(site, nodes);
  const spare = await startRedis(site, 7, ['cluster-enabled yes', 'cluster-node-timeout 4000']);
  return { ...it, about: / primary=/, answers: { server: spare.address } };
}

/** The connection gets a second store. */
function withSecondStore(site, folder: string): void {
  const file = `${site.folder}/config/marsad/profiles.json`;
  const stored = JSON.parse(readFileSync(file, 'utf8'));
  stored.profiles[0].stores.push({ id: 'far', kind: 'local', folder });
  writeFileSync(file, JSON.stringify(stored));
}

const backedUp = async (site, more = async (_it) => {}) => {
  const it = await replicated(site, [[]]);
  return { ...it, before: async () => site.marsad('run', 'backup.take', '--yes').then(() => more(it)) };
};

export const REDIS_ADVICE_CELLS: readonly Cell[] = [
  ...adviceCellsOf('cache.expire', 'scorecard', markedCache, {
    'only the name speaks of a cache': (site) => withCache(site),
    'a queue lies under the pattern': (site) => withCache(site, [], 'RPUSH cache:page:queue job'),
    'the pattern matches locks': (site) => withCache(site, [], 'SET cache:page:1:lock owner'),
    'the keys are no known cache': (site) => replicated(site, [[]]),
    'the pattern of a marked cache matches other data': async (site) => ({
      ...(await withCache(site, [], 'SET cache:page:1:lock owner')),
      before: () => mark(site, 'cache:page:*'),
      runs: /:0$/,
    }),
  }),
  ...adviceCellsOf('cache.evict', 'cache-advice', async (site) => allCaches(site, await nearlyFull(site)), {
    'some keys may be the only copy': nearlyFull,
    'a queue lies beside the caches': async (site) =>
      allCaches(site, await nearlyFull(site, undefined, 'RPUSH mail:queue job')),
    'the queue is empty': async (site) => allCaches(site, await nearlyFull(site, undefined, 'RPOP mail')),
    'another database has sessions': async (site) => {
      const it = await nearlyFull(site);
      await it.node.sendAll([
        ['SELECT', '3'],
        ['SET', 'sess:1', 'x', 'EX', '3600'],
      ]);
      return allCaches(site, it);
    },
  }),
  ...adviceCellsOf(
    'redis.stop-evicting',
    'scorecard',
    (site) => withCache(site, ['maxmemory-policy allkeys-lru'], 'RPUSH mail:queue job'),
    {
      'memory is nearly full': async (site) => ({
        ...(await nearlyFull(site, 'allkeys-lru', 'RPUSH mail:queue job')),
        later: undefined,
      }),
      'the policy cannot reach the queue': (site) =>
        withCache(site, ['maxmemory-policy volatile-lru'], 'RPUSH mail:queue job'),
    },
  ),
  ...adviceCellsOf('redis.limit-memory', 'scorecard', (site) => withCache(site, ['maxmemory 0']), {
    'a limit would start evictions': (site) => withCache(site, ['maxmemory 0', 'maxmemory-policy allkeys-lru']),
  }),
  ...adviceCellsOf('redis.more-memory', 'cache-advice', nearlyFull, { 'there is room': withCache }),
  ...adviceCellsOf('cache.watch', 'cache-advice', (site) => missing(site, 'cache:page'), {
    'a queue polls': (site) => missing(site, 'mail:job', 'ZRANGEBYSCORE mail:delayed 0 N'),
  }),
  ...adviceCellsOf('cache.warm', 'cache-advice', (site) => missing(site, 'cache:page'), {
    'the missed keys are no known cache': (site) => missing(site, 'ticket'),
  }),
  ...adviceCellsOf('redis.more-clients', 'scorecard', (site) => crowded(site, 82), {
    'there is room': (site) => crowded(site, 20),
  }),
  ...adviceCellsOf(
    'redis.like-primary',
    'scorecard',
    (site) => differing(site, 'timeout 0', 'timeout 300', 'timeout'),
    {
      'the primary evicts': (site) => differing(site, 'maxmemory-policy allkeys-lru', '', 'maxmemory-policy'),
      'the replica has more memory': (site) => differing(site, '', 'maxmemory 200mb', 'maxmemory'),
    },
  ),
  ...adviceCellsOf('redis.password', 'security', (site) => withShop(site, 'nopass +@all -@dangerous'), {
    'every user has one': (site) => withShop(site, '>p +@all -@dangerous'),
    'a client works without one': (site) => blocked(withShop(site, 'nopass +@all -@dangerous', 'GET cart')),
  }),
  ...adviceCellsOf('redis.restrict-user', 'security', (site) => withShop(site, '>p +@all', 'GET cart'), {
    'only an idle administrator is strong': (site) => withShop(site, '>p +@all -@dangerous', 'GET cart'),
    'the application needs KEYS': (site) => blocked(withShop(site, '>p +@all', 'KEYS cart')),
  }),
  ...adviceCellsOf(
    'redis.new-user',
    'security',
    async (site) => ({
      ...(await replicated(site, [['user default on >old ~* +@all']])),
      answers: { user: 'shop', rules: '~* &* +@all -@dangerous +info', password: 'a'.repeat(64) },
    }),
    { 'default is off': (site) => replicated(site, [['user default off']]) },
  ),
  ...adviceCellsOf('redis.rebalance', 'scorecard', (site) => lopsided(site, 15_000), {
    'the shards hold little': (site) => lopsided(site, 0),
  }),
  ...adviceCellsOf('redis.add-node', 'scorecard', (site) => withSpare(site, 5), {
    'every shard has a replica': (site) => withSpare(site, 6),
  }),
  ...adviceCellsOf('redis.failover', 'scorecard', (site) => cluster(site), {
    'there is no replica': (site) => cluster(site, 3),
  }),
  ...adviceCellsOf('redis.sentinel-failover', 'scorecard', (site) => replicated(site, [[], []], []), {
    'no replica may take over': (site) => replicated(site, [[], ['replica-priority 0']], []),
  }),
  ...adviceCellsOf('backup.take', 'scorecard', (site) => replicated(site, [[]]), { 'a backup is fresh': backedUp }),
  ...adviceCellsOf('backup.drill', 'scorecard', backedUp, { 'there is no backup': (site) => replicated(site, [[]]) }),
  ...adviceCellsOf(
    'backup.copy',
    'scorecard',
    (site) => backedUp(site, async () => withSecondStore(site, otherDisk())),
    { 'both stores share a disk': (site) => backedUp(site, async () => withSecondStore(site, site.folderOf('far'))) },
  ),
];

function otherDisk(): string {
  const folder = mkdtempSync(tmpdir().startsWith('/dev/shm') ? '/var/tmp/twin-' : '/dev/shm/twin-');
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
