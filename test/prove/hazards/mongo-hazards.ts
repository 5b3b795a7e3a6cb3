// The columns of the table for MongoDB. It evicts nothing, and the proofs `crash` and `size` fill disks.

import type { Hazard, Side } from './cell.ts';
import type { MongoSite } from './mongo-site.ts';
import { onBothSides, writesDuring } from './rows.ts';

export const NEWER = { note: 'newer' };

/** Changes every order that is still there, and the neighbour's documents. */
const write = (site: MongoSite) =>
  writesDuring(site, async () => {
    for (const name of ['orders', 'other']) await site.collection(name).updateMany({}, { $set: NEWER });
  });

const onSide = (side: Side): Record<string, Hazard<MongoSite>> => ({
  failover: { side, topology: 'set', strike: (site) => site.failOver() },
  restart: { side, strike: (site) => site.restart() },
  writes: { side, strike: write },
  'denied-action': { side, arrange: (site, need) => site.deny(need) },
  'denied-collection': { side, hidden: /^shop\.users /, arrange: (site) => site.deny('find', ['orders', 'other']) },
});

export const MONGO_HAZARDS: Readonly<Record<string, Hazard<MongoSite>>> = {
  none: { side: 'target', must: 'finish' },
  ...onBothSides(onSide),
  kill: { side: 'target', must: 'finish', strike: async (_site, _port, kill) => kill() },
  'size-limit': { side: 'target', extra: 'large', hidden: /^shop\.orders 3001$/ },
  'idle-part': { side: 'target', extra: 'idle', must: 'object' },
};
