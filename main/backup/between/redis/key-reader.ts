// Lists and reads the keys of one deployment, whatever its topology. Its connections cannot write, and from Redis 7.2 on a reading does not
// count as a use of the key.

import { isUnanswered, retry } from '../../../../shared/errors/retry.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { isDataBearingPrimary, type RedisNode } from '../../../../shared/model/redis.ts';
import { slotOfKey } from '../../../../shared/slots.ts';
import { splitKeyFamilies } from '../../../../shared/views/redis/stale-caches.ts';
import { appError } from '../../../kit/app-error.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { readOnlySessionError } from '../../../servers/connect/server-error.ts';
import { databasesInUse } from '../../../servers/redis/keys/databases.ts';
import { PackedKeyNames } from '../../../servers/redis/keys/key-names.ts';
import { compileKeyPattern, type KeyPattern } from '../../../servers/redis/keys/key-pattern.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import { readRedisWithRetry } from '../../../servers/redis/reading/read-with-retry.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import type { KeyScanReply } from '../../../servers/redis/wire/key-replies.ts';
import { RespCommandWriter } from '../../../servers/redis/wire/command-writer.ts';
import { encodeRespCommand, RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import type { StreamedBulkReply } from '../../../servers/redis/wire/stream-reply.ts';
import { limits } from '../../../../shared/limits.ts';
import { ScanDeduplicator } from '../../redis/scan/recent-keys.ts';
import { bulkStringBytes, ScanConnection } from '../../redis/scan/scan-connection.ts';

export interface StoredKey {
  readonly expiresAtMs: number | null;
  /** Null if it is too large to hold: see `dumpLarge`. */
  readonly dump: Buffer | null;
}

export interface KeyPage {
  readonly keys: readonly Buffer[];
  /** Where the scan of this node goes on. It is `0` after the last page. */
  readonly cursor: string;
}

/** Each is a command without its key, which comes last. */
const question = (...words: readonly string[]): Buffer =>
  encodeRespCommand([...words, '']).subarray(0, -'$0\r\n\r\n'.length);
const [EXISTS, DUMP, EXPIRY_TIME, TTL] = [
  question('EXISTS'),
  question('DUMP'),
  question('PEXPIRETIME'),
  question('PTTL'),
];
const SIZE = question('MEMORY', 'USAGE');
const ASKING = encodeRespCommand(['ASKING']);

/** For a key whose size the server does not tell. */
const ASSUMED_KEY_BYTES = 32 * 1024;
/** Longer than a failover. */
const PATIENCE_MS = 60_000;
const [NO_EXPIRY, NO_KEY] = [-1, -2];

const isRedirect = (reply: KeyScanReply | undefined): reply is RespErrorReply =>
  reply instanceof RespErrorReply && /^(MOVED|ASK|TRYAGAIN)$/.test(reply.word);

export const keyPatternsOf = (list = '*'): readonly string[] => splitKeyFamilies(list);

export function keysMatching(patterns: readonly string[]): KeyPattern {
  if (patterns.includes('*')) return () => true;
  const compiled = patterns.map(compileKeyPattern);
  return (key) => compiled.some((matches) => matches(key));
}

export class KeyReader {
  readonly redis: RedisAccess;
  readonly #lifetime = new Lifetime('key reader');
  readonly #signal: AbortSignal;
  readonly #owners: SlotOwners;
  readonly #connections = new Map<string, ScanConnection>();
  readonly #close = (): void => void this.#lifetime.dispose();
  /** The primaries that hold keys. */
  nodes: readonly RedisNode[] = [];
  /** Each is given up at its first refusal. */
  #asksSizes = true;
  #asksExpiryTime = true;

  private constructor(redis: RedisAccess, signal: AbortSignal) {
    const permit = (): never => {
      throw readOnlySessionError();
    };
    this.redis = redis.forRun({ lifetime: this.#lifetime, connectionName: null, permit, confirm: async () => {} });
    this.#owners = new SlotOwners(this.redis);
    this.#signal = signal;
    signal.addEventListener('abort', this.#close, { once: true });
  }

  /** Throws if a shard does not answer, because its keys would be left out. */
  static async open(redis: RedisAccess, signal: AbortSignal): Promise<KeyReader> {
    const reader = new KeyReader(redis, signal);
    try {
      await reader.#owners.refresh();
      reader.nodes = await reader.#readNodes();
      return reader;
    } catch (error) {
      await reader[Symbol.asyncDispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#signal.removeEventListener('abort', this.#close);
    await this.#lifetime.dispose();
  }

  async databases(): Promise<readonly number[]> {
    return (await databasesInUse(this.redis, this.nodes)).map(({ database }) => database);
  }

  /** A key that migrates may leave one node before its scan comes, and reach the other behind its scan. */
  async haveSlotsMoved(): Promise<boolean> {
    const layoutOf = (nodes: readonly RedisNode[]): string => JSON.stringify(nodes.map(({ ranges }) => ranges));
    const now = await this.#readNodes();
    return layoutOf(now) !== layoutOf(this.nodes) || [...now, ...this.nodes].some(({ open }) => open.length > 0);
  }

  /** Every chosen key that the node has from start to end. With `mayRepeat` it saves the work of giving each only once. */
  async *pages(
    node: RedisNode,
    database: number,
    isChosen: KeyPattern,
    { from = '0', mayRepeat = false }: { readonly from?: string | undefined; readonly mayRepeat?: boolean } = {},
  ): AsyncGenerator<KeyPage> {
    const connection = this.#connection(node.id, database, 'scan');
    const recent = new ScanDeduplicator();
    const importing = new Set(node.open.map(({ slot }) => slot));
    // A node may keep keys of slots that it has lost. No client sees them.
    const isOwn = (key: Buffer): boolean =>
      this.#owners.find(key) === node.id || (importing.size > 0 && importing.has(slotOfKey(key)));
    const ask = (cursor: string) => {
      const asked = connection.ask([['SCAN', cursor, 'COUNT', String(limits.scanPipelineKeys)]]);
      asked.catch(() => undefined); // it is awaited below, or given up together with the scan
      return asked;
    };
    for (let next: ReturnType<typeof ask> | null = ask(from); next !== null;) {
      const page = connection.accepted((await next)[0]);
      if (!(page instanceof PackedKeyNames) || page.length === 0)
        throw appError('unsupported', 'redis.server-answers-another-way-than');
      const cursor: string = page.at(0).toString();
      next = cursor === '0' ? null : ask(cursor);
      const keys: Buffer[] = [];
      for (let index = 1; index < page.length; index += 1) {
        const key = page.bytes.subarray(page.starts[index], page.ends[index]);
        if (isChosen(key) && isOwn(key) && (mayRepeat || recent.add(key))) keys.push(key);
      }
      yield { cursor, keys };
    }
  }

  async exist(database: number, keys: readonly Buffer[]): Promise<readonly boolean[]> {
    // Outside a cluster, one command tells that all of them do.
    if (!this.#owners.isCluster && keys.length > 0) {
      const [count] = await this.#connection(this.#owners.of(keys[0]!), database, 'read').ask([['EXISTS', ...keys]]);
      if (count === keys.length) return keys.map(() => true);
    }
    return (await this.#ask(database, keys, [EXISTS])).map((reply) => this.#accepted(reply) === 1);
  }

  /** About the memory that each takes in the server. */
  async sizes(database: number, keys: readonly Buffer[]): Promise<readonly number[]> {
    const replies = this.#asksSizes ? await this.#ask(database, keys, [SIZE]) : [];
    this.#asksSizes &&= !(replies[0] instanceof RespErrorReply);
    return keys.map((_, index) => {
      const size = replies[index];
      return size === null ? 0 : typeof size === 'number' ? size : ASSUMED_KEY_BYTES;
    });
  }

  /** Null for a key that does not exist. Without `withValues` it reads only the expiries. */
  async read(database: number, keys: readonly Buffer[], withValues = true): Promise<readonly (StoredKey | null)[]> {
    // Before Redis 7 only the remaining time can be asked.
    const isAbsolute = this.#asksExpiryTime;
    const questions = [...(withValues ? [DUMP] : []), isAbsolute ? EXPIRY_TIME : TTL];
    const sinceMs = isAbsolute ? 0 : Math.round(this.redis.clock.now());
    const replies = await this.#ask(database, keys, questions);
    if (isAbsolute && replies[questions.length - 1] instanceof RespErrorReply) {
      this.#asksExpiryTime = false;
      return this.read(database, keys, withValues);
    }
    return keys.map((_, index) => {
      const ms = Number(this.#accepted(replies[(index + 1) * questions.length - 1]));
      const dump = withValues ? bulkStringBytes(this.#accepted(replies[2 * index])) : null;
      if (ms === NO_KEY || (withValues && dump === null)) return null;
      return { dump, expiresAtMs: ms === NO_EXPIRY ? null : sinceMs + ms };
    });
  }

  /** `use` gets null if the key is gone. */
  async dumpLarge<Result>(
    database: number,
    key: Buffer,
    use: (reply: StreamedBulkReply | null) => Promise<Result>,
  ): Promise<Result> {
    let result!: Result;
    await this.#connection(this.#owners.of(key), database, 'read').dumpLarge(key, async (reply) => {
      result = await use(reply);
      return 0;
    });
    return result;
  }

  /** The replies to all questions about each key, in one row. It follows slots that move, and a replica that takes over. */
  async #ask(database: number, keys: readonly Buffer[], questions: readonly Buffer[]): Promise<KeyScanReply[]> {
    const each = questions.length;
    const answers = new Array<KeyScanReply>(keys.length * each);
    let [left, redirected]: [readonly number[], Set<number>] = [keys.map((_, index) => index), new Set()];
    const askNode = async (node: string, indexes: readonly number[], isAsking = false): Promise<void> => {
      const [out, step] = [new RespCommandWriter(), isAsking ? 2 : 1];
      for (const index of indexes)
        for (const words of questions) {
          if (isAsking) out.raw(ASKING);
          out.raw(words);
          out.argument(keys[index]!);
        }
      const replies = await this.#connection(node, database, 'read').askEncoded(
        out.written(),
        indexes.length * each * step,
      );
      for (let at = 0; at < indexes.length * each; at += 1) {
        const [index, reply] = [indexes[Math.floor(at / each)]!, replies[(at + 1) * step - 1] ?? null];
        answers[index * each + (at % each)] = reply;
        if (isRedirect(reply)) redirected.add(index);
      }
    };
    const askOwners = async (): Promise<void> => {
      const homes = Map.groupBy(left, (index) => this.#owners.of(keys[index]!));
      await Promise.all(Array.from(homes, ([node, indexes]) => askNode(node, indexes)));
      for (const index of Array.from(redirected)) {
        if (answers.slice(index * each, (index + 1) * each).find(isRedirect)?.word !== 'ASK') continue;
        const importer = await this.#owners.importerOf(keys[index]!, this.#owners.of(keys[index]!));
        if (importer !== undefined && redirected.delete(index)) await askNode(importer, [index], true);
      }
      [left, redirected] = [[...redirected], new Set()];
      if (left.length > 0) throw appError('unreachable', 'backup.slots-moved-between-shards-while');
    };
    await retry(askOwners, {
      clock: monotonicClock,
      signal: this.#signal,
      withinMs: PATIENCE_MS,
      pauseMs: 100,
      mayRepeat: isUnanswered,
      renew: () => this.#owners.refresh(),
    });
    return answers;
  }

  #accepted(reply: KeyScanReply | undefined): Exclude<KeyScanReply, RespErrorReply> {
    return reply instanceof RespErrorReply
      ? this.#connection(this.nodes[0]!.id, 0, 'read').accepted(reply)
      : (reply ?? null);
  }

  #connection(node: string, database: number, use: 'scan' | 'read'): ScanConnection {
    const name = `${node} ${database} ${use}`;
    if (!this.#connections.has(name)) {
      const connection = new ScanConnection({
        socket: this.redis.socketOptions(node),
        isCluster: this.#owners.isCluster,
        lifetime: this.#lifetime,
        clock: monotonicClock,
        signal: this.#signal,
      });
      connection.select(database);
      this.#connections.set(name, connection);
    }
    return this.#connections.get(name)!;
  }

  async #readNodes(): Promise<readonly RedisNode[]> {
    const all = Object.values((await readRedisWithRetry(this.redis, this.#signal)).nodes);
    const nodes = this.#owners.isCluster
      ? all.filter((node) => isDataBearingPrimary(node) || (node.role === 'primary' && node.open.length > 0))
      : all.filter(({ id }) => this.#owners.nodes.includes(id));
    const lost = nodes.find(({ presence }) => presence !== 'live');
    if (lost) throw appError('unreachable', 'redis.shard-does-not-answer', { node: formatAddress(lost) });
    if (nodes.length === 0) throw appError('unreachable', 'redis.no-redis-node-profile-could');
    return nodes.toSorted((a, b) => (a.ranges[0]?.from ?? 0) - (b.ranges[0]?.from ?? 0));
  }
}

/** Cuts keys into batches whose values fit into memory. A large key comes alone. */
export function* batchesBySize<Item>(
  items: readonly Item[],
  sizes: readonly number[],
): Generator<{ readonly batch: readonly Item[]; readonly isLarge: boolean }> {
  let [batch, bytes]: [Item[], number] = [[], 0];
  for (const [index, item] of items.entries()) {
    if (sizes[index]! > limits.largeValueBytes) {
      yield { batch: [item], isLarge: true };
      continue;
    }
    batch.push(item);
    bytes += sizes[index]!;
    if (bytes < limits.scanPipelineBytes) continue;
    yield { batch, isLarge: false };
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield { batch, isLarge: false };
}
