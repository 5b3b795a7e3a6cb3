// The rows of the table. Each prepares its servers, names its command, and reads the result with the plain driver.

import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Db } from 'mongodb';
import { serviceOf, standInsFor } from '../../fixtures/processes/service-managers.ts';
import type { TestServers } from '../../fixtures/servers.ts';
import type { Laptop } from './laptop.ts';
import { ask, clusterSite, COLLECTIONS, mongoSite, sentinelSite, type Site } from './sites.ts';

export interface Prepared {
  readonly words: readonly string[];
  /** The true count. A run that reaches its end has to report it, however often it was taken up. */
  readonly counts?: RegExp;
  assertDone(): Promise<void>;
  /** Absent: the printed undo takes nothing back, so the proof always goes on. */
  assertUndone?(): Promise<void>;
}

export interface Row<Of extends Site = Site> {
  open(servers: TestServers, isSecure: boolean, needsElections: boolean): Promise<Of>;
  prepare(site: Of, laptop: Laptop, servers: TestServers): Promise<Prepared>;
  /** A reason for which the run may leave the decision to a person after any fault. */
  readonly mayStopWith?: RegExp;
  readonly usesStore?: true;
  /** The plan has to warn that clients may wait so long for a laptop that is away. */
  readonly warns?: { readonly of: RegExp; readonly gapMs: number };
}

type MongoSite = Awaited<ReturnType<typeof mongoSite>>;
type ClusterSite = Awaited<ReturnType<typeof clusterSite>>;

const range = (length: number) => Array.from({ length }, (_, number) => number);
const DOCUMENTS = range(2000).map((sku) => ({ _id: sku, sku, price: sku + 1 }));
const KEYS = range(600).map((number) => `shop:${number}`);

async function fillShop({ client, shop }: MongoSite): Promise<void> {
  for (const name of await shopDatabases(client)) await client.db(name).dropDatabase();
  for (const name of COLLECTIONS) {
    await shop.collection(name).createIndex({ sku: 1 }, { unique: true });
    await shop.collection(name).insertMany(DOCUMENTS as never[]);
  }
}

async function shopDatabases(client: MongoSite['client']): Promise<string[]> {
  return (await client.db().admin().listDatabases()).databases
    .map(({ name }) => name)
    .filter((name) => name.startsWith('shop'));
}

async function assertShop(db: Db, change = {}): Promise<void> {
  for (const name of COLLECTIONS) {
    const found = await db.collection(name).find().sort({ _id: 1 }).toArray();
    assert.ok(
      JSON.stringify(found) === JSON.stringify(DOCUMENTS.map((each) => ({ ...each, ...change }))),
      `${db.databaseName}.${name} differs`,
    );
    const indexes = (await db.collection(name).indexes()).map((index) => `${index.name} ${index.unique}`);
    assert.deepEqual(indexes, ['_id_ undefined', 'sku_1 true']);
  }
}

async function assertBeside({ client }: MongoSite): Promise<void> {
  const beside = (await shopDatabases(client)).filter((name) => name !== 'shop');
  assert.equal(beside.length, 1);
  await assertShop(client.db(beside[0]));
}

async function spoilPrices({ shop }: MongoSite): Promise<void> {
  for (const name of COLLECTIONS) await shop.collection(name).updateMany({}, { $set: { price: 0 } });
}

/** Half of the keys expire in less than the five minutes by which the laptop's clock may be off. */
const fillKeys = ({ client }: ClusterSite) =>
  Promise.all(KEYS.map((key, at) => (at % 2 ? client.set(key, key) : client.set(key, key, 'EX', 290))));
const deleteKeys = ({ client }: ClusterSite) => Promise.all(KEYS.map((key) => client.del(key)));

async function assertKeys({ client }: ClusterSite, keys = KEYS): Promise<void> {
  const values = await Promise.all(keys.map((key) => client.get(key)));
  assert.equal(values.filter((value, at) => value === keys[at]).length, keys.length, 'keys differ');
}

