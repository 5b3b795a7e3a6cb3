// Every server silent at once: the console says so, every question ends, and all is live again as soon as the servers are.

import { before, test } from 'node:test';
import assert from 'node:assert/strict';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { MongoSetHandle } from '../../../main/lab/servers/mongo-set.ts';
import type { RedisClusterHandle } from '../../../main/lab/servers/redis-cluster.ts';
import type { ServerHandle } from '../../../main/lab/servers/server-process.ts';
import { startConsole, type TestConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

const servers = await testServers();
let cluster: RedisClusterHandle;
let set: MongoSetHandle;
let console: TestConsole;

before(async () => {
  cluster = await servers.redisCluster({ replicasPerPrimary: 0 });
  set = await servers.mongoSet({ members: [{}] });
  console = await startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder('console'),
    redisSeeds: cluster.seeds,
    mongo: { seeds: set.seeds, name: set.name },
  });
});

/** What a page on this profile shows. */
interface Page {
  fleet(): FleetState | undefined;
  row(): ProfileRow | undefined;
  close(): void;
}

function openPage(profileId: string): Page {
  let fleet: FleetState | undefined;
  let row: ProfileRow | undefined;
  const onEnd = (error: AppError | undefined): void => assert.fail(`a stream ended: ${error?.message}`);
  const stops = [
    console.app.watch('fleet.watch', { profileId }, { onState: (state) => (fleet = state), onEnd }),
    console.app.watch('profiles.watch', {}, { onState: ({ profiles }) => (row = profiles[profileId]), onEnd }),
  ];
  return { fleet: () => fleet, row: () => row, close: () => stops.forEach((stop) => stop()) };
}

const isLive = ({ fleet, row }: Page): boolean => {
  const state = fleet();
  if (state === undefined || state.clock.tick === 0 || row()?.connection !== 'connected') return false;
  const rows = [...Object.values(state.redisNodes), ...Object.values(state.mongoMembers)];
  return rows.length > 0 && rows.every(({ presence }) => presence === 'live');
};
const live = (page: Page): Promise<true> => waitFor(() => isLive(page), { what: 'a live page' });

/** Long enough for every connection to be given up. */
const unreachable = (page: Page): Promise<true> =>
  waitFor(
    () => {
      const rows = [...Object.values(page.fleet()!.redisNodes), ...Object.values(page.fleet()!.mongoMembers)];
      return page.row()?.connection === 'unreachable' && rows.every(({ presence }) => presence !== 'live');
    },
    { what: 'nothing to answer' },
  );

async function silent(all: readonly ServerHandle[], work: () => Promise<void>): Promise<void> {
  for (const server of all) server.pause();
  try {
    await work();
  } finally {
    for (const server of all) server.resume();
  }
}

test('all servers silent: both areas say why, no stream ends, every question is answered, and all comes back', async (context) => {
  const page = openPage(console.profileId);
  context.after(page.close);
  await live(page);
  await silent([...cluster.nodes, ...set.members], async () => {
    await unreachable(page);
    const problems = Object.values(page.fleet()!.problems).filter(({ health }) => health === 'critical');
    assert.deepEqual(problems.map(({ id }) => id).sort(), ['mongo.unreachable', 'redis.unreachable']);
    assert.match(page.fleet()!.trouble.redis!.message, /127\.0\.0\.1:\d+/);
    assert.match(page.fleet()!.trouble.mongo!.message, /127\.0\.0\.1:\d+/);

    const { app, profileId } = console;
    const { profile } = page.row()!;
    const questions = {
      'a plan': app.call('runbooks.plan', { profileId, runbookId: 'backup.take', parameters: { what: 'all' } }),
      'the keys of a slot': app.call('redis.slotKeys', { profileId, slot: 1, count: 5 }),
      'what restores left': app.call('backups.restoresLeft', { profileId }),
      'a test of the profile': app.call('profiles.test', { profile, secrets: {} }),
    };
    const open = new Set(Object.keys(questions));
    for (const [name, answer] of Object.entries(questions)) {
      const close = (): void => void open.delete(name);
      answer.then(close, close);
    }
    await waitFor(() => open.size === 0, { what: 'an answer to every question' }).catch((error) => {
      throw new Error(`not answered: ${[...open].join(', ')}`, { cause: error });
    });
    await app.call('profiles.connect', { profileId, secrets: {} }); // a page that is opened meanwhile
  });
  await live(page);
});

test('one kind of server, silent before anybody looked: the page opens, and is live when the server is', async (context) => {
  const node = await servers.redisNode();
  const profile: Profile = {
    id: 'cache',
    name: 'Cache',
    environment: 'staging',
    colour: '#5aa9e6',
    redis: { seeds: [`127.0.0.1:${node.port}`] },
    stores: [],
  };
  await console.app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
  let page: Page | undefined;
  context.after(() => page?.close());
  await silent([node], async () => {
    await console.app.call('profiles.connect', { profileId: 'cache', secrets: {} });
    page = openPage('cache');
    await waitFor(() => page!.row()?.connection === 'unreachable', { what: 'the page to say so' });
  });
  await live(page!);
  await silent([node], async () => void (await unreachable(page!)));
  await live(page!);
  await node.kill();
  await unreachable(page!);
  await node.restart();
  await live(page!);
});
