// Copies one shard by SCAN and DUMP, for servers that refuse PSYNC. Every key that exists from start to end is in the copy once, as it was
// when it was read. Keys that come or go meanwhile may be in it or not.

import { formatAddress } from '../../../../shared/address.ts';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { hasSlot, slotOfKey, type SlotRange } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import { KeyNames } from '../../../redis/keys/key-names.ts';
import { keyspacesOf, numberOf, parseInfo } from '../../../redis/reading/parse-info.ts';
import { ErrorReply } from '../../../redis/wire/resp.ts';
import { FileWriter } from '../../set/file-writer.ts';
import type { CopiedShard, DumpShardOptions } from '../copy/dump-shard.ts';
import { LARGE_VALUE_BYTES } from '../rdb/rdb-reader.ts';
import { formOf } from '../restore/target.ts';
import { type DumpedKey, RdbWriter } from './rdb-writer.ts';
import { RecentKeys } from './recent-keys.ts';
import { bulkOf, ScanConnection, type ScanConnectionOptions } from './scan-connection.ts';

export interface ScanShardOptions extends DumpShardOptions, Pick<ScanConnectionOptions, 'clock'> {
  /** Every key of the copy expires this much earlier than on the server. */
  readonly earlierMs?: number;
  /** The slots of the shard; null outside a cluster. */
  readonly ranges: readonly SlotRange[] | null;
  /** Awaited between pages. It throws to end the scan. */
  readonly onPage: () => Promise<void>;
}

const PAGE_KEYS = '1000';
/** Replies wait in the memory of the server, so one pipeline asks for about this much. */
const BATCH_BYTES = 2 * 1024 * 1024;
/** For a key whose size the server does not tell. */
const ASSUMED_KEY_BYTES = 32 * 1024;
/** A key whose expiry changes around its DUMP is read again, so often at most. */
const MAX_READS = 3;
/** Two answers to PTTL that are so close mean the same expiry. */
const SAME_TTL_MS = 1000;
const [NO_EXPIRY, NO_KEY] = [-1, -2];
/** Of Redis 6.2, for a server that tells no version. */
const OLDEST_RDB_VERSION = 9;

export async function scanShard(options: ScanShardOptions): Promise<CopiedShard> {
  const { socket, format, path, ranges, clock, signal } = options;
  const lifetime = new Lifetime('scan');
  const close = (): void => void lifetime.dispose();
  const file = await FileWriter.create(format, path);
  signal.addEventListener('abort', close, { once: true });
  try {
    const connection = new ScanConnection({ socket, isCluster: ranges !== null, lifetime, clock, signal });
    const [reply] = await connection.ask([['INFO']]);
    const info = parseInfo(String(bulkOf(connection.accepted(reply))));
    options.onSize?.(null);
    const writer = new RdbWriter(file, formOf(info)?.rdbVersion ?? OLDEST_RDB_VERSION, options.earlierMs);
    const libraries = numberOf(info, 'number_of_libraries');
    const functions = libraries === 0 ? null : bulkOf((await connection.ask([['FUNCTION', 'DUMP']]))[0]);
    if (functions !== null) await writer.addFunctions(functions);
    const scan = new KeyScan(options, connection, writer);
    for (const { database } of keyspacesOf(info)) await scan.copyDatabase(database);
    const rdb = await writer.end();
    return {
      file: await file.finish(),
      rdb: { ...rdb, about: { 'used-mem': info.get('used_memory') ?? '-1' } },
      replicationId: null,
      replicationOffset: null,
      ...(functions === null && (libraries ?? 0) > 0 && { functionsDenied: true }),
    };
  } catch (error) {
    await file.abandon();
    throw error;
  } finally {
    signal.removeEventListener('abort', close);
    await lifetime.dispose();
  }
}

interface ReadKey extends Omit<DumpedKey, 'dump'> {
  readonly dump: Buffer | null;
  /** The expiry was the same before and after the value was read. */
  readonly isSteady: boolean;
}

class KeyScan {
  readonly #options: ScanShardOptions;
  readonly #connection: ScanConnection;
  readonly #writer: RdbWriter;
  /** Each is given up at its first refusal. */
  #expiryCommand: 'PEXPIRETIME' | 'PTTL' = 'PEXPIRETIME';
  #asksSizes = true;
  #asksTime = true;

