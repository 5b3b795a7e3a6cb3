// What a Redis Cluster (or a standalone server) is, as the console shows it. Nodes are known by node id, never by host.

import type { ErrorCode } from '../errors.ts';
import { memoiseByObject } from '../once-per.ts';
import { MAX_FAILOVER_LAG_BYTES, MAX_FAILOVER_LAG_MS } from '../readings/reading.ts';
import { REDIS_READINGS, type RedisFigure, type RedisFigures } from '../readings/redis.ts';
import type { SlotRange } from '../slots.ts';
import { isStillInTopology, type Health, type Disagreement, type MoveFenceMark, type TrafficReport } from './health.ts';
import type { SentinelGroup } from '../sentinel.ts';
import type { Wording } from '../text.ts';
import { rowsOfTable } from '../wire/table.ts';

export type RedisMode = 'cluster' | 'standalone';

export interface RedisSummary extends Disagreement, TrafficReport, MoveFenceMark {
  readonly mode: RedisMode;
  readonly health: Health;
  /** `cluster_state` as most nodes say it; a standalone server is `ok` while it serves. */
  readonly state: 'ok' | 'fail' | 'unknown';
  readonly currentEpoch: number;
  /** Nodes that answered with the same current epoch as the node the map was read from. */
  readonly agreeing: number;
  /** Nodes that answered with another one. A node that may not tell its epoch is in neither figure. */
  readonly disagreeing: number;
  readonly known: number;
  /** Slots that have an owner, whether or not it is up. */
  readonly slotsAssigned: number;
  /** Slots that are served, as far as is known: see `slotServingStatus`. */
  readonly slotsCovered: number;
  /** Primaries with slots: they elect. */
  readonly voters: number;
  /** Those of them that answer here, or that their peers hear. */
  readonly votersUp: number;
  readonly version: string;
  /** Nodes whose figures come from a Prometheus, and when the oldest of them was true. Absent: the console asks them all itself. */
  readonly exported?: { readonly nodes: number; readonly sinceMs: number };
  /** Absent: the profile does not lead through Sentinels. */
  readonly sentinel?: SentinelGroup;
  /** Users that differ among the nodes that serve or could take over. Absent: none was found. */
  readonly unevenUsers?: readonly AclUserMismatch[];
  /** A node has just refused clients, and the next readings tell whether that goes on. */
  readonly isUndecided?: true;
  /** A node has refused a client or evicted a key since a console last saw that stop. Two readings close together could miss that it goes on. */
  readonly hasFailureCounts?: true;
  /** A node has served clients just now. Two readings close together could fall between their bursts. */
  readonly isBusy?: true;
  /** Present if the user may not run CLUSTER NODES. Redirections name only the primaries. */
  readonly mapSource?: 'slots' | 'redirections';
  /** The address is a proxy's, which passes only commands on keys. */
  readonly isBehindProxy?: true;
  /** The node CLUSTER NODES was read from in this tick (it rotates). */
  readonly askedNode: string;
}

export interface AclUserMismatch {
  readonly user: string;
  readonly kind: 'missing' | 'disabled' | 'password' | 'rules';
  /** The id of a node that accepts the user. */
  readonly from: string;
  /** The ids of the nodes that may refuse the user. */
  readonly servers: readonly string[];
}

/** Of every node whose users were read. It includes the replicas that cannot take over, whose differences are no problem yet. */
export interface AclUsersOfNodes {
  readonly nodes: readonly string[];
  readonly differences: readonly AclUserMismatch[];
}

