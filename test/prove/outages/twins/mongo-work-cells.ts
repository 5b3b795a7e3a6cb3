// The cures that lift a block on one member, or end a client's work.

import assert from 'node:assert/strict';
import { MongoClient, type Document } from 'mongodb';
import { cellsOf, type Cell, type Scene } from './cell.ts';
import { DELAYED, loseMembers, NON_VOTER, replicaSet, type Member } from './mongo-site.ts';
import type { Site } from './site.ts';

const NOTHING = /^$/;
const ignore = (): null => null;

/** A client on the network, which the server lists with its address. */
const shopAt = ({ address }: Member) =>
  new MongoClient(`mongodb://${address}/?directConnection=true&retryWrites=false`).db('shop');

/** The look-alike is the same block, set by somebody who still needs it. The step has to name that condition. */
function blockCells(cure: string, others: Document[], problem: RegExp, block: Document, lift: Document): Cell[] {
  const setUp = async (site: Site): Promise<Scene> => {
    const set = await replicaSet(site, others);
    const { ask } = set.members.at(-1)!;
    await ask(block);
    return { ...set, problem, later: () => ask(lift).catch(ignore) };
  };
  return cellsOf(cure, setUp, {
    deliberate: async (site) => ({ ...(await setUp(site)), untrue: /unless/, runs: NOTHING }),
  });
}

async function unmetWriteConcern(site: Site, wtimeout: number): Promise<Scene> {
  const set = await replicaSet(site);
  await set.primary.ask({ setDefaultRWConcern: 1, defaultWriteConcern: { w: 3, wtimeout }, writeConcern: { w: 1 } });
  const keeps = async () => (await set.primary.ask({ getDefaultRWConcern: 1 }))['defaultWriteConcern'].wtimeout;
  return { ...set, problem: /write-concern/, keeps, runs: /^unblock.write-concern:0$/ };
}

async function waitingBuild(site: Site, more: Document[]): Promise<Scene> {
  const set = await replicaSet(site, [{ priority: 0 }, { priority: 0 }, ...more]);
  await loseMembers(set.members[1]!);
  set.primary.orders.createIndex({ total: 1 }).catch(ignore);
  return { ...set, problem: /index-build-waits/, runs: /^unblock.index-build:0$/ };
}

/** A writer waits for a transaction or a lock. `bystander`: the collection of an older transaction, which has to be able to commit. */
async function blockedWriter(site: Site, by: 'transaction' | 'lock', bystander?: string): Promise<Scene> {
  const set = await replicaSet(site);
  const shop = shopAt(set.primary);
  const hold = async (name: string, item: number) => {
    await shop.collection(name).insertOne({ item });
    const session = shop.client.startSession();
    session.startTransaction();
    await shop.collection(name).updateOne({ item }, { $set: { held: true } }, { session });
    return session;
  };
  const innocent = bystander === undefined ? null : await hold(bystander, 1);
  const blocker = await hold('stock', 2);
  const release = () => set.primary.ask({ configureFailPoint: 'hangAfterDatabaseLock', mode: 'off' });
  if (by === 'lock') {
    await blocker.commitTransaction();
    await set.primary.ask({ configureFailPoint: 'hangAfterDatabaseLock', mode: 'alwaysOn' });
    shop.command({ collMod: 'stock', validationLevel: 'moderate' }).catch(ignore);
    await set.primary.ask({ waitForFailPoint: 'hangAfterDatabaseLock', timesEntered: 1, maxTimeMS: 60_000 });
    // Unlike real work, a failpoint does not notice a kill.
    const killed = { currentOp: 1, killPending: true, 'command.collMod': 'stock' };
    setInterval(
      () =>
        set.primary
          .ask(killed)
          .then(({ inprog }) => inprog.length > 0 && release())
          .catch(ignore),
      1000,
    );
  }
  shop
    .collection('stock')
    .updateOne({ item: 2 }, { $set: { sold: true } })
    .catch(ignore);
  return {
    ...set,
    problem: /blocking-operation/,
    later: () => Promise.all([release(), innocent?.commitTransaction().catch(ignore)]),
    keeps: () => shop.collection(bystander ?? 'stock').countDocuments({ item: 1, held: true }),
  };
}

