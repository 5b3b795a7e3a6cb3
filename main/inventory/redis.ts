// The inventory of a Redis deployment: its clients, its keys, and which of the former use which of the latter.

import type { Clock } from '../../shared/clock.ts';
import type { DataGroup } from '../../shared/model/apps/inventory.ts';
import { isDataBearingPrimary, type RedisNode } from '../../shared/model/redis.ts';
import { queryEachServer } from '../kit/few-at-a-time.ts';
import { databasesInUse } from '../servers/redis/keys/databases.ts';
import type { RedisAccess } from '../servers/redis/redis-access.ts';
import { applicationId, joinApplications, joinHolds, joinUses, type ConnectionUse } from './applications.ts';
import { groupKeys, keyGroupFinder, type KeyGroup, type SampledKey } from './key-groups.ts';
import type { InventoryRequest, SystemInventory } from './reading.ts';
import { CONSUMING_COMMAND, readRedisConnections, redisGaps, type RedisConnection } from './redis-clients.ts';
import { sampleKeys, sampleTraffic, type KeyAccess } from './redis-keys.ts';
import { habitsIn, takesEntries } from './usage/key-traffic.ts';
import type { ObservedUse } from '../../shared/model/apps/inventory.ts';
import { OBSERVED_WITHIN_MS, withObservedUses } from './usage/observed.ts';
import { SLOW_LOG_COMMAND, usesInSlowLog } from './usage/redis-records.ts';

/** MONITOR slows a server down, so it is started only for an application that waits, or has sent something within this time. */
const ACTIVE_MS = 30_000;
const SLOWEST_NODE_MS = 15_000;

/** `only`: the one database that the connection is limited to. */
export async function readRedisInventory(
  redis: RedisAccess,
  clock: Clock,
  only: number | undefined,
  {
    depth,
    declarations,
    watchMs,
    signal,
    pollMs = ACTIVE_MS,
    otherKeys = new Map(),
    isChosen,
    isRelated,
    onKeys,
    watch,
    withRecords,
  }: InventoryRequest,
): Promise<SystemInventory> {
  const gaps = redisGaps();
  const { nodes: byId, summary } = await redis.read({ signal, mayShare: true, allowsSplit: true });
  const nodes = Object.values(byId);
  const share = 1 / Math.max(1, nodes.filter(isDataBearingPrimary).length);

  async function readNode(node: RedisNode) {
    const clients = await readRedisConnections(redis, node, gaps, signal);
    if (depth === 'applications' || !isDataBearingPrimary(node))
      return { ...clients, accesses: [], samples: [], habits: [], slowLog: null };
    const sampling = { redis, node, clock, signal, gaps, share, isChosen, isRelated };
    // A client that has been idle for a while polls within the rest of that time, or does not poll.
    const dueMs = clients.connections
      .filter(({ role }) => role === 'application')
      .reduce(
        (most, { idleSeconds, held }) =>
          Math.max(most, held.includes('blocking-read') ? watchMs : pollMs - 1000 * idleSeconds),
        0,
      );
    // The scan comes second, so that its commands do not fill the sample of the traffic.
    const accesses =
      depth === 'usage' && dueMs > 0
        ? await sampleTraffic(sampling, clients.connections, Math.min(dueMs, watchMs))
        : [];
    const databases = only === undefined ? await databasesInUse(redis, [node], { signal }) : [{ database: only }];
    const ofDatabase = { ...sampling, share: share / Math.max(1, databases.length) };
    const habits = [...habitsIn(accesses), ...(watch?.habits ?? [])];
    const samples = await Promise.all(
      databases.map(({ database }) => sampleKeys(ofDatabase, database, summary.mode === 'cluster', habits)),
    );
    // MONITOR shows far more, so a refusal of the slow log is no gap.
    const slowLog = withRecords
      ? await redisGaps().unlessRefused('SLOWLOG', 'usage', redis.commandBuffer(node.id, SLOW_LOG_COMMAND, { signal }))
      : null;
    return { ...clients, accesses, samples, habits, slowLog };
  }

  const read = gaps.answersOf(await queryEachServer(nodes, readNode, { signal, timeoutMs: SLOWEST_NODE_MS + watchMs }));
  const connections = read.flatMap((each) => each.connections);
  const accesses = read.flatMap((each) => each.accesses).filter(({ database }) => (only ?? database) === database);
  const samples = read.flatMap((each) => each.samples);
  const habits = read.flatMap((each) => each.habits);
  const databases = new Set(
    [...samples, ...accesses, ...declarations.filter(({ system }) => system === 'redis')].map(
      ({ database }) => database,
    ),
  );
  const keysByDatabase = new Map<number, readonly SampledKey[]>();
  const groups = [...(depth === 'applications' ? [] : new Set([...databases, ...otherKeys.keys()]))]
    .toSorted((a, b) => a - b)
    .flatMap((database) => {
      const isHere = (each: { readonly database: number }): boolean => each.database === database;
      const keys = [
        ...samples.filter(isHere).flatMap((each) => each.keys),
        ...consumedKeys(accesses.filter(isHere)),
        ...(otherKeys.get(database) ?? []),
      ];
      onKeys?.(database, keys);
      keysByDatabase.set(database, keys);
      return groupKeys(database, keys, declarations, habits);
    });
  const applications = joinApplications('redis', connections);
  const watched = watch?.uses.filter(({ application }) => application.system === 'redis') ?? [];
  const live: SystemInventory = {
    applications,
    holds: joinHolds([...read, ...samples].flatMap(({ holds }) => holds)),
    groups: withUses(groups, keysByDatabase, connections, accesses, watched),
    isWhole: gaps.found.unread.length === 0 && samples.every(({ isWhole }) => isWhole),
    ...gaps.found,
  };
  if (!withRecords) return live;
  const logged = read.flatMap(({ slowLog: reply, connections: own, samples: ofNode }) => {
    const log = {
      reply,
      connections: own,
      databases: only === undefined ? ofNode.map(({ database }) => database) : [],
    };
    return usesInSlowLog(log, applications, clock.now() - OBSERVED_WITHIN_MS);
  });
  return withObservedUses(live, [...watched, ...logged]);
}

