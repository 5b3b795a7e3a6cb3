// What ioredis and Redis say when something fails, as AppErrors that name the node and what to do.
// Never passes on what was sent: ioredis hangs the command with its arguments on the error, AUTH included.

import { formatAddress } from '../../shared/address.ts';
import { AppError, type ErrorCode } from '../../shared/errors.ts';
import { serverError, noResponseError, classifyConnectionError } from '../connect/server-error.ts';
import type { RedisEndpoint } from './redis-access.ts';
import type { Wording } from '../../shared/text.ts';
import { appError, errorPart, type ErrorKey } from '../kit/app-error.ts';

/** What a server answers, and the words that say what it means. The first match counts. */
const REPLIES: readonly (readonly [RegExp, ErrorKey, ErrorCode, retryable?: boolean])[] = [
  [/^WRONGPASS|invalid password|invalid username-password/i, 'redis.wrongPassword', 'denied'],
  [/^NOAUTH/, 'redis.noPassword', 'denied'],
  [/^DENIED/, 'redis.protected', 'denied'],
  [/^LOADING/, 'redis.loading', 'unreachable'],
  [/^MASTERDOWN/, 'redis.primaryLost', 'unreachable'],
  [/^CLUSTERDOWN/, 'redis.clusterDown', 'unreachable'],
  [/^(MOVED|ASK) /, 'redis.moved', 'conflict'],
  [/^TRYAGAIN/, 'redis.migrating', 'conflict'],
  [/^READONLY/, 'redis.replica', 'conflict'],
  [/^OOM/, 'redis.full', 'limited'],
  [/^MISCONF/, 'redis.notSaved', 'limited'],
  [/^NOREPLICAS/, 'redis.fewReplicas', 'blocked'],
  [/^BUSY /, 'redis.script', 'timeout'],
  [/^BUSYKEY/, 'redis.keyExists', 'conflict'],
  [/max number of clients/i, 'redis.clients', 'limited', true],
  [/cluster support disabled/i, 'redis.noCluster', 'unsupported'],
  [/^Unknown RESP type/, 'redis.notRedis', 'unreachable'],
  [/^ERR unknown (sub)?command/i, 'redis.unknownCommand', 'unsupported'],
];

/**
 * Any failure of a node as an AppError. An AppError passes unchanged.
 * `details.reply` holds the first word of the server's answer (`WRONGPASS`, `BUSYKEY`, `ERR`), to tell answers apart.
 */
export function toRedisError(error: unknown, endpoint: RedisEndpoint): AppError {
  if (error instanceof AppError) return error;
  const server = errorPart('server.redis', { where: formatAddress(endpoint) });
  const message = error instanceof Error ? error.message : String(error);
  const word = /^([A-Z]{2,})(?: |$)/.exec(message)?.[1];
  const details = word === undefined ? {} : { reply: word };
  if (word === 'NOPERM') {
    const missing = missingPermission(message);
    const fault = { key: 'redis.mayNot', code: 'denied' } as const;
    return serverError(fault, { server, ...missing }, { ...details, missing: missing.grant });
  }
  const [, key, code, retryable] = REPLIES.find(([pattern]) => pattern.test(message)) ?? [];
  if (key && code) {
    const unknown = /^ERR unknown command ['`](\w{1,30})['`]/.exec(message)?.[1];
    const command =
      unknown === undefined
        ? errorPart('redis.command.other')
        : errorPart('redis.command.named', { command: unknown.toUpperCase() });
    return serverError({ key, code, retryable }, { server, command }, details);
  }
  const socketCode = codeOf(error);
  const isReply = word !== undefined && socketCode === undefined;
  const fault = isReply ? undefined : classifyConnectionError(`${socketCode ?? ''} ${message}`);
  if (fault !== undefined) return serverError(fault, { server }, details);
  return appError(
    isReply ? 'bad_request' : 'internal',
    'redis.answered',
    { server, withoutArguments: withoutArguments(message) },
    { details },
  );
}

/** The error for a SELECT that failed. */
export function selectDatabaseError(error: unknown, endpoint: RedisEndpoint, database: number): AppError {
  const message = error instanceof Error ? error.message : '';
  const values = { server: errorPart('server.redis', { where: formatAddress(endpoint) }), database };
  if (/not allowed in cluster mode/i.test(message)) return appError('unsupported', 'redis.cluster-database', values);
  if (/DB index is out of range/i.test(message)) return appError('bad_request', 'redis.no-database', values);
  return toRedisError(error, endpoint);
}

/** Without `timeoutMs` in words that stay the same while the silence goes on. */
export function timeoutError(endpoint: RedisEndpoint, timeoutMs?: number): AppError {
  return noResponseError(errorPart('server.redis', { where: formatAddress(endpoint) }), timeoutMs);
}

interface MissingPermission {
  readonly act: Wording;
  /** The ACL rule that grants it. */
  readonly grant: string;
}

/** What NOPERM names. The words differ between Redis 6, 7.0 and later. */
function missingPermission(message: string): MissingPermission {
  const command = /'([^']+)' command/.exec(message)?.[1];
  if (command !== undefined)
    return {
      act: errorPart('redis.act.run', { command: command.replace('|', ' ').toUpperCase() }),
      grant: `+${command.toLowerCase()}`,
    };
  if (/channel/i.test(message)) return { act: errorPart('redis.act.channel'), grant: '&<pattern of the channels>' };
  if (/key/i.test(message)) return { act: errorPart('redis.act.key'), grant: '~<pattern of the keys>' };
  return { act: errorPart('redis.act.other'), grant: '+<command>' };
}

/** The code on the error or inside it: connecting to a name with several addresses fails with an AggregateError. */
function codeOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  if ('code' in error && typeof error.code === 'string') return error.code;
  if (!(error instanceof AggregateError)) return undefined;
  return (error.errors as unknown[]).map(codeOf).find((code) => code !== undefined);
}

/** Redis repeats what it was sent in some errors (`…, with args beginning with: 'x'`): that part is cut off. */
function withoutArguments(message: string): string {
  return message.split(/\n|, with args/)[0]!.slice(0, 200);
}