/** A failpoint stands in for the load: the secondary applies nothing until the report ends, or, if that is not the cause, until later. */
async function lagBesideReport(site: Site, isCause: boolean): Promise<Scene> {
  const set = await replicaSet(site, [NON_VOTER]);
  const member = set.members[1]!;
  const stall = (mode: string) => member.ask({ configureFailPoint: 'rsSyncApplyStop', mode }).catch(ignore);
  await stall('alwaysOn');
  shopAt(member)
    .collection('orders')
    .findOne({ $where: 'sleep(600000)' })
    .catch(() => isCause && stall('off'));
  setInterval(() => set.primary.shop.collection('ticks').insertOne({}).catch(ignore), 1000);
  return { ...set, problem: /mongo.lag/, later: () => stall('off') };
}

async function scans(site: Site, sort: Document): Promise<Scene> {
  const set = await replicaSet(site);
  const visits = set.primary.shop.collection('visits');
  await visits.insertMany(Array.from({ length: 20_000 }, (_, user) => ({ user, day: 1, score: 1 })));
  await set.primary.shop.command({ profile: 0, filter: { planSummary: 'COLLSCAN' } });
  const query = () => visits.find({ user: 7 }).sort(sort);
  for (let round = 0; round < 60; round += 1) await query().toArray();
  const timer = setInterval(() => query().toArray().catch(ignore), 1000);
  async function later(): Promise<void> {
    clearInterval(timer);
    const plan = JSON.stringify((await query().explain())['queryPlanner'].winningPlan);
    assert.ok(!(plan.includes('IXSCAN') && plan.includes('"SORT"')), 'the new index does not serve the sort');
  }
  return { ...set, problem: /collection-scans/, later, runs: /^create-index:0$/ };
}

export const MONGO_WORK_CELLS: readonly Cell[] = [
  ...blockCells('unblock.fsync-lock', [NON_VOTER], /fsync-locked/, { fsync: 1, lock: true }, { fsyncUnlock: 1 }),
  ...blockCells(
    'unblock.write-block',
    [],
    /writes-blocked/,
    { setUserWriteBlockMode: 1, global: true },
    { setUserWriteBlockMode: 1, global: false },
  ),
  ...blockCells(
    'unblock.maintenance',
    [NON_VOTER],
    /maintenance/,
    { replSetMaintenance: true },
    { replSetMaintenance: false },
  ),
  ...blockCells(
    'unblock.freeze',
    [],
    /no-candidate/,
    { replSetStepDown: 600, force: true, secondaryCatchUpPeriodSecs: 0 },
    { replSetFreeze: 0 },
  ),
  ...cellsOf('unblock.write-concern', (site) => unmetWriteConcern(site, 0), {
    'a deliberate wtimeout': (site) => unmetWriteConcern(site, 5000),
  }),
  ...cellsOf('unblock.index-build', (site) => waitingBuild(site, []), {
    'a delayed member is up': (site) => waitingBuild(site, [{ ...DELAYED, votes: 0 }]),
  }),
  ...cellsOf('unblock.transaction', (site) => blockedWriter(site, 'transaction'), {
    'an older transaction elsewhere': async (site) => ({
      ...(await blockedWriter(site, 'transaction', 'invoices')),
      runs: /^unblock.transaction:0$/,
    }),
    'an older transaction in the same collection': async (site) => ({
      ...(await blockedWriter(site, 'transaction', 'stock')),
      runs: NOTHING,
    }),
  }),
  ...cellsOf('kill-operation', (site) => blockedWriter(site, 'lock'), {
    'an older transaction elsewhere': async (site) => ({
      ...(await blockedWriter(site, 'lock', 'invoices')),
      runs: /^kill-operation:0$/,
    }),
  }),
  ...cellsOf('end-work', (site) => lagBesideReport(site, true), {
    'the report is not the cause': async (site) => ({ ...(await lagBesideReport(site, false)), runs: /^end-work:7$/ }),
  }),
  ...cellsOf('create-index', (site) => scans(site, {}), {
    'a sort in two directions': (site) => scans(site, { day: 1, score: -1 }),
  }),
];
