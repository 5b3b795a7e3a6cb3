// Asks a Redis server for its data like a replica, and hands out the RDB as it arrives. It asks for the RDB only: the server keeps no
// backlog and sends nothing after it.

import type { Socket } from 'node:net';
import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RedisNode } from '../../../../shared/model/redis.ts';
import type { RedisAccess, RedisSocketOptions } from '../redis-access.ts';
import { resolveCurrentLogin } from '../../connect/sign-in/credentials.ts';
import { behindProxyError } from '../proxies.ts';
import { authCommandArgs, preparePsyncReauth } from '../wire/auth.ts';
import { openSocket } from '../wire/open-socket.ts';
import { encodeRespCommand } from '../wire/resp.ts';
import { BufferedSocketReader } from '../wire/stream-reply.ts';
import { appError } from '../../../kit/app-error.ts';
import { isRedisError } from '../errors.ts';

export interface ReplicationStream {
  readonly replicationId: string | null;
  readonly offset: number | null;
  /** Null if the server streams without a file, and so does not know the length. */
  readonly totalBytes: number | null;
  /** Each chunk is valid until the next one is asked for. */
  chunks(): AsyncIterable<Buffer>;
}

/** Servers send a newline every few seconds while they prepare. */
const SILENCE_MS = 60_000;
/**
 * Valkey writes data as the asking replica can read it, and refuses what that replica does not know (fields that expire). Marsad keeps
 * whatever it is sent, so it names the highest version there can be. Redis does not know the word.
 */
const SPEAKS_VERSION = '255.0.0';
/**
 * The primary lists this connection among its replicas, by default with port 0. Sentinel would remember that as a replica that is down for
 * ever. It skips an entry whose port is invalid.
 */
const NO_PORT = '-1';
const MARK_BYTES = 40;

/** The socket is closed when `use` ends. */
export async function withReplicationStream<Result>(
  options: RedisSocketOptions,
  signal: AbortSignal,
  use: (stream: ReplicationStream) => Promise<Result>,
): Promise<Result> {
  const where = formatAddress(options);
  const incoming = await connectAsReplica(options, signal).catch((error: unknown) => {
    throw toReplicationError(error, where);
  });
  const { socket } = incoming;
  socket.setTimeout(SILENCE_MS, () => socket.destroy(appError('timeout', 'backup.does-not-answer', { where })));
  const abort = (): void => void socket.destroy(appError('cancelled', 'backup.backup-cancelled'));
  signal.addEventListener('abort', abort, { once: true });
  try {
    const feed = new BufferedSocketReader(async () => {
      const portion = await incoming.next();
      if (portion !== null) return portion;
      throw appError('unreachable', 'backup.closed-connection-before-data-complete', { where });
    });
    return await use(await handshake(feed, socket, options));
  } catch (error) {
    throw toReplicationError(error, where);
  } finally {
    signal.removeEventListener('abort', abort);
    socket.destroy();
  }
}

/** Signs in and says that this is no server. `ask` returns the first line of a reply; call `followRenewals` once PSYNC is answered. */
export async function replicaHandshake(feed: BufferedSocketReader, socket: Socket, options: RedisSocketOptions) {
  const where = formatAddress(options);
  const ask = async (...argv: string[]): Promise<string> => {
    socket.write(encodeRespCommand(argv));
    return feed.line();
  };
  const login = await resolveCurrentLogin(options);
  if (login.password !== null) {
    const reply = await ask('AUTH', ...authCommandArgs(login));
    if (reply.startsWith('-')) throw replicationRefusedError(reply, where);
  }
  const followRenewals = await preparePsyncReauth(options, socket, ask);
  const named = await ask('REPLCONF', 'listening-port', NO_PORT);
  return { ask, followRenewals, named };
}

async function handshake(
  feed: BufferedSocketReader,
  socket: Socket,
  options: RedisSocketOptions,
): Promise<ReplicationStream> {
  const where = formatAddress(options);
  const { ask, followRenewals } = await replicaHandshake(feed, socket, options);
  // Older servers do not know all of these words. They then answer as they would without.
  await ask('REPLCONF', 'capa', 'eof');
  await ask('REPLCONF', 'version', SPEAKS_VERSION);
  await ask('REPLCONF', 'rdb-only', '1');
  const reply = await ask('PSYNC', '?', '-1');
  if (reply.startsWith('-')) throw replicationRefusedError(reply, where);
  followRenewals();
  const [, id, offset] = /^\+FULLRESYNC ([0-9a-f]{40}) (\d+)$/i.exec(reply) ?? [];
  const announcement = await feed.line();
  const base = { replicationId: id ?? null, offset: offset === undefined ? null : Number(offset) };
  const length = /^\$(\d+)$/.exec(announcement)?.[1];
  if (length !== undefined) return { ...base, totalBytes: Number(length), chunks: () => feed.take(Number(length)) };
  const mark = /^\$EOF:(.{40})$/.exec(announcement)?.[1];
  if (mark !== undefined)
    return { ...base, totalBytes: null, chunks: () => takeUntil(feed, Buffer.from(mark, 'latin1')) };
  if (announcement.startsWith('-')) throw replicationRefusedError(announcement, where);
  throw appError('unsupported', 'backup.answered-request-data-with-something', {
    where,
    announcement: announcement.slice(0, 80),
  });
}

