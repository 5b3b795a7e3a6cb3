// Two days of bursts. On the first all of them are ordinary work, and the Overview has to stay quiet. On the second, eleven accidents happen
// amid that work, and the Overview has to name each.

import { Cluster, Redis } from 'ioredis';
import { waitFor } from '../../fixtures/wait-for.ts';
import { carryOut, type Shop } from './dba.ts';

type Command = readonly [string, ...(string | number)[]];
type Send = (count: number, commandOf: (id: number) => Command) => Promise<unknown>;
type Work = (send: Send, shop: Shop) => Promise<unknown>;

/** Longer than the pause within which two bursts count as one. */
const APART_MS = 5000;

const article = (id: number): Command => ['hset', `article:${id}`, 'title', `Article ${id}`, 'stock', id % 50];
const warmUp = (send: Send) => send(2000, (id) => ['set', `page:${id}`, `${id} at ${Date.now()}`, 'ex', 3600]);

function enqueue({ applications }: Shop, count: number): void {
  for (const each of applications) if (each.kind === 'queue' && each.system === 'redis') each.submit(count);
}

const ORDINARY_WORK: Readonly<Record<string, Work>> = {
  'a burst of jobs': async (_send, shop) => enqueue(shop, 1500),
  'a wave of logins': async (_send, { applications }) =>
    applications.find(({ name }) => name === 'connect-redis')!.submit(500),
  'a cache warm-up': warmUp,
  'a second warm-up, with new values': warmUp,
  'a purge of the cache': (send) => send(2000, (id) => ['unlink', `page:${id}`]),
  'an import': (send, { site }) =>
    Promise.all([
      send(3000, article),
      site.mongo
        .db('shop')
        .collection('articles')
        .insertMany(Array.from({ length: 3000 }, (_, sku) => ({ sku }))),
    ]),
  'the same import again': (send) => send(3000, article),
  'an import that deletes its keys first': (send) =>
    send(3000, (id) => ['del', `article:${id}`]).then(() => send(3000, article)),
  'a new field for each article': (send) => send(3000, (id) => ['hset', `article:${id}`, 'currency', 'SAR']),
  'a mass expiry': (send) => send(3000, (id) => ['set', `code:${id}`, id, 'px', 2000]),
  'a rate limiter in MongoDB': async (_send, shop) => {
    const consume = (ip: number) =>
      collectionOf(shop, 'limits').updateOne({ _id: ip }, { $inc: { points: 1 } }, { upsert: true });
    for (let from = 0; from < 1500; from += 50)
      await Promise.all(Array.from({ length: 50 }, (_, at) => consume(from + at).then(() => consume(from + at))));
  },
  'a backup': (_send, shop) => carryOut(shop, ['backup.take']),
  'an invalidation of a cache': (send, shop) =>
    send(1200, (id) => ['set', `product:product-${id}`, id]).then(() =>
      carryOut(shop, ['redis.invalidate-keys', 'pattern=product:product-*', 'within=10s']),
    ),
  'a TTL for a part of a family': (_send, shop) =>
    carryOut(shop, ['redis.expire-keys', 'pattern=article:1*', 'after=8s']),
  'a deletion by a run': (_send, shop) => carryOut(shop, ['redis.delete-keys', 'pattern=article:2*']),
};

interface Accident {
  /** What the Overview has to name. */
  readonly names: string;
  readonly fill: Work;
  readonly happen: Work;
}

const inRedis = (names: string, filled: (id: number) => Command, wrong: (id: number) => Command, count = 1500) => ({
  names,
  fill: (send: Send) => send(1500, filled),
  happen: (send: Send) => send(count, wrong),
});

const inMongo = (
  name: string,
  happen: (collection: ReturnType<typeof collectionOf>) => Promise<unknown>,
): Accident => ({
  names: `shop.${name}`,
  fill: (_send, shop) =>
    collectionOf(shop, name).insertMany(Array.from({ length: 1500 }, (_, at) => ({ price: at + 1 }))),
  happen: (_send, shop) => happen(collectionOf(shop, name)),
});
const collectionOf = ({ site }: Shop, name: string) => site.mongo.db('shop').collection(name);