  constructor(options: ScanShardOptions, connection: ScanConnection, writer: RdbWriter) {
    this.#options = options;
    this.#connection = connection;
    this.#writer = writer;
  }

  async copyDatabase(database: number): Promise<void> {
    const { ranges, socket, onPage } = this.#options;
    const connection = this.#connection;
    connection.select(database);
    const recent = new RecentKeys();
    let cursor = '0';
    do {
      const [reply, size] = await connection.ask([['SCAN', cursor, 'COUNT', PAGE_KEYS], ['DBSIZE']]);
      const page = connection.accepted(reply);
      if (!(page instanceof KeyNames) || page.length === 0)
        throw appError('unsupported', 'redis.server-answers-another-way-than');
      if (!recent.covers(Number(connection.accepted(size))))
        throw appError('conflict', 'backup.scan-database-emptied', { where: formatAddress(socket), database });
      cursor = page.at(0).toString();
      const names = Array.from({ length: page.length - 1 }, (_, index) => page.at(index + 1));
      // A node may keep keys of slots that it has lost. No client sees them.
      const own = names.filter((key) => (ranges === null || hasSlot(ranges, slotOfKey(key))) && recent.add(key));
      if (own.length > 0) await this.#copyKeys(database, own);
      await onPage();
    } while (cursor !== '0');
  }

  async #copyKeys(database: number, keys: readonly Buffer[]): Promise<void> {
    const sizes = this.#asksSizes ? await this.#connection.ask(keys.map((key) => ['MEMORY', 'USAGE', key])) : [];
    this.#asksSizes &&= !(sizes[0] instanceof ErrorReply);
    let batch: Buffer[] = [];
    let batchBytes = 0;
    for (const [index, key] of keys.entries()) {
      const size = sizes[index];
      const bytes = typeof size === 'number' ? size : ASSUMED_KEY_BYTES;
      if (bytes > LARGE_VALUE_BYTES) {
        await this.#copyLarge(database, key);
        continue;
      }
      batch.push(key);
      batchBytes += bytes;
      if (batchBytes < BATCH_BYTES) continue;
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
    const bytes = await this.#connection.dumpLarge(key, async (reply) => {
      if (reply !== null) await this.#writer.addLargeKey(database, read!, reply);
      return reply?.bytes ?? 0;
    });
    await this.#count(bytes);
  }

  /** The expiry is asked on both sides of the value, because a client may replace the key between any two commands. */
  async #read(keys: readonly Buffer[], withValues: boolean): Promise<readonly ReadKey[]> {
    const connection = this.#connection;
    const expiry = this.#expiryCommand;
    const names = withValues ? [expiry, 'DUMP', expiry] : [expiry];
    const asksTime = expiry === 'PTTL' && this.#asksTime;
    const commands = keys.flatMap((key) => names.map((name) => [name, key]));
    const replies = await connection.ask([...commands, ...(asksTime ? [['TIME']] : [])]);
    if (expiry === 'PEXPIRETIME' && replies[0] instanceof ErrorReply) {
      this.#expiryCommand = 'PTTL';
      return this.#read(keys, withValues);
    }
    const time = asksTime ? replies.at(-1) : undefined;
    if (time instanceof ErrorReply) this.#asksTime = false;
    const nowMs = time instanceof KeyNames ? millisecondsOf(time) : Math.floor(this.#options.clock.now());
    const [sinceMs, toleranceMs] = expiry === 'PTTL' ? [nowMs, SAME_TTL_MS] : [0, 0];
    return keys.map((key, index) => {
      const own = replies
        .slice(index * names.length, (index + 1) * names.length)
        .map((one) => connection.accepted(one));
      const [before, after] = [Number(own[0]), Number(own.at(-1))];
      const isSteady = before === after || (after >= 0 && before > after && before - after <= toleranceMs);
      const expiresAtMs = after === NO_EXPIRY || after === NO_KEY ? null : sinceMs + after;
      return { key, expiresAtMs, dump: after === NO_KEY ? null : bulkOf(own[1]), isSteady };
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
function millisecondsOf(time: KeyNames): number {
  return Number(String(time.at(0))) * 1000 + Math.floor(Number(String(time.at(1))) / 1000);
}