const run = (laptop: Laptop, ...words: string[]) => laptop.must('run', ...words, '--yes');
const RESTORE_SHOP = ['backup.restore', 'set=newest', 'databases=shop'];
const RESTORE_KEYS = ['backup.restore', 'set=newest', 'redisKeys=shop:*'];

/** The shop is the same in every cell, so only a laptop with a wrong clock takes a backup of its own. */
async function backUpShop(laptop: Laptop): Promise<void> {
  const kept = join(laptop.folder, 'first-backup');
  if (existsSync(kept) && !laptop.environment['LD_PRELOAD']) return cpSync(kept, laptop.store, { recursive: true });
  await run(laptop, 'backup.take', 'verify=false');
  if (!existsSync(kept)) cpSync(laptop.store, kept, { recursive: true });
}

async function failover(site: Site, words: readonly string[]): Promise<Prepared> {
  const before = await site.primary();
  return { words, assertDone: async () => assert.notEqual((await site.primary()).port, before.port) };
}

const onMongo = (prepare: Row<MongoSite>['prepare'], more = {}): Row<MongoSite> => ({
  open: mongoSite,
  prepare: (site, ...rest) => fillShop(site).then(() => prepare(site, ...rest)),
  ...more,
});
const onCluster = (prepare: Row<ClusterSite>['prepare'], more = {}): Row<ClusterSite> => ({
  open: clusterSite,
  prepare: (site, ...rest) => fillKeys(site).then(() => prepare(site, ...rest)),
  ...more,
});
const STORE = { usesStore: true };