/** An empty queue is no key, so only its consumer shows it. */
function consumedKeys(accesses: readonly KeyAccess[]): readonly SampledKey[] {
  const consumed = accesses.filter(({ command }) => CONSUMING_COMMAND.test(command));
  const names = new Map(consumed.map(({ key }) => [key.toString('latin1'), key]));
  return [...names.values()].map((name) => ({ name, type: 'none', weight: 0, consumedBy: 'consumed' }));
}

/** A pop takes nothing from a stream, and XREAD nothing from a list. A queue with other keys, or with none, may be of either kind. */
function mayTakeFrom(types: ReadonlySet<string> | undefined, command: string): boolean {
  if (types?.size !== 1) return true;
  if (command.startsWith('xread')) return !types.has('list') && !types.has('zset');
  return !types.has('stream') || !CONSUMING_COMMAND.test(command);
}

function withUses(
  groups: readonly KeyGroup[],
  keys: ReadonlyMap<number, readonly SampledKey[]>,
  connections: readonly RedisConnection[],
  accesses: readonly KeyAccess[],
  watched: readonly ObservedUse[],
): readonly DataGroup[] {
  const groupOf = keyGroupFinder(groups);
  const uses = new Map(groups.map((group): [KeyGroup, ConnectionUse[]] => [group, []]));
  const placed = new Set<RedisConnection>();
  const typesOf = new Map(
    groups.filter(({ purpose }) => purpose === 'queue').map((queue) => [queue, new Set<string>()]),
  );
  if (typesOf.size > 0)
    for (const [database, own] of keys)
      for (const { name, type } of own) typesOf.get(groupOf(database, name)!)?.add(type);
  function add(group: KeyGroup, connection: RedisConnection, as: ConnectionUse['as'], isSeen: boolean): void {
    if (as === 'consumer' && isSeen) placed.add(connection);
    const id = `${connection.server} ${connection.address}`;
    uses.get(group)!.push({ application: applicationId('redis', connection), connection: id, as, isSeen });
  }

  for (const { connection, database, command, key } of accesses) {
    const group = groupOf(database, key);
    const consumes = group?.purpose === 'queue' && takesEntries(command);
    if (group) add(group, connection, consumes ? 'consumer' : 'client', true);
  }
  for (const connection of connections.filter(({ role }) => role === 'application')) {
    const queues = groups.filter(({ purpose, database }) => purpose === 'queue' && database === connection.database);
    const named = queues.find(({ workerNames }) =>
      workerNames?.some((name) => `${connection.name}:`.startsWith(`${name}:`)),
    );
    if (named) add(named, connection, 'consumer', true);
    // A worker that is busy with a job no longer waits, but its last command still shows what it is.
    if (
      !placed.has(connection) &&
      (connection.held.includes('blocking-read') || CONSUMING_COMMAND.test(connection.command))
    )
      for (const queue of queues)
        if (mayTakeFrom(typesOf.get(queue), connection.command)) add(queue, connection, 'consumer', false);
    // A worker that polls may be silent now. It counts while it is connected, because the last watch saw it take jobs.
    for (const { application, database, on, isTaking } of watched) {
      if (!isTaking || application.id !== applicationId('redis', connection)) continue;
      const queue = groupOf(database, Buffer.from(on.replaceAll(/\\(.)/g, '$1')));
      if (queue?.purpose === 'queue') add(queue, connection, 'consumer', false);
    }
  }
  return [...uses].map(([{ workerNames: _names, ...group }, own]) => ({ ...group, usedBy: joinUses(own) }));
}
