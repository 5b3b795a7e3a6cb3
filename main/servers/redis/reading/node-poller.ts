// Reads all nodes of one profile at each tick: the map of one rotating node, and what each says of itself and the others. It changes nothing.

import { formatAddress, parseAddress } from '../../../../shared/address.ts';
import { isCooldownOver } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import {
  isInClusterHandshake,
  STANDALONE_NODE_ID,
  type PeerReachabilityReport,
  type RedisMode,
} from '../../../../shared/model/redis.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { rowsOfTable } from '../../../../shared/wire/table.ts';
import { redisHints, redisClocksOff } from '../health/hints.ts';
import { cachedEndpointResolver, isSameEndpoint, unreachableNodesError } from './addresses.ts';
import {
  nodeAsSeenByPeers,
  nodesInPreviousOrder,
  nextRoundRobin,
  peerReportOn,
  withSelfReportedRole,
  type ClusterMap,
  type ClusterMaps,
} from './peer-views.ts';
import { buildRedisReading, NodeReadingCache, toObservedNode, type ObservedNode } from './compose-reading.ts';
import { mostSpecificError } from '../../connect/most-specific-error.ts';
import { AUTH_FAILURE_BACKOFF_MS } from '../../connect/server-watch.ts';
import { discoverRedisTopology, NO_NODE_REACHABLE_ERROR } from './discover.ts';
import { sendStaggeredRequests } from '../../../kit/few-at-a-time.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import { openNodeConnection, type NodeConnectionSettings } from '../wire/node-connection.ts';
import { NodeAddressChangeFinder } from '../health/moved-nodes.ts';
import { freshClusterMaps, freshInfoByNode, RedisNodeWatch, type NodePollRequest } from './node-watch.ts';
import type { RedisExporterCache } from '../exporter/exported-servers.ts';
import type { ClusterNodeLine } from './parse-cluster-nodes.ts';
import type { RedisEndpoint, RedisReading } from '../redis-access.ts';
import { chooseClusterMap, SlotMapFollower } from './choose-map.ts';
import { SentinelPoller, type SentinelPollerOptions } from '../sentinel/sentinels.ts';
import { AclUserComparison } from '../health/user-comparison.ts';
import {
  seedNodePlaceholder,
  replicationPeerReport,
  ReplicationGroup,
  type RedisInfoByNode,
} from './replication-group.ts';

export interface NodePollerOptions extends SentinelPollerOptions {
  readonly settings: () => NodeConnectionSettings;
  /** What a Prometheus knows of the nodes: of very many, each is asked itself only in its turn. */
  readonly exported?: RedisExporterCache | undefined;
  /** Smaller where a test has no very large cluster. */
  readonly limits?: typeof LIMITS | undefined;
}

/** How long replicas wait for their primaries to be read. */
const PRIMARY_HEAD_START_MS = 50;
const LIMITS = {
  /** Of all maps together in one tick. Up to 44 nodes all are asked for theirs; of more, some at a time, in turn. */
  mapLines: 2000,
  /** From here on figures come from a Prometheus, where there is one that has them. */
  manyNodes: 200,
};
/** From a replica to its primary, and to the other replicas of that one; then chains. */
const MAX_STEPS = 4;
/** An address that leads nowhere from here does not hold up the first reading for long. */
const MEETING_MS = 1000;

export class NodePoller {
  readonly #options: NodePollerOptions;
  readonly #limits: typeof LIMITS;
  #isExact = false;
  #withUsers = false;
  readonly #users = new AclUserComparison();
  readonly #moved: NodeAddressChangeFinder;
  readonly #memory = new NodeReadingCache();
  readonly #watches = new Map<string, RedisNodeWatch>();
  readonly answerOf = (id: string) => this.#watches.get(id)?.answer;
  /** Of nodes that have no watch any more. */
  readonly #lastSeen = new Map<string, number>();
  #mode: RedisMode = 'cluster';
  #group = new ReplicationGroup();
  #lines: readonly ClusterNodeLine[] = [];
  /** It says for each line where that node is reached. */
  #places: readonly (RedisEndpoint | null)[] = [];
  #endpointOf: ReturnType<typeof cachedEndpointResolver>;
  #asked: string | null = null;
  #lastInTurn: string | null = null;
  /** Only for a user who may not run CLUSTER NODES. */
  #slotMap: SlotMapFollower | undefined;
  /** Null: the profile names the servers themselves. */
  readonly sentinels: SentinelPoller | null;
  #denied: { readonly error: AppError; readonly untilMs: number } | null = null;

