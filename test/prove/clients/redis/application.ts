// An application on Redis. It signs in as its own user, writes to every shard, and remembers each write that was acknowledged.

import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { Application } from '../case.ts';
import { keepWriting } from '../keep-writing.ts';
import { codeOf, Router, type Entry, type Login } from './router.ts';

export const APP: Login = { username: 'app', password: 'of-the-application' };
export const NEIGHBOUR: Login = { username: 'neighbour', password: 'of-the-neighbour' };
/** The proof's own user, with which it sets the scene and reads the data back. */
export const KEEPER: Login = { username: 'keeper', password: 'of-the-proof' };
/** Hash tags of the slots 3300, 7365 and 15495: one in each third of the key space. */
export const TAGS = ['b', 'c', 'a'] as const;

const WRITE_TIMEOUT_MS = 3000;
const READ_TIMEOUT_MS = 20_000;
/** Of a value, so much is read back. Whole large values would fill the output buffers, and the proof itself would cause evictions. */
const COMPARED_BYTES = 100;
const PAGE = 'p'.repeat(10_000);

export class RedisApplication implements Application {
  /** It also fills a cache, whose entries it expects to be evicted. */
  fillsCache = false;
  readonly #entry: () => Entry;
  readonly #database: number;
  /** Values by key, by database. Other databases than its own belong to a neighbour on the same servers. */
  readonly #acknowledged = new Map<number, Map<string, string>>();
  readonly #keepers = new Map<number, Router>();
  #written = 0;

  constructor(lifetime: Lifetime, entry: () => Entry, database: number) {
    this.#entry = entry;
    this.#database = database;
    for (const each of new Set([0, database])) {
      this.#acknowledged.set(each, new Map());
      this.#keepers.set(each, new Router(entry, KEEPER, each, READ_TIMEOUT_MS));
    }
    const pooled = new Router(entry, APP, database, WRITE_TIMEOUT_MS);
    lifetime.add(() => [pooled, ...this.#keepers.values()].forEach((router) => router.close()));
    keepWriting(
      lifetime,
      () => this.#round(pooled),
      () => this.refusals(),
    );
  }

  async refusals(): Promise<readonly string[]> {
    const router = new Router(this.#entry, APP, this.#database, WRITE_TIMEOUT_MS);
    return this.#round(router).finally(() => router.close());
  }

  async #round(router: Router): Promise<readonly string[]> {
    const writes = TAGS.map(async (tag) => {
      const value = String((this.#written += 1));
      const key = `order:{${tag}}:${value}`;
      await router.send('SET', key, value);
      this.#own.set(key, value);
      if (this.fillsCache) await router.send('SET', `page:${value}`, PAGE, 'EX', 3600);
    });
    const results = await Promise.allSettled(writes);
    return [...new Set(results.flatMap((result) => (result.status === 'rejected' ? [codeOf(result.reason)] : [])))];
  }

  /** Stores data that was there before the case began. */
  async load(keys: readonly string[], bytes: number, options: readonly (string | number)[] = []): Promise<void> {
    for (const [database, values] of this.#acknowledged) {
      const writes = keys.map(async (key) => {
        const value = `${database} ${key}`.padEnd(database === this.#database ? bytes : 0, '.');
        await this.#keepers.get(database)!.send('SET', key, value, ...options);
        values.set(key, value.slice(0, COMPARED_BYTES));
      });
      await Promise.all(writes);
    }
  }

  /** Keys of its own database that match are no longer expected, or are expected under another name. */
  expectGone(pattern: RegExp, renamedTo?: string): void {
    for (const [key, value] of Array.from(this.#own)) {
      if (!pattern.test(key)) continue;
      this.#own.delete(key);
      if (renamedTo !== undefined) this.#own.set(key.replace(pattern, renamedTo), value);
    }
  }

  /** Keys that match may be evicted from now on, in every database. */
  expectEvictions(pattern: RegExp): void {
    for (const values of this.#acknowledged.values())
      for (const key of values.keys()) if (pattern.test(key)) values.delete(key);
  }

  has(pattern: RegExp): boolean {
    return [...this.#own.keys()].some((key) => pattern.test(key));
  }

  async takeLosses(): Promise<readonly string[]> {
    const losses: string[] = [];
    for (const [database, values] of this.#acknowledged) {
      // A new client, because an old one may still be connected to a former primary.
      const reader = new Router(this.#entry, KEEPER, database, READ_TIMEOUT_MS);
      const reads = [...values].map(async ([key, value]) => {
        // A key that cannot be read now is not known to be lost. It is looked for again the next time.
        if ((await reader.send('GETRANGE', key, 0, COMPARED_BYTES - 1).catch(() => value)) === value) return;
        values.delete(key);
        losses.push(`${key} of database ${database}`);
      });
      await Promise.all(reads).finally(() => reader.close());
    }
    return losses;
  }

  get #own(): Map<string, string> {
    return this.#acknowledged.get(this.#database)!;
  }
}
