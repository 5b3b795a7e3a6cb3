// What the rest of the engine may ask of Redis. Reading goes through `read`, acting through `command`;
// nodes are named by node id (a standalone server by `standalone`). An access only reads, but for the one a run gets.

import type { Clock } from '../../../shared/clock.ts';
import type { ConnectionOptions } from 'node:tls';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { AclUsersOfNodes, FiguresRow, RedisNode, RedisSummary } from '../../../shared/model/redis.ts';
import type { SentinelGroup } from '../../../shared/sentinel.ts';
import type { LoginSource } from '../connect/sign-in/credentials.ts';
import type { Tunnel } from '../connect/tunnel.ts';
import type { ProbeEndpoint } from '../connect/endpoint.ts';
import type { RedisServerView } from './health/server-view.ts';
import type { PackedKeyNames } from './keys/key-names.ts';
import type { ScanPage } from './keys/scan-pages.ts';
import type { FlatRespReply } from './wire/resp.ts';
import type { WithholdableRedisCommand } from './withheld.ts';
import type { Hint } from '../connect/traffic/traffic-watch.ts';
import type { DataTally } from '../connect/traffic/data-tally.ts';

/** One tick's truth. Pure data; `main/fleet` joins it into the snapshot. */
export interface RedisReading {
  readonly summary: RedisSummary;
  readonly nodes: Readonly<Record<string, RedisNode>>;
  readonly figures: Readonly<Record<string, FiguresRow>>;
  /**
   * CLUSTER NODES of each node that gave its map, by node id. Only of those that were asked after this reading was wanted: it may have
   * been under way for somebody else.
   */
  readonly views: Readonly<Record<string, readonly RedisNodeView[]>>;
  /** Of nodes that do not answer, and did so before to this connection: how many keys each had then. */
  readonly lastKeys?: Readonly<Record<string, number>>;
  readonly hints?: readonly Hint[];
  readonly tallies?: readonly DataTally[];
  readonly users?: AclUsersOfNodes;
  /** How far the clock of each node that has just told its time is ahead of this machine's. */
  readonly clocksAheadMs?: Readonly<Record<string, number>>;
}

/** Name and arguments. */
export type RedisCommand = readonly (string | Buffer)[];

/** A reply as text (`string`), or as bytes where asked with `commandBuffer`. */
export type RedisReply = string | number | null | RedisReply[];
export type RedisBufferReply = Buffer | number | null | RedisBufferReply[];

export interface RedisEndpoint {
  readonly host: string;
  readonly port: number;
}

/** What a raw socket needs (the replication stream is read on one). */
export interface RedisSocketOptions extends RedisEndpoint, LoginSource {
  readonly tls: ConnectionOptions | null;
  /** What the server is to call the connection. */
  readonly connectionName: string | null;
  /** Selected right after the login. Absent: 0. */
  readonly database?: number;
  /** Null: the server is reached from here. */
  readonly tunnel: Tunnel | null;
}

/** A raw socket to one node, for very many commands. */
export interface RedisPipelineSocket<Reply> {
  /** Sends whole commands in one go; resolves with their `count` replies. Rejects when the connection breaks or is silent for long. */
  exchange(bytes: Buffer, count: number): Promise<readonly Reply[]>;
  /** One command whose bytes come piece by piece, at the pace the server takes them. Nothing else may be sent meanwhile. */
  exchangeParts(parts: AsyncIterable<Buffer>): Promise<Reply>;
  close(): void;
  readonly closed: Promise<void>;
}

/** The one of a run. */
export type RedisCommandPipe = RedisPipelineSocket<FlatRespReply>;
export interface RedisPipeOptions {
  /** A server that owes an answer for so long is given up. Default: a minute. */
  readonly silenceMs?: number;
}

/** What a server says of one key. */
export interface KeyMetadata {
  /** MEMORY USAGE, which looks at five elements of a collection. */
  readonly bytes: number;
  /** As TYPE names it; null: it was not asked, nor was the expiry. */
  readonly type: string | null;
  /** Until it expires; null: it never does. */
  readonly ttlMs: number | null;
}

