// Reads the keys of a deployment by their names, whatever its topology. It follows a moved slot and a failover, or fails.
// To list keys, see key-walk.ts.

import { isUnanswered, retry } from '../../../../shared/errors/retry.ts';
import { Lifetime } from '../../../../shared/lifetime.ts';
import { appError } from '../../../kit/app-error.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { readOnlySessionError } from '../../connect/server-error.ts';
import { toRedisError } from '../errors.ts';
import { SlotOwners } from '../keys/slot-owners.ts';
import type { RedisAccess } from '../redis-access.ts';
import { RespErrorReply } from '../wire/resp.ts';
import { isRedirect, NodeReader, type LargeStoredKey, type OrErrorReply, type StoredKey } from './node-reader.ts';

/** Longer than a failover. */
export const FAILOVER_PATIENCE_MS = 60_000;
/** What a user must be allowed, to copy keys with a reader and a writer. */
export const KEY_COPY_COMMANDS = ['DUMP', 'RESTORE'];
const PAUSE_MS = 100;

export class KeyReader {
  /** It cannot write. */
  readonly redis: RedisAccess;
  readonly owners: SlotOwners;
  readonly #lifetime = new Lifetime('key reader');
  readonly #signal: AbortSignal;
  readonly #nodes = new Map<string, NodeReader>();
  readonly #close = (): void => void this.#lifetime.dispose();

  /** `owners` must have been read. Connections open when they are first used. */
  constructor(redis: RedisAccess, signal: AbortSignal, owners: SlotOwners) {
    const permit = (): never => {
      throw readOnlySessionError();
    };
    this.redis = redis.forRun({ lifetime: this.#lifetime, connectionName: null, permit, confirm: async () => {} });
    this.owners = owners;
    this.#signal = signal;
    signal.addEventListener('abort', this.#close, { once: true });
  }

  static async open(redis: RedisAccess, signal: AbortSignal): Promise<KeyReader> {
    return new KeyReader(redis, signal, await SlotOwners.read(redis));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#signal.removeEventListener('abort', this.#close);
    await this.#lifetime.dispose();
  }

  async exist(database: number, keys: readonly Buffer[]): Promise<readonly boolean[]> {
    const exist = async (node: NodeReader, own: readonly Buffer[]): Promise<OrErrorReply<boolean>> => {
      // Outside a cluster, one command tells that all of them exist, or none.
      const [count] = this.owners.isCluster ? [] : await node.send([['EXISTS', ...own]]);
      return count === 0 || count === own.length ? own.map(() => count !== 0) : node.exist(own);
    };
    return this.#accepted(keys, await this.#route(database, keys, exist));
  }

  /** See `NodeReader.sizes`. */
  async sizes(database: number, keys: readonly Buffer[], isExact = false): Promise<readonly (number | null)[]> {
    return this.#accepted(keys, await this.#route(database, keys, (node, own) => node.sizes(own, isExact)));
  }

  /** Null for a key that does not exist. */
  async read(database: number, keys: readonly Buffer[]): Promise<readonly (StoredKey | null)[]> {
    return this.#accepted(keys, await this.#route(database, keys, (node, own) => node.read(own)));
  }

  /** The same, with a refusal in the place of its key. */
  async tryRead(database: number, keys: readonly Buffer[]): Promise<readonly (StoredKey | Error | null)[]> {
    const found = await this.#route(database, keys, (node, own) => node.read(own));
    return found.map((each, index) => (each instanceof RespErrorReply ? this.#errorOf(each, keys[index]!) : each));
  }

  /** `use` gets null if the key does not exist. It is called again if the connection breaks before it has ended. */
  async readLarge<Result>(
    database: number,
    key: Buffer,
    use: (stored: LargeStoredKey | null) => Promise<Result>,
  ): Promise<Result> {
    const found = await this.#route(database, [key], async (node) => [await node.readLarge(key, use)]);
    return this.#accepted([key], found)[0]!;
  }

  /** Runs before each try after the first. */
  protected async findOwners(): Promise<void> {
    await this.owners.refresh();
  }

  /** A key that is read by its name may come from any process. */
  protected requireProcess(_node: string, _runId: string): void {}

  /** Repeats `work` while a server gives no answer. */
  protected patiently<Result>(work: () => Promise<Result>): Promise<Result> {
    const attempt = async (tries: number): Promise<Result> => {
      if (tries > 1) await this.findOwners();
      return work();
    };
    const patience = { clock: monotonicClock, signal: this.#signal, withinMs: FAILOVER_PATIENCE_MS };
    return retry(attempt, { ...patience, pauseMs: PAUSE_MS, mayRepeat: isUnanswered });
  }

  /** A scan has a connection of its own, so that the next page does not wait behind the values of this one. */
  protected nodeReader(node: string, database: number, use: 'scan' | 'read' | 'import'): NodeReader {
    const name = `${node} ${database} ${use}`;
    if (!this.#nodes.has(name)) {
      const reader = new NodeReader({
        socket: this.redis.socketOptions(node),
        readsReplica: false,
        isAsking: use === 'import',
        patienceMs: 0,
        requireProcess: (runId) => this.requireProcess(node, runId),
        lifetime: this.#lifetime,
        clock: this.redis.clock,
        signal: this.#signal,
      });
      reader.select(database);
      this.#nodes.set(name, reader);
    }
    return this.#nodes.get(name)!;
  }

  /** Asks the node that has each key now. */
  async #route<Answer>(
    database: number,
    keys: readonly Buffer[],
    ask: (node: NodeReader, own: readonly Buffer[]) => Promise<OrErrorReply<Answer>>,
  ): Promise<OrErrorReply<Answer>> {
    const answers = new Array<Answer | RespErrorReply>(keys.length);
    const askNode = async (node: string, indexes: readonly number[], use: 'read' | 'import'): Promise<void> => {
      const own = indexes.length === keys.length ? keys : indexes.map((index) => keys[index]!);
      const found = await ask(this.nodeReader(node, database, use), own);
      for (let nth = 0; nth < indexes.length; nth += 1) answers[indexes[nth]!] = found[nth]!;
      const migrated = indexes.filter((index) => isRedirect(answers[index]) && answers[index].word === 'ASK');
      if (use === 'import' || migrated.length === 0) return;
      const importerOf = await this.owners.importersAt(node);
      for (const [importer, some] of Map.groupBy(migrated, (index) => importerOf(keys[index]!)))
        if (importer !== undefined) await askNode(importer, some, 'import');
    };
    let left = [...keys.keys()];
    await this.patiently(async () => {
      const homes =
        this.owners.isCluster || left.length === 0
          ? Map.groupBy(left, (index) => this.owners.of(keys[index]!))
          : new Map([[this.owners.of(keys[0]!), left]]);
      const asking = Array.from(homes, ([node, indexes]) => askNode(node, indexes, 'read'));
      await Promise.allSettled(asking);
      await Promise.all(asking);
      left = left.filter((index) => isRedirect(answers[index]));
      if (left.length > 0) throw appError('unreachable', 'redis.slots-keep-moving');
    });
    return answers;
  }

  #accepted<Answer>(keys: readonly Buffer[], answers: OrErrorReply<Answer>): readonly Answer[] {
    const index = answers.findIndex((answer) => answer instanceof RespErrorReply);
    if (index >= 0) throw this.#errorOf(answers[index] as RespErrorReply, keys[index]!);
    return answers as readonly Answer[];
  }

  #errorOf({ message }: RespErrorReply, key: Buffer): Error {
    return toRedisError(new Error(message), this.redis.endpoint(this.owners.of(key)));
  }
}