/** Holds back the last 40 bytes until it is clear that they are not the mark. */
async function* takeUntil(feed: BufferedSocketReader, mark: Buffer): AsyncGenerator<Buffer> {
  let tail: Buffer = Buffer.alloc(0);
  for (;;) {
    const portion = await feed.next();
    const joined = portion.length >= MARK_BYTES ? portion : Buffer.concat([tail, portion]);
    if (joined === portion && tail.length > 0) yield tail;
    if (joined.length > MARK_BYTES) yield joined.subarray(0, joined.length - MARK_BYTES);
    tail = Buffer.from(joined.subarray(Math.max(0, joined.length - MARK_BYTES)));
    if (tail.equals(mark)) return;
  }
}

export function replicationRefusedError(reply: string, where: string): AppError {
  const message = reply.slice(1, 200);
  if (isRedisError({ message }, 'NOAUTH', 'WRONGPASS', 'NOPERM')) {
    return appError('denied', 'backup.does-not-allow-user-copy', { where, message });
  }
  if (isRedisError({ message }, 'withheld')) return notCopyable(where, 'PSYNC');
  return appError(
    'unreachable',
    'backup.does-not-give-data-now',
    { where, message },
    isRedisError({ message }, 'NOMASTERLINK') ? { advice: 'backup.replica-link-down.hint' } : {},
  );
}

export function toReplicationError(error: unknown, where: string): unknown {
  if (error instanceof AppError) return error;
  const { code } = error as NodeJS.ErrnoException;
  if (typeof code !== 'string' || (!code.startsWith('E') && !code.includes('TLS') && !code.includes('CERT')))
    return error;
  return appError('unreachable', 'backup.connection-failed', { where, code }, { cause: error });
}

export interface ReplicationSocket {
  readonly socket: Socket;
  /** Each portion is valid until the next one is asked for. Null once the other side has closed. */
  next(): Promise<Buffer | null>;
}

const RECEIVED_BYTES = 256 * 1024;

export function connectAsReplica(options: RedisSocketOptions, signal: AbortSignal): Promise<ReplicationSocket> {
  return options.tls === null ? connectPlain(options, signal) : connectSealed(options, signal);
}

async function connectSealed(options: RedisSocketOptions, signal: AbortSignal): Promise<ReplicationSocket> {
  const socket = await openSocket(options, { signal });
  const portions = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
  return { socket, next: async () => (await portions.next()).value ?? null };
}

/** Receives into one piece of memory: a new one for each portion would keep the garbage collector busy. */
async function connectPlain(options: RedisSocketOptions, signal: AbortSignal): Promise<ReplicationSocket> {
  let received: Buffer | null = null;
  let end: { readonly error: Error | null } | null = null;
  let waiting: (() => void) | null = null;
  const wake = (): void => {
    waiting?.();
    waiting = null;
  };
  const onread = {
    buffer: Buffer.allocUnsafeSlow(RECEIVED_BYTES),
    callback(bytes: number, memory: Uint8Array): boolean {
      received = Buffer.from(memory.buffer, memory.byteOffset, bytes);
      wake();
      return false; // no more before it is asked for
    },
  };
  const socket = await openSocket(options, { signal, onread });
  socket.once('error', (error) => (end = { error }));
  socket.once('close', () => {
    end ??= { error: null };
    wake();
  });
  return {
    socket,
    async next() {
      if (received === null && end === null) {
        await new Promise<void>((resolve) => {
          waiting = resolve;
          socket.resume();
        });
      }
      const portion = received;
      received = null;
      if (portion === null && end?.error) throw end.error;
      return portion;
    },
  };
}

/**
 * Throws `unsupported` if the server says that it lacks a command. Managed services take away the commands a replica needs. A server that
 * does not say is asked for its data in any case.
 */
export async function requirePsyncSupport(
  redis: RedisAccess,
  { id, host, port }: Pick<RedisNode, 'id' | 'host' | 'port'>,
): Promise<void> {
  const [missing] = await redis.withheld(['PSYNC', 'REPLCONF'], id);
  if (missing === undefined) return;
  throw redis.isBehindProxy()
    ? behindProxyError({ host, port }, [missing])
    : notCopyable(formatAddress({ host, port }), missing);
}

function notCopyable(where: string, command: string): AppError {
  return appError('unsupported', 'backup.does-not-know-renamed-or', { where, command });
}
