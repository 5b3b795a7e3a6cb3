// The cures that change the members of a replica set, or their data.

import type { Document } from 'mongodb';
import { cellsOf, type Cell, type Scene } from './cell.ts';
import {
  DELAYED,
  loseMembers,
  NON_VOTER,
  overrunOplog,
  replicaSet,
  SET,
  settingsOf,
  startMember,
} from './mongo-site.ts';
import type { Site } from './site.ts';

const NOTHING = /^$/;
const ARBITER = { arbiterOnly: true };

async function withLostMembers(site: Site, others: Document[], lost: number[], problem: RegExp) {
  const set = await replicaSet(site, others);
  await set.app.write('recent');
  await loseMembers(...lost.map((at) => set.members[at]!));
  return { ...set, problem, impossible: /^Start / };
}

/** The members return in the opposite order of machines. */
async function moved(site: Site, portOf: (at: number) => number): Promise<Scene> {
  const set = await replicaSet(site, [{ ...DELAYED, votes: 0 }], portOf);
  await set.app.write('recent');
  await loseMembers(...set.members);
  const members = await Promise.all(
    set.members.map(({ data }, at) => startMember(site, 6 - at, { port: portOf(at), oldData: data })),
  );
  set.members.push(...members);
  const seeds = members.map(({ address }) => address).toSorted();
  return {
    ...set,
    connection: { mongo: { seeds, replicaSet: SET } },
    problem: /members-moved/,
    keeps: settingsOf(members[1]!, 1),
  };
}

async function standalone(site: Site): Promise<Scene> {
  const set = await replicaSet(site, [NON_VOTER]);
  const member = set.members[1]!;
  await member.restart({ isMember: false });
  await set.app.write('alone', { to: member });
  const byHand = async (text: string) => member.restart({ isEmpty: /empty/.test(text) });
  return { ...set, problem: /wrong-replset/, byHand };
}

async function secondSet(site: Site, hasData: boolean): Promise<Scene> {
  const set = await replicaSet(site);
  const other = await startMember(site, 2);
  await other.ask({ replSetInitiate: { _id: SET, members: [{ _id: 0, host: other.address }] } });
  await other.until(({ isWritablePrimary }) => isWritablePrimary);
  if (hasData) await set.app.write('other-side', { to: other });
  set.members.push(other);
  set.connection.mongo.seeds.unshift(other.address);
  // Asked to choose, the person keeps the first set.
  const byHand = async (text: string) =>
    loseMembers(
      ...set.members.filter(
        (member) => text.startsWith(`Stop ${member.address},`) || (member === other && /^Decide/.test(text)),
      ),
    );
  return { ...set, problem: /mongo.split/, byHand };
}

async function withFullOplog(site: Site, others: Document[]) {
  const set = await replicaSet(site, others);
  await overrunOplog(set.primary);
  return { ...set, problem: /oplog-window/ };
}

export const MONGO_SET_CELLS: readonly Cell[] = [
  ...cellsOf('force-survivors', (site) => withLostMembers(site, [{}], [0], /no-primary/), {
    async 'the majority is behind a partition'(site) {
      const set = await replicaSet(site, [NON_VOTER]);
      site.partition(1);
      await set.members[1]!.restart(); // closes the connections that a timeout would close
      await set.app.write('far-side');
      return { ...set, problem: /no-primary/, runs: /^force-survivors:3$/ };
    },
    'only a delayed member is left': async (site) => ({
      ...(await withLostMembers(site, [{ ...DELAYED, votes: 0 }], [0], /no-primary/)),
      runs: NOTHING,
    }),
  }),
  ...cellsOf(
    'force-priority',
    (site) => withLostMembers(site, [{ priority: 0 }, { priority: 0 }], [0], /no-candidate/),
    {
      async 'a delayed member survives too'(site) {
        const set = await withLostMembers(site, [DELAYED, { priority: 0 }], [0], /no-candidate/);
        return { ...set, runs: /^force-priority:7$/, keeps: settingsOf(set.members[1]!, 1) };
      },
    },
  ),
  ...cellsOf('force-hosts', (site) => moved(site, (at) => 27_017 + at), {
    'all have the same port': async (site) => ({ ...(await moved(site, () => 27_017)), runs: NOTHING }),
  }),
  ...cellsOf('remove-vote', (site) => withLostMembers(site, [{}, ARBITER], [1], /majority-writes/), {
    async 'the other voter is delayed'(site) {
      const set = await withLostMembers(site, [{}, DELAYED], [1], /majority-writes/);
      return { ...set, runs: NOTHING, keeps: settingsOf(set.primary, 2) };
    },
  }),
  ...cellsOf(
    'resync',
    async (site) => {
      const set = await replicaSet(site, [NON_VOTER]);
      const member = set.members[1]!;
      await member.stop();
      await overrunOplog(set.primary);
      await member.start();
      return { ...set, problem: /too-stale/, byHand: () => member.restart({ isEmpty: true }) };
    },
    {
      async 'it is RECOVERING for maintenance'(site) {
        const set = await replicaSet(site, [NON_VOTER]);
        await set.members[1]!.ask({ replSetMaintenance: true });
        return { ...set, problem: /too-stale|maintenance/, runs: /^unblock.maintenance:0$/ };
      },
    },
  ),
  ...cellsOf('resync-standalone', standalone, {
    'it runs standalone on purpose': async (site) => ({
      ...(await standalone(site)),
      untrue: /maintenance|nobody has changed/,
      runs: NOTHING,
    }),
  }),
  ...cellsOf('save-side', (site) => secondSet(site, true), {
    'the first seed is the empty side': async (site) => ({ ...(await secondSet(site, false)), runs: NOTHING }),
  }),
  ...cellsOf('resize-oplog', (site) => withFullOplog(site, []), {
    async 'another member has a small oplog on purpose'(site) {
      const set = await withFullOplog(site, [NON_VOTER]);
      const keeps = async () =>
        (await set.members[1]!.client.db('local').command({ collStats: 'oplog.rs' }))['maxSize'];
      return { ...set, keeps, runs: /^resize-oplog:0$/ };
    },
  }),
];
