// Numbered writes, each to keys or documents of its own, with the times at which it was sent and acknowledged.

import { setTimeout as delay } from 'node:timers/promises';
import type { Cluster, Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';

export type RedisClient = Redis | Cluster;

export interface Write {
  /** Written together or not at all. */
  readonly names: readonly string[];
  readonly sentMs: number;
  /** Infinity where no acknowledgement came. */
  acknowledgedMs: number;
}

/** What a database holds, by key or document. */
export type Contents = ReadonlyMap<string, string>;

export const HOUR_MS = 3_600_000;
export const SHORT_TTL_MS = 3000;

/** INCRBY, RPUSH and APPEND show a command that is replayed twice. */
const REDIS_WRITES: readonly ((client: RedisClient, a: string, b: string, n: number) => Promise<unknown>)[] = [
  (client, a, _b, n) => client.set(a, `${n}`.repeat(200)),
  (client, a, _b, n) => client.incrby(a, n),
  (client, a, _b, n) => client.rpush(a, n, n + 1),
  (client, a, _b, n) => client.hset(a, { n, text: '\r\n*1\r\n' }),
  (client, a, _b, n) => client.sadd(a, n, 'member'),
  (client, a, _b, n) => client.zadd(a, n / 7, 'member'),
  (client, a, _b, n) => client.xadd(a, '*', 'n', n),
  (client, a, _b, n) => client.set(a, n, 'PX', HOUR_MS),
  (client, a, b, n) => client.multi().append(a, `${n}`).rpush(b, n).pexpire(b, HOUR_MS).exec(),
  (client, a, b, n) => client.eval("redis.call('incrby', KEYS[1], ARGV[1]) redis.call('sadd', KEYS[2], 1)", 2, a, b, n),
  (client, a, _b, n) => client.pfadd(a, n),
  (client, a, _b, n) => client.geoadd(a, n % 90, n % 80, 'member'),
  (client, a, b, n) => client.multi().sadd(b, n, 1, 2, 3).spop(b, 2).rename(b, a).exec(),
  (client, a, _b, n) =>
    client
      .multi()
      .xadd(a, '*', 'n', n)
      .xgroup('CREATE', a, 'all', 0)
      .xreadgroup('GROUP', 'all', 'one', 'STREAMS', a, '>')
      .exec(),
  // Servers before 8.0 refuse it.
  (client, a, _b, n) => client.eval("redis.call('hsetex', KEYS[1], 'EX', 3600, 'FIELDS', 1, 'n', ARGV[1])", 1, a, n),
  (client, a, _b, n) => client.setex(a, 3600, n),
  // Both have expired long before the replay, unless it counts the PERSIST.
  (client, a, _b, n) => client.set(a, n, 'PX', SHORT_TTL_MS),
  (client, a, _b, n) => client.set(a, n, 'PX', SHORT_TTL_MS).then(() => client.persist(a)),
  // These two find a key that `fill` wrote.
  (client, a) => client.del(a),
  (client, a, _b, n) => client.append(a, `${n}`),
];

/** Keys and documents for later writes to change or delete. */
export async function fill(redis: RedisClient, mongo: MongoClient): Promise<void> {
  const numbers = Array.from({ length: 10_000 }, (_, n) => n);
  const changed = numbers.filter((n) => n % REDIS_WRITES.length >= REDIS_WRITES.length - 2);
  await Promise.all(changed.map((n) => redis.set(`w:{${n}}:a`, 'old')));
  const orders = numbers.filter((n) => n < 2000 && n % 4 >= 2).map((n) => ({ _id: n }));
  await mongo.db('shop').collection<{ _id: number }>('orders').insertMany(orders);
  await mongo.db('shop').createCollection('lines');
}

export function redisWrite(client: RedisClient, n: number) {
  const names = [`w:{${n}}:a`, `w:{${n}}:b`] as const;
  return { names, send: () => REDIS_WRITES[n % REDIS_WRITES.length]!(client, ...names, n) };
}

export function mongoWrite(client: MongoClient, n: number) {
  const [orders, lines] = ['orders', 'lines'].map((name) => client.db('shop').collection<{ _id: number }>(name));
  const both = () =>
    client.withSession((session) =>
      session.withTransaction(async () => {
        await orders!.insertOne({ _id: n }, { session });
        await lines!.updateOne({ _id: n }, { $inc: { n } as never }, { session, upsert: true });
      }),
    );
  const sends = [
    both,
    () => orders!.insertOne({ _id: n }),
    () => orders!.deleteOne({ _id: n }),
    () => orders!.updateOne({ _id: n }, { $push: { states: 'paid' } as never }),
  ];
  return { names: [`orders ${n}`, `lines ${n}`], send: sends[n % sends.length]! };
}

/** Writes until `signal` ends it, and resolves with all that were sent. */
export async function keepWriting(
  next: (n: number) => { readonly names: readonly string[]; send(): Promise<unknown> },
  pauseMs: number,
  signal: AbortSignal,
): Promise<readonly Write[]> {
  const writes: Write[] = [];
  const lane = async (): Promise<void> => {
    while (!signal.aborted) {
      const { names, send } = next(writes.length + 1);
      const write = { names, sentMs: Date.now(), acknowledgedMs: Infinity };
      writes.push(write);
      await send().then(
        () => (write.acknowledgedMs = Date.now()),
        () => delay(100),
      );
      await delay(pauseMs);
    }
  };
  await Promise.all([lane(), lane(), lane()]);
  return writes;
}

/** The server reads each value itself, so nothing here knows an encoding. */
const READ = `
local key = KEYS[1]
local read = { string = {'get', key}, list = {'lrange', key, 0, -1}, hash = {'hmget', key, 'n', 'text'}, set = {'smembers', key},
  zset = {'zrange', key, 0, -1, 'withscores'}, stream = {'xrange', key, '-', '+'} }
local kind = redis.call('type', key).ok
if kind == 'none' then return nil end
local value = redis.call(unpack(read[kind]))
if kind == 'string' then value = redis.sha1hex(value) end
if kind == 'set' then table.sort(value) end
return cjson.encode({kind, value, redis.call('pttl', key) > 0})`;

export async function redisContents(primaries: readonly Redis[]): Promise<Contents> {
  const contents = new Map<string, string>();
  for (const primary of primaries) {
    const keys = await primary.keys('w:*');
    const values = await Promise.all(keys.map((key) => primary.eval(READ, 1, key)));
    for (const [index, key] of keys.entries())
      if (values[index] !== null) contents.set(key, contents.has(key) ? 'twice' : String(values[index]));
  }
  return contents;
}

export async function mongoContents(client: MongoClient): Promise<Contents> {
  const contents = new Map<string, string>();
  for (const name of ['orders', 'lines'])
    for await (const document of client.db('shop').collection(name).find())
      contents.set(`${name} ${String(document._id)}`, JSON.stringify(document));
  return contents;
}

/** What the servers held before the first write and after the last. */
export interface Ends {
  readonly first: Contents;
  readonly last: Contents;
}

/**
 * No key is written twice, so the ends say what each write did, and which ones a failover rolled back. One line for each write that the
 * restore got wrong.
 */
export function mistakesOf(writes: readonly Write[], ends: Ends, restored: Contents, atMs: number, exactMs: number) {
  const written = new Set(writes.flatMap(({ names }) => names));
  const others = [...new Set([...ends.first.keys(), ...restored.keys()])].filter((name) => !written.has(name));
  const strange = others.filter((name) => restored.get(name) !== ends.first.get(name));
  const wrong = writes.flatMap(({ names, sentMs, acknowledgedMs }) => {
    const [name] = names as [string];
    const isWhole = names.every((each) => restored.get(each) === ends.last.get(each));
    const isAbsent = names.every((each) => restored.get(each) === ends.first.get(each));
    if (!isWhole && !isAbsent) return `${name} is ${restored.get(name)}, not ${ends.last.get(name)}`;
    if (!isWhole && acknowledgedMs < atMs - exactMs) return `${name}, ${atMs - acknowledgedMs} ms before, is lost`;
    if (!isAbsent && sentMs > atMs) return `${name}, sent ${sentMs - atMs} ms after, is there`;
    return [];
  });
  return [...wrong, ...strange.map((name) => `${name} differs, and nobody wrote it`)];
}
