// Finds out whether one node serves its clients. It starts from the INFO of each tick, and asks further questions only where that gives a reason.
// It never sends a write, so it works on a read-only connection.

import { isCooldownOver, type Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RedisClientRejection } from '../../../../shared/model/redis.ts';
import { SERVER_DOWN_AFTER_MS } from '../../connect/server-watch.ts';
import { parseAclList } from '../acl/acl-user.ts';
import { hasMoveFence } from '../acl/fenced-users.ts';
import { type AclUsers } from '../acl/user-differences.ts';
import type { RedisBufferReply, RedisCommand } from '../redis-access.ts';
import type { NodeConnection } from '../wire/node-connection.ts';
import {
  closedConnectionsIn,
  LazyRedisInfo,
  numericInfoField,
  replyFields,
  type RedisInfo,
} from '../reading/parse-info.ts';
import {
  parseErrorStats,
  refusalsAndEvictionsIn,
  isMonitoringCommand,
  ClientRefusalCounter,
  parseRejectedCalls,
  type ErrorCounterSample,
} from './refusal-counter.ts';
import {
  hasPausedClient,
  isReplicaValidityExpired,
  predictClientRefusals,
  healthCheckConfigNames,
  type NodeSettings,
  hasPromotableReplica,
  isFailingOver,
} from './server-state.ts';
import { FENCE_SETTING, isFence } from '../slot-fence.ts';

const MIN_BUSY_OPS_PER_SECOND = 20;

export interface NodeServingStatus {
  readonly refusals: readonly RedisClientRejection[];
  /** Clients were refused just now, and the next readings tell whether that goes on. */
  readonly isUndecided: boolean;
  /** It has refused a client or evicted a key since it started. */
  readonly hasFailureCounts: boolean;
  /** By its own count over the last 1.6 s, it serves more commands than monitoring sends. */
  readonly isBusy: boolean;
  /** A cluster replica whose link has been down for longer than `cluster-replica-validity-factor` allows. */
  readonly isPastValidity: boolean;
  /** A slot migration has fenced it. */
  readonly isFenced: boolean;
  /** The server takes no snapshots, so a failed one was a copy for a replica and says nothing of now. */
  readonly isSavingOff: boolean;
  /** See `ClientRefusalCounter.deniedWork`. */
  readonly deniedWork: number | null;
  /** The setting `timeout`. Absent until connections have closed. */
  readonly idleTimeoutSeconds?: number;
  /** The setting `client-output-buffer-limit`, likewise. */
  readonly outputLimits?: string;
}

/** The server counts and logs every refusal, so a question that it has refused is not repeated for a long time. */
const REST_AFTER_REFUSAL_MS = 600_000;
/** CLIENT LIST is expensive on a server with many clients. */
const CLIENT_LIST_EVERY_MS = 5000;
/** Every manual failover pauses writes for a moment. */
const MIN_PAUSE_MS = 2500;
/** A console that starts closes so many itself. */
const OWN_CONNECTIONS = 2;
const ACL_LOG_ENTRIES = 20;
const ACL_LOG_MAX_AGE_SECONDS = 30;

export class NodeServingCheck {
  readonly #connection: NodeConnection;
  readonly #clock: Clock;
  readonly #counter = new ClientRefusalCounter();
  /** By the name of the question. */
  readonly #refusedAtMs = new Map<string, number>();
  #ownDenials = 0;
  #isDeniedByMove = false;
  #changes: number | null = null;
  #listedMs = -Infinity;
  /** How many clients were blocked when CLIENT LIST last showed that none of them was paused. */
  #blockedByChoice = 0;
  #pausedSinceMs: number | null = null;
  #closed: number | undefined;
  #closing: { readonly asOf: string; readonly settings: NodeSettings } = { asOf: '', settings: new Map() };

  constructor(connection: NodeConnection, clock: Clock) {
    this.#connection = connection;
    this.#clock = clock;
  }