/** One way in which a node refuses its clients. */
export interface RedisClientRejection {
  /** The server's error code, known or not. `PAUSE` and `maxclients` stand for refusals that have no code. */
  readonly code: string;
  /**
   * `state`: it follows from INFO and the settings. `counters`: the server keeps counting it. `reply`: it was the answer to Marsad.
   * `script`: a script or module keeps answering with it while no write succeeds.
   */
  readonly evidence: 'state' | 'counters' | 'reply' | 'script';
  readonly commands?: readonly string[];
  readonly users?: readonly string[];
  /** Of NOPERM: the commands that one user lacks, and all its rules with those added. */
  readonly grant?: { readonly user: string; readonly commands: readonly string[]; readonly rules: string };
  /** Of NOREPLICAS. */
  readonly replicas?: { readonly good: number; readonly needed: number };
}

/**
 * `no-copy`: it has never finished a sync and is empty. `chained`: it follows another replica in a cluster. `outdated`: its link has been down
 * beyond the validity factor. `priority`: `replica-priority` is 0. `memory`: its `maxmemory` is less than its primary uses.
 */
export type ReplicaFault = 'no-copy' | 'chained' | 'outdated' | 'priority' | 'memory';

/** With fewer primaries, the others are no majority when one fails. */
export const MIN_PRIMARIES_FOR_FAILOVER = 3;

export interface OpenSlot {
  readonly slot: number;
  readonly kind: 'migrating' | 'importing';
  /** The node at the other end. */
  readonly peer: string;
}

/** What the others say of a node that the console does not read. */
export interface PeerReachabilityReport {
  /** How many of them have a link to it and wait for no answer. */
  readonly hearing: number;
  readonly asked: number;
}

/** The id of the server a profile leads to outside a cluster. Those it replicates with have their addresses as ids. */
export const STANDALONE_NODE_ID = 'standalone';

export interface RedisNode {
  readonly id: string;
  /** Where it is reached from here; shown, never used as identity. Port 0: the cluster has lost its address. */
  readonly host: string;
  readonly port: number;
  /** Its host as the other nodes know it. Absent: that is `host`. */
  readonly announcedHost?: string;
  readonly role: 'primary' | 'replica';
  /** Of a primary in the state of the fleet: the number of its shard, from 0. It stays while slots move. */
  readonly shardNumber?: number;
  /** Node id of the primary a replica follows. */
  readonly primary: string | null;
  /** `connected`: most other nodes have a link to it. */
  readonly linkState: 'connected' | 'disconnected';
  /** Flags of CLUSTER NODES without `myself`, `master`, `slave`, `noflags`: `fail`, `fail?`, `handshake`, `noaddr`, `nofailover`. */
  readonly flags: readonly string[];
  readonly configEpoch: number;
  readonly ranges: readonly SlotRange[];
  readonly open: readonly OpenSlot[];
  readonly health: Health;
  /**
   * Answered this tick, or late. `unread`: not to this console, while its peers hear from it, or nobody could be asked.
   * `down`: neither the console nor its peers hear from it. `gone`: seen before, and no longer part of the cluster.
   */
  readonly presence: 'live' | 'late' | 'unread' | 'down' | 'gone';
  /** Null while it is live, and where no other node could be asked. */
  readonly peers: PeerReachabilityReport | null;
  /** Since when it is live, or when it last was. 0: this console has never seen it. */
  readonly lastSeenMs: number;
  /** It went down and was not read live since, whatever its presence is now. */
  readonly isMissed?: true;
  /** Why the console cannot read it, in the driver's mapped words. */
  readonly trouble: Wording | null;
  readonly troubleCode: ErrorCode | null;
  /** While it loads its data, and refuses every request: how long that takes yet, as it reckons itself. Otherwise null. */
  readonly loadingMs: number | null;
  readonly version: string;
  /** Replica: `master_link_status`. Null for primaries, and where it may not be read. */
  readonly replicationLink: 'up' | 'down' | 'syncing' | null;
  readonly replicationId: string;
  /** Of a replica whose primary is down: at least so much of its replication stream would be lost if it took over. Absent: none was read. */
  readonly lacksBytes?: number;
  /** Of a primary that took over: at least so much of its predecessor's replication stream never reached it. Absent: no loss was read. */
  readonly lostBytes?: number;
  readonly maxMemoryPolicy: string;
  /** Absent: it was not found to refuse its clients. */
  readonly refusals?: readonly RedisClientRejection[];
  /** A slot migration has set its `min-replicas-to-write`, so that it rejects writes as a primary. */
  readonly isFenced?: true;
  /** Why this replica could not replace its primary, even with a working link. */
  readonly replicaFault?: ReplicaFault;
  /** Its primary has begun so many full syncs, and it has finished none. `isBufferLimit`: the primary counts clients that it cut off. */
  readonly syncLoop?: { readonly syncs: number; readonly isBufferLimit: boolean };
  /** It answers at `host:port`, and the cluster has another address of it. */
  readonly hasMoved?: true;
}

