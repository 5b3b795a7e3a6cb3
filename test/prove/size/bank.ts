// A bank whose clients never stop, and the audit of a copy of it. It uses the driver alone, and nothing of Marsad.

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Db, Decimal128, type Document, Long, type MongoClient, MongoError, ObjectId } from 'mongodb';

const OPENING_BALANCE = 100;
const PADDING_BYTES = 4000;
/** Accounts whose names are compared without case lie in the last one. */
const BRANCHES = ['large', 'large', 'large', 'large', 'large', 'large', 'small', 'named'];
const LOG_LENGTH = 40;
const DUPLICATE_KEY = 11_000;

export interface Bank {
  readonly accounts: number;
  /** Resolves with the number of transfers. */
  stop(): Promise<number>;
}

const branchOf = (account: number): string => BRANCHES[account % BRANCHES.length]!;

/** Of many types, so that ranges begin and end among all of them. */
function idOf(account: number, random: () => number): unknown {
  const unique = Math.floor(random() * 1e6) * 1e6 + account;
  if (branchOf(account) === 'named') return `${random() < 0.5 ? 'a' : 'A'}${unique}`;
  const kinds = [
    unique + 0.5,
    Long.fromNumber(-unique),
    Decimal128.fromString(`${unique}.25`),
    `é${unique}`,
    { year: unique % 7, unique },
    new Date(unique - 5e11),
    new ObjectId(String(unique).padStart(24, '0')),
  ];
  return kinds[Math.floor(random() * kinds.length)];
}

export async function openBank(client: MongoClient, sizeBytes: number, random: () => number): Promise<Bank> {
  const db = client.db('bank');
  const accounts = Math.ceil(sizeBytes / PADDING_BYTES);
  await db.createCollection('named', { collation: { locale: 'en', strength: 2 } });
  await db.createCollection('log', { capped: true, size: 1e6, max: LOG_LENGTH });
  await db.createCollection('amounts', { timeseries: { timeField: 'at', metaField: 'kind' } });
  await db.createCollection('transfers');
  const all = Array.from({ length: accounts }, (_, account) => ({
    _id: idOf(account, random),
    account,
    balance: OPENING_BALANCE,
    padding: randomBytes(PADDING_BYTES),
  }));
  for (const [branch, mine] of Map.groupBy(all, ({ account }) => branchOf(account))) {
    await db.collection<Document>(branch).insertMany(mine as Document[], { writeConcern: { w: 'majority' } });
    await db.collection(branch).createIndex({ account: 1 }, { unique: true });
  }
  const stop = new AbortController();
  const transferring = (async () => {
    let number = 0;
    while (!stop.signal.aborted) {
      number += 1;
      await transfer(client, number, accounts, random);
      await sleep(30);
    }
    return number;
  })();
  transferring.catch(() => undefined); // `stop` throws it
  return { accounts, stop: () => (stop.abort(), transferring) };
}

async function transfer(client: MongoClient, number: number, accounts: number, random: () => number): Promise<void> {
  const db = client.db('bank');
  const [from, to] = [Math.floor(random() * accounts), Math.floor(random() * accounts)];
  const amount = 1 + Math.floor(random() * 50);
  const newId = random() < 0.3 ? idOf(to, random) : undefined;
  await once(() =>
    client.withSession((session) =>
      session.withTransaction(async () => {
        await db.collection<Document>('transfers').insertOne({ _id: number as never, from, to, amount }, { session });
        await db.collection(branchOf(from)).updateOne({ account: from }, { $inc: { balance: -amount } }, { session });
        const branch = db.collection(branchOf(to));
        await branch.updateOne({ account: to }, { $inc: { balance: amount } }, { session });
        if (newId === undefined) return;
        // The account moves to another range of _id, which is read earlier or later.
        const moved = await branch.findOneAndDelete({ account: to }, { session });
        await branch.insertOne({ ...moved, _id: newId as never }, { session });
      }),
    ),
  );
  const majority = { writeConcern: { w: 'majority' } } as const;
  await once(() => db.collection('log').insertOne({ _id: number as never }, majority));
  await once(() => db.collection('amounts').insertOne({ at: new Date(), kind: number % 3, number }, majority));
}

/** Repeats a write through elections. A duplicate key means that an earlier try had its effect. */
async function once(write: () => Promise<unknown>): Promise<void> {
  for (let triesLeft = 100; ; triesLeft -= 1) {
    try {
      return void (await write());
    } catch (error) {
      if (!(error instanceof MongoError) || triesLeft === 0) throw error;
      if (error.code === DUPLICATE_KEY) return;
      await sleep(200);
    }
  }
}

/** What is wrong with a copy of the bank, and how many transfers it holds. Every balance must follow from those transfers. */
export async function audit(copy: Db, { accounts }: Bank): Promise<{ transfers: number; faults: string[] }> {
  const transfers = await copy.collection('transfers').find().sort({ _id: 1 }).toArray();
  const last = transfers.length;
  const expected = Array.from({ length: accounts }, () => OPENING_BALANCE);
  for (const { from, to, amount } of transfers) {
    expected[from]! -= amount;
    expected[to]! += amount;
  }
  const found: Document[] = [];
  for (const branch of new Set(BRANCHES))
    found.push(...(await copy.collection(branch).find().project({ padding: 0 }).toArray()));
  const total = found.reduce((sum, { balance }) => sum + balance, 0);
  const wrong = found.filter(({ account, balance }) => balance !== expected[account]).length;
  const log = (await copy.collection('log').find().toArray()).map(({ _id }) => Number(_id));
  const measured = new Set((await copy.collection('amounts').find().toArray()).map(({ number }) => number));
  // A transfer is logged and measured after its commit, and before the next one.
  const isCurrent = (number: number): boolean => number === last || number === last - 1;
  const isLogRight =
    isCurrent(log.at(-1) ?? 0) &&
    log.length >= Math.min(LOG_LENGTH, last - 1) &&
    log.every((number, index) => number === log[0]! + index);
  const faults = [
    total !== accounts * OPENING_BALANCE && `the total is ${total}, not ${accounts * OPENING_BALANCE}`,
    found.length !== accounts && `${found.length} of ${accounts} accounts`,
    wrong > 0 && `${wrong} balances do not follow from the transfers`,
    transfers.some(({ _id }, index) => Number(_id) !== index + 1) && 'the transfers have a hole',
    !isLogRight && `after transfer ${last} the capped log is ${log.join(' ')}`,
    !isCurrent(measured.size) && `the time series has ${measured.size} of ${last} transfers`,
  ];
  return { transfers: last, faults: faults.filter((fault) => fault !== false) };
}