  /** `clusterState` is null outside a cluster. */
  async read(info: RedisInfo, atMs: number, clusterState: string | null): Promise<NodeServingStatus> {
    const changes = numericInfoField(info, 'rdb_changes_since_last_save');
    const hasWritten = changes !== this.#changes;
    this.#changes = changes;
    const errors = parseErrorStats(info);
    const [settings, sample, isPaused, closing] = await Promise.all([
      this.#settings(healthCheckConfigNames(info, clusterState !== null)),
      this.#counter.needsSample(errors) ? this.#sample() : null,
      isFailingOver(info) || this.#isPaused(info, hasWritten),
      this.#closingSettings(info),
    ]);
    const [idleTimeoutSeconds, outputLimits] = [
      Number(closing.get('timeout')),
      closing.get('client-output-buffer-limit'),
    ];
    this.#counter.take(atMs, sample, hasWritten);
    this.#pausedSinceMs = isPaused ? (this.#pausedSinceMs ?? atMs) : null;
    const isLongPause = atMs - (this.#pausedSinceMs ?? atMs) >= MIN_PAUSE_MS;
    const byState = predictClientRefusals(info, settings, clusterState);
    if (isFailingOver(info) && (isLongPause || !hasPromotableReplica(info)))
      byState.push({ code: 'FAILOVER', evidence: 'state' });
    else if (isLongPause) byState.push({ code: 'PAUSE', evidence: 'state' });
    const counted = this.#counter.refusals().filter(({ code }) => !byState.some((known) => known.code === code));
    return {
      refusals: [...byState, ...(await this.#withUsers(await this.#withoutMoveFence(counted)))],
      isUndecided: byState.length === 0 && (this.#counter.isUndecided || isPaused),
      hasFailureCounts: refusalsAndEvictionsIn(info) > 0,
      isBusy: (numericInfoField(info, 'instantaneous_ops_per_sec') ?? 0) >= MIN_BUSY_OPS_PER_SECOND,
      isPastValidity: isReplicaValidityExpired(info, settings),
      isFenced: isFence(Number(settings.get(FENCE_SETTING))),
      deniedWork: this.#counter.deniedWork,
      ...(idleTimeoutSeconds > 0 && { idleTimeoutSeconds }),
      ...(outputLimits && { outputLimits }),
      isSavingOff: settings.get('save') === '',
    };
  }

  /** How many of these questions got NOPERM. The server counts them like the refusals of any client. */
  get ownDenials(): number {
    return this.#ownDenials;
  }

  /** Null where ACL LIST is refused. */
  async users(): Promise<AclUsers | null> {
    const [list] = await this.#ask('users', [['ACL', 'LIST']]);
    return Array.isArray(list) ? parseAclList(list.map(String)) : null;
  }

  /** The version, mode and role, which every user may read. Empty where HELLO is withheld. */
  async hello(): Promise<ReadonlyMap<string, string>> {
    return replyFields((await this.#ask('hello', [['HELLO']]))[0]);
  }

  /** The settings by which Redis closes connections. They are read once some close, and again only after a restart or CONFIG SET. */
  async #closingSettings(info: RedisInfo): Promise<NodeSettings> {
    const closed = closedConnectionsIn(info);
    this.#closed = Math.min(this.#closed ?? closed, closed);
    if (closed - this.#closed <= OWN_CONNECTIONS) return new Map();
    const asOf = `${info.get('run_id')} ${info.get('cmdstat_config|set')}`;
    if (asOf !== this.#closing.asOf)
      this.#closing = { asOf, settings: await this.#settings(['timeout', 'client-output-buffer-limit']) };
    return this.#closing.settings;
  }

  /** Redis 6.2 takes one name in each CONFIG GET. */
  async #settings(names: readonly string[]): Promise<NodeSettings> {
    const replies = await this.#ask(
      'settings',
      names.map((name) => ['CONFIG', 'GET', name]),
    );
    return new Map(replies.flatMap((reply) => [...replyFields(reply)]));
  }

  /** One round trip, so that the errors and the rejected calls are counted at the same moment. */
  async #sample(): Promise<ErrorCounterSample | null> {
    const sections = ['errorstats', 'commandstats', 'stats'].map((section) => ['INFO', section]);
    const replies = await this.#ask('counters', sections);
    if (replies.length === 0) return null;
    const info = new LazyRedisInfo(replies.join(''));
    return { errors: parseErrorStats(info), rejected: parseRejectedCalls(info) };
  }

  /** Valkey reports a pause in INFO. Redis shows it only by the clients that it holds up. */
  async #isPaused(info: RedisInfo, hasWritten: boolean): Promise<boolean> {
    if (info.get('role') !== 'master') return false;
    const pausedActions = info.get('paused_actions');
    if (pausedActions !== undefined) return pausedActions !== 'none';
    const blocked = numericInfoField(info, 'blocked_clients') ?? 0;
    if (hasWritten || blocked === 0) return false;
    if (blocked <= this.#blockedByChoice && !this.#isOver(this.#listedMs, CLIENT_LIST_EVERY_MS)) return false;
    this.#listedMs = this.#clock.now();
    const [list] = await this.#ask('clients', [['CLIENT', 'LIST']]);
    const isPaused = hasPausedClient(String(list));
    this.#blockedByChoice = isPaused ? 0 : blocked;
    return isPaused;
  }

  /** The fence of a move is meant to refuse. Once it is lifted, the counter still tells of its refusals for a while. */
  async #withoutMoveFence(refusals: readonly RedisClientRejection[]): Promise<readonly RedisClientRejection[]> {
    const others = refusals.filter(({ code }) => code !== 'NOPERM');
    if (others.length === refusals.length) this.#isDeniedByMove = false;
    else this.#isDeniedByMove ||= hasMoveFence((await this.users()) ?? new Map());
    return this.#isDeniedByMove ? others : refusals;
  }

  /** Adds who is refused, as ACL LOG tells it. A name that was refused only once may be a typing error, and is left out. */
  async #withUsers(refusals: readonly RedisClientRejection[]): Promise<readonly RedisClientRejection[]> {
    const isLogged = ({ code }: RedisClientRejection): boolean => code === 'WRONGPASS' || code === 'NOPERM';
    if (!refusals.some(isLogged)) return refusals;
    const [log] = await this.#ask('log', [['ACL', 'LOG', String(ACL_LOG_ENTRIES)]]);
    const entries = (Array.isArray(log) ? log.map(replyFields) : []).filter(
      (entry) => Number(entry.get('age-seconds')) <= ACL_LOG_MAX_AGE_SECONDS,
    );
    const entriesOf = ({ code }: RedisClientRejection) =>
      entries.filter((entry) =>
        entry.get('reason') === 'auth'
          ? code === 'WRONGPASS' && Number(entry.get('count')) > 1
          : code === 'NOPERM' && !isMonitoringCommand(entry.get('object') ?? ''),
      );
    const described = async (refusal: RedisClientRejection): Promise<RedisClientRejection> => {
      const own = entriesOf(refusal);
      const users = [...new Set(own.map((entry) => (entry.get('username') ?? '').slice(0, 64)))].toSorted();
      // Which keys or channels a user should reach cannot be told from single names.
      const lacksOnlyCommands = users.length === 1 && own.every((entry) => entry.get('reason') === 'command');
      const user = lacksOnlyCommands ? (await this.users())?.get(users[0]!) : undefined;
      if (user === undefined) return { ...refusal, users };
      const commands = [...new Set(own.map((entry) => entry.get('object')!))].toSorted();
      const rules = [user.rules, ...commands.map((command) => `+${command}`)].join(' ');
      return { ...refusal, users, grant: { user: user.name, commands, rules } };
    };
    return Promise.all(refusals.map(async (one) => (isLogged(one) ? described(one) : one)));
  }

  /** No replies where the server refuses the question. A broken connection throws. */
  async #ask(question: string, commands: readonly RedisCommand[]): Promise<RedisBufferReply[]> {
    if (commands.length === 0 || !this.#isOver(this.#refusedAtMs.get(question) ?? -Infinity, REST_AFTER_REFUSAL_MS))
      return [];
    const replies = await this.#connection.send(commands, { timeoutMs: SERVER_DOWN_AFTER_MS });
    const errors = replies.filter((reply) => reply instanceof AppError);
    this.#ownDenials += errors.filter(({ details }) => details?.['reply'] === 'NOPERM').length;
    const [error] = errors;
    if (error === undefined) return replies as RedisBufferReply[];
    if (!error.retryable) this.#refusedAtMs.set(question, this.#clock.now());
    return [];
  }

  #isOver(sinceMs: number, restMs: number): boolean {
    return isCooldownOver(sinceMs + restMs, restMs, this.#clock.now());
  }
}
