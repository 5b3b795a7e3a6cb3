// Lists and reads the keys of one node, on a connection that cannot write. From Redis 7.2 on a reading does not count as a use of the key.
// A redirection or a refusal comes back in the place of the key's answer.

import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { isError } from '../../../../shared/errors/kinds.ts';
import { isUnanswered, retry } from '../../../../shared/errors/retry.ts';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import { limits } from '../../../../shared/limits.ts';
import { appError } from '../../../kit/app-error.ts';
import { isRedisError, toRedisError } from '../errors.ts';
import { printableKeyName } from '../keys/key-name.ts';
import { PackedKeyNames } from '../keys/key-names.ts';
import type { KeyPattern } from '../keys/key-pattern.ts';
import { scanPages } from '../keys/scan-pages.ts';
import { parseInfo } from '../reading/parse-info.ts';
import type { RedisCommand, RedisPipelineSocket, RedisSocketOptions } from '../redis-access.ts';
import { openPipelineSocket } from '../wire/command-pipe.ts';
import { RespCommandWriter } from '../wire/command-writer.ts';
import { type KeyScanReply, KeyScanReplyReader } from '../wire/key-replies.ts';
import { encodeRespCommand, encodeRespCommands, RespErrorReply } from '../wire/resp.ts';
import { type StreamedBulkReply, withStreamedBulkReply } from '../wire/stream-reply.ts';
import { ScanDeduplicator } from './recent-keys.ts';
import { parseWriteCounters, wereOnlyRead, WRITE_COUNTER_COMMANDS } from './write-counters.ts';

export interface NodeReaderOptions {
  readonly socket: RedisSocketOptions;
  /** It also reads from a replica of a cluster, which a primary may become meanwhile. */
  readonly readsReplica: boolean;
  /** It reads the keys of slots that the node is importing. */
  readonly isAsking?: boolean;
  /** It connects again for so long. */
  readonly patienceMs?: number;
  /** Throws unless that process may be read. By default it must be the first one that answered: a cursor means nothing to another. */
  readonly requireProcess?: (runId: string) => void;
  readonly lifetime: Lifetime;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The value and the expiry are of one moment. */
export interface StoredKey {
  readonly expiresAtMs: number | null;
  /** How far `expiresAtMs` may be off. It is 0 unless the server tells only the remaining time. */
  readonly expirySlackMs: number;
  readonly dump: Buffer;
}

/** The same for a value that is too large to hold. */
export interface LargeStoredKey extends StreamedBulkReply, Omit<StoredKey, 'dump'> {}

export interface KeyPage {
  readonly keys: readonly Buffer[];
  /** Where the scan of this node resumes. It is `0` after the last page. */
  readonly cursor: string;
}

export interface PageOptions {
  readonly from?: string | undefined;
  /** A key may be listed twice, which saves the work of remembering names. */
  readonly mayRepeat?: boolean;
}

export type OrErrorReply<Answer> = readonly (Answer | RespErrorReply)[];

/** Encodes a command whose key stands between `before` and `after`. */
function keyCommand(before: readonly string[], after: readonly string[] = []): readonly [Buffer, Buffer] {
  const parts = encodeRespCommand([...before, '', ...after])
    .toString()
    .split('$0\r\n\r\n');
  return [Buffer.from(parts[0]!), Buffer.from(parts[1]!)];
}

const COMMANDS = {
  EXISTS: keyCommand(['EXISTS']),
  DUMP: keyCommand(['DUMP']),
  PEXPIRETIME: keyCommand(['PEXPIRETIME']),
  PTTL: keyCommand(['PTTL']),
  sampledSize: keyCommand(['MEMORY', 'USAGE']),
  size: keyCommand(['MEMORY', 'USAGE'], ['SAMPLES', '10000']),
};
const [ASKING, TIME] = [encodeRespCommand(['ASKING']), encodeRespCommand(['TIME'])];
const COUNTERS = encodeRespCommands(WRITE_COUNTER_COMMANDS);
/** For fewer keys, the counters cost more than they save. */
const LEAST_KEYS_FOR_COUNTERS = 200;
const NO_TOUCH = ['CLIENT', 'NO-TOUCH', 'ON'];

const SILENCE_MS = 60_000;
/** Longer than a failover, during which a cluster answers CLUSTERDOWN. */
const PATIENCE_MS = 30_000;
const RETRY_MS = 500;
const TRANSIENT = /^(LOADING|BUSY|CLUSTERDOWN|MASTERDOWN)$/;
/** A server's clock counts milliseconds. */
const TICK_MS = 2;
const MAX_READS = 10;
const [NO_EXPIRY, NO_KEY] = [-1, -2];
/** For a key whose size the server does not tell. */
const ASSUMED_KEY_BYTES = 32 * 1024;

export const isRedirect = (reply: unknown): reply is RespErrorReply =>
  reply instanceof RespErrorReply && /^(MOVED|ASK|TRYAGAIN)$/.test(reply.word);
const isRefusal = (reply: unknown): boolean => reply instanceof RespErrorReply && !isRedirect(reply);

export class NodeReader {
  readonly #options: NodeReaderOptions;
  #pipe: Promise<RedisPipelineSocket<KeyScanReply>> | null = null;
  #database = 0;
  #runId: string | null = null;
  /** The settings of a connection that this node accepts. */
  #modes: readonly RedisCommand[] = [];
  /** The commands that the server has refused. A reading can do without them. */
  readonly #refused = new Set<'MEMORY' | 'PEXPIRETIME' | 'TIME' | 'DBSIZE'>();
  /** False once a client has written during a reading. */
  #isQuiet = true;