/** A raw socket that can only ask about keys. All of it rejects when the server refuses, the connection breaks, or it is silent for long. */
export interface KeyScanPipe {
  /** How many keys the node has. */
  size(): Promise<number>;
  /** The pages of SCAN from that cursor on. */
  pages(from: string, count: number): AsyncIterable<ScanPage>;
  /** How many keys these slots have. */
  countsOf(slots: readonly number[]): Promise<readonly number[]>;
  /** The names in each slot, at most so many of them. */
  namesIn(slots: readonly SlotKeyCount[]): Promise<readonly PackedKeyNames[]>;
  /** In the order of the names; null for a key that is gone. Of all of them the size, of each `every`th the type and the expiry, too. */
  factsOf(names: readonly PackedKeyNames[], every?: number): Promise<readonly (KeyMetadata | null)[]>;
  /** The same for a server that withholds MEMORY USAGE: the type and the expiry of every key, and 0 as its size. */
  unsizedFactsOf(names: readonly PackedKeyNames[]): Promise<readonly (KeyMetadata | null)[]>;
  /** MEMORY USAGE alone. `isExact`: of up to 10,000 elements of a collection instead of five. */
  sizesOf(names: readonly PackedKeyNames[], isExact: boolean): Promise<readonly (number | null)[]>;
  /** How often they are used, where an LFU policy counts: up to 255, ever slower. A replica counts only what it is told to write. */
  frequenciesOf(names: readonly PackedKeyNames[]): Promise<readonly (number | null)[]>;
  /** How long ago each `every`th was read or written, in ms, where no LFU policy counts instead. Only a primary knows of reads. */
  idleTimesOf(names: readonly PackedKeyNames[], every?: number): Promise<readonly (number | null)[]>;
  close(): void;
}

export interface SlotKeyCount {
  readonly slot: number;
  readonly count: number;
}

/** `missed`: somebody looked for a key that is not there. */
export type KeyspaceEvent = 'missed' | 'evicted' | 'expired';

export type OnKeyspaceEvent = (event: KeyspaceEvent, key: Buffer, database: number) => void;

export interface KeyspaceSubscription {
  /** False: the connection broke, or the server ended it because it was not heard out fast enough. */
  readonly isOpen: boolean;
  close(): void;
}

/** One line of MONITOR. `client` is the address, also for a command that a script of that client runs. */
export interface MonitoredCommand {
  /** By the server's clock. */
  readonly atMs: number;
  readonly database: number;
  readonly client: string;
  /** In lower case. */
  readonly name: string;
  readonly args: readonly Buffer[];
}

export interface ListeningOptions {
  readonly durationMs: number;
  readonly maxBytes: number;
  readonly signal: AbortSignal;
  /** With it the server, too, is told when to end, if it lets this user. Called just before the listening begins. */
  onReady?(connection: { readonly clientId: string | null; readonly endsOnServer: boolean }): Promise<void>;
  onBytes?(total: number): void;
}

/** `full`: at `maxBytes`. `closed`: by the server or the network. */
export type ListeningEnd = 'time' | 'full' | 'closed';

export interface MonitorOptions extends ListeningOptions {
  onCommand(command: MonitoredCommand): void;
}

/** `start`: the first few kilobytes of a message of `bytes`. */
export type ChannelMessage = Readonly<{ channel: Buffer; start: Buffer; bytes: number }>;

export interface SubscribeOptions extends ListeningOptions {
  readonly command: 'SUBSCRIBE' | 'PSUBSCRIBE' | 'SSUBSCRIBE';
  readonly channel: Buffer;
  onMessage(message: ChannelMessage): void;
}

export interface RedisCommandOptions {
  readonly signal?: AbortSignal;
  /** Default 5000. */
  readonly timeoutMs?: number;
  /** The caller compares nothing with an earlier reply or reading. Within a plan, such callers share one. */
  readonly mayShare?: boolean;
}

/**
 * What a server is called that is in no cluster yet: by its address, as the nodes of the cluster would reach it. Stands for a node id in
 * every call, with the profile's sign-in, address map and tunnel, and under the same guard.
 */
export function unjoinedNodeId(address: string): string {
  return `${OUTSIDE}${address}`;
}

