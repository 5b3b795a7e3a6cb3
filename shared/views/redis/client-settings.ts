// The settings with which an application connects to Redis, written for its client. The offline queue is off, so that a command fails at
// once during an outage and the application can read from its database instead. The application must therefore wait for `connect()`.

export const REDIS_CLIENT_NAMES = ['ioredis', 'node-redis'] as const;
export type RedisClientName = (typeof REDIS_CLIENT_NAMES)[number];
export const REDIS_CLIENT_MODES = ['cluster', 'sentinel', 'standalone'] as const;
export type RedisClientMode = (typeof REDIS_CLIENT_MODES)[number];

const RETRIES = 5;
const CONNECT_MS = 10_000;
const KEEP_ALIVE_MS = 30_000;
/** A frozen server keeps its connections open, so only a time limit or a new topology leads a client away from it. */
const SILENCE_MS = 5000;

const LOGIN = ['username: process.env.REDIS_USER', 'password: process.env.REDIS_PASSWORD'];
const IOREDIS = [
  ...LOGIN,
  `maxRetriesPerRequest: ${RETRIES}`,
  `connectTimeout: ${CONNECT_MS}`,
  `keepAlive: ${KEEP_ALIVE_MS}`,
  `socketTimeout: ${SILENCE_MS} /* must be longer than any blocking command */`,
  `connectionName: 'shop'`,
];
const IOREDIS_QUEUE = ['enableOfflineQueue: false', 'lazyConnect: true'];
const SOCKET = `connectTimeout: ${CONNECT_MS}, keepAlive: true, keepAliveInitialDelay: ${KEEP_ALIVE_MS}`;
const NODE_REDIS = [...LOGIN, 'disableOfflineQueue: true', `name: 'shop'`];
const NODE_REDIS_NODE = block([...NODE_REDIS, `socket: { ${SOCKET} }`], '  ');
const MASTER = 'name: process.env.REDIS_MASTER';

const CLIENTS: Readonly<Record<RedisClientName, Readonly<Record<RedisClientMode, string>>>> = {
  ioredis: {
    cluster: `new Redis.Cluster(servers, ${block([...IOREDIS_QUEUE, `slotsRefreshInterval: ${SILENCE_MS}`, `redisOptions: ${block(IOREDIS, '  ')}`])})`,
    sentinel: `new Redis(${block([
      'sentinels: servers',
      MASTER,
      'sentinelUsername: process.env.REDIS_SENTINEL_USER',
      'sentinelPassword: process.env.REDIS_SENTINEL_PASSWORD',
      'failoverDetector: true',
      `sentinelCommandTimeout: ${SILENCE_MS}`,
      ...IOREDIS,
      ...IOREDIS_QUEUE,
    ])})`,
    standalone: `new Redis(${block(['...servers[0]', ...IOREDIS, ...IOREDIS_QUEUE])})`,
  },
  'node-redis': {
    cluster: `createCluster(${block(['rootNodes: servers.map((socket) => ({ socket }))', `defaults: ${NODE_REDIS_NODE}`])})`,
    sentinel: `createSentinel(${block([
      'sentinelRootNodes: servers',
      MASTER,
      // Commands wait during a scan, and a frozen Sentinel holds it up. So its time limit must be far shorter than the interval.
      'scanInterval: 20000',
      `sentinelClientOptions: ${block(
        [
          'username: process.env.REDIS_SENTINEL_USER',
          'password: process.env.REDIS_SENTINEL_PASSWORD',
          'pingInterval: 500',
          'socket: { connectTimeout: 2000, socketTimeout: 2000 }',
        ],
        '  ',
      )}`,
      `nodeClientOptions: ${NODE_REDIS_NODE}`,
    ])})`,
    standalone: `createClient(${block([...NODE_REDIS, `socket: { ...servers[0], ${SOCKET} }`])})`,
  },
};

const NODE_REDIS_SLOT_REFRESH = [
  '// node-redis has no option that reloads the slots while a frozen primary keeps its connection open.',
  'setInterval(() => {',
  '  Promise.any(redis.masters.map(async ({ client }) => (await client.ping()) && client))',
  '    .then((client) => redis._slots.rediscover(client))',
  '    .catch((error) => redis.isOpen && console.error(error));',
  `}, ${SILENCE_MS}).unref();`,
];

export function isRedisClientName(name: string): name is RedisClientName {
  return Object.hasOwn(CLIENTS, name);
}

/** To be pasted. The addresses and the login come from the environment, so no password stands in the code. */
export function redisClientSnippet(client: RedisClientName, mode: RedisClientMode): string {
  return [
    `const servers = process.env.${mode === 'sentinel' ? 'REDIS_SENTINELS' : 'REDIS_SERVERS'}.split(',').map((address) => {`,
    '  const { hostname, port } = new URL(`redis://${address}`);',
    `  return { host: hostname.replace(/^\\[|]$/g, ''), port: Number(port || ${mode === 'sentinel' ? 26379 : 6379}) };`,
    '});',
    `const redis = ${CLIENTS[client][mode]};`,
    `redis.on('error', (error) => console.error(error));`,
    'await redis.connect();',
    ...(client === 'node-redis' && mode === 'cluster' ? NODE_REDIS_SLOT_REFRESH : []),
  ].join('\n');
}

function block(lines: readonly string[], indent = ''): string {
  return `{\n${lines.map((line) => `${indent}  ${line},\n`).join('')}${indent}}`;
}
