// The engine's way to Redis: one plain connection per node for reading, a second one for commands, so that a long one never
// makes a node look silent. Not the cluster client: the console must see every node as it is. It only reads; what changes a
// server goes through the access of a run, on connections of the run's own.

import { discardAs } from '../../../shared/errors/discard.ts';
import { isNonClusterNodeId } from '../../../shared/model/redis.ts';
import { parseAddress } from '../../../shared/address.ts';
import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { distinctSentinels, type SentinelGroup } from '../../../shared/sentinel.ts';
import { tlsOptionsFor } from '../connect/tls-files.ts';
import { followClocksMs, shiftedClock } from '../connect/server-clock.ts';
import { openRawSocket } from '../connect/endpoint.ts';
import { readOnlySessionError, splitError } from '../connect/server-error.ts';
import { clocksAheadMsOf } from './clock.ts';
import { createRedisViewReader } from './health/read-views.ts';
import { UnlistedSeeds } from './health/unlisted-seeds.ts';
import { planningRedisAccess, type SharedPipelines } from './planning-access.ts';
import { openLeaseConnection, parseNamedClients } from './wire/lease-connection.ts';
import { openRedisCommandPipe } from './wire/command-pipe.ts';
import { subscribeKeyspaceEvents } from './wire/event-listener.ts';
import { openKeyScanPipe } from './wire/key-pipe.ts';
import { NodeCommandConnections } from './wire/node-actors.ts';
import { UnansweredRedisChanges } from './wire/unanswered-changes.ts';
import { withTimeout } from '../../kit/within-time.ts';
import { openNodeConnection, type NodeConnectionSettings, type WriteGuard } from './wire/node-connection.ts';
import { RedisProxies } from './proxies.ts';
import { createRedisLogins, type RedisLoginOptions } from './redis-logins.ts';
import { RedisExporterCache } from './exporter/exported-servers.ts';
import { NodePoller, type NodePollerOptions } from './reading/node-poller.ts';
import { parseClusterNodes } from './reading/parse-cluster-nodes.ts';
import {
  unjoinedNodeAddress,
  sentinelNodeId,
  sentinelAddressFromId,
  type RedisCommandOptions,
  type RedisAccess,
  type RedisBufferReply,
  type RedisEndpoint,
  type RedisNodeView,
  type RedisReading,
  type RedisReply,
  type RedisRunOptions,
  type RedisSocketOptions,
} from './redis-access.ts';
import { appError } from '../../kit/app-error.ts';
import { redisTallies, RedisTraffic } from './traffic/redis-traffic.ts';
import { rowsOfTable } from '../../../shared/wire/table.ts';
import { replyAsText } from './typed/reply-text.ts';
import { sampleChannel } from './wire/subscribe.ts';
import { sampleMonitor } from './wire/monitor.ts';
import type { SettledCounterStore } from '../connect/traffic/traffic-watch.ts';

export interface RedisAccessOptions extends RedisLoginOptions {
  /** Node id → `host:port` of a cluster that the seeds once led to: asked when no seed answers. */
  readonly known?: Readonly<Record<string, string>>;
  readonly settledCounters?: SettledCounterStore | undefined;
  readonly lifetime: Lifetime;
  readonly clock: Clock;
  /** Of a Prometheus that may know the nodes; null while none is set. */
  readonly prometheus?: (() => string | null) | undefined;
  /** Raises every shorter timeout of a reading or a command to this. */
  readonly minTimeoutMs?: number;
  /** See the poller. */
  readonly limits?: NodePollerOptions['limits'];
}

const COMMAND_TIMEOUT_MS = 5000;
/** A tick waits no longer for its slowest node; what answers later counts in the next tick. */
const READ_TIMEOUT_MS = 1000;
/** The first reading also looks for the nodes and opens all connections. */
const FIRST_READ_TIMEOUT_MS = 5000;
const SEED_TIMEOUT_MS = 2000;

/** How old the map may be that leases are counted by; a plan, which comes before every run, has just read it. */
const MAP_AGE_MS = 5000;

const READ_ONLY: WriteGuard = {
  permit() {
    throw readOnlySessionError();
  },
};

