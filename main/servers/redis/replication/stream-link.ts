// One connection on which a server sends its replication stream. It only ever continues a stream, and never takes a full sync.

import type { Socket } from 'node:net';
import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RedisSocketOptions } from '../redis-access.ts';
import { encodeRespCommand } from '../wire/resp.ts';
import { BufferedSocketReader } from '../wire/stream-reply.ts';
import {
  connectAsReplica,
  replicaHandshake,
  toReplicationError,
  replicationRefusedError,
} from './replication-stream.ts';

export interface PsyncConnection {
  /** Each portion is valid until the next one is asked for. Rejects once the connection is closed. */
  next(): Promise<Buffer>;
  acknowledge(offset: number): void;
  close(): void;
}

const HANDSHAKE_MS = 5000;

/**
 * Asks for the bytes after an offset, which is chosen at the last moment. Null if the server begins a full sync instead, or if its history is
 * no longer `replicationId`: it was then promoted since it was last asked, and what was found out about it no longer holds. `expected`: the
 * bytes before that offset. They are asked for too, and the answer is `differs` if the server sends others.
 */
export async function openPsyncConnection(
  options: RedisSocketOptions,
  replicationId: string,
  offsetOf: () => number | Promise<number>,
  signal: AbortSignal,
  expected: Buffer = Buffer.alloc(0),
): Promise<PsyncConnection | 'differs' | null> {
  const where = formatAddress(options);
  let socket: Socket | undefined;
  const close = (): void => {
    signal.removeEventListener('abort', close);
    socket?.destroy();
  };
  try {
    const incoming = await connectAsReplica(options, AbortSignal.any([signal, AbortSignal.timeout(HANDSHAKE_MS)]));
    const opened = (socket = incoming.socket);
    signal.addEventListener('abort', close);
    signal.throwIfAborted();
    opened.setTimeout(HANDSHAKE_MS, () => opened.destroy(appError('timeout', 'backup.does-not-answer', { where })));
    let isAsked = false;
    const feed = new BufferedSocketReader(async () => {
      const portion = await incoming.next();
      if (portion === null) throw appError('unreachable', 'backup.closed-connection-before-data-complete', { where });
      // A server that prepares a full sync sends empty lines first.
      const isWaiting = isAsked && portion[0] === 0x0a;
      isAsked = false;
      return isWaiting ? Buffer.from('+FULLRESYNC\r\n') : portion;
    });
    const { ask, followRenewals, named } = await replicaHandshake(feed, opened, options);
    if (named.startsWith('-')) throw replicationRefusedError(named, where);
    await ask('REPLCONF', 'capa', 'eof', 'capa', 'psync2');
    // Should it come to a full sync, Redis 7 and later then write an RDB without data.
    await ask('REPLCONF', 'rdb-filter-only', '');
    const offset = await offsetOf();
    isAsked = true;
    const reply = await ask('PSYNC', replicationId, String(offset - expected.length + 1));
    if (reply.startsWith('-')) throw replicationRefusedError(reply, where);
    if (reply !== `+CONTINUE ${replicationId}`) {
      close();
      return null;
    }
    let rest: Buffer | null = null;
    for (let at = 0; at < expected.length;) {
      const portion = await feed.next();
      const again = portion.subarray(0, expected.length - at);
      if (!again.equals(expected.subarray(at, (at += again.length)))) {
        close();
        return 'differs';
      }
      if (portion.length > again.length) rest = portion.subarray(again.length);
    }
    followRenewals();
    opened.setTimeout(0);
    return {
      next() {
        const first = rest;
        rest = null;
        return first ? Promise.resolve(first) : feed.next();
      },
      acknowledge: (offset) => void opened.write(encodeRespCommand(['REPLCONF', 'ACK', String(offset)])),
      close,
    };
  } catch (error) {
    close();
    const isWithheld = error instanceof AppError && error.code === 'unsupported';
    throw isWithheld
      ? appError('unsupported', 'backup.stream-withheld', { server: where })
      : toReplicationError(error, where);
  }
}
