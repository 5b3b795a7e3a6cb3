// The advice outside the board for MongoDB.

import { shiftedClocks } from '../../../fixtures/processes/shifted-clock.ts';
import { defaultMongod } from '../../../fixtures/test-servers.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import { adviceCellsOf, type Cell } from './cell.ts';
import { replicaSet, startMember } from './mongo-site.ts';

const documents = (count: number, more: (at: number) => object) => Array.from({ length: count }, (_, at) => more(at));

/** Clients keep asking for one of many items. */
async function scanned(site, index?: object) {
  const it = await replicaSet(site);
  const items = it.primary.shop.collection('items');
  await items.insertMany(documents(20_000, (sku) => ({ sku })));
  if (index) await items.createIndex(index);
  await it.primary.shop.command({ profile: 0, slowms: 0 });
  for (let sku = 19_990; sku < 20_000; sku += 1) await items.find({ sku }).toArray();
  await it.primary.shop.command({ profile: 0, slowms: 100 });
  return { ...it, keeps: () => items.countDocuments({ sku: 7 }) };
}

/** Another index begins with the same field. What this one enforces must stay. */
async function shadowed(site, options = {}, name = 'items', fields = {}) {
  const it = await replicaSet(site);
  const items = it.primary.shop.collection(name);
  await items.insertMany(documents(50, (at) => ({ at: new Date(Date.now() + at * 1000), ...fields })));
  await items.createIndex({ at: 1 }, options);
  await items.createIndex({ at: 1, kind: 1 });
  const keeps = async () => (await items.indexes()).filter((each) => each.unique || each.expireAfterSeconds);
  return { ...it, keeps };
}

/** All documents so far have a field that a new one gets only later. The application must still be able to write a new one. */
async function finished(site, name = 'invoices', fields = {}, validationAction?: 'warn', isViolated = false) {
  const it = await replicaSet(site);
  const validator = { $jsonSchema: { required: [isViolated ? 'paidAt' : 'total'] } };
  const collection = await it.primary.shop.createCollection(name, validationAction && { validator, validationAction });
  await collection.insertMany(documents(1200, (total) => ({ total, paidAt: new Date(), ...fields })));
  const keeps = () => collection.insertOne({ total: 1 }).then(() => 'written', String);
  if (isViolated) await keeps();
  return { ...it, keeps };
}

const JOB = { lockedAt: null, nextRunAt: null, attempts: 1 };

async function withSpare(site, others: number) {
  const it = await replicaSet(
    site,
    documents(others, () => ({})),
  );
  const spare = await startMember(site, 5);
  // It may win the election after the restart.
  const later = async () => (await spare.ask({ hello: 1 })).setName && it.members.push(spare);
  return { ...it, later, answers: { address: spare.address } };
}

/** The member and Marsad share a clock, which moves two days ahead. */
async function hiddenSince(site, options = {}) {
  const clock = await (await shiftedClocks(site.folderOf('clock'))).movable();
  process.env['MARSAD_MONGOD'] = await clock.wrap(await defaultMongod());
  const it = await shadowed(site, { hidden: true, ...options });
  clock.advance(2 * 86_400_000);
  return { ...it, env: clock.environment };
}

/** A failover is refused soon after an election. */
async function settled(site) {
  const it = await replicaSet(site, [{}, {}]);
  await waitFor(async () => {
    const { date, members } = await it.primary.ask({ replSetGetStatus: 1 });
    return date - members.find(({ electionDate }) => electionDate).electionDate > 11_000;
  });
  return it;
}

export const MONGO_ADVICE_CELLS: readonly Cell[] = [
  ...adviceCellsOf('index.create', 'queries', scanned, { 'the index exists': (site) => scanned(site, { sku: 1 }) }),
  ...adviceCellsOf('index.hide', 'indexes', shadowed, {
    'it is unique': (site) => shadowed(site, { unique: true }),
    'it has a TTL': (site) => shadowed(site, { expireAfterSeconds: 86_400 }),
    'a queue has made it': (site) => shadowed(site, {}, 'jobs', JOB),
  }),
  ...adviceCellsOf('index.drop', 'scorecard', hiddenSince, {
    'it is unique': (site) => hiddenSince(site, { unique: true }),
    'it has just been hidden': (site) => shadowed(site, { hidden: true }),
  }),
  ...adviceCellsOf('validator.try', 'scorecard', finished, { 'it is a queue': (site) => finished(site, 'jobs', JOB) }),
  ...adviceCellsOf('validator.enforce', 'scorecard', (site) => finished(site, 'invoices', {}, 'warn'), {
    'it has warned': (site) => finished(site, 'invoices', {}, 'warn', true),
  }),
  ...adviceCellsOf('mongo.add-member', 'scorecard', (site) => withSpare(site, 1), {
    'three members share a machine': async (site) => ({ ...(await withSpare(site, 2)), runs: /:0$/ }),
  }),
  ...adviceCellsOf('mongo.failover', 'scorecard', settled, {
    'nobody could take over': (site) => replicaSet(site),
  }),
];