/** The address in such a name; undefined for a node id. */
export function unjoinedNodeAddress(nodeId: string): string | undefined {
  return nodeId.startsWith(OUTSIDE) ? nodeId.slice(OUTSIDE.length) : undefined;
}

/** Neither a node id nor a host holds this character. */
const OUTSIDE = '@';

/** A Sentinel, by where it is reached from here. Stands for a node id, too, with the sign-in for Sentinels. */
export function sentinelNodeId(address: string): string {
  return `${SENTINEL}${address}`;
}

/** The address in such a name; undefined for any other id. */
export function sentinelAddressFromId(nodeId: string): string | undefined {
  return nodeId.startsWith(SENTINEL) ? nodeId.slice(SENTINEL.length) : undefined;
}

const SENTINEL = 'sentinel@';

export interface RedisAccess {
  /**
   * Reads the whole cluster: INFO, CLUSTER INFO and CLUSTER NODES of every node, one pipelined round trip each (of very many
   * nodes, some give their map in each tick). A node that is late or down is reported so, never waited for beyond `timeoutMs`.
   * Throws AppError only when no node at all could be read. `isExact`: figures of a Prometheus do not do, because something is decided by them.
   * `maxAgeMs`: an exact reading that began so recently is returned again. Throws `blocked` where the connection leads to rival
   * primaries, unless the caller `allowsSplit`.
   */
  read(
    options?: RedisCommandOptions & {
      readonly isExact?: boolean;
      readonly maxAgeMs?: number;
      readonly allowsSplit?: boolean;
    },
  ): Promise<RedisReading>;
  /** Dates backups and saved writes. It is this machine's clock, unless the readings show that one to be off from all nodes. */
  readonly clock: Clock;
  /** Asks the server at each address for its own view, on new connections. A server that does not answer has a view that says why. */
  serverViews(addresses: readonly string[]): Promise<readonly RedisServerView[]>;
  /** What each Sentinel thinks now, whether or not its servers can be read. Throws `unsupported` where the profile names none. */
  sentinels(options?: RedisCommandOptions): Promise<SentinelGroup>;
  /** What the node says its view of the cluster is, now: CLUSTER NODES of that one node, parsed. */
  viewOf(nodeId: string, options?: RedisCommandOptions): Promise<readonly RedisNodeView[]>;
  command(nodeId: string, argv: RedisCommand, options?: RedisCommandOptions): Promise<RedisReply>;
  commandBuffer(nodeId: string, argv: RedisCommand, options?: RedisCommandOptions): Promise<RedisBufferReply>;
  /** Many commands on one node in one round trip; errors come back in place. */
  pipeline(
    nodeId: string,
    commands: readonly RedisCommand[],
    options?: RedisCommandOptions,
  ): Promise<(RedisBufferReply | Error)[]>;
  /** As the last reading has found it. */
  isBehindProxy(): boolean;
  /**
   * Those of the commands that a node offers to nobody; without `nodeId`, those that no live node offers. Each connection asks once. A node
   * that does not answer withholds nothing, so this never throws.
   */
  withheld<Command extends WithholdableRedisCommand>(
    commands: readonly Command[],
    nodeId?: string,
  ): Promise<readonly Command[]>;
  endpoint(nodeId: string): RedisEndpoint;
  /** For security probes. It holds no login. */
  probeEndpoint(nodeId: string): ProbeEndpoint;
  /** For looking at very many keys of one node. Rejects where a replica may not be read. */
  openKeyPipe(nodeId: string, role: RedisNode['role'], options?: RedisPipeOptions): Promise<KeyScanPipe>;
  /** Keyspace notifications of all databases, as far as `notify-keyspace-events` enables them. */
  openKeyEvents(nodeId: string, onEvent: OnKeyspaceEvent): Promise<KeyspaceSubscription>;
  /** Resolves when the time is over, or that many bytes were read. The server is slower meanwhile. */
  monitor(nodeId: string, options: MonitorOptions): Promise<ListeningEnd>;
  subscribe(nodeId: string, options: SubscribeOptions): Promise<ListeningEnd>;
  /** Only for runs: a raw socket passes no guard. Throws `denied` otherwise. */
  socketOptions(nodeId: string): RedisSocketOptions;
  /** Only for runs: a connection of its own for very many commands. Throws `denied` otherwise. */
  openPipe(nodeId: string, options?: RedisPipeOptions): Promise<RedisCommandPipe>;
  /** For whoever writes on a raw socket, before each write. Throws where nothing that changes a server may be sent now. */
  assertMayWrite(): void;
  /**
   * The same access in another database; every access starts in database 0, whatever the profile names. Its commands and pipes use
   * connections that select the database once and fail to open if the server refuses, so nothing can land in another one. Use this
   * instead of sending SELECT: the commands after a refused SELECT would run in the previous database.
   */
  inDatabase(database: number): RedisAccess;
  /** Only for runs: the same access, signed in as another user who has the same password. */
  asUser(username: string): RedisAccess;
  /** The same servers on connections of a run's own. */
  forRun(options: RedisRunOptions): RedisAccess;
  /** For one plan, which only reads. It asks on the session's connections, while those of a run open in the background. */
  forPlanning(): RedisAccess;
  /** Where leases live. */
  readonly leases: RedisLeases;
}

