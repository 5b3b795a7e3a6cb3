// One socket to one Redis node: connects when first used, sends commands in one round trip, and reports failures as
// AppErrors. Here arguments go to the socket, so here it is decided whether they may: what changes a server is sent only
// with a permit. It never reconnects by itself and never queues: who polls decides when to try again.

import { TLSSocket } from 'node:tls';
import type { Redis } from 'ioredis';
import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import { commandNotSentError } from '../../connect/server-error.ts';
import { certificateValidityOf, type CertificateValidity } from '../../connect/tls-files.ts';
import { isHarmlessRead } from '../typed/harmless-reads.ts';
import { isCommandRefused, isRedisError, timeoutError, toRedisError } from '../errors.ts';
import {
  isKnownReadOnlyCommand,
  redisCommandName,
  parseCommandInfo,
  isReadOnlyCommand,
  type RedisCommandInfo,
} from '../guard.ts';
import { openRedisClient, type RedisClientSettings, abandonRedisClient } from './open-client.ts';
import { needsOwnTrafficMarker, OWN_TRAFFIC_MARKER_COMMAND, createOwnTrafficMarker } from './work-mark.ts';
import type { RedisBufferReply, RedisCommand, RedisEndpoint } from '../redis-access.ts';
import { appError } from '../../../kit/app-error.ts';
import { behindProxyError, closedByProxyError, type RedisProxies } from '../proxies.ts';
import { isError } from '../../../../shared/errors/kinds.ts';
import { createWithheldCheck, isWithheldByProxy, type WithholdableRedisCommand } from '../withheld.ts';

/** What keeps a connection from changing a server when it must not. */
export interface WriteGuard {
  /** Asked in the moment something that may change a server is about to be sent. Throws an AppError where it may not. */
  permit(): void;
  /** Asked on every new socket, once it has its name and before anything is sent on it. */
  confirm?(): Promise<void>;
  /** The connection with this CLIENT ID has sent a change and got no reply. */
  onUnanswered?(clientId: string): void;
}

/** What every connection of one access shares. */
export interface NodeConnectionSettings extends RedisClientSettings {
  readonly clock: Clock;
  readonly safety: WriteGuard;
  /** Raises every shorter timeout to this. */
  readonly minTimeoutMs?: number;
  readonly proxies?: RedisProxies;
}

export interface SendCommandsOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Takes the place of `toRedisError` for error replies. */
  readonly toError?: ((reply: Error) => AppError) | undefined;
}

export interface NodeConnection {
  readonly endpoint: RedisEndpoint;
  /** Opens the socket ahead of the first command. */
  connect(options: SendCommandsOptions): Promise<void>;
  /** All commands in one round trip. Replies of the server that are errors come back in place; a broken connection throws. */
  send(commands: readonly RedisCommand[], options: SendCommandsOptions): Promise<(RedisBufferReply | AppError)[]>;
  /** Whether the server offers this command to nobody. A broken connection throws. */
  withholds(command: WithholdableRedisCommand, options: SendCommandsOptions): Promise<boolean>;
  /** The server showed it when this connection was last opened. Null without TLS. */
  certificate(): CertificateValidity | null;
  /** Closes the socket; the next `send` opens another. Commands under way fail. */
  drop(): void;
  /** Closes for good. */
  close(): Promise<void>;
}

interface Sending extends Pick<SendCommandsOptions, 'toError'> {
  /** The caller has its error, so nothing may be sent for it once the socket opens. */
  isGivenUp: boolean;
  /** The CLIENT ID of the socket, once a change has been sent on it. */
  changeOn?: unknown;
}

/** What servers call a connection that no run owns. Leases and runs have names of another form (main/runbooks/lease/redis-lease-names.ts). */
const WATCHING = 'marsad';

