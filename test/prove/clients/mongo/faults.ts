// What goes wrong with MongoDB, with the words by which the board may name it.

import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { MongodHandle } from '../../../../main/lab/servers/mongod.ts';
import { waitFor } from '../../../fixtures/wait-for.ts';
import { fault, harmless, type Fault, type Generator } from '../case.ts';
import { APP } from './application.ts';
import { addressOf, SET_NAME, type MongoSite, type Shape } from './site.ts';

type Faults = Generator<MongoSite>;

/** The proof needs a primary that takes its commands to set the scene. */
function withPrimary(label: string, apply: (site: MongoSite, primary: MongodHandle) => Promise<Fault>): Faults {
  return () => [
    fault(label, async (site) => {
      const [primary] = await site.withRole('isWritablePrimary');
      const isServed = (await site.application.refusals()).length === 0;
      return primary && isServed ? apply(site, primary) : undefined;
    }),
  ];
}

function killed(label: string, choose: (others: MongodHandle[], primary: MongodHandle) => MongodHandle[]): Faults {
  return withPrimary(label, async (site, primary) => {
    await site.setElectionTimeout(3000);
    const victims = choose(
      site.members.filter((member) => member !== primary),
      primary,
    );
    await Promise.all(victims.map((member) => member.kill()));
    // Writes that only one member acknowledged may have died with it, through no fault of a later run.
    if (victims.includes(primary)) site.application.forgetOrders();
    const ports = victims.map(({ port }) => `:${port}\\b`);
    return { cause: new RegExp([...ports, '^mongo\\.unreachable:'].join('|')), isAlwaysShown: victims.length > 0 };
  });
}

const deadPrimary = killed('the primary is killed', (_, primary) => [primary]);
const deadFirst = killed('the first other member is killed', (others) => others.slice(0, 1));
const deadLast = killed('the last other member is killed', (others) => others.slice(-1));
const deadMajority = killed('all but the primary are killed', (others) => others);

const lockedPrimary = withPrimary('fsyncLock was left on at the primary', async (site, primary) => {
  await site.at(primary, { fsync: 1, lock: true });
  return { cause: /fsync/i };
});

const lockedSecondaries = withPrimary('fsyncLock was left on at every secondary', async (site) => {
  for (const member of await site.withRole('secondary')) await site.at(member, { fsync: 1, lock: true });
  return { cause: /fsync/i };
});

const blockedWrites = withPrimary('setUserWriteBlockMode was left on', async (site) => {
  await site.admin({ setUserWriteBlockMode: 1, global: true });
  return { cause: /UserWritesBlocked|setUserWriteBlockMode/ };
});

const impossibleWriteConcern = withPrimary('the default write concern needs five members', async (site) => {
  await site.setDefaultWriteConcern({ w: 5 });
  return { cause: /write concern/i };
});

const nobodyStands = withPrimary('the primary steps down, and the others are frozen', async (site, primary) => {
  for (const member of await site.withRole('secondary')) await site.at(member, { replSetFreeze: 600 });
  await site.at(primary, { replSetStepDown: 600, secondaryCatchUpPeriodSecs: 0, force: true });
  return { cause: /^mongo\.no-primary:/ };
});

const lockedOut: Faults = (draw) => {
  const command = draw.of([
    { updateUser: APP.username, pwd: 'another' },
    { dropUser: APP.username },
    { revokeRolesFromUser: APP.username, roles: ['readWrite'] },
  ]);
  return withPrimary(JSON.stringify(command), async (site) => {
    await site.inDatabase(command);
    return { cause: /AuthenticationFailed|Unauthorized|not authorized/ };
  })(draw);
};

const notInitiated = withPrimary('the only member restarts with an empty disk', async (site, member) => {
  await member.kill();
  await rm(join(member.folder, 'data'), { recursive: true });
  await mkdir(join(member.folder, 'data'));
  await member.restart();
  site.application.forgetOrders();
  site.application.expectLogsGone(() => true);
  for (const id of ['mongo.archive', 'mongo.validate']) site.past.add(id); // there are no logs to run them on
  const remedy = [harmless('mongo.initiate', { name: SET_NAME, servers: addressOf(member) })];
  const afterRemedy = async (): Promise<void> => {
    await waitFor(() => site.application.hasRepeatCustomer(), { what: 'new orders' });
  };
  return { cause: /initiat/i, isAlwaysShown: true, remedy, afterRemedy };
});

export function faultsOf({ topology, hasLogin }: Shape): Faults[] {
  if (topology === 'shard') return [];
  return [
    ...[deadPrimary, lockedPrimary, blockedWrites, impossibleWriteConcern, nobodyStands],
    ...(topology === 'P' ? [] : [deadFirst, deadLast, deadMajority, lockedSecondaries]),
    ...(hasLogin ? [lockedOut, lockedOut] : []),
    ...(topology === 'P' && !hasLogin ? Array<Faults>(5).fill(notInitiated) : []),
  ];
}
