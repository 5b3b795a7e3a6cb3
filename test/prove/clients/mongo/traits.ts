// Ways in which MongoDB deployments differ while their application is still served.

import { setup, type Trait } from '../case.ts';
import * as runs from './runs.ts';
import type { MongoSite, Shape } from './site.ts';

const ON_MEMBERS = [runs.removeMember, runs.removeMember, runs.changeMember, runs.failover];

const twoDataCentres: Trait<MongoSite> = (draw) => {
  const wtimeout = draw.of([0, 2000]);
  const label = `the last member is alone in its data centre, and writes wait for two centres (wtimeout ${wtimeout})`;
  const line = setup<MongoSite>(label, async (site) => {
    site.hasSpecialMembers = true;
    await site.reconfigure(({ members, settings }) => {
      for (const member of members) member['tags'] = { dc: member === members.at(-1) ? 'west' : 'east' };
      settings['getLastErrorModes'] = { twoCentres: { dc: 2 } };
    });
    await site.setDefaultWriteConcern({ w: 'twoCentres', wtimeout });
  });
  return { lines: [line], related: ON_MEMBERS };
};

function defaultWriteConcern(values: readonly (number | string)[]): Trait<MongoSite> {
  return (draw) => {
    const concern = { w: draw.of(values), wtimeout: draw.of([0, 2000]) };
    const line = setup<MongoSite>(`the default write concern is ${JSON.stringify(concern)}`, (site) => {
      site.hasSpecialMembers = true;
      return site.setDefaultWriteConcern(concern);
    });
    return { lines: [line], related: ON_MEMBERS };
  };
}

const oddArchive: Trait<MongoSite> = (draw) => {
  const name = 'logs_archive';
  const command = draw.of([
    { create: name, capped: true, size: 1_000_000, max: draw.int(10, 40) },
    { create: name, capped: true, size: 4096 },
    { create: name, validator: { level: { $gt: 0 } } },
    { createIndexes: name, indexes: [{ key: { mail: 1 }, name: 'mail', unique: true }] },
    { createIndexes: name, indexes: [{ key: { at: 1 }, name: 'at', expireAfterSeconds: 86_400 }] },
  ]);
  const line = setup<MongoSite>(`the archive exists: ${JSON.stringify(command)}`, async (site) => {
    if (site.past.has('mongo.archive')) return;
    site.past.add('mongo.archive');
    await site.inDatabase(command);
  });
  return { lines: [line], related: [runs.archive] };
};

export function traitsOf({ topology }: Shape): Trait<MongoSite>[] {
  if (topology === 'PSS') return [twoDataCentres, twoDataCentres, defaultWriteConcern([1, 2, 3, 3]), oddArchive];
  if (topology === 'PSA') return [defaultWriteConcern([2, 'majority']), oddArchive];
  return [oddArchive];
}