export const ROWS: Readonly<Record<string, Row>> = {
  'mongo failover': onMongo(async (site) => {
    // A member that has stepped down stands for no election for a minute.
    for (const member of site.all) {
      const client = await member.connect();
      await Promise.allSettled([client.db('admin').command({ replSetFreeze: 0 })]);
      await client.close();
    }
    return failover(site, ['mongo.failover']);
  }),
  'redis failover': onCluster(async (site) => {
    const primary = await site.primary();
    const [replica] = (await ask(primary, 'CLUSTER', 'REPLICAS', await ask(primary, 'CLUSTER', 'MYID'))).split(' ');
    return failover(site, ['redis.failover', `replica=${replica}`]);
  }),
  'sentinel failover': {
    open: sentinelSite,
    prepare: (site) => failover(site, ['redis.sentinel-failover']),
    // A Sentinel cannot tell whether the network or a take-over has closed them.
    mayStopWith: /the connections that hold the lease were closed/,
    warns: { of: /link drops.*30 s/, gapMs: 30_000 },
  },
  'mongo backup': onMongo(
    async (site, laptop) => ({
      words: ['backup.take'],
      assertDone: () => run(laptop, ...RESTORE_SHOP).then(() => assertBeside(site)),
    }),
    STORE,
  ),
  'redis backup': onCluster(
    async (site, laptop) => ({
      words: ['backup.take'],
      async assertDone() {
        await deleteKeys(site);
        await run(laptop, ...RESTORE_KEYS);
        await assertKeys(site);
      },
    }),
    STORE,
  ),
  'restore side by side': onMongo(async (site, laptop) => {
    await backUpShop(laptop);
    return {
      words: RESTORE_SHOP,
      counts: /6,000 documents in 3/,
      assertDone: () => assertBeside(site),
      assertUndone: async () => assert.deepEqual(await shopDatabases(site.client), ['shop']),
    };
  }, STORE),
  'restore in place': onMongo(async (site, laptop) => {
    await backUpShop(laptop);
    await spoilPrices(site);
    return {
      words: [...RESTORE_SHOP, 'mode=in-place'],
      counts: /6,000 documents in 3/,
      assertDone: () => assertShop(site.shop),
      assertUndone: () => assertShop(site.shop, { price: 0 }),
    };
  }, STORE),
  'redis restore': onCluster(async (site, laptop) => {
    await run(laptop, 'backup.take', 'verify=false');
    await deleteKeys(site);
    return {
      words: RESTORE_KEYS,
      counts: /600 keys restored, 0 left as they were/,
      assertDone: () => assertKeys(site),
    };
  }, STORE),
  reindex: onMongo(async ({ shop }) => ({
    words: ['mongo.reindex', 'namespace=shop.orders', 'acceptShortOplog=true'],
    assertDone: () => assertShop(shop),
    assertUndone: () => assertShop(shop),
  })),
  resharding: onCluster(async (site) => {
    const from = await site.primary();
    const slot = Number(await ask(from, 'CLUSTER', 'KEYSLOT', 'app'));
    const [to] = /^\w+(?= \S+ master )/m.exec(await ask(from, 'CLUSTER', 'NODES'))!;
    await site.request(0);
    let keys = 0;
    for (const offset of range(101))
      keys += Number(await ask(from, 'CLUSTER', 'COUNTKEYSINSLOT', String(slot - 50 + offset)));
    return {
      words: ['redis.move-slots', `slots=${slot - 50}-${slot + 50}`, `to=${to}`],
      // A step that is found done tells no count.
      counts: new RegExp(` ${keys} keys moved|^(?![^]*keys? moved)`),
      async assertDone() {
        assert.equal(await ask(await site.primary(), 'CLUSTER', 'MYID'), to);
        for (const node of site.nodes) assert.doesNotMatch(await ask(node, 'CLUSTER', 'NODES'), /->-|-<-/);
        await assertKeys(site);
      },
    };
  }),
  revert: onMongo(async (site, laptop) => {
    await run(laptop, 'backup.take', 'verify=false');
    const now = async () => {
      await site.client.db('app').collection('marks').insertOne({});
      const { ts } = (await site.client.db('admin').command({ hello: 1 })).lastWrite.opTime;
      return `${ts.t}.${ts.i}`;
    };
    const from = await now();
    await spoilPrices(site);
    const to = await now();
    await run(laptop, 'backup.oplog-slice');
    return {
      words: ['backup.revert', `from=${from}`, `to=${to}`, 'collections=shop.*'],
      counts: /Reverted: 6,000 /,
      assertDone: () => assertShop(site.shop),
    };
  }, STORE),
  archive: onMongo(async ({ shop }) => {
    // Both halves lie within five minutes of the limit.
    const events = range(3000).map((_id) => ({ _id, at: new Date(Date.now() - (_id < 1500 ? 61 : 55.5) * 60_000) }));
    await shop.collection('events').insertMany(events as never[]);
    return {
      words: ['mongo.archive', 'namespace=shop.events', 'date=at', 'olderThan=1 h'],
      counts: /1,500 documents moved/,
      async assertDone() {
        const read = (name: string) => shop.collection(name).find().sort({ _id: 1 }).toArray();
        const [archived, kept] = [await read('events_archive'), await read('events')];
        assert.deepEqual([archived.length, kept.length], [1500, 1500]);
        assert.deepEqual([...archived, ...kept], events);
      },
    };
  }),
  'rolling restart': onMongo(async (site, laptop, { lifetime }) => {
    const { folder, changes, odd } = await standInsFor(site.all, lifetime);
    odd.after = async (change) => void laptop.points.emit('point', change.split(' ')[0]);
    laptop.environment['PATH'] = `${folder}:${process.env['PATH']}`;
    await laptop.configure({ restarts: [{ manager: 'systemd', units: site.all.map(serviceOf) }] });
    await delay(1000); // `ps` tells the start of a process to the second
    return {
      words: ['mongo.restart-members'],
      async assertDone() {
        assert.equal(new Set(changes).size, site.all.length);
        await assertShop(site.shop);
      },
    };
  }),
};
