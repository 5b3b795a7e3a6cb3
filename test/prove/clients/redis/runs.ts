// What operators do to Redis. Settings, ACL rules and commands are taken from the Redis manual.

import { createHash } from 'node:crypto';
import { findProgram } from '../../../../main/lab/programs/programs.ts';
import { escapeBraces, harmless, nth, risky, run, type Draw, type Generator, type Line } from '../case.ts';
import { APP, KEEPER, TAGS } from './application.ts';
import { HOST, slotOf } from './router.ts';
import type { Node, RedisSite } from './site.ts';

type Runs = Generator<RedisSite>;

export const EVICTION_POLICIES = [
  ...['noeviction', 'allkeys-lru', 'allkeys-lfu', 'allkeys-random'],
  ...['volatile-lru', 'volatile-lfu', 'volatile-random', 'volatile-ttl'],
];
export const HARMLESS_SETTINGS = [
  ['hz', '20'],
  ['slowlog-log-slower-than', '5000'],
  ['lazyfree-lazy-eviction', 'yes'],
  ['tcp-keepalive', '60'],
  ['maxmemory-samples', '10'],
  ['latency-monitor-threshold', '100'],
] as const;
const RISKY_SETTINGS = [
  ['min-replicas-to-write', '1'],
  ['min-replicas-to-write', '3'],
  ['maxmemory', '1mb'],
  ['maxmemory', '3mb'],
  ['maxclients', '2'],
  ['appendonly', 'yes'],
] as const;
/** Each of them locks the application out. */
export const LOCKING_RULES = ['off', 'resetpass >another', 'resetkeys ~cart:*', '-@write', '-set'] as const;

const idOf = (node: Node): Promise<string> => node.send('CLUSTER', 'MYID').catch(() => node.address);

function moveTo(draw: Draw, name: string, choose: (site: RedisSite) => Promise<Node | undefined>): Line<RedisSite> {
  const slot = slotOf(draw.of([TAGS[0], ...TAGS]));
  const slots = draw.chance(0.6) ? String(slot) : `${slot - draw.int(0, 40)}-${slot + draw.int(1, 40)}`;
  const large = draw.of(['stay', 'move']);
  return run(`redis.move-slots slots=${slots} large=${large} to ${name}`, async (site) => {
    const to = await choose(site);
    if (to === undefined) return undefined;
    const isOwner = (await to.send('CLUSTER', 'NODES').catch(() => ''))
      .split('\n')
      .filter((line) => line.includes('myself'))
      .flatMap((line) => line.split(' ').slice(8))
      .some((range) => Number(range.split('-')[0]) <= slot && slot <= Number(range.split('-').at(-1)));
    return isOwner ? undefined : harmless('redis.move-slots', { slots, to: to.address, large });
  });
}

export const moveSlots: Runs = (draw) => {
  const index = draw.int(1, 3);
  return [moveTo(draw, `primary ${index}`, async (site) => nth(await site.withRole('master'), index))];
};

export const rebalance: Runs = (draw) => {
  const [by, index, weight] = [draw.of(['keys', 'memory', 'slots']), draw.int(0, 2), draw.of([1.05, 1.2, 0.9])];
  return [
    run(`redis.rebalance by=${by}, primary ${index} weighs ${weight}`, async (site) => {
      const node = nth(await site.withRole('master'), index);
      // Keys and memory may be as even as they can get, and then there is nothing to plan.
      const order = by === 'slots' && !site.wasRebalanced ? harmless : risky;
      site.wasRebalanced = true;
      return node && order('redis.rebalance', { by, weights: `${node.address}=${weight}`, large: 'move' });
    }),
  ];
};

function addNode(role: 'primary' | 'replica', index: number): Line<RedisSite> {
  return run(`redis.add-node role=${role}`, async (site) => {
    const { spare } = site;
    const primary = nth(await site.serving(), index);
    if (spare === undefined || primary === undefined) return undefined;
    const parameters = { server: spare.address, role, ...(role === 'replica' && { primary: await idOf(primary) }) };
    const onDone = (): void => {
      site.nodes.push(spare);
      site.spare = undefined;
    };
    return { ...harmless('redis.add-node', parameters), onDone };
  });
}

function failoverTo(name: string, mode: string, index: number): Line<RedisSite> {
  return run(`redis.failover mode=${mode} to ${name}`, async (site) => {
    const replica = (await site.withRole('slave')).at(index);
    return replica && (mode === 'plain' ? harmless : risky)('redis.failover', { replica: await idOf(replica), mode });
  });
}