  constructor(options: NodeReaderOptions) {
    this.#options = options;
  }

  select(database: number): void {
    if (database !== this.#database) this.#close();
    this.#database = database;
  }

  send(commands: readonly RedisCommand[]): Promise<readonly KeyScanReply[]> {
    return this.#exchange(encodeRespCommands(commands), commands.length);
  }

  /** Throws if the reply is an error. */
  accepted<Reply>(reply: Reply | RespErrorReply): Reply {
    if (reply instanceof RespErrorReply) throw toRedisError(new Error(reply.message), this.#options.socket);
    return reply;
  }

  /** Lists every chosen key that the node has from start to end. `around` may repeat the request for a page. */
  async *pages(
    isChosen: KeyPattern,
    { from, mayRepeat = false }: PageOptions = {},
    around = (send: () => Promise<readonly KeyScanReply[]>) => send(),
  ): AsyncGenerator<KeyPage> {
    const recent = new ScanDeduplicator();
    const send = async (scan: RedisCommand): Promise<unknown> => {
      const commands = mayRepeat || this.#refused.has('DBSIZE') ? [scan] : [scan, ['DBSIZE']];
      const [page, size] = await around(() => this.send(commands));
      if (isRefusal(size)) this.#refused.add('DBSIZE');
      if (typeof size !== 'number' || recent.covers(size)) return this.accepted(page);
      const where = formatAddress(this.#options.socket);
      throw appError('conflict', 'backup.scan-database-emptied', { where, database: this.#database });
    };
    for await (const { cursor, names } of scanPages(send, { from, count: limits.scanPipelineKeys, readsAhead: true }))
      yield { cursor, keys: names.borrowAll().filter((key) => isChosen(key) && (mayRepeat || recent.add(key))) };
  }

  async exist(keys: readonly Buffer[]): Promise<OrErrorReply<boolean>> {
    const replies = await this.#sendForEach(keys, ['EXISTS']);
    return replies.map((reply) => (reply instanceof RespErrorReply ? reply : reply === 1));
  }

  /**
   * The memory that each key takes: 0 if it does not exist, and null if the server does not tell. Unless `isExact`, the server looks at
   * five elements of a collection, and may be far off.
   */
  async sizes(keys: readonly Buffer[], isExact = false): Promise<OrErrorReply<number | null>> {
    if (this.#refused.has('MEMORY')) return keys.map(() => null);
    const replies = await this.#sendForEach(keys, [isExact ? 'size' : 'sampledSize']);
    if (replies.length > 0 && replies.every(isRefusal)) this.#refused.add('MEMORY');
    return replies.map((reply) => (isRedirect(reply) ? reply : isRefusal(reply) ? null : Number(reply)));
  }

  /**
   * Null for a key that does not exist. A client may replace a key between any two commands, so the expiry is read on both sides of the
   * value, and the key is read again if it has changed.
   */
  async read(keys: readonly Buffer[], reads = 1): Promise<OrErrorReply<StoredKey | null>> {
    const [expiry, beganMs] = [await this.#expiryCommand(), performance.now()];
    if (expiry === 'PEXPIRETIME' && this.#isQuiet && keys.length >= LEAST_KEYS_FOR_COUNTERS) {
      const found = await this.#readIfQuiet(keys);
      if (found !== null) return found;
      this.#isQuiet = false;
    }
    const asksTime = expiry === 'PTTL' && !this.#refused.has('TIME');
    const replies = await this.#sendForEach(keys, [expiry, 'DUMP', expiry], asksTime);
    const [sinceMs, passedMs] =
      expiry === 'PTTL'
        ? [this.#nowMs(asksTime ? replies.at(-1) : null), performance.now() - beganMs + TICK_MS]
        : [0, 0];
    const changed: number[] = [];
    const found = keys.map((_, index): StoredKey | RespErrorReply | null => {
      const [before, value, after] = [replies[3 * index], replies[3 * index + 1], replies[3 * index + 2]];
      if (value instanceof RespErrorReply) return value;
      if (typeof before !== 'number' || typeof after !== 'number') {
        const error = (typeof before === 'number' ? after : before) as RespErrorReply;
        if (isRedirect(error) || expiry === 'PTTL') return error;
        this.#refused.add('PEXPIRETIME');
      } else if (before === after || (after >= 0 && before > after && before - after <= passedMs)) {
        const dump = bulkStringBytes(value);
        const expiresAtMs = after === NO_EXPIRY ? null : sinceMs + after;
        return dump && after !== NO_KEY ? { dump, expiresAtMs, expirySlackMs: passedMs } : null;
      }
      return (changed.push(index), null);
    });
    if (changed.length === 0) return found;
    const again = changed.map((index) => keys[index]!);
    if (reads === MAX_READS)
      throw appError('conflict', 'redis.key-keeps-changing', { key: printableKeyName(again[0]!) });
    for (const [nth, each] of (await this.read(again, reads + 1)).entries()) found[changed[nth]!] = each;
    return found;
  }

  /** Reads each expiry once, between two readings of the server's counters. Null if they show a write, or if any reply is an error. */
  async #readIfQuiet(keys: readonly Buffer[]): Promise<readonly (StoredKey | null)[] | null> {
    if (this.#options.isAsking) return null;
    const [out, infos] = [new RespCommandWriter(), WRITE_COUNTER_COMMANDS.length];
    out.raw(COUNTERS);
    this.#encodeForEach(out, keys, ['PEXPIRETIME', 'DUMP']);
    out.raw(COUNTERS);
    const replies = await this.#exchange(out.written(), 2 * (keys.length + infos));
    const countersOf = (some: readonly KeyScanReply[]) => [parseWriteCounters(some.map(bulkStringBytes))];
    if (replies.some((reply) => reply instanceof RespErrorReply)) return null;
    if (!wereOnlyRead(countersOf(replies.slice(0, infos)), countersOf(replies.slice(-infos)), keys.length)) return null;
    return keys.map((_, index) => {
      const [atMs, dump] = [replies[infos + 2 * index] as number, bulkStringBytes(replies[infos + 2 * index + 1])];
      return dump && atMs !== NO_KEY ? { dump, expiresAtMs: atMs === NO_EXPIRY ? null : atMs, expirySlackMs: 0 } : null;
    });
  }

  /** Streams one value on a socket of its own. `use` gets null if the key does not exist. */
  async readLarge<Result>(
    key: Buffer,
    use: (stored: LargeStoredKey | null) => Promise<Result>,
  ): Promise<Result | RespErrorReply> {
    // The socket ends at any error, so this finds out which commands may be sent on it.
    const [wanted, beganMs] = [await this.#expiryCommand(), performance.now()];
    const [reply, time] = await this.#sendForEach([key], [wanted], !this.#refused.has('TIME'));
    if (isRefusal(reply)) this.#refused.add('PEXPIRETIME');
    if (isRefusal(time)) this.#refused.add('TIME');
    const expiry = await this.#expiryCommand();
    const asksTime = expiry === 'PTTL' && !this.#refused.has('TIME');
    const ofKey = [expiry, 'DUMP'].flatMap((name) => [...(this.#options.isAsking ? [['ASKING']] : []), [name, key]]);
    // They arrive in one packet, which the server executes without turning to another client.
    const commands = [...this.#modes, ...(asksTime ? [['TIME']] : []), ...ofKey];
    try {
      return await withStreamedBulkReply(this.#place(), commands, this.#options.signal, (value, earlier) => {
        const ms = Number(earlier.at(this.#options.isAsking ? -2 : -1)![0]);
        const nowMs = asksTime ? millisecondsOf(earlier[this.#modes.length]!) : this.#nowMs(null);
        const [sinceMs, expirySlackMs] = expiry === 'PTTL' ? [nowMs, performance.now() - beganMs + TICK_MS] : [0, 0];
        return use(value && { ...value, expiresAtMs: ms < 0 ? null : sinceMs + ms, expirySlackMs });
      });
    } catch (error) {
      if (!isError(error, 'redis.moved', 'redis.migrating')) throw error;
      return new RespErrorReply(isRedisError(error, 'ASK') ? 'ASK' : 'MOVED');
    }
  }

  /** Redis 6 has only PTTL. The connection is opened first, because that tells the version. */
  async #expiryCommand(): Promise<'PEXPIRETIME' | 'PTTL'> {
    if (this.#runId === null) await this.send([]);
    return this.#refused.has('PEXPIRETIME') ? 'PTTL' : 'PEXPIRETIME';
  }

  /** By the server's reply to TIME, or else by the given clock. */
  #nowMs(time: KeyScanReply | undefined): number {
    if (time instanceof PackedKeyNames) return millisecondsOf(time.borrowAll().map(String));
    if (isRefusal(time)) this.#refused.add('TIME');
    return Math.floor(this.#options.clock.now());
  }

  /** Returns the replies key by key, and then that to TIME. */
  async #sendForEach(
    keys: readonly Buffer[],
    names: readonly (keyof typeof COMMANDS)[],
    asksTime = false,
  ): Promise<readonly KeyScanReply[]> {
    const [out, { isAsking }, count] = [new RespCommandWriter(), this.#options, keys.length * names.length];
    this.#encodeForEach(out, keys, names);
    if (asksTime) out.raw(TIME);
    const replies = await this.#exchange(out.written(), (isAsking ? 2 : 1) * count + Number(asksTime));
    return isAsking ? replies.filter((_, index) => index % 2 === 1 || index === 2 * count) : replies;
  }

  #encodeForEach(out: RespCommandWriter, keys: readonly Buffer[], names: readonly (keyof typeof COMMANDS)[]): void {
    const commands = names.map((name) => COMMANDS[name]);
    for (const key of keys)
      for (const [before, after] of commands) {
        if (this.#options.isAsking) out.raw(ASKING);
        out.raw(before);
        out.argument(key);
        if (after.length > 0) out.raw(after);
      }
  }

  #exchange(bytes: Buffer, count: number): Promise<readonly KeyScanReply[]> {
    const { clock, signal, patienceMs = PATIENCE_MS } = this.#options;
    const exchange = async (): Promise<readonly KeyScanReply[]> => {
      signal.throwIfAborted();
      const opening = (this.#pipe ??= this.#open());
      try {
        const pipe = await opening;
        const replies = count === 0 ? [] : await pipe.exchange(bytes, count);
        for (const reply of replies)
          if (reply instanceof RespErrorReply && TRANSIENT.test(reply.word)) this.accepted(reply);
        return replies;
      } catch (error) {
        signal.throwIfAborted();
        if (this.#pipe === opening) this.#close();
        throw error;
      }
    };
    return retry(exchange, { clock, signal, withinMs: patienceMs, pauseMs: RETRY_MS, mayRepeat: isUnanswered });
  }

  #place(): RedisSocketOptions {
    return { ...this.#options.socket, database: this.#database, connectionName: null };
  }

  async #open(): Promise<RedisPipelineSocket<KeyScanReply>> {
    const { socket, readsReplica, lifetime, requireProcess } = this.#options;
    const piping = { safety: { permit: () => undefined }, lifetime, silenceMs: SILENCE_MS };
    const pipe = await openPipelineSocket(this.#place(), { ...piping, reader: new KeyScanReplyReader() });
    try {
      const modes = [NO_TOUCH, ...(readsReplica ? [['READONLY']] : [])];
      const [reply, ...answers] = await pipe.exchange(encodeRespCommands([['INFO'], ...modes]), modes.length + 1);
      this.#modes = modes.filter((_, index) => !(answers[index] instanceof RespErrorReply));
      const info = parseInfo(String(bulkStringBytes(this.accepted(reply))));
      if (Number.parseInt(info.get('redis_version') ?? '', 10) < 7) this.#refused.add('PEXPIRETIME');
      const runId = info.get('run_id') ?? '';
      this.#runId ??= runId;
      requireProcess?.(runId);
      if (runId === this.#runId || requireProcess) return pipe;
      throw appError('conflict', 'backup.scan-server-changed', { where: formatAddress(socket) });
    } catch (error) {
      pipe.close();
      throw error;
    }
  }

  #close(): void {
    this.#pipe?.then((pipe) => pipe.close()).catch(discardAs('clean-up')); // whoever waited for it has its error
    this.#pipe = null;
  }
}

/** The bytes of a bulk string; null for any other reply. */
export function bulkStringBytes(reply: KeyScanReply | undefined): Buffer | null {
  return reply instanceof PackedKeyNames ? reply.bytes.subarray(reply.starts[0], reply.ends[0]) : null;
}

/** Of a reply to TIME. */
export const millisecondsOf = ([seconds, micros]: readonly string[]): number =>
  Number(seconds) * 1000 + Math.floor(Number(micros) / 1000);

/** Cuts keys into batches whose values fit into memory. A large key comes alone. */
export function* batchesBySize<Item>(
  items: readonly Item[],
  sizes: OrErrorReply<number | null>,
): Generator<{ readonly batch: readonly Item[]; readonly isLarge: boolean }> {
  let [batch, batchBytes]: [Item[], number] = [[], 0];
  for (const [index, item] of items.entries()) {
    const size = sizes[index];
    const bytes = typeof size === 'number' ? size : ASSUMED_KEY_BYTES;
    if (bytes > limits.largeValueBytes) {
      yield { batch: [item], isLarge: true };
      continue;
    }
    batch.push(item);
    batchBytes += bytes;
    if (batchBytes < limits.scanPipelineBytes) continue;
    yield { batch, isLarge: false };
    [batch, batchBytes] = [[], 0];
  }
  if (batch.length > 0) yield { batch, isLarge: false };
}