/** Nodes on one machine have the same. By a gateway all may be reached at one address, wherever they are. */
export function machineHostOfNode({ host, announcedHost }: Pick<RedisNode, 'host' | 'announcedHost'>): string {
  return announcedHost ?? host;
}

/** Column order of a figures row. */
export const REDIS_FIGURES = Object.keys(REDIS_READINGS) as readonly RedisFigure[];
/** `null`: no figure, and never a guess. */
export type FiguresRow = readonly (number | null)[];

const COLUMNS = new Map(REDIS_FIGURES.map((figure, column) => [figure, column]));
/** To fill a copy of it is many times as fast as to let an empty object grow. */
const NO_FIGURES = Object.fromEntries(REDIS_FIGURES.map((figure) => [figure, null])) as RedisFigures;

export function redisFigureColumnIndex(figure: RedisFigure): number {
  return COLUMNS.get(figure)!;
}

export function redisFigure(row: FiguresRow | undefined, figure: RedisFigure): number | null {
  return row?.[redisFigureColumnIndex(figure)] ?? null;
}

/** A row by the names of its figures. */
export function redisFiguresByName(row: FiguresRow | undefined): RedisFigures {
  const figures = { ...NO_FIGURES };
  for (let column = 0; column < REDIS_FIGURES.length; column += 1)
    figures[REDIS_FIGURES[column]!] = row?.[column] ?? null;
  return figures;
}

/** True during the handshake by which a cluster learns a node's own id. */
export function isInClusterHandshake({ flags }: Pick<RedisNode, 'flags'>): boolean {
  return flags.includes('handshake');
}

/** True if clients' keys are written there: a primary with slots, or one outside a cluster. */
export function isDataBearingPrimary({ id, role, ranges }: Pick<RedisNode, 'id' | 'role' | 'ranges'>): boolean {
  return role === 'primary' && (ranges.length > 0 || isNonClusterNodeId(id));
}

/** True for the ids of servers that belong to no cluster. */
export function isNonClusterNodeId(id: string): boolean {
  return id === STANDALONE_NODE_ID || id.includes(':');
}

/** Says whether the slots of a primary are served. `unknown`: it has just fallen silent, or nobody could be asked about it. */
export function slotServingStatus(primary: RedisNode): 'served' | 'unserved' | 'unknown' {
  switch (primary.presence) {
    case 'live':
      return primary.loadingMs === null ? 'served' : 'unserved';
    case 'unread':
      return primary.peers === null ? 'unknown' : 'served';
    case 'late':
      return 'unknown';
    case 'down':
    case 'gone':
      return 'unserved';
  }
}

/** It runs, and answers Marsad like every other client with an error such as BUSY. */
export function rejectsAllClients({ refusals }: RedisNode): boolean {
  return refusals?.some(({ evidence }) => evidence === 'reply') ?? false;
}

/** `excluded`: it is set to `cluster-replica-no-failover`, and never takes over by itself. `unknown`: the console cannot read how it stands. */
export type ReplicaFailoverBlocker = 'down' | 'excluded' | 'loading' | 'syncing' | 'link' | 'unknown' | ReplicaFault;

