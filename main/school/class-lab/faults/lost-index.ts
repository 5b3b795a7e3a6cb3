// The index by which the shop finds a customer's orders is dropped.

import type { Collection, IndexDescriptionInfo } from 'mongodb';
import { appError } from '../../../kit/app-error.ts';
import { SAMPLE_DATABASE } from '../../../lab/sample/sample-shape.ts';
import type { LabPlatform } from '../platform.ts';
import { withLabMongoClient } from '../servers/roles.ts';
import { retryUntilServersReady, type FaultInjector } from './fault.ts';
import { faultWords } from './fault-words.ts';

const NAMESPACE = `${SAMPLE_DATABASE}.orders`;
/** A member that is down must not hold anything up. */
const ALONE = { writeConcern: { w: 1 } };
/** The sample is so small that a fast machine reads all of it within the usual 100 ms. Then no slow query would be logged. */
const SLOW_MS = 20;

export const injectDroppedIndex: FaultInjector = ({ platform, onUndo }) =>
  onOrders(platform, async (orders) => {
    // A trainee may have built another one that serves as well.
    const serving = (await orders.indexes()).filter(
      ({ key, partialFilterExpression }) => Object.keys(key)[0] === 'customerId' && !partialFilterExpression,
    );
    if (serving.length === 0) throw appError('blocked', 'faults.no-index', { namespace: NAMESPACE });
    for (const index of serving) {
      onUndo(() => retryUntilServersReady(() => onOrders(platform, (again) => buildAgain(again, index))));
      await orders.dropIndex(index.name!);
    }
    const { slowms } = await orders.db.command({ profile: -1 });
    onUndo(() => retryUntilServersReady(() => onOrders(platform, (again) => logFrom(again, slowms))));
    await logFrom(orders, SLOW_MS);
    const indexes = serving.map(({ name }) => name).join(', ');
    return { words: faultWords('lost-index.done', { indexes, namespace: NAMESPACE }) };
  });

async function logFrom({ db }: Collection, slowms: number): Promise<true> {
  await db.command({ profile: -1, slowms });
  return true;
}

async function buildAgain(orders: Collection, { v: _version, ...index }: IndexDescriptionInfo): Promise<true> {
  const isThere = (await orders.indexes()).some(
    ({ key, name }) => name === index.name || JSON.stringify(key) === JSON.stringify(index.key),
  );
  if (!isThere) await orders.createIndexes([index], { commitQuorum: 1 });
  return true;
}

async function onOrders<T>(platform: LabPlatform, use: (orders: Collection) => Promise<T>): Promise<T> {
  const [primary] = await platform.withRole('mongo-primary');
  if (!primary) throw appError('conflict', 'faults.no-primary');
  return withLabMongoClient(platform, primary, (client) => use(client.db(SAMPLE_DATABASE, ALONE).collection('orders')));
}
