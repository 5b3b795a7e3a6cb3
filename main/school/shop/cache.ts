// Three levels: the memory of this instance (L1), Redis (L2), the database (L3). An answer leaves by time, by an event, or with what it
// depends on. Without Redis the shop gets slower, and goes on.

import { Cluster } from 'ioredis';
import { LRUCache } from 'lru-cache';
import { FAIL_FAST_REDIS_OPTIONS, RETRY_FOREVER_REDIS_OPTIONS, type ShopContext } from './context.ts';

export interface CachedShopPage {
  readonly json: string;
  /** The products whose prices it shows, each with the number of its price changes so far. */
  readonly editions: Readonly<Record<string, number>>;
  readonly changedMs?: number;
}

export interface ShopCacheLookup {
  readonly key: string;
  /** A change of any product of this category may change the answer. */
  readonly dependsOn?: string;
  load(): Promise<CachedShopPage>;
}

export interface ShopPriceChange {
  readonly productId: string;
  readonly category: string;
  readonly edition: number;
}

/** `untilMs`: null where it never expires. */
type Entry = CachedShopPage & { readonly dependsOn: string | undefined; readonly untilMs: number | null };
type Found = { readonly entry: Entry; readonly level: 'l1' | 'l2' | 'database' };

const PREFIX = 'shop:cache:';
const CHANNEL = 'shop:price-changes';
const DAY_MS = 86_400_000;

export type ShopCache = ReturnType<typeof openShopCache>;

export function openShopCache(shop: ShopContext) {
  const { isOn, withoutRedis } = shop;
  const redis = shop.connectRedis(FAIL_FAST_REDIS_OPTIONS);
  const memory = new LRUCache<string, Entry>({ max: 1000 });
  const accesses = new LRUCache<string, number>({ max: 10_000 });
  const loading = new Map<string, Promise<Entry>>();
  /** The newest edition of each product that this instance has heard of. It hears of all, so that it can count its stale answers. */
  const newest = new Map<string, number>();
  const isStale = ({ editions }: CachedShopPage) =>
    Object.keys(editions).some((id) => editions[id]! < (newest.get(id) ?? 0));

  /** Warming brings counters of its own: it is no question of a visitor. */
  async function get(question: ShopCacheLookup, counters = shop.counters): Promise<Found> {
    counters.asked += 1;
    accesses.set(question.key, (accesses.get(question.key) ?? 0) + 1);
    const found = await find(question, counters);
    if (found.level !== 'database' && isStale(found.entry)) counters.stale += 1;
    return found;
  }

  async function find(question: ShopCacheLookup, counters: ShopContext['counters']): Promise<Found> {
    const { key } = question;
    if (isOn('cache') && isOn('l1')) {
      counters.l1Asked += 1;
      const entry = memory.get(key);
      if (entry !== undefined && (entry.untilMs ?? Infinity) > Date.now()) {
        counters.l1Hits += 1;
        return { entry, level: 'l1' };
      }
    }
    if (isOn('cache') && isOn('l2')) {
      counters.l2Asked += 1;
      const text = await redis.get(PREFIX + key).catch(withoutRedis);
      const entry = typeof text === 'string' ? (JSON.parse(text) as Entry) : undefined;
      if (entry !== undefined && mayKeep(entry)) {
        counters.l2Hits += 1;
        if (isOn('l1')) memory.set(key, entry); // with the time that it has left, not with a new one
        return { entry, level: 'l2' };
      }
    }
    // Single flight: whoever misses while the answer is being loaded waits for that load.
    const underWay = isOn('cache') && !isOn('no-single-flight') ? loading.get(key) : undefined;
    counters[underWay ? 'shared' : 'loads'] += 1;
    if (!underWay)
      loading.set(
        key,
        load(question).finally(() => loading.delete(key)),
      );
    return { entry: await loading.get(key)!, level: 'database' };
  }

  async function load({ key, dependsOn, load }: ShopCacheLookup): Promise<Entry> {
    const page = await load();
    const ttlMs = ttlMsOf(key, page);
    const entry = { ...page, dependsOn, untilMs: ttlMs === null ? null : Date.now() + ttlMs };
    if (!isOn('cache') || !mayKeep(entry)) return entry;
    if (isOn('l1')) memory.set(key, entry);
    if (isOn('l2')) {
      // The visitor does not wait for these.
      if (dependsOn !== undefined) redis.sadd(`${PREFIX}pages-of:${dependsOn}`, key).catch(withoutRedis);
      const [name, text] = [PREFIX + key, JSON.stringify(entry)];
      (ttlMs === null ? redis.set(name, text) : redis.set(name, text, 'PX', ttlMs)).catch(withoutRedis);
    }
    return entry;
  }

  /** A read that began before a change can put the old price back after its invalidation, here or on another instance. Its edition tells. */
  function mayKeep(entry: Entry): boolean {
    return !(isOn(entry.dependsOn === undefined ? 'by-event' : 'by-dependency') && isStale(entry));
  }

  function ttlMsOf(key: string, { changedMs = Date.now() }: CachedShopPage): number | null {
    if (!isOn('expiry')) return null;
    let ttlMs = shop.settings.ttlSeconds * 1000;
    if (isOn('dynamic-ttl') && (accesses.get(key) ?? 0) > 100) ttlMs *= 0.5;
    if (isOn('dynamic-ttl') && Date.now() - changedMs > DAY_MS) ttlMs *= 2;
    return isOn('long-ttl') ? ttlMs * 100 : ttlMs;
  }

  function heardOf({ productId, category, edition }: ShopPriceChange, forgets: boolean): void {
    newest.set(productId, Math.max(edition, newest.get(productId) ?? 0));
    if (forgets && isOn('by-event')) memory.delete(`product:${productId}`);
    if (forgets && isOn('by-dependency'))
      for (const [key, { dependsOn }] of [...memory.entries()]) if (dependsOn === category) memory.delete(key);
  }

  /** Redis first: an instance that forgets its copy asks Redis next. A set names the dependent keys, because KEYS would block. */
  async function changed(change: ShopPriceChange): Promise<void> {
    const keys = isOn('by-event') ? [`product:${change.productId}`] : [];
    if (isOn('by-dependency'))
      keys.push(...((await redis.smembers(`${PREFIX}pages-of:${change.category}`).catch(withoutRedis)) ?? []));
    await Promise.all(keys.map((key) => redis.unlink(PREFIX + key).catch(withoutRedis)));
    heardOf(change, true);
    await redis.publish(CHANNEL, JSON.stringify(change)).catch(withoutRedis);
  }

  const subscriber = shop.connectRedis(RETRY_FOREVER_REDIS_OPTIONS);
  subscriber.on('message', (_, text: string) => heardOf(JSON.parse(text) as ShopPriceChange, !isOn('l1-alone')));
  subscriber.on('ready', () => {
    memory.clear(); // Redis keeps no message for those who were away
    subscriber.subscribe(CHANNEL).catch(withoutRedis);
  });

  /** The counts of the limit go too, or a visitor would begin with the searches of an earlier turn. */
  async function empty(): Promise<void> {
    for (const node of redis instanceof Cluster ? redis.nodes('master') : [redis])
      for await (const keys of node.scanStream({ match: 'shop:*', count: 2000 }))
        await Promise.all((keys as string[]).map((key) => redis.unlink(key)));
    for (const kept of [memory, accesses]) kept.clear();
  }

  return { redis, get, changed, empty, forget: () => memory.clear() };
}