/** What keeps a replica from taking over; null: nothing. */
export function replicaFailoverBlocker({
  presence,
  flags,
  loadingMs,
  replicationLink,
  replicaFault,
}: Pick<
  RedisNode,
  'presence' | 'flags' | 'loadingMs' | 'replicationLink' | 'replicaFault'
>): ReplicaFailoverBlocker | null {
  if (presence === 'down' || presence === 'gone') return 'down';
  if (flags.includes('nofailover')) return 'excluded';
  if (presence !== 'live') return 'unknown';
  if (loadingMs !== null) return 'loading';
  if (replicationLink === null) return 'unknown';
  if (replicationLink === 'syncing') return 'syncing';
  return replicaFault ?? (replicationLink === 'up' ? null : 'link');
}

/** Says whether a replica could take over: `unknown` where the console cannot read that. */
export function replicaFailoverReadiness(replica: RedisNode): 'ready' | 'unready' | 'unknown' {
  const block = replicaFailoverBlocker(replica);
  return block === null ? 'ready' : block === 'unknown' ? block : 'unready';
}

/** True if it has what its primary has, whether or not it may take over. */
export function isReplicaLinkUp({ presence, loadingMs, replicationLink }: RedisNode): boolean {
  return presence === 'live' && loadingMs === null && replicationLink === 'up';
}

/** A replica this far behind would make clients wait too long if it took over. */
export function exceedsFailoverLag(row: FiguresRow | undefined): boolean {
  return (
    (redisFigure(row, 'lagBytes') ?? 0) > MAX_FAILOVER_LAG_BYTES || (lagLowerBoundMs(row) ?? 0) > MAX_FAILOVER_LAG_MS
  );
}

/** The lag, or else the least that it is. This can prove that a replica is behind, never that it is close. */
export function lagLowerBoundMs(row: FiguresRow | undefined): number | null {
  return redisFigure(row, 'lagMs') ?? redisFigure(row, 'leastLagMs');
}

/**
 * The replica to take over: one that is ready, then the one that lost least. While the primary is down no link is up and no lag is
 * known, so then a replica that answers is enough, or one that its peers hear; the runbook looks closer before it acts. One that may not take
 * over by itself comes last: a person can still choose it. One without a copy of the data is never a successor.
 */
export function bestFailoverReplica(
  replicas: readonly RedisNode[],
  figures: Readonly<Record<string, FiguresRow>>,
): RedisNode | undefined {
  const lag = ({ id }: RedisNode): number => redisFigure(figures[id], 'lagBytes') ?? Number.MAX_SAFE_INTEGER;
  const isLive = ({ presence }: RedisNode): number => Number(presence === 'live');
  const isReady = (replica: RedisNode): number => Number(replicaFailoverReadiness(replica) === 'ready');
  const isExcluded = (replica: RedisNode): number =>
    Number(replicaFailoverBlocker(replica) === 'excluded' || replica.replicaFault !== undefined);
  return replicas
    .filter(({ replicaFault }) => replicaFault !== 'no-copy')
    .filter(({ presence, loadingMs }) => (presence === 'live' && loadingMs === null) || presence === 'unread')
    .sort(
      (a, b) =>
        isReady(b) - isReady(a) ||
        isExcluded(a) - isExcluded(b) ||
        isLive(b) - isLive(a) ||
        lag(a) - lag(b) ||
        (a.lacksBytes ?? 0) - (b.lacksBytes ?? 0) ||
        (a.id < b.id ? -1 : 1),
    )[0];
}

/**
 * A primary with its replicas. In the state of the fleet they have numbers that stay; in a single reading they are counted in the order of
 * their first slots (primaries without slots last, then by id). Outside a cluster a primary and its replicas are one shard.
 */
export interface Shard {
  readonly index: number;
  readonly primary: RedisNode;
  readonly replicas: readonly RedisNode[];
}

/**
 * Those whose keys clients read and write. For some seconds after a failover by Sentinel the old primary calls itself one still: what it takes
 * then is thrown away, so it counts for nothing.
 */