const ACCIDENTS: readonly Accident[] = [
  inRedis(
    'price:*',
    (id) => ['set', `price:${id}`, id + 1],
    (id) => ['set', `price:${id}`, 0],
  ),
  inRedis(
    'user:*',
    (id) => ['hset', `user:${id}`, 'mail', id],
    (id) => ['hset', `user:${id}`, 'mail', id + 1],
  ),
  inRedis(
    'cart:*',
    (id) => ['rpush', `cart:${id}`, id],
    (id) => ['expire', `cart:${id}`, 3],
  ),
  inRedis(
    'wallet:*',
    (id) => ['sadd', `wallet:${id}`, id],
    (id) => ['unlink', `wallet:${id}`],
  ),
  inRedis(
    'session:*',
    (id) => ['set', `session:${id}`, id, 'ex', 9000],
    (id) => ['del', `session:${id}`],
  ),
  inRedis(
    'login:*',
    (id) => ['set', `login:${id}`, id, 'ex', 9000],
    (id) => ['set', `login:${id}`, '{}', 'ex', 9000],
  ),
  // Most of this import is new.
  inRedis(
    'coupon:*',
    (id) => ['set', `coupon:${id}`, id],
    (id) => ['set', `coupon:${id}`, `new ${id}`],
    5000,
  ),
  inRedis(
    'balances',
    (id) => ['hset', 'balances', id, id],
    (id) => ['hdel', 'balances', id],
  ),
  inMongo('offers', (collection) => collection.updateMany({}, { $set: { price: 0 } })),
  inMongo('receipts', (collection) => collection.deleteMany({})),
  inMongo('invoices', (collection) => collection.drop()),
];

async function withRedis(shop: Shop, play: (send: Send) => Promise<void>): Promise<void> {
  const { seeds, master, password } = shop.site.addresses().redis;
  const client = master
    ? new Redis({ sentinels: seeds, name: master, password })
    : new Cluster(seeds, { redisOptions: { password } });
  await play((count, commandOf) =>
    Promise.all(Array.from({ length: count }, (_, id) => client.call(...commandOf(id)))),
  ).finally(() => client.disconnect());
}

/** The titles of the Overview's problems of lost data, once the work of now is saved. */
async function reportedLosses({ desk }: Shop): Promise<string[]> {
  const quietMs = Date.now() + APART_MS;
  const isSaved = async (): Promise<boolean> => {
    const { sides } = JSON.parse((await desk.marsad('backups', 'continuous', 'status', '--json')).stdout);
    return sides.every(({ savedUpToMs }: { savedUpToMs: number }) => savedUpToMs > quietMs);
  };
  await waitFor(isSaved, { what: 'continuous backup', intervalMs: 3000 });
  const { problems, unreadEvents } = JSON.parse((await desk.marsad('fleet', '--json')).stdout);
  if (unreadEvents > 0) console.error(`marsad fleet did not wait for ${unreadEvents} events`);
  return (problems as { kind: string; title: string }[]).flatMap(({ kind, title }) =>
    /data-(?:lost|deleted)/.test(kind) ? title : [],
  );
}

export const playOrdinaryDay = (shop: Shop): Promise<void> =>
  withRedis(shop, async (send) => {
    const [seen, periods] = [new Set<string>(), new Map<string, [number, number]>()];
    for (const [name, work] of Object.entries(ORDINARY_WORK)) {
      const fromMs = Date.now();
      await work(send, shop);
      periods.set(name, [fromMs, Date.now() + APART_MS]);
      for (const title of await reportedLosses(shop))
        if (seen.size < seen.add(title).size) shop.complaints.push(`false alarm after ${name}: ${title}`);
    }
    const { marks } = JSON.parse((await shop.desk.marsad('backups', 'timeline', '--json')).stdout);
    // A quiet Overview proves nothing about work that was too slow for a mark.
    for (const name of ['a cache warm-up', 'an import', 'a mass expiry', 'an invalidation of a cache']) {
      const [fromMs, toMs] = periods.get(name)!;
      if (!marks.some(({ atMs }: { atMs: number }) => fromMs - 1000 <= atMs && atMs <= toMs))
        shop.complaints.push(`the timeline has no burst for ${name}`);
    }
  });

export const playAccidents = (shop: Shop): Promise<void> =>
  withRedis(shop, async (send) => {
    // The old values of some are in the backup, and those of the others only in the saved stream.
    for (const { fill } of ACCIDENTS.filter((_, at) => at % 2 === 0)) await fill(send, shop);
    await carryOut(shop, ['backup.take']);
    for (const { fill } of ACCIDENTS.filter((_, at) => at % 2 === 1)) await fill(send, shop);
    await reportedLosses(shop);
    for (const { names, happen } of ACCIDENTS) {
      enqueue(shop, 300);
      await Promise.all([warmUp(send), happen(send, shop)]);
      const reported = (await reportedLosses(shop)).join('; ');
      if (!reported.includes(names)) shop.complaints.push(`missed the accident in ${names}: ${reported}`);
      if (/page:|bull:|celery|unacked/.test(reported)) shop.complaints.push(`false alarm: ${reported}`);
    }
  });