export const addShard: Runs = (draw) => [
  addNode('primary', 0),
  moveTo(draw, 'the newest primary', async (site) => (await site.withRole('master')).at(-1)),
];

export const growCluster: Runs = (draw) =>
  draw.chance(0.6)
    ? addShard(draw)
    : [addNode('replica', draw.int(0, 2)), failoverTo('the newest replica', 'plain', -1)];

export const failover: Runs = (draw) => {
  const index = draw.int(0, 2);
  return [failoverTo(`replica ${index}`, draw.of(['plain', 'plain', 'plain', 'force', 'takeover']), index)];
};

export const sentinelFailover: Runs = (draw) => {
  const mode = draw.of(['plain', 'plain', 'plain', 'force']);
  return [
    run(`redis.sentinel-failover mode=${mode}`, (site) => {
      // Sentinels begin no second failover soon after the first.
      const order = (mode === 'plain' && !site.hasFailedOver ? harmless : risky)('redis.sentinel-failover', { mode });
      site.hasFailedOver = true;
      return order;
    }),
  ];
};

export const removeNode: Runs = (draw) => {
  const index = draw.int(0, 5);
  return [
    run(`redis.remove-node: node ${index}, counted from the last`, async (site) => {
      const node = nth(site.nodes.toReversed(), index)!;
      const onDone = (): void => void (site.nodes = site.nodes.filter((each) => each !== node));
      return { ...risky('redis.remove-node', { node: node.address }), onDone };
    }),
  ];
};

export const follow: Runs = (draw) => {
  const [replicaIndex, primaryIndex] = [draw.int(0, 2), draw.int(0, 2)];
  return [
    run(`redis.follow: replica ${replicaIndex} follows primary ${primaryIndex}`, async (site) => {
      const replica = nth(await site.withRole('slave'), replicaIndex);
      const primary = nth(await site.withRole('master'), primaryIndex);
      return replica && primary && risky('redis.follow', { replica: replica.address, primary: primary.address });
    }),
  ];
};

const configureHarmless: Runs = (draw) => {
  const [setting, value] = draw.of(HARMLESS_SETTINGS);
  return [
    run(`redis.configure ${setting} ${value}`, async (site) => {
      const values = await Promise.all(site.running.map((node) => node.send('CONFIG', 'GET', setting).catch(String)));
      const isSet = values.every((each) => each === `${setting},${value}`);
      return isSet ? undefined : harmless('redis.configure', { setting, value });
    }),
  ];
};

export const configure: Runs = (draw) => {
  const [setting, value] = draw.chance(0.2)
    ? ['maxmemory-policy', draw.of(EVICTION_POLICIES)]
    : draw.of(RISKY_SETTINGS);
  return [
    run(`redis.configure ${setting} ${value}`, (site) => {
      // On a full cache, another policy is a request to evict other keys or to refuse writes.
      if (setting === 'maxmemory-policy' && site.application.fillsCache) return undefined;
      const onDone = (): void => void (site.isRisky ||= setting !== 'appendonly');
      return { ...risky('redis.configure', { setting, value }), onDone };
    }),
  ];
};

const aclUser: Runs = (draw) => {
  const password = createHash('sha256').update('a new password').digest('hex');
  const user = APP.username;
  const order = draw.of([
    harmless('redis.acl-user', { user: `reports-${draw.int(1, 999)}`, rules: '~report:* +@read', password }),
    risky('redis.acl-user', { user, password }),
    risky('redis.acl-user', { user, rules: draw.of(['~* +@read', '~cart:* +@all', '~* +@all -set', '~* +@all']) }),
    risky('redis.acl-user', { user, change: 'delete' }),
  ]);
  const label = `redis.acl-user ${JSON.stringify({ ...order.parameters, password: undefined })}`;
  const retire = run<RedisSite>('redis.acl-user change=retire', () =>
    risky(order.runbookId, { user, change: 'retire' }),
  );
  return [run(label, () => order), ...('password' in order.parameters && draw.chance(0.5) ? [retire] : [])];
};

/** Patterns of Redis, each with what it matches. */
const PATTERNS = [
  ['cart:*', /^cart:/],
  ['session:1?', /^session:1.$/],
  ['cart:[12]*', /^cart:[12]/],
  ['cart:{c}:*', /^cart:\{c\}:/],
  ['session:[^1]', /^session:[^1]$/],
] as const;