export function shardsInUse({
  summary,
  nodes,
}: {
  readonly summary: Pick<RedisSummary, 'sentinel' | 'askedNode'>;
  readonly nodes: Readonly<Record<string, RedisNode>>;
}): readonly Shard[] {
  const shards = shardsOf(nodes).filter(({ primary }) => isDataBearingPrimary(primary));
  const led = shards.filter(({ primary }) => summary.sentinel !== undefined && primary.id === summary.askedNode);
  return led.length > 0 ? led : shards;
}

export const shardsOf = memoiseByObject((nodes: Readonly<Record<string, RedisNode>>): readonly Shard[] => {
  const numbered: RedisNode[] = [];
  const others: RedisNode[] = [];
  const replicas = new Map<string, RedisNode[]>();
  for (const node of rowsOfTable(nodes)) {
    const { role, primary, shardNumber } = node;
    if (role === 'replica' && primary !== null) {
      const siblings = replicas.get(primary);
      if (siblings === undefined) replicas.set(primary, [node]);
      else siblings.push(node);
    }
    if (role !== 'primary' || !isStillInTopology(node)) continue;
    // A number is a place: hundreds of shards need no sorting then.
    if (shardNumber === undefined || numbered[shardNumber] !== undefined) others.push(node);
    else numbered[shardNumber] = node;
  }
  return [...numbered.filter(Boolean), ...others.sort(byFirstSlot)].map((primary, place) => ({
    index: primary.shardNumber ?? place,
    primary,
    replicas: replicas.get(primary.id)?.sort(byPort) ?? [],
  }));
});

/** The replicas that get a shard's data through another replica, however long the chain is. They are not among its `replicas`. */
export function chainedReplicasOf(
  nodes: Readonly<Record<string, RedisNode>>,
  replicas: readonly RedisNode[],
): readonly RedisNode[] {
  const strays = nodesWithoutShard(nodes).filter(isStillInTopology);
  const below = (above: readonly RedisNode[]): readonly RedisNode[] => {
    const next = strays.filter(({ primary }) => above.some(({ id }) => id === primary));
    return next.length === 0 ? [] : [...next, ...below(next)];
  };
  return below(replicas);
}

/** Returns the nodes that no shard holds: they left the cluster, or follow nobody who is known. */
export function nodesWithoutShard(nodes: Readonly<Record<string, RedisNode>>): readonly RedisNode[] {
  const shards = shardsOf(nodes);
  if (shards.reduce((held, { replicas }) => held + 1 + replicas.length, 0) === rowsOfTable(nodes).length) return [];
  const held = new Set(shards.flatMap(({ primary, replicas }) => [primary, ...replicas]));
  return rowsOfTable(nodes)
    .filter((node) => !held.has(node))
    .sort(byPort);
}

function byFirstSlot(a: RedisNode, b: RedisNode): number {
  const firstSlot = (node: RedisNode): number => node.ranges[0]?.from ?? Number.MAX_SAFE_INTEGER;
  return firstSlot(a) - firstSlot(b) || (a.id < b.id ? -1 : 1);
}

function byPort(a: RedisNode, b: RedisNode): number {
  return a.port - b.port || (a.id < b.id ? -1 : 1);
}

/** Replicas under their primary, in the order of the slots; last those that follow nobody who is known. */
export function nodesInShardOrder(
  nodes: Readonly<Record<string, RedisNode>>,
): readonly { readonly node: RedisNode; readonly shard: number | null }[] {
  const placed: { readonly node: RedisNode; readonly shard: number | null }[] = [];
  for (const { index: shard, primary, replicas } of shardsOf(nodes)) {
    placed.push({ node: primary, shard });
    for (const node of replicas) placed.push({ node, shard });
  }
  return [...placed, ...nodesWithoutShard(nodes).map((node) => ({ node, shard: null }))];
}
