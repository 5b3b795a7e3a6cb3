// One Redis with an eventful past: it goes back, is cloned, swapped and upgraded, under every write command that it lists. Each noted time is
// then restored to an empty server by a console that has only the store, after the short TTLs have passed. The record is the server's own digest.

import assert from 'node:assert/strict';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { REDIS_SLICE_ADAPTER } from '../../../main/backup/redis/stream/stream-slices.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { EVENT_MERGE_WINDOW_MS } from '../../../shared/timeline/activity.ts';
import { followBench } from '../../fixtures/backup/follow-bench.ts';
import { runRunbook, startConsole, type TestConsole } from '../../fixtures/console.ts';
import { underReplicationId } from '../../fixtures/network/redis-clone.ts';
import { serversIn } from '../../fixtures/servers.ts';
import type { ServerVersion } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { assertDone, startBench } from '../../fixtures/bench/start-bench.ts';
import { offeredRestore, proveDrawn, tidy, type Scene } from '../histories/drawn-events.ts';
import { oneOf } from '../proof.ts';
import { vocabularyOf } from './vocabulary.ts';
import { claimEveryBackup } from '../../fixtures/backup/machines.ts';

const DATABASES = [0, 1];
const SHORT_TTL_MS = 1000;
const WRITES = 80;
const SLICE_EVERY_MS = 200;
const WHOLE = { redisConflict: 'replace', redisNewer: 'remove' };

export const provePasts = proveDrawn('pasts of Redis', openScene);

/** The digest of a sorted set is of its scores as text, which Redis 7.0 prints with more digits than later versions. */
async function digestOf(client: Redis, key: string): Promise<unknown> {
  if ((await client.type(key)) !== 'zset') return client.call('DEBUG', 'DIGEST-VALUE', key);
  const pairs = await client.zrange(key, 0, -1, 'WITHSCORES');
  return pairs.map((word, index) => (index % 2 === 0 || word.endsWith('inf') ? word : Number(word)));
}

/** One line for each key: its database, name, digest and expiry. */
async function contentsOf(client: Redis): Promise<string[]> {
  const lines: string[] = [];
  for (const database of DATABASES) {
    await client.select(database);
    const lineOf = async (key: string) =>
      [database, key, await digestOf(client, key), await client.pexpiretime(key)].join(' ');
    lines.push(...(await Promise.all((await client.keys('*')).map(lineOf))));
  }
  return lines.sort();
}

async function requireContents(client: Redis, wanted: readonly string[], when: string): Promise<void> {
  const found = await contentsOf(client);
  const different = [
    ...wanted.filter((line) => !found.includes(line)).map((line) => `-${line}`),
    ...found.filter((line) => !wanted.includes(line)).map((line) => `+${line}`),
  ];
  assert.ok(different.length === 0, `${when} ${different.length} differences: ${different.slice(0, 4).join(', ')}`);
}

async function fieldOf(client: Redis, name: string): Promise<string> {
  return new RegExp(`^${name}:(.*)$`, 'm').exec(await client.info())?.[1] ?? '';
}

