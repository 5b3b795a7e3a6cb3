// An application on MongoDB. It signs in as its own user, writes with the deployment's default write concern, and remembers each write
// that was acknowledged.

import { isDeepStrictEqual } from 'node:util';
import { MongoClient, MongoServerError, type Document, type MongoClientOptions } from 'mongodb';
import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { Application } from '../case.ts';
import { keepWriting } from '../keep-writing.ts';

export const APP = { username: 'app', password: 'of-the-application' };
export const DATABASE = 'shop';
/** The ids of `logs` begin here, so that every second one has no exact double. */
export const FIRST_LOG_ID = 2n ** 53n;
export const DAY_MS = 86_400_000;

const WRITE_TIMEOUT_MS = 3000;
const LOG_COUNT = 200;
const CUSTOMERS = 7;

export interface Log {
  readonly _id: bigint;
  readonly mail: string;
  readonly at: Date;
  readonly level: number;
}

/** The server's name for the error, or a name for an error of the driver. */
function codeOf(error: unknown): string {
  const text = String(error);
  if (/server selection/i.test(text) || text.startsWith('MongoServerSelectionError')) return 'NoPrimary';
  if (!(error instanceof MongoServerError)) return /time/i.test(text) ? 'Timeout' : 'NoPrimary';
  // Errors of single writes and of the write concern come with their number only.
  const names: Record<number, string> = {
    50: 'Timeout',
    64: 'Timeout',
    79: 'UnknownReplWriteConcern',
    100: 'UnsatisfiableWriteConcern',
    121: 'DocumentValidationFailure',
    371: 'UserWritesBlocked',
    11_000: 'DuplicateKey',
  };
  return names[Number(error.code)] ?? error.codeName ?? `code ${error.code}`;
}

/** Nobody waits for it: the driver ends its sessions first, and a sick set may never answer that. */
export function close(client: MongoClient): void {
  client.close().catch(() => undefined);
}

export class MongoApplication implements Application {
  readonly #connect: () => MongoClient;
  readonly #keeper: MongoClient;
  readonly #orders = new Map<unknown, Document>();
  readonly #logs = new Map<unknown, Log>();
  #written = 0;

  /** `keeper` is the proof's own client, with which the data is loaded and read back. */
  constructor(lifetime: Lifetime, uri: string, hasLogin: boolean, keeper: MongoClient) {
    const options: MongoClientOptions = {
      socketTimeoutMS: WRITE_TIMEOUT_MS,
      serverSelectionTimeoutMS: WRITE_TIMEOUT_MS,
      retryWrites: false,
      ...(hasLogin && { auth: APP, authSource: DATABASE }),
    };
    this.#connect = () => new MongoClient(uri, options);
    this.#keeper = keeper;
    const pooled = this.#connect();
    lifetime.add(() => close(pooled));
    keepWriting(
      lifetime,
      () => this.#write(pooled),
      () => this.refusals(),
    );
  }

  async refusals(): Promise<readonly string[]> {
    const client = this.#connect();
    return this.#write(client).finally(() => close(client));
  }

  async #write(client: MongoClient): Promise<readonly string[]> {
    const number = (this.#written += 1);
    const order: Document = { _id: number, number, customer: number % CUSTOMERS, state: 'open', at: new Date() };
    try {
      await client.db(DATABASE).collection('orders').insertOne(order);
      this.#orders.set(number, order);
      return [];
    } catch (error) {
      return [codeOf(error)];
    }
  }

  /** Stores data that was there before the case began: one document for each of the last days. */
  async load(): Promise<void> {
    const logs = Array.from({ length: LOG_COUNT }, (_, n) => ({
      _id: FIRST_LOG_ID + BigInt(n),
      mail: `user${n % 20}@${n % 3 === 0 ? 'test' : 'shop'}.example`,
      at: new Date(Date.now() - (n + 0.5) * DAY_MS),
      level: n % 5,
    }));
    await this.#keeper.db(DATABASE).collection<Log>('logs').insertMany(logs);
    for (const log of logs) this.#logs.set(log['_id'], log);
  }

  /** Until then, nothing in the data tells that a unique index on `customer` would refuse orders. */
  hasRepeatCustomer(): boolean {
    return this.#orders.size > CUSTOMERS;
  }

  hasLog(matches: (log: Log) => boolean): boolean {
    return [...this.#logs.values()].some(matches);
  }

  expectLogsGone(matches: (log: Log) => boolean): void {
    for (const [id, log] of this.#logs) if (matches(log)) this.#logs.delete(id);
  }

  expectLevel(id: bigint, level: number): void {
    const log = this.#logs.get(id);
    if (log) this.#logs.set(id, { ...log, level });
  }

  forgetOrders(): void {
    this.#orders.clear();
  }

  async takeLosses(): Promise<readonly string[]> {
    return [
      ...(await this.#lostOf(this.#orders, ['orders'])),
      ...(await this.#lostOf(this.#logs, ['logs', 'logs_archive'])),
    ];
  }

  /** A document may be in any of the collections. */
  async #lostOf(acknowledged: Map<unknown, Document>, collections: readonly string[]): Promise<string[]> {
    const expected = [...acknowledged];
    const options = { useBigInt64: true };
    const reads = collections.map((name) => this.#keeper.db(DATABASE).collection(name).find({}, options).toArray());
    // What cannot be read now is not known to be lost. It is looked for again the next time.
    const found = await Promise.all(reads).catch(() => undefined);
    if (found === undefined) return [];
    const stored = Map.groupBy(found.flat(), ({ _id }): unknown => _id);
    const lost = expected.filter(
      ([id, document]) => !stored.get(id)?.some((each) => isDeepStrictEqual(each, document)),
    );
    for (const [id] of lost) acknowledged.delete(id);
    return lost.map(([id]) => `${String(id)} of ${collections[0]}`);
  }
}