  constructor(options: NodePollerOptions) {
    this.#options = options;
    this.#limits = options.limits ?? LIMITS;
    this.#endpointOf = cachedEndpointResolver(options.target, 'address');
    this.#moved = new NodeAddressChangeFinder(options);
    const { sentinel } = options.target;
    this.sentinels = sentinel === undefined ? null : new SentinelPoller(options, sentinel.master);
  }

  /** Where the node is reached from here; undefined when it is not known. */
  endpoint(id: string): RedisEndpoint | undefined {
    return this.#watches.get(id)?.connection.endpoint;
  }

  /**
   * Where leases live: every node of the map, lost ones too; those that are only being met are not nodes yet. Outside a cluster there
   * is no majority to be had of two: it is the primary alone, or a replica while that is not read. Under Sentinels, which keep the leases
   * instead, all servers.
   */
  nodeIds(): readonly string[] {
    if (this.#mode === 'cluster' || this.sentinels !== null)
      return this.#lines.filter((line) => !isInClusterHandshake(line)).map(({ id }) => id);
    const read = this.#lines.filter(({ id }) => this.#watches.get(id)?.error === null);
    const [keeper] = [...read.filter(({ role }) => role === 'primary'), ...read, ...this.#lines];
    return keeper === undefined ? [] : [keeper.id];
  }

  /** Whether readings are of now for some nodes only. */
  get usesExported(): boolean {
    return this.#options.exported?.isSet() === true && this.#watches.size >= this.#limits.manyNodes;
  }

  /** `isExact`: every node is asked itself. `fromSeeds`: the topology is discovered anew. */
  async read(timeoutMs: number, isExact = false, fromSeeds = false): Promise<RedisReading> {
    this.#isExact = isExact;
    const startMs = this.#options.clock.now();
    const leftMs = (): number => Math.max(1, startMs + timeoutMs - this.#options.clock.now());
    this.#withUsers = this.#users.isDue(startMs, {
      isExact,
      isLargeFleet: this.#watches.size >= this.#limits.manyNodes,
    });
    const sentinels = this.sentinels?.ask(leftMs());
    if (this.#watches.size === 0 || fromSeeds) {
      await sentinels;
      await this.#discover(leftMs());
    }
    const asked = this.#nextAsked();
    await this.#askAll(this.#lines, this.#mapsInTurn(asked), leftMs());
    await sentinels;
    // Where Sentinels answer, there is somebody to say that all servers are down.
    const isReported = (this.sentinels?.reported() ?? null) !== null;
    if ((!this.#isAnyLive(startMs) && !isReported) || this.#changedMode()) await this.#startOver(startMs, timeoutMs);
    if (this.#mode === 'cluster') await this.#refreshMap(asked, startMs, leftMs);
    else await this.#refreshGroup(startMs, leftMs);
    await this.#followMoved(startMs, Math.min(leftMs(), MEETING_MS));
    const maps = freshClusterMaps(this.#watches, startMs);
    const nodes = this.#observe(startMs, maps);
    const reading = buildRedisReading(
      { mode: this.#mode, askedNode: this.#asked ?? STANDALONE_NODE_ID, nodes, mapSource: this.#slotMap?.source },
      this.#memory,
    );
    if (this.#withUsers) this.#users.compare(startMs, rowsOfTable(reading.nodes), (id) => this.answerOf(id)?.users);
    return {
      ...reading,
      summary: {
        ...reading.summary,
        ...redisClocksOff(nodes),
        ...this.#users.summary,
        ...(this.sentinels !== null && { sentinel: this.sentinels.group() }),
      },
      hints: redisHints(nodes, maps),
      users: this.#users.ofAllNodes,
      views: Object.fromEntries([...maps].map(([id, map]) => [id, [...map.values()]])),
    };
  }

  /** Returns the seed that answered. */
  async #discover(timeoutMs: number): Promise<RedisEndpoint> {
    if (this.sentinels !== null) return this.#followSentinels(this.sentinels);
    const { target, known, settings, lifetime, clock } = this.#options;
    if (this.#denied !== null && !isCooldownOver(this.#denied.untilMs, AUTH_FAILURE_BACKOFF_MS, clock.now()))
      throw this.#denied.error;
    const seeds = target.seeds.map((seed) => parseAddress(seed));
    try {
      const found = await discoverRedisTopology(known, { seeds, settings: settings(), lifetime, timeoutMs });
      this.#denied = null;
      this.#mode = found.mode;
      this.#slotMap = found.slotMap && new SlotMapFollower(found.slotMap, clock);
      this.#endpointOf = cachedEndpointResolver(target, found.prefers);
      if (found.mode === 'cluster') this.#adopt(found.lines, found.seed);
      else if (![...this.#watches.values()].some(({ connection }) => isSameEndpoint(connection.endpoint, found.seed))) {
        this.#group = new ReplicationGroup(found.answering);
        this.#adopt([seedNodePlaceholder(found.seed)], found.seed);
      }
      return found.seed;
    } catch (error) {
      if (error instanceof AppError && error.code === 'denied')
        this.#denied = { error, untilMs: clock.now() + AUTH_FAILURE_BACKOFF_MS };
      throw error;
    }
  }

  #followSentinels(sentinels: SentinelPoller): RedisEndpoint {
    const reported = sentinels.reported();
    if (reported === null) throw sentinels.whyNone();
    this.#mode = 'standalone';
    if (this.#lines.length === 0)
      this.#adopt([seedNodePlaceholder(reported.primary, formatAddress(reported.primary))], reported.primary);
    return reported.primary;
  }

  /**
   * No node answered: perhaps all addresses are new, or the servers are just coming back. The seeds are asked again; when they
   * are silent too, that is the error.
   */
  async #startOver(startMs: number, timeoutMs: number): Promise<void> {
    const errors = this.#errors();
    let seed: RedisEndpoint;
    try {
      seed = await this.#discover(timeoutMs);
    } catch (error) {
      throw mostSpecificError([...errors, error], NO_NODE_REACHABLE_ERROR);
    }
    for (const watch of this.#watches.values()) watch.wake();
    await this.#askAll(this.#lines, 'all', timeoutMs);
    await this.#followMoved(startMs, timeoutMs);
    if (this.#isAnyLive(startMs)) return;
    const announced = this.endpoint(this.#lines.find(({ isMyself }) => isMyself)?.id ?? '');
    throw unreachableNodesError(
      seed,
      announced,
      this.#options.target,
      mostSpecificError([...this.#errors(), ...errors], NO_NODE_REACHABLE_ERROR),
    );
  }

  async #followMoved(startMs: number, timeoutMs: number): Promise<void> {
    if (this.#mode !== 'cluster') return;
    const sight = { lines: this.#lines, watches: this.#watches, maps: freshClusterMaps(this.#watches, startMs) };
    if (!(await this.#moved.update(sight, timeoutMs))) return;
    const askedAt = this.endpoint(this.#asked ?? '') ?? parseAddress(this.#options.target.seeds[0]!);
    await this.#askAll(this.#adopt(this.#lines, askedAt), 'all', timeoutMs);
  }

  /** The only server may restart into cluster mode, or out of it, between two readings. */
  #changedMode(): boolean {
    if (this.#watches.size > 1 || this.sentinels !== null) return false;
    const [only] = this.#watches.values();
    const mode = only?.answer?.info.get('redis_mode') ?? only?.answer?.info.get('server_mode');
    return mode !== undefined && (mode === 'cluster') !== (this.#mode === 'cluster');
  }

  #errors(): AppError[] {
    return [...this.#watches.values()].flatMap((watch) => watch.error ?? []);
  }

  #nextAsked(): string | undefined {
    if (this.#mode === 'standalone') return undefined;
    const answering = [...this.#watches].filter(([, watch]) => watch.error === null).map(([id]) => id);
    return nextRoundRobin(answering, this.#asked);
  }

  /** Who is asked for its map in this tick: all at first, so that a single reading has everything. */
  #mapsInTurn(asked: string | undefined): ReadonlySet<string> | 'all' {
    const ids = [...this.#watches.keys()].toSorted();
    const isFirst = [...this.#watches.values()].every((watch) => watch.answer === null);
    const { mapLines } = this.#limits;
    if (isFirst || ids.length ** 2 <= mapLines) return 'all';
    const chosen = new Set(asked === undefined ? [] : [asked]);
    while (chosen.size * ids.length < mapLines) {
      this.#lastInTurn = nextRoundRobin(ids, this.#lastInTurn) ?? null;
      chosen.add(this.#lastInTurn!);
    }
    return chosen;
  }

  /**
   * Primaries first, their replicas when those have answered: a replica asked a moment earlier would seem to lag behind writes
   * that came in between. A primary that is late holds nobody up for long.
   */
  async #askAll(
    lines: readonly ClusterNodeLine[],
    maps: ReadonlySet<string> | 'all',
    timeoutMs: number,
  ): Promise<void> {
    const isCluster = this.#mode === 'cluster';
    const withMap = ({ id }: ClusterNodeLine): boolean => isCluster && (maps === 'all' || maps.has(id));
    const withUsers = this.#withUsers && this.#lines.length > 1;
    const isExported = this.#exportedNow();
    const { clock } = this.#options;
    const ask = (role: ClusterNodeLine['role']): Promise<Promise<void>[]> => {
      const some = lines.filter((line) => line.role === role && this.#watches.has(line.id));
      // A map takes longest to come and to be read.
      const asked = [...some.filter(withMap), ...some.filter((line) => !withMap(line) && !isExported(line.id))];
      return sendStaggeredRequests(asked, (line) =>
        this.#ask(line, { isCluster, withMap: withMap(line), withUsers }, timeoutMs),
      );
    };
    const primaries = Promise.all(await ask('primary'));
    const patience = { clock, timeoutMs: Math.min(timeoutMs, PRIMARY_HEAD_START_MS) };
    await withTimeout(primaries, patience).catch(discardAs('wait-ended'));
    await Promise.all([primaries, ...(await ask('replica'))]);
  }

  /** In a cluster a node is asked once a tick. So its figures are worked out now, while others still answer. */
  async #ask(line: ClusterNodeLine, question: NodePollRequest, timeoutMs: number): Promise<void> {
    const askedMs = this.#options.clock.now();
    const watch = this.#watches.get(line.id)!;
    await watch.ask(question, timeoutMs);
    if (!question.isCluster || watch.presence(askedMs) !== 'live') return;
    this.#memory.make(this.#memory.see(toObservedNode(line, watch, 'live', null, watch.lastSeenMs)));
  }

  /** Takes over what a Prometheus knows of a node, and says whether it did. A node in doubt is always asked itself. */
  #exportedNow(): (id: string) => boolean {
    const { exported } = this.#options;
    if (exported === undefined || this.#isExact || !this.usesExported) return () => false;
    const doubtful = new Set(
      this.#lines.filter(({ flags }) => flags.some((flag) => flag.startsWith('fail'))).map(({ id }) => id),
    );
    return (id) => {
      const watch = this.#watches.get(id);
      const found = exported.find(watch?.answer?.info.get('run_id') ?? '');
      if (watch === undefined || found === undefined || watch.error !== null || doubtful.has(id)) return false;
      watch.hearExported(found);
      return true;
    };
  }

  #isAnyLive(sinceMs: number): boolean {
    return [...this.#watches.values()].some((watch) => watch.presence(sinceMs) === 'live');
  }

  async #refreshMap(asked: string | undefined, startMs: number, leftMs: () => number): Promise<void> {
    const live = new Map([...this.#watches].filter(([, watch]) => watch.presence(startMs) === 'live'));
    const isStale = (map: ClusterMap, { connection }: RedisNodeWatch): boolean =>
      this.#moved.isStale(map, this.#watches, (one) => this.#endpointOf(one, connection.endpoint));
    const choice = { live, asked, lastAsked: this.#asked, lastLines: this.#lines, isStale, leftMs };
    if ([...live.values()].some(({ answer }) => answer?.map)) this.#slotMap = undefined; // the user was granted it meanwhile
    const chosen = await (this.#slotMap?.refresh(choice) ?? chooseClusterMap(choice));
    if (chosen === undefined) return;
    const met = this.#adopt(nodesInPreviousOrder(this.#lines, chosen.map), chosen.watch.connection.endpoint);
    if (met.length > 0) await this.#askAll(met, 'all', leftMs());
  }

  /** Outside a cluster each server names those it replicates from and to. Who is named for the first time is asked now. */
  async #refreshGroup(startMs: number, leftMs: () => number): Promise<void> {
    const wasRead = (id: string): boolean => this.#watches.get(id)?.answer != null;
    const askedAt = parseAddress(this.#options.target.seeds[0]!);
    const reported = this.sentinels?.reported() ?? null;
    let isComplete = false;
    for (let step = 0; step < MAX_STEPS && !isComplete; step += 1) {
      const lines = this.#group.next(this.#lines, freshInfoByNode(this.#watches, startMs), wasRead, reported);
      isComplete = this.#adopt(lines, askedAt).length === 0;
      if (isComplete && step < MAX_STEPS - 1)
        isComplete = this.#adopt(this.#group.withSeeds(lines), askedAt).length === 0;
      // All again: a replica has to be asked after its primary, or its lag is not known.
      if (!isComplete) await this.#askAll(this.#lines, 'all', Math.min(leftMs(), MEETING_MS));
    }
  }

  /** Opens and closes sockets as the map says. Returns the lines of those that are new. */
  #adopt(reported: readonly ClusterNodeLine[], askedAt: RedisEndpoint): ClusterNodeLine[] {
    const { settings, lifetime, clock } = this.#options;
    this.#asked = reported.find((line) => line.isMyself)?.id ?? this.#asked;
    const placeOf = (line: ClusterNodeLine) => this.#moved.endpointOf(line.id) ?? this.#endpointOf(line, askedAt);
    const isAsBefore = (line: ClusterNodeLine, index: number): boolean =>
      line.id === this.#lines[index]!.id && isJsonEqual(this.#places[index], placeOf(line));
    const hasNoNews = reported.length === this.#lines.length && reported.every(isAsBefore);
    const lines = hasNoNews ? reported : [...new Map(reported.map((line) => [line.id, line])).values()];
    this.#lines = lines;
    if (hasNoNews) return [];
    this.#places = lines.map(placeOf);
    const endpoints = new Map(lines.map(({ id }, index) => [id, this.#places[index] ?? null]));
    for (const [id, watch] of this.#watches) {
      const endpoint = endpoints.get(id);
      if (endpoint !== undefined && endpoint !== null && isSameEndpoint(endpoint, watch.connection.endpoint)) continue;
      this.#watches.delete(id);
      if (watch.answeredMs !== null) this.#lastSeen.set(id, watch.answeredMs);
      void watch.connection.close();
    }
    const met = lines.filter(({ id }) => endpoints.get(id) !== null && !this.#watches.has(id));
    for (const { id } of met)
      this.#watches.set(id, new RedisNodeWatch(openNodeConnection(endpoints.get(id)!, settings(), lifetime), clock));
    this.#memory.keepOnly(endpoints);
    return met;
  }

  #observe(startMs: number, maps: ClusterMaps): ObservedNode[] {
    const isCluster = this.#mode === 'cluster';
    const answers: RedisInfoByNode = isCluster ? new Map() : freshInfoByNode(this.#watches, startMs);
    const wordOfGroup = (line: ClusterNodeLine): PeerReachabilityReport | null =>
      this.sentinels?.wordOn(formatAddress(line)) ?? replicationPeerReport(line, this.#lines, answers);
    return this.#lines.map((reported) => {
      const watch = this.#watches.get(reported.id);
      const line = isCluster
        ? nodeAsSeenByPeers(withSelfReportedRole(reported, maps), maps, watch?.ownLine?.open)
        : reported;
      const own = watch?.presence(startMs) ?? 'down';
      const peers = own === 'live' ? null : isCluster ? peerReportOn(line.id, maps) : wordOfGroup(line);
      const node = toObservedNode(line, watch, own, peers, watch?.answeredMs ?? this.#lastSeen.get(line.id) ?? 0);
      const hasMoved = own === 'live' && watch && this.#moved.hasMoved(line.id, watch, maps, this.#endpointOf);
      return hasMoved ? { ...node, presence: own, hasMoved: true } : node;
    });
  }
}