export function openNodeConnection(
  endpoint: RedisEndpoint,
  settings: NodeConnectionSettings,
  lifetime: Lifetime,
): NodeConnection {
  const { clock, safety, minTimeoutMs = 0 } = settings;
  const isProxy = (): boolean => settings.proxies?.has(endpoint) ?? false;
  let opening: Promise<Redis> | undefined;
  let naming: Promise<unknown> | undefined;
  let client: Redis | undefined;
  let clientId: unknown;
  let isClosed = false;
  let certificate: CertificateValidity | null = null;
  /** What this server says of commands that were asked after; forgotten with the socket, for it may be another version then. */
  let infos = new Map<string, Promise<RedisCommandInfo | undefined>>();
  let withheldCheck: ReturnType<typeof createWithheldCheck> | undefined;

  /** A server at `maxclients` says so once and hangs up. Whichever command comes first takes that for its reply. */
  let turnedAway: Error | null = null;

  function noteTurnedAway(error: unknown): void {
    if (error instanceof Error && isRedisError(error, 'too-many-clients')) turnedAway = error;
  }

  const markWork = createOwnTrafficMarker(async () => client?.call(OWN_TRAFFIC_MARKER_COMMAND));

  async function open(): Promise<Redis> {
    if (isProxy() && settings.database) throw behindProxyError(endpoint, ['SELECT']);
    const { redis, ready } = openRedisClient(endpoint, { ...settings, isProxy: isProxy() });
    client = redis;
    turnedAway = null;
    redis.on('error', noteTurnedAway);
    redis.once('close', () => {
      if (client === redis) forget();
    });
    try {
      await ready;
      certificate = redis.stream instanceof TLSSocket ? certificateValidityOf(redis.stream.getPeerCertificate()) : null;
      if (isProxy()) return redis;
      if (settings.name === undefined) nameWithFirstCommands(redis);
      const id = safety.onUnanswered && redis.call('CLIENT', 'ID').catch(noteTurnedAway);
      [clientId] = await Promise.all([id, safety.confirm?.()]);
      return redis;
    } catch (error) {
      redis.disconnect();
      if (client === redis) forget();
      throw error;
    }
  }

  /**
   * A second write to a server that has hung up fails the socket before the server's reason is read. So the name and the commands that wait for
   * the socket go out in one write, and later commands wait for the reply. A user who may not name a connection may read all the same.
   */
  function nameWithFirstCommands(redis: Redis): void {
    const { stream } = redis;
    stream.cork();
    setImmediate(() => stream.uncork());
    naming = redis.call('CLIENT', 'SETNAME', WATCHING).catch(noteTurnedAway);
  }

  function forget(): void {
    naming = undefined;
    client = undefined;
    opening = undefined;
    infos = new Map();
    withheldCheck = undefined;
  }

  function drop(): void {
    const dropped = client;
    forget();
    if (dropped) abandonRedisClient(dropped);
  }

  async function opened(): Promise<Redis> {
    if (isClosed) throw appError('cancelled', 'redis.connection-redis-closed');
    const [redis] = await Promise.all([(opening ??= open()), naming]);
    return redis;
  }

  async function send(commands: readonly RedisCommand[], options: SendCommandsOptions) {
    const sending: Sending = { isGivenUp: false, toError: options.toError };
    try {
      return await inTime((isProxy() ? exchangeWithProxy : exchange)(commands, sending), options);
    } catch (error) {
      sending.isGivenUp = true;
      if (typeof sending.changeOn === 'number') safety.onUnanswered?.(String(sending.changeOn));
      throw error;
    }
  }

  /** A command that the proxy does not pass gets an error in its place. PING is always sent, so that a silent proxy is noticed. */
  async function exchangeWithProxy(commands: readonly RedisCommand[], sending: Sending): ReturnType<typeof exchange> {
    const isChange = (command: RedisCommand): boolean => !isKnownReadOnlyCommand(command) && !isHarmlessRead(command);
    const isPassed = await Promise.all(commands.map((command) => isChange(command) || passes(command)));
    const passed = commands.filter((_, index) => isPassed[index]);
    const [, ...replies] = await exchange([['PING'], ...passed], sending).catch((error: unknown) => {
      const changes = passed.filter(isChange);
      const isClosed = changes.length > 0 && isError(toRedisError(error, endpoint), 'connect.closed');
      throw isClosed ? closedByProxyError(endpoint, changes) : error;
    });
    return commands.map((command, index) => (isPassed[index] ? replies.shift()! : behindProxyError(endpoint, command)));
  }

  function passes(command: RedisCommand): Promise<boolean> {
    return settings.proxies!.passes(endpoint, settings, command);
  }

  async function exchange(
    commands: readonly RedisCommand[],
    sending: Sending,
  ): Promise<(RedisBufferReply | AppError)[]> {
    const redis = await opened();
    if (sending.isGivenUp) return [];
    const refusal = refusalOf(commands);
    if (refusal !== null) await requireReading(redis, commands, refusal);
    else if (!commands.every(isKnownReadOnlyCommand)) sending.changeOn = clientId;
    if (commands.some(needsOwnTrafficMarker) && !isProxy()) markWork();
    // No pause between the permit and the socket.
    const pipeline = redis.pipeline();
    // The client turns replies to some commands in small letters into objects, so names go out in capitals.
    for (const [name, ...parameters] of commands) pipeline.callBuffer(String(name).toUpperCase(), parameters);
    const replies = (await pipeline.exec()) ?? [];
    return replies.map(([error, reply]) => {
      if (error === null) return reply as RedisBufferReply;
      noteTurnedAway(error);
      // Only words of the server are an answer; anything else means that the connection broke.
      if (error.name !== 'ReplyError') throw error;
      return sending.toError?.(error) ?? toRedisError(error, endpoint);
    });
  }

  /** Why nothing that changes a server may be sent now; null where it may, or where all of these are known to read. */
  function refusalOf(commands: readonly RedisCommand[]): AppError | null {
    if (commands.every(isKnownReadOnlyCommand)) return null;
    try {
      safety.permit();
      return null;
    } catch (error) {
      return error as AppError;
    }
  }

  async function requireReading(redis: Redis, commands: readonly RedisCommand[], refusal: AppError): Promise<void> {
    for (const command of commands) {
      if (isKnownReadOnlyCommand(command)) continue;
      const info = await infoOf(redis, String(command[0]).toLowerCase());
      // A user who may only read often may not run COMMAND.
      if (info === undefined ? isHarmlessRead(command) : isReadOnlyCommand(command, info)) continue;
      throw commandNotSentError(redisCommandName(command), refusal);
    }
  }

  function infoOf(redis: Redis, name: string): Promise<RedisCommandInfo | undefined> {
    const known = infos;
    const info = known.get(name) ?? readInfo(redis, name);
    known.set(name, info);
    info.catch(discardAs('reported', () => known.delete(name))); // its callers get the error
    return info;
  }

  async function readInfo(redis: Redis, name: string): Promise<RedisCommandInfo | undefined> {
    if (isProxy() && !(await passes(['COMMAND', 'INFO', name]))) return undefined;
    const reply = (await redis.callBuffer('COMMAND', 'INFO', name).catch((error: unknown) => {
      if (!isCommandRefused(error)) throw error;
    })) as RedisBufferReply | undefined;
    return parseCommandInfo(Array.isArray(reply) ? reply[0] : undefined);
  }

  /** Its calls need no permit, because none of them can succeed in changing a server. */
  async function withholds(command: WithholdableRedisCommand): Promise<boolean> {
    if (isProxy()) return isWithheldByProxy(command);
    const redis = await opened();
    withheldCheck ??= createWithheldCheck({
      infoOf: (name) => infoOf(redis, name),
      call: ([name, ...parameters]) =>
        redis.callBuffer(String(name), parameters).catch((error: Error) => {
          if (error.name !== 'ReplyError') throw error;
          return error;
        }),
    });
    return withheldCheck(command);
  }

  async function inTime<T>(exchanged: Promise<T>, { timeoutMs: askedMs, signal }: SendCommandsOptions): Promise<T> {
    const timeoutMs = Math.max(askedMs, minTimeoutMs);
    try {
      return await withTimeout(exchanged, { clock, timeoutMs, signal, late: () => timeoutError(endpoint, timeoutMs) });
    } catch (error) {
      throw toRedisError(
        error instanceof AppError && error.code === 'cancelled' ? error : (turnedAway ?? error),
        endpoint,
      );
    }
  }

  const forgetOwner = lifetime.add(() => {
    isClosed = true;
    drop();
  });
  return {
    endpoint,
    connect: async (options) => void (await inTime(opened(), options)),
    send: async (commands, options) => (commands.length === 0 ? [] : send(commands, options)),
    withholds: (command, options) => inTime(withholds(command), options),
    drop,
    close: forgetOwner,
    certificate: () => certificate,
  };
}
