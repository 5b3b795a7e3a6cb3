// The connection of a scan to one node. It only reads. A scan may take hours and be paused, so it connects again where the connection was
// closed, as long as the same process answers: a cursor means nothing to another one.

import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import { appError } from '../../../kit/app-error.ts';
import { toRedisError } from '../../../servers/redis/errors.ts';
import { PackedKeyNames } from '../../../servers/redis/keys/key-names.ts';
import { parseInfo } from '../../../servers/redis/reading/parse-info.ts';
import type { RedisPipelineSocket, RedisCommand, RedisSocketOptions } from '../../../servers/redis/redis-access.ts';
import { openPipelineSocket } from '../../../servers/redis/wire/command-pipe.ts';
import { type KeyScanReply, KeyScanReplyReader } from '../../../servers/redis/wire/key-replies.ts';
import { encodeRespCommands, RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import { type StreamedBulkReply, withStreamedBulkReply } from '../../../servers/redis/wire/stream-reply.ts';
import { retry, isUnanswered } from '../../../../shared/errors/retry.ts';

export interface ScanConnectionOptions {
  readonly socket: RedisSocketOptions;
  readonly isCluster: boolean;
  /** It reads the keys of slots that the node is importing. */
  readonly isAsking?: boolean;
  readonly lifetime: Lifetime;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const SILENCE_MS = 60_000;
/** Longer than a failover, during which a cluster answers CLUSTERDOWN. */
const PATIENCE_MS = 30_000;
const RETRY_MS = 500;
const TRANSIENT = /^(LOADING|BUSY|CLUSTERDOWN|MASTERDOWN)$/;
/** From Redis 7.2 on it keeps DUMP from counting as a use of the key for eviction. */
const NO_TOUCH = ['CLIENT', 'NO-TOUCH', 'ON'];

export class ScanConnection {
  readonly #options: ScanConnectionOptions;
  #pipe: RedisPipelineSocket<KeyScanReply> | null = null;
  #database = 0;
  #runId: string | null = null;
  /** The settings of a connection that this node accepts. */
  #modes: readonly RedisCommand[] = [];

  constructor(options: ScanConnectionOptions) {
    this.#options = options;
  }

  select(database: number): void {
    if (database !== this.#database) this.#close();
    this.#database = database;
  }

  /** Refusals and redirections come back in place. */
  async ask(commands: readonly RedisCommand[]): Promise<readonly KeyScanReply[]> {
    const sent = commands.flatMap((command) => this.#asking(command));
    const replies = await this.askEncoded(encodeRespCommands(sent), sent.length);
    return this.#options.isAsking ? replies.filter((_, index) => index % 2 === 1) : replies;
  }

  /** The same for commands that are encoded already. It adds no ASKING. */
  async askEncoded(bytes: Buffer, count: number): Promise<readonly KeyScanReply[]> {
    const { clock, signal } = this.#options;
    const exchange = async () => {
      signal.throwIfAborted();
      const pipe = this.#pipe ?? (await this.#open());
      const replies = await pipe.exchange(bytes, count);
      for (const reply of replies)
        if (reply instanceof RespErrorReply && TRANSIENT.test(reply.word)) this.accepted(reply);
      return replies;
    };
    const closeAfter = (error: unknown): never => {
      signal.throwIfAborted();
      this.#close();
      throw error;
    };
    return retry(() => exchange().catch(closeAfter), {
      clock,
      signal,
      withinMs: PATIENCE_MS,
      pauseMs: RETRY_MS,
      mayRepeat: isUnanswered,
    });
  }

  /** Throws if the reply is a refusal. */
  accepted(reply: KeyScanReply | undefined): Exclude<KeyScanReply, RespErrorReply> {
    if (reply instanceof RespErrorReply) throw toRedisError(new Error(reply.message), this.#options.socket);
    return reply ?? null;
  }

  /** DUMP on a socket of its own. `use` gets null if the key is gone. */
  dumpLarge(key: Buffer, use: (reply: StreamedBulkReply | null) => Promise<number>): Promise<number> {
    return withStreamedBulkReply(
      this.#place(),
      [...this.#modes, ...this.#asking(['DUMP', key])],
      this.#options.signal,
      use,
    );
  }

  #asking(command: RedisCommand): readonly RedisCommand[] {
    return this.#options.isAsking ? [['ASKING'], command] : [command];
  }

  #place(): RedisSocketOptions {
    return { ...this.#options.socket, database: this.#database, connectionName: null };
  }

  async #open(): Promise<RedisPipelineSocket<KeyScanReply>> {
    const { socket, isCluster, lifetime } = this.#options;
    const piping = { safety: { permit: () => undefined }, lifetime, silenceMs: SILENCE_MS };
    this.#pipe = await openPipelineSocket(this.#place(), { ...piping, reader: new KeyScanReplyReader() });
    // A primary needs READONLY as well, because it may become a replica meanwhile.
    const modes = [NO_TOUCH, ...(isCluster ? [['READONLY']] : [])];
    const [info, ...answers] = await this.#pipe.exchange(encodeRespCommands([['INFO'], ...modes]), modes.length + 1);
    this.#modes = modes.filter((_, index) => !(answers[index] instanceof RespErrorReply));
    const runId = parseInfo(String(bulkStringBytes(this.accepted(info)))).get('run_id') ?? '';
    this.#runId ??= runId;
    if (runId !== this.#runId)
      throw appError('conflict', 'backup.scan-server-changed', { where: formatAddress(socket) });
    return this.#pipe;
  }

  #close(): void {
    this.#pipe?.close();
    this.#pipe = null;
  }
}

/** The bytes of a bulk string; null for any other reply. */
export function bulkStringBytes(reply: KeyScanReply | undefined): Buffer | null {
  return reply instanceof PackedKeyNames ? reply.bytes.subarray(reply.starts[0], reply.ends[0]) : null;
}