export const changeKeys: Runs = (draw) => {
  const [pattern, matches] = draw.of(PATTERNS);
  const [runbookId, parameters] = draw.of([
    ['redis.delete-keys', { pattern }],
    ['redis.delete-keys', { pattern }],
    ['redis.invalidate-keys', { pattern, within: '1 s' }],
    ['redis.expire-keys', { pattern, change: 'all', after: draw.of(['1 s', '24 h']) }],
  ]);
  return [
    run(`${runbookId} ${JSON.stringify(parameters)}`, (site) => {
      const { application } = site;
      const isKept = 'after' in parameters && parameters.after === '24 h' && !application.fillsCache;
      const order = (application.has(matches) ? harmless : risky)(runbookId, parameters);
      return isKept ? order : { ...order, onDone: () => application.expectGone(matches) };
    }),
  ];
};

export const renameKeys: Runs = (draw) => {
  // Keys of the second family exist already.
  const to = draw.of(['basket', 'carton']);
  return [
    run(`redis.rename-keys cart:* to ${to}:*`, ({ application, shape }) => {
      const isFree = shape.topology !== 'cluster' && to === 'basket' && application.has(/^cart:/);
      const order = (isFree ? harmless : risky)('redis.rename-keys', { from: 'cart:*', to: `${to}:*` });
      return { ...order, onDone: () => application.expectGone(/^cart:/, `${to}:`) };
    }),
  ];
};

/** One command, sent by `redis.command` or by redis-cli in a user's own runbook file. */
const command: Runs = (draw) => {
  const index = draw.int(0, 2);
  const isOwn = draw.chance(0.4);
  const text = draw.of([
    'MEMORY PURGE',
    'CLIENT KILL USER app',
    `CONFIG SET ${draw.of(RISKY_SETTINGS).join(' ')}`,
    `ACL SETUSER app ${draw.of(LOCKING_RULES)}`,
    'ACL DELUSER app',
    'CLUSTER DELSLOTS 3300',
    'CLIENT PAUSE 600000 WRITE',
  ]);
  return [
    run(`${isOwn ? 'a runbook file runs redis-cli' : 'redis.command'} ${text} at primary ${index}`, async (site) => {
      const node = nth(await site.serving(), index);
      if (node === undefined) return undefined;
      const isHarmless = text === 'MEMORY PURGE';
      const onDone = (): void => void (site.isRisky ||= !isHarmless);
      const parameters = { command: text, node: node.address };
      if (!isOwn) return { runbookId: 'redis.command', parameters, isHarmless, onDone };
      const { path } = await findProgram('redis-cli');
      const login = ['--user', KEEPER.username, '--pass', KEEPER.password];
      const argv = [path, '-h', HOST, '-p', String(node.port), ...login, ...text.split(' ')].map(escapeBraces);
      const ownSteps = [{ id: 'send', title: 'Send it', command: { argv, changes: true } }];
      // No server can tell the deletions of a local command from those of a job, so the harm check may stop such a run.
      return { runbookId: 'own file', parameters, isHarmless: isHarmless && !site.hasBatchJob, ownSteps, onDone };
    }),
  ];
};

export const backup: Runs = (draw) => {
  const redisFrom = draw.of(['auto', 'primary']);
  return [run(`backup.take redisFrom=${redisFrom}`, () => harmless('backup.take', { what: 'redis', redisFrom }))];
};

const nodePassword: Runs = () => [run('redis.node-password', () => risky('redis.node-password'))];
const repairSlots: Runs = () => [run('redis.repair-slots', () => risky('redis.repair-slots'))];
const sentinelReset: Runs = () => [run('redis.sentinel-reset', () => risky('redis.sentinel-reset'))];

const EVERYWHERE = [configureHarmless, configure, aclUser, changeKeys, renameKeys, command, command, backup];

export const RUNS: Readonly<Record<RedisSite['shape']['topology'], readonly Runs[]>> = {
  single: EVERYWHERE,
  replicated: [...EVERYWHERE, nodePassword],
  sentinel: [...EVERYWHERE, sentinelFailover, sentinelFailover, sentinelFailover, sentinelReset, nodePassword],
  cluster: [
    ...EVERYWHERE,
    ...[moveSlots, moveSlots, rebalance, growCluster, growCluster, failover, failover],
    ...[removeNode, follow, repairSlots, nodePassword],
  ],
};