async function openScene(lifetime: Lifetime, random: () => number, seed: number): Promise<Scene> {
  const servers = await serversIn(lifetime);
  const newest: ServerVersion = seed % 4 < 2 ? 'redis-8.8' : 'valkey-9.1';
  /** Undefined is Redis 7.0. */
  let version = seed % 2 === 0 ? undefined : newest;
  const flushDb = seed % 3 === 0 ? 'EMPTY-IT' : 'FLUSHDB';
  const storeFolder = await servers.newFolder('store');
  const notes: { readonly until: string; readonly contents: readonly string[] }[] = [];
  let [ttlsEndMs, flushedMs] = [0, 0];

  async function start() {
    const settings = {
      appendonly: 'no',
      databases: '2',
      'enable-debug-command': 'local',
      ...(flushDb !== 'FLUSHDB' && { 'rename-command': `FLUSHDB ${flushDb}` }),
    };
    const server = await servers.redisNode({ ...(version && { version }), settings });
    const client = new Redis({ port: server.port, retryStrategy: () => 50, maxRetriesPerRequest: null }).on(
      'error',
      () => undefined,
    );
    lifetime.add(() => client.disconnect());
    return { server, client, port: server.port };
  }
  type Node = Awaited<ReturnType<typeof start>>;

  const dataFolder = await servers.newFolder('data');
  async function follow(node: Node) {
    const bench = await startBench({
      dataFolder,
      lifetime,
      storeFolder,
      redisSeeds: [`127.0.0.1:${node.port}`],
    });
    return { ...node, bench, ...(await followBench(bench, lifetime, SLICE_EVERY_MS)) };
  }
  let live = await follow(await start());

  async function pointAt(node: Node): Promise<void> {
    await live.stop();
    live = await follow(node);
  }

  async function write({ client }: Node = live): Promise<void> {
    const { names, send } = await vocabularyOf(client, random);
    const drawn = names.filter((name) => name !== flushDb.toLowerCase());
    for (const database of DATABASES) {
      await client.select(database);
      for (let count = 0; count < WRITES; count += 1) await send(oneOf(random, drawn));
    }
  }

  async function note(): Promise<void> {
    await write();
    notes.push({ contents: await contentsOf(live.client), until: new Date(await live.settledMs()).toISOString() });
  }

  async function replicaOf({ server, client }: Node): Promise<Node> {
    const replica = await start();
    await replica.client.replicaof('127.0.0.1', server.port);
    await client.incr('replicated');
    await client.wait(1, 0);
    return replica;
  }

  const run = async (id: string, parameters = {}) => assertDone(await live.bench.run(id, parameters));

  const flush = (command: string) => async (): Promise<void> => {
    const { client } = live;
    await write();
    await waitFor(() => Date.now() > flushedMs + 2 * EVENT_MERGE_WINDOW_MS);
    await client.multi().select(0).set('job', 'open').select(1).exec();
    const before = await contentsOf(client);
    await client.call(command);
    flushedMs = Date.now();
    await client.multi().select(0).del('job').exec();
    await live.settledMs();
    await run('backup.restore', await offeredRestore(live.bench, lifetime));
    await requireContents(
      client,
      before.filter((line) => command === 'FLUSHALL' || !line.startsWith('0 job ')),
      'after the offer',
    );
  };

  const events: Scene['events'] = {
    'FLUSHDB undone': flush(flushDb),
    'FLUSHALL undone': flush('FLUSHALL'),
    async 'TTLs renewed'() {
      const { client } = live;
      await client.multi().set('session', 500, 'PX', SHORT_TTL_MS).incr('session').persist('session').exec();
      ttlsEndMs = Date.now() + 2 * SHORT_TTL_MS;
      if (version === undefined) return;
      await client
        .pipeline()
        .hset('limits', 'n', 500)
        .call('HPEXPIRE', 'limits', SHORT_TTL_MS, 'FIELDS', 1, 'n')
        .hincrby('limits', 'n', 1)
        .call('HPERSIST', 'limits', 'FIELDS', 1, 'n')
        .exec();
    },
    async 'console away'() {
      await live.stop();
      await write();
      await pointAt(live);
    },
    async 'restart from an old RDB'() {
      await live.client.save();
      await note();
      await live.server.restart();
      await live.settledMs();
    },
    async 'clone from an RDB'() {
      const clone = await start();
      await live.client.save();
      await copyFile(join(live.server.folder, 'dump.rdb'), join(clone.server.folder, 'dump.rdb'));
      await clone.server.restart();
      await note();
      await waitFor(async () => Number(await fieldOf(clone.client, 'uptime_in_seconds')) > 2);
      await pointAt(clone);
    },
    async 'clone of the memory'() {
      const clone = await replicaOf(live);
      await clone.client.replicaof('NO', 'ONE');
      await note();
      // It is behind the saved stream, or has written past its end.
      for (let rounds = oneOf(random, [0, 3]); rounds > 0; rounds -= 1) await write(clone);
      const [own, other] = [await fieldOf(clone.client, 'master_replid'), await fieldOf(live.client, 'master_replid')];
      await pointAt({ ...clone, port: await underReplicationId(lifetime, clone.port, own, other) });
    },
    async 'other server'() {
      const first = live;
      await note();
      await pointAt(await start());
      if (random() >= 0.5) return;
      await note();
      await pointAt(first);
      // The first server has gone on, so only a person can say that the detour belongs to its history.
      await claimEveryBackup(live.bench);
    },
    async 'upgrade by failover'() {
      version = newest;
      const next = await replicaOf(live);
      await live.settledMs().then(live.stop);
      await live.client.incr('replicated');
      await live.client.wait(1, 0);
      await next.client.replicaof('NO', 'ONE');
      await pointAt(next);
    },
    async 'backup from a replica that differs'() {
      await write();
      const { server, client } = await replicaOf(live);
      await client
        .pipeline()
        .config('SET', 'replica-read-only', 'no')
        .flushall()
        .config('SET', 'replica-read-only', 'yes')
        .exec();
      await run('backup.take', { verify: 'false' });
      await server.stop();
    },
    async 'backup under writes'() {
      const taking = { isDone: false };
      const writing = waitFor(() => write().then(() => taking.isDone));
      await run('backup.take', { verify: 'false' }).finally(() => (taking.isDone = true));
      await writing;
      await live.settledMs();
      await run('backup.prove-replay', { set: 'newest' });
    },
    async 'restore by Marsad'() {
      if (notes.length === 0) await note();
      const { until, contents } = oneOf(random, notes);
      await write();
      await run('backup.restore', { until, ...WHOLE });
      await requireContents(live.client, contents, 'after the restore');
    },
  };

  const judge: Scene['judge'] = async (retain) => {
    await live.stop();
    if (seed % 2 === 1) await claimEveryBackup(live.bench);
    if (random() < 0.5) await tidy(live.bench, 'redis', REDIS_SLICE_ADAPTER);
    await waitFor(() => Date.now() > ttlsEndMs);
    const { client, port } = await start();
    const isRenamed = seed % 5 === 4;
    const profile = {
      id: isRenamed ? 'rescue' : 'bench',
      stores: [{ kind: 'local' as const, id: 'old', folder: storeFolder }],
    };
    const rescue = await startConsole({
      lifetime,
      folder: await servers.newFolder('rescue'),
      redisSeeds: [`127.0.0.1:${port}`],
      profile,
    });
    // A spare server takes no expiring fields, which Redis 7.0 does not have.
    const spare = version === undefined && seed % 4 === 2 && (await servers.redisNode());
    if (spare) await saveSpare(rescue, spare.port);
    for (const [index, { until, contents }] of notes.entries()) {
      await retain(live.bench, Date.parse(until));
      await runRunbook(rescue, 'backup.restore', {
        until,
        ...WHOLE,
        ...(isRenamed && { from: 'bench' }),
        ...(spare && { replayOn: 'spare' }),
      });
      await requireContents(client, contents, `at note ${index + 1} of ${notes.length}`);
    }
    return notes.length;
  };

  return { events, note, judge };
}

export async function saveSpare({ app }: TestConsole, port: number): Promise<void> {
  const profile = {
    id: 'spare',
    name: 'Spare',
    environment: 'staging' as const,
    colour: '#336699',
    stores: [],
    redis: { seeds: [`127.0.0.1:${port}`] },
  };
  await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
}