export interface RedisRunOptions {
  /** Ends what is opened. */
  readonly lifetime: Lifetime;
  /** What the servers call each connection: whoever takes the run's lease over finds them by it, and ends them. */
  readonly connectionName: string | null;
  /** Takes the place of the profile's user. */
  readonly username?: string;
  /** Asked in the moment something that changes a server is about to be sent. Throws an AppError where it may not. */
  permit(): void;
  /** Asked on every new connection, once it has its name: rejects where the run's lease is not held. */
  confirm(): Promise<void>;
  /** The run has closed one of its own connections with CLIENT KILL, which its lease must not take for a take-over. */
  onOwnKill?(): void;
}

/** Leases are named connections: nothing of them stands in the keyspace, and they end with their process. */
export interface RedisLeases {
  /** Every node of the cluster's map, lost ones too, sorted. Throws when no node could be read. */
  nodeIds(): Promise<readonly string[]>;
  /**
   * Those of them that may keep a lease. With Sentinels it is they, because a failover closes every connection to the servers themselves.
   */
  voterIds(): Promise<readonly string[]>;
  /** Opens a connection that can do nothing but hold a lease. `onClosed` is called once, whoever closed it. */
  open(nodeId: string, options: LeaseConnectionOptions): Promise<LeaseConnection>;
  /** Who is connected to that node, and under which name. */
  clients(nodeId: string, options?: RedisCommandOptions): Promise<readonly NamedClient[]>;
}

export interface LeaseConnectionOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  onClosed(): void;
}

export interface LeaseConnection {
  /** Gives the connection this name, then tells who else has one. */
  claim(name: string, timeoutMs: number): Promise<LeaseClaimReply>;
  /** Resolves when the server has heard it, which is also a sign of life. Without a name it is no lease any more. */
  rename(name: string, timeoutMs: number): Promise<void>;
  /** Ends another client's connection: nothing it has not sent yet arrives any more. */
  kill(clientId: string, timeoutMs: number): Promise<void>;
  close(): void;
}

export interface LeaseClaimReply {
  readonly others: readonly NamedClient[];
  /** The server's clock. */
  readonly timeMicros: bigint;
}

/** A client that gave itself a name, as CLIENT LIST tells it. */
export interface NamedClient {
  readonly id: string;
  readonly name: string;
  /** Since the server last heard from it, by the server's own clock. */
  readonly idleMs: number;
}

/** One line of CLUSTER NODES. */
export interface RedisNodeView {
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /** Of the cluster bus, by which nodes talk to each other; 0 where it is not told. */
  readonly busPort: number;
  readonly isMyself: boolean;
  readonly role: 'primary' | 'replica';
  readonly primary: string | null;
  readonly flags: readonly string[];
  readonly linkState: 'connected' | 'disconnected';
  readonly configEpoch: number;
  readonly ranges: RedisNode['ranges'];
  readonly open: RedisNode['open'];
}
