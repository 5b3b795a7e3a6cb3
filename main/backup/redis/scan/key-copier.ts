// Copies named keys from one node into an RDB, by DUMP and with their expiry times.

import type { Clock } from '../../../../shared/clock.ts';
import { limits } from '../../../../shared/limits.ts';
import { PackedKeyNames } from '../../../servers/redis/keys/key-names.ts';
import { RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import type { DumpShardOptions } from '../copy/dump-shard.ts';
import type { DumpedKey, RdbWriter } from './rdb-writer.ts';
import { bulkStringBytes, type ScanConnection } from './scan-connection.ts';
import { isError } from '../../../../shared/errors/kinds.ts';

type CopierOptions = Pick<DumpShardOptions, 'pace' | 'signal' | 'onBytes'> & { readonly clock: Clock };

/** For a key whose size the server does not tell. */
const ASSUMED_KEY_BYTES = 32 * 1024;
/** A key whose expiry changes around its DUMP is read again, so often at most. */
const MAX_READS = 3;
/** Two answers to PTTL that are so close mean the same expiry. */
const SAME_TTL_MS = 1000;
const [NO_EXPIRY, NO_KEY] = [-1, -2];

const isRedirect = (reply: unknown): reply is RespErrorReply =>
  reply instanceof RespErrorReply && /^(MOVED|ASK|TRYAGAIN)$/.test(reply.word);
const isRefusal = (reply: unknown): boolean => reply instanceof RespErrorReply && !isRedirect(reply);

interface ReadKey extends Omit<DumpedKey, 'dump'> {
  readonly dump: Buffer | null;
  /** The expiry was the same before and after the value was read. */
  readonly isSteady: boolean;
}

export class KeyCopier {
  readonly #options: CopierOptions;
  readonly connection: ScanConnection;
  readonly #writer: RdbWriter;
  /** Each is given up at its first refusal. */
  #expiryCommand: 'PEXPIRETIME' | 'PTTL' = 'PEXPIRETIME';
  #asksSizes = true;
  #asksTime = true;
  #redirected = new Map<Buffer, string>();

  constructor(options: CopierOptions, connection: ScanConnection, writer: RdbWriter) {
    this.#options = options;
    this.connection = connection;
    this.#writer = writer;
  }

  /** Returns the keys for which the node named another, with the word that it did so by. They are not copied. */
  async copy(database: number, keys: readonly Buffer[]): Promise<ReadonlyMap<Buffer, string>> {
    this.#redirected = new Map();
    for (let at = 0; at < keys.length; at += limits.scanPipelineKeys)
      await this.#copyKeys(database, keys.slice(at, at + limits.scanPipelineKeys));
    return this.#redirected;
  }

  async #copyKeys(database: number, keys: readonly Buffer[]): Promise<void> {
    const sizes = this.#asksSizes ? await this.connection.ask(keys.map((key) => ['MEMORY', 'USAGE', key])) : [];
    this.#asksSizes &&= !isRefusal(sizes[0]);
    let batch: Buffer[] = [];
    let batchBytes = 0;
    for (const [index, key] of keys.entries()) {
      const size = sizes[index];
      const bytes = typeof size === 'number' ? size : ASSUMED_KEY_BYTES;
      if (bytes > limits.largeValueBytes) {
        await this.#copyLarge(database, key);
        continue;
      }
      batch.push(key);
      batchBytes += bytes;
      if (batchBytes < limits.scanPipelineBytes) continue;
      await this.#copyBatch(database, batch);
      [batch, batchBytes] = [[], 0];
    }
    await this.#copyBatch(database, batch);
  }

  async #copyBatch(database: number, keys: readonly Buffer[]): Promise<void> {
    for (let reads = 1, left = keys; left.length > 0; reads += 1) {
      const read = await this.#read(left, true);
      const isFinal = ({ isSteady }: ReadKey): boolean => isSteady || reads === MAX_READS;
      const found = read.filter((each): each is ReadKey & DumpedKey => isFinal(each) && each.dump !== null);
      await this.#writer.addKeys(database, found);
      await this.#count(read.reduce((sum, { key, dump }) => sum + key.length + (dump?.length ?? 0), 0));
      left = read.filter((each) => !isFinal(each)).map(({ key }) => key);
    }
  }

  async #copyLarge(database: number, key: Buffer): Promise<void> {
    const [read] = await this.#read([key], false);
    if (read === undefined) return;
    const bytes = await this.connection
      .dumpLarge(key, async (reply) => {
        if (reply !== null) await this.#writer.addLargeKey(database, read, reply);
        return reply?.bytes ?? 0;
      })
      .catch((error: unknown) => {
        if (!isError(error, 'redis.moved')) throw error;
        this.#redirected.set(key, 'MOVED');
        return 0;
      });
    await this.#count(bytes);
  }

  /** The expiry is asked on both sides of the value, because a client may replace the key between any two commands. */
  async #read(keys: readonly Buffer[], withValues: boolean): Promise<readonly ReadKey[]> {
    const connection = this.connection;
    const expiry = this.#expiryCommand;
    const names = withValues ? [expiry, 'DUMP', expiry] : [expiry];
    const asksTime = expiry === 'PTTL' && this.#asksTime;
    const commands = keys.flatMap((key) => names.map((name) => [name, key]));
    const replies = await connection.ask([...commands, ...(asksTime ? [['TIME']] : [])]);
    if (expiry === 'PEXPIRETIME' && isRefusal(replies[0])) {
      this.#expiryCommand = 'PTTL';
      return this.#read(keys, withValues);
    }
    const time = asksTime ? replies.at(-1) : undefined;
    if (time instanceof RespErrorReply) this.#asksTime = false;
    const nowMs = time instanceof PackedKeyNames ? millisecondsOf(time) : Math.floor(this.#options.clock.now());
    const [sinceMs, toleranceMs] = expiry === 'PTTL' ? [nowMs, SAME_TTL_MS] : [0, 0];
    return keys.flatMap((key, index) => {
      const answers = replies.slice(index * names.length, (index + 1) * names.length);
      const redirect = answers.find(isRedirect);
      if (redirect) return (this.#redirected.set(key, redirect.word), []);
      const own = answers.map((one) => connection.accepted(one));
      const [before, after] = [Number(own[0]), Number(own.at(-1))];
      const isSteady = before === after || (after >= 0 && before > after && before - after <= toleranceMs);
      const expiresAtMs = after === NO_EXPIRY || after === NO_KEY ? null : sinceMs + after;
      return { key, expiresAtMs, dump: after === NO_KEY ? null : bulkStringBytes(own[1]), isSteady };
    });
  }

  /** The speed limit and a pause hold the scan here, where the server owes no reply. */
  async #count(bytes: number): Promise<void> {
    const { pace, signal, onBytes } = this.#options;
    onBytes(bytes);
    await pace.take(bytes, signal);
  }
}

/** Of a reply to TIME. */
function millisecondsOf(time: PackedKeyNames): number {
  return Number(String(time.at(0))) * 1000 + Math.floor(Number(String(time.at(1))) / 1000);
}