/** Connects when first asked. Everything it opens ends with `lifetime`. */
export function createRedisAccess(options: RedisAccessOptions): RedisAccess {
  const { target, known = {}, tunnel = null, lifetime, clock, credentials, minTimeoutMs = 0 } = options;
  const proxies = new RedisProxies();
  const isBehindProxy = (): boolean => target.seeds.some((seed) => proxies.has(parseAddress(seed)));
  const loginOf = createRedisLogins(options);
  const login = (nodeId?: string) => ({ ...loginOf(nodeId), proxies });
  const settings = (): NodeConnectionSettings => ({ ...login(), clock, minTimeoutMs, safety: READ_ONLY });
  const sentinelSettings = (): NodeConnectionSettings => ({ ...login(sentinelNodeId('')), clock, safety: READ_ONLY });
  const own = lifetime.child('redis');
  const exported = options.prometheus && new RedisExporterCache(options.prometheus, clock);
  const { limits } = options;
  const poller = new NodePoller({
    target,
    known,
    settings,
    sentinelSettings,
    lifetime: own,
    clock,
    exported,
    limits,
  });
  let hasRead = false;
  let readAtMs = 0;
  let aheadMs = 0;
  let lastNodes: RedisReading['nodes'] = {};
  let lastExact: { readonly reading: RedisReading; readonly atMs: number } | undefined;
  let running: Promise<RedisReading> | undefined;
  let runningTimeoutMs = 0;

  function endpoint(nodeId: string): RedisEndpoint {
    const sentinel = sentinelAddressFromId(nodeId);
    if (sentinel !== undefined) return parseAddress(sentinel);
    const address = unjoinedNodeAddress(nodeId);
    if (address !== undefined) return parseAddress(target.addressMap?.[address] ?? address);
    const known = poller.endpoint(nodeId);
    if (known === undefined) {
      throw appError('not_found', 'redis.no-redis-node-known-here', { nodeId });
    }
    return known;
  }

  const unlisted = new UnlistedSeeds(target.seeds, (seed, commands) =>
    watchers.send(`seed ${seed}`, parseAddress(seed), commands, { timeoutMs: SEED_TIMEOUT_MS }),
  );
  const traffic = new RedisTraffic(options.settledCounters);
  const serverViews = createRedisViewReader(
    (address) => openNodeConnection(parseAddress(target.addressMap?.[address] ?? address), settings(), own),
    clock,
    (address) => traffic.suspectsBacklog(address),
  );

  async function readUnlessSplit(options: Parameters<RedisAccess['read']>[0] = {}): Promise<RedisReading> {
    const reading = await read(options);
    if (reading.summary.split && !options.allowsSplit) throw splitError(reading.summary.split);
    return reading;
  }

  async function read(options: Parameters<RedisAccess['read']>[0] = {}): Promise<RedisReading> {
    const { isExact = false, maxAgeMs = 0 } = options;
    if (lastExact !== undefined && performance.now() - lastExact.atMs < maxAgeMs) return lastExact.reading;
    // A program may take longer than a tick waits for a node.
    if (!hasRead && credentials) await abortable(credentials.current(), options.signal);
    const startMs = performance.now();
    const timeoutMs = options.timeoutMs ?? (hasRead ? READ_TIMEOUT_MS : FIRST_READ_TIMEOUT_MS);
    // A tick gives up on a slow node sooner than a plan may, and takes figures from a Prometheus.
    const mayShare = (): boolean => runningTimeoutMs >= timeoutMs && !(isExact && poller.usesExported);
    while (running !== undefined && !mayShare()) await running.catch(discardAs('reported'));
    const isUnderWay = running !== undefined;
    if (!isUnderWay) runningTimeoutMs = timeoutMs;
    const idleMs = performance.nodeTiming.idleTime;
    running ??= poller
      .read(Math.max(timeoutMs, minTimeoutMs), isExact, unlisted.knowsMore)
      .then(async (found) => {
        const nodes = rowsOfTable(found.nodes);
        const report = traffic.read(
          nodes,
          poller.answerOf,
          hasRead || tunnel ? 0 : performance.nodeTiming.idleTime - idleMs,
        );
        const { hasFailureCounts: _settled, ...withoutFailures } = found.summary;
        const summary = traffic.areRefusalsSettled(nodes) ? withoutFailures : found.summary;
        return {
          ...found,
          hints: [...(found.hints ?? []), ...traffic.hints(nodes)],
          tallies: redisTallies(nodes, poller.answerOf),
          clocksAheadMs: clocksAheadMsOf(nodes, poller.answerOf),
          summary: {
            ...summary,
            ...report,
            ...(isBehindProxy() && { isBehindProxy: true as const }),
            ...(await unlisted.compareWith(found)),
          },
        };
      })
      .catch((error: unknown) => {
        throw tunnel?.trouble ?? credentials?.causeOf(error) ?? error; // while it opens, nodes only seem to be silent
      })
      .finally(() => (running = undefined));
    const reading = await abortable(running, options.signal);
    hasRead = true;
    readAtMs = performance.now();
    lastNodes = reading.nodes;
    const live = Object.values(lastNodes).flatMap(
      ({ id, presence }) => (presence === 'live' && poller.answerOf(id)) || [],
    );
    aheadMs = followClocksMs(aheadMs, live);
    if (isUnderWay) return { ...reading, views: {} };
    if (isExact) lastExact = { reading, atMs: startMs };
    return reading;
  }

  /** A tick under way is left to end; only this caller stops waiting. */
  function abortable<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    if (signal === undefined) return work;
    return withTimeout(work, { clock, timeoutMs: 2 ** 31 - 1, signal, late: () => new Error('unreachable') });
  }

  async function nodeIds(): Promise<readonly string[]> {
    if (!hasRead || performance.now() - readAtMs > MAP_AGE_MS) await read();
    return poller.nodeIds().toSorted();
  }

  async function sentinels(options: RedisCommandOptions = {}): Promise<SentinelGroup> {
    const known = poller.sentinels;
    if (known === null) throw appError('unsupported', 'redis.profile-without-sentinels');
    await abortable(known.ask(options.timeoutMs ?? FIRST_READ_TIMEOUT_MS), options.signal);
    return known.group();
  }

  /** Lost ones too: a majority of all must keep a lease. In the same order for every console, whatever addresses lead it there. */
  async function voterIds(): Promise<readonly string[]> {
    if (poller.sentinels === null) return nodeIds();
    const members = distinctSentinels(await sentinels());
    return members.toSorted((a, b) => (a.runId < b.runId ? -1 : 1)).map(({ id }) => id);
  }

  let watchers: NodeCommandConnections;
  const unanswered = new UnansweredRedisChanges();
  let lastPlanned: SharedPipelines = new Map();

  /** Also for a run on the connections of the session: they are open already, and a run may watch every node of a cluster. */
  async function viewOf(
    nodeId: string,
    { signal, timeoutMs = COMMAND_TIMEOUT_MS }: RedisCommandOptions = {},
  ): Promise<readonly RedisNodeView[]> {
    const [map = null] = await watchers.send(nodeId, endpoint(nodeId), [['CLUSTER', 'NODES']], { timeoutMs, signal });
    if (map instanceof Error) throw map;
    return parseClusterNodes(String(map));
  }

  const withheld: RedisAccess['withheld'] = async (commands, nodeId) => {
    let left = commands;
    try {
      if (!hasRead) await read();
      const live = Object.values(lastNodes).filter(({ presence }) => presence === 'live');
      const ids = nodeId === undefined ? live.map(({ id }) => id) : [nodeId];
      for (const id of ids) {
        const answers = await watchers.use(id, endpoint(id), (node) =>
          Promise.all(left.map((command) => node.withholds(command, { timeoutMs: COMMAND_TIMEOUT_MS }))),
        );
        left = left.filter((_, index) => answers[index]);
      }
      return ids.length === 0 ? [] : left;
    } catch (error) {
      if (error instanceof AppError) return [];
      throw error;
    }
  };

  /** `run`: whose connections they are; null: the session's, which only read. `siblings`: its accesses so far, by database. */
  function accessOf(run: RedisRunOptions | null, database = 0, siblings = new Map<number, RedisAccess>()): RedisAccess {
    const safety = run ?? READ_ONLY;
    const guardOf = (nodeId: string): WriteGuard => (run ? unanswered.guardOf(run, nodeId) : READ_ONLY);
    const name = run === null || run.connectionName === null ? {} : { name: run.connectionName };
    const owner = run === null ? own : run.lifetime;
    const loginAt = (nodeId: string) => {
      const usual = login(nodeId);
      return run?.username ? { ...usual, username: run.username, password: usual.password ?? '' } : usual;
    };
    const actors = new NodeCommandConnections((place, nodeId) =>
      openNodeConnection(
        place,
        { ...loginAt(nodeId), ...name, database, clock, minTimeoutMs, safety: guardOf(nodeId) },
        owner,
      ),
    );
    if (run === null && database === 0) watchers = actors;

    async function pipeline(
      nodeId: string,
      commands: readonly (readonly (string | Buffer)[])[],
      { signal, timeoutMs = COMMAND_TIMEOUT_MS }: RedisCommandOptions = {},
    ): Promise<(RedisBufferReply | Error)[]> {
      const send = (some: typeof commands) => actors.send(nodeId, endpoint(nodeId), some, { timeoutMs, signal });
      if (run && unanswered.has(run, nodeId)) await unanswered.fence(run, nodeId, send);
      return send(commands);
    }

    async function commandBuffer(
      nodeId: string,
      argv: readonly (string | Buffer)[],
      options?: RedisCommandOptions,
    ): Promise<RedisBufferReply> {
      const [reply = null] = await pipeline(nodeId, [argv], options);
      if (reply instanceof Error) throw reply;
      return reply;
    }

    const command = async (
      nodeId: string,
      argv: readonly (string | Buffer)[],
      options?: RedisCommandOptions,
    ): Promise<RedisReply> => replyAsText(await commandBuffer(nodeId, argv, options));

    const connect = async (nodeId: string): Promise<unknown> =>
      run && actors.use(nodeId, endpoint(nodeId), (node) => node.connect({ timeoutMs: COMMAND_TIMEOUT_MS }));

    function placeOf(nodeId: string): RedisSocketOptions {
      const place = endpoint(nodeId);
      proxies.requireServer(place);
      const { username, password: secret, credentials: source, tls: material } = loginAt(nodeId);
      return {
        ...place,
        tls: material === null ? null : tlsOptionsFor(place.host, material),
        username,
        password: secret,
        credentials: source,
        connectionName: run?.connectionName ?? null,
        database,
        tunnel,
      };
    }

    function socketOptions(nodeId: string): RedisSocketOptions {
      if (run === null) throw readOnlySessionError();
      return placeOf(nodeId);
    }

    const access: RedisAccess = {
      read: readUnlessSplit,
      clock: shiftedClock(clock, () => aheadMs),
      serverViews,
      sentinels,
      viewOf,
      command,
      commandBuffer,
      pipeline,
      withheld,
      isBehindProxy,
      endpoint,
      probeEndpoint(nodeId) {
        const place = endpoint(nodeId);
        return { host: place.host, tls: login().tls, open: (signal) => openRawSocket(place, tunnel, signal) };
      },
      socketOptions,
      openKeyPipe: async (nodeId, role, options) =>
        openKeyScanPipe(placeOf(nodeId), isNonClusterNodeId(nodeId) ? 'primary' : role, owner, options),
      openKeyEvents: async (nodeId, onEvent) =>
        subscribeKeyspaceEvents(endpoint(nodeId), { ...login(), ...name, clock, safety }, onEvent, owner),
      monitor: async (nodeId, options) => sampleMonitor(placeOf(nodeId), owner, options),
      subscribe: async (nodeId, options) => sampleChannel(placeOf(nodeId), owner, options),
      async openPipe(nodeId, options) {
        await pipeline(nodeId, []); // fences the pipe that this one replaces
        return openRedisCommandPipe(socketOptions(nodeId), guardOf(nodeId), owner, options);
      },
      assertMayWrite: () => safety.permit(),
      inDatabase(other) {
        // `this`, so that a caller who wrapped this access keeps the wrapper.
        return other === database ? this : (siblings.get(other) ?? accessOf(run, other, siblings));
      },
      asUser: (username) => accessOf({ ...run!, username }),
      forRun: (options) => accessOf(options),
      forPlanning: () =>
        planningRedisAccess({
          own: access,
          session: session.inDatabase(database),
          // A failure to connect shows again when the connection is used.
          onNode: (nodeId) => void connect(nodeId).catch(discardAs('tried-again')),
          // A run makes the last plan again.
          pipelines: run ? new Map(lastPlanned) : (lastPlanned = new Map()),
        }),
      leases: {
        nodeIds,
        voterIds,
        open: (nodeId, options) => openLeaseConnection(endpoint(nodeId), { ...login(nodeId), clock }, options),
        clients: async (nodeId, options) =>
          parseNamedClients(String(await command(nodeId, ['CLIENT', 'LIST'], options))),
      },
    };
    siblings.set(database, access);
    return access;
  }

  const session: RedisAccess = accessOf(null);
  return session;
}
