// How an application should hold its connections, written for its driver. The figures are those of the readiness list: a pool that is too small
// waits, and one that is too large is what a server dies of when all instances start at once.

import type { ConnectionPoolRow } from '../../contract/mongo/insight.ts';

export const MONGO_DRIVER_NAMES = ['node', 'mongoose', 'python', 'java', 'go'] as const;
export type MongoDriverName = (typeof MONGO_DRIVER_NAMES)[number];
export const POOL_SIZE_PRESETS = ['usual', 'large'] as const;
export type PoolSizePreset = (typeof POOL_SIZE_PRESETS)[number];

interface Settings {
  readonly most: number;
  readonly least: number;
  readonly waitMs: number;
}

const POOLS: Readonly<Record<PoolSizePreset, Settings>> = {
  usual: { most: 50, least: 10, waitMs: 5_000 },
  large: { most: 200, least: 20, waitMs: 10_000 },
};
const IDLE_MS = 30_000;
const SELECTION_MS = 5_000;
const SOCKET_MS = 45_000;
const CONNECT_MS = 10_000;

export const DEFAULT_POOL_LIMITS = { most: POOLS.usual.most, least: POOLS.usual.least };

/** People and their tools come and go: nobody sets a pool for them. */
const TOOLS = /^(?:marsad(?:-lab-load)?$|mongosh|MongoDB |mongo(?:dump|restore|export|import|stat|top))/i;

/** Few machines run more processes of one application. */
const MAX_CLIENTS_PER_MACHINE = 16;
/** In a minute. A job that connects now and then stays below it. */
const MANY_CLOSED = 30;

export type PoolFinding =
  | 'per-request'
  | 'many-clients'
  | 'reopens'
  | 'large'
  | 'full'
  | 'crowded'
  | 'cold'
  | 'unnamed';

/** Where an application differs from the usual settings, as far as its connections show it. A setting counts once for each client. */
export function connectionPoolFindings(row: ConnectionPoolRow): readonly PoolFinding[] {
  const finding = row.driver === '' || TOOLS.test(row.application) ? null : poolFindingOf(row);
  return [...(finding ? [finding] : []), ...(row.application === '' ? (['unnamed'] as const) : [])];
}

export function hasManyClients({
  hosts,
  clients,
  pooled,
}: Pick<ConnectionPoolRow, 'hosts' | 'clients' | 'pooled'>): boolean {
  return clients > MAX_CLIENTS_PER_MACHINE * hosts && pooled <= 2 * clients;
}

/** The first that holds. A pool is called too small only where the clients last, and the members have room for more. */
function poolFindingOf(row: ConnectionPoolRow): PoolFinding | null {
  const { clients, pooled, busy, closed, keepsClient, poolRoom } = row;
  const { most, least } = DEFAULT_POOL_LIMITS;
  if (closed >= MANY_CLOSED) return keepsClient ? 'reopens' : 'per-request';
  if (hasManyClients(row)) return 'many-clients';
  if (pooled > most * clients) return 'large';
  const hasRoom = (poolRoom ?? 0) >= most;
  if (busy >= Math.max(2, pooled, clients)) return hasRoom || poolRoom === null ? 'full' : 'crowded';
  if (poolRoom !== null && !hasRoom) return 'crowded';
  return hasRoom && pooled < least * clients ? 'cold' : null;
}

/** The pool size that fits these connections, where the preset's does not. */
export function fittingPoolSize(rows: readonly ConnectionPoolRow[], size: PoolSizePreset): number | undefined {
  const room = Math.min(...rows.map(({ poolRoom }) => poolRoom ?? Infinity));
  return room < POOLS[size].most ? Math.max(1, room) : undefined;
}

/** To be pasted. The address comes from the environment, so no password stands in the code. `most` replaces the preset's pool size. */
export function poolSettingsSnippet(driver: MongoDriverName, size: PoolSizePreset, most = POOLS[size].most): string {
  const { waitMs } = POOLS[size];
  const least = Math.min(POOLS[size].least, Math.floor(most / 5));
  const options = [
    `maxPoolSize: ${most}`,
    `minPoolSize: ${least}`,
    `maxIdleTimeMS: ${IDLE_MS}`,
    `waitQueueTimeoutMS: ${waitMs}`,
    `serverSelectionTimeoutMS: ${SELECTION_MS}`,
    `socketTimeoutMS: ${SOCKET_MS}`,
    `connectTimeoutMS: ${CONNECT_MS}`,
    `writeConcern: { w: 'majority', wtimeoutMS: 5000 }`,
    `appName: 'shop'`,
  ];
  switch (driver) {
    case 'node':
      return `new MongoClient(process.env.MONGO_URL, {\n${indented(options)}\n});`;
    case 'mongoose':
      return `await mongoose.connect(process.env.MONGO_URL, {\n${indented(options)}\n});`;
    case 'python':
      return `MongoClient(\n    os.environ["MONGO_URL"],\n    maxPoolSize=${most},\n    minPoolSize=${least},\n    maxIdleTimeMS=${IDLE_MS},\n    waitQueueTimeoutMS=${waitMs},\n    serverSelectionTimeoutMS=${SELECTION_MS},\n    socketTimeoutMS=${SOCKET_MS},\n    connectTimeoutMS=${CONNECT_MS},\n    w="majority",\n    wTimeoutMS=5000,\n    appname="shop",\n)`;
    case 'java':
    case 'go':
      // Both read all of it from the address.
      return `mongodb://db-1,db-2,db-3/shop?${[
        `maxPoolSize=${most}`,
        `minPoolSize=${least}`,
        `maxIdleTimeMS=${IDLE_MS}`,
        ...(driver === 'java' ? [`waitQueueTimeoutMS=${waitMs}`] : []),
        `serverSelectionTimeoutMS=${SELECTION_MS}`,
        `socketTimeoutMS=${SOCKET_MS}`,
        `connectTimeoutMS=${CONNECT_MS}`,
        'w=majority',
        'wtimeoutMS=5000',
        'appName=shop',
      ].join('&')}`;
  }
}

function indented(lines: readonly string[]): string {
  return lines.map((line) => `  ${line},`).join('\n');
}
