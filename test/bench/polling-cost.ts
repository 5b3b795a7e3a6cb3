// What a console costs the servers while it records and nobody looks: figures, machines, collections and logs, which are full as on any server that has run
// for a while. Of Redis it is the time that it says it spent in our commands. Of MongoDB it is the processor time of the threads that serve our
// connections, as Linux counts it: the server's own figures also count what members ask each other, and waiting.

import { readdir, readFile } from 'node:fs/promises';
import type { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { Lifetime } from '../../shared/lifetime.ts';
import { startConsole } from '../fixtures/console.ts';
import { serversIn } from '../fixtures/servers.ts';
import { waitFor } from '../fixtures/wait-for.ts';
import type { BenchRow } from './bench.ts';

/** What is asked least often is asked once a minute. */
const WATCH_MS = 60_000;
const LIMIT_PERCENT = 0.1;
const COLLECTIONS = 10;

export async function bench(): Promise<readonly BenchRow[]> {
  const lifetime = new Lifetime('polling-cost');
  try {
    const servers = await serversIn(lifetime);
    const [cluster, set] = await Promise.all([servers.redisCluster(), servers.mongoSet()]);
    const redis = cluster.nodes.map((node) => node.connect());
    const mongo = await Promise.all(
      set.members.map(({ port }) => MongoClient.connect(`mongodb://127.0.0.1:${port}/?directConnection=true`)),
    );
    const writer = await set.connect();
    lifetime.add(() => redis.forEach((client) => client.disconnect()));
    lifetime.add(async () => void (await Promise.all([...mongo, writer].map((client) => client.close()))));
    for (let each = 0; each < COLLECTIONS; each += 1) await writer.db('shop').collection(`c${each}`).insertOne({});
    await Promise.all([...redis.map(fillSlowLog), ...mongo.map(fillLog)]);

    const { app, profileId } = await startConsole({
      lifetime,
      folder: await servers.newFolder('console'),
      face: 'browser',
      redisSeeds: cluster.seeds,
      mongo: { seeds: set.seeds, name: set.name },
    });
    // Asked of the history: whoever watches the board has every collection measured twice a minute.
    const secondsSince = async (fromMs: number): Promise<number> => {
      const asked = { profileId, figure: 'mongo.connections', fromMs, toMs: Date.now() + 1, points: 2000 } as const;
      const { lines } = await app.call('recorder.lines', asked);
      return lines[0]?.mean.filter((value) => value !== null).length ?? 0;
    };
    const startMs = Date.now();
    await waitFor(async () => (await secondsSince(startMs)) >= 15, { intervalMs: 1000 });
    const threads = () => Promise.all(set.members.map(({ pid }, place) => threadMicros(pid, mongo[place]!)));
    await Promise.all(redis.map((client) => client.config('RESETSTAT')));
    const [before, fromMs] = [await threads(), Date.now()];
    await new Promise((resolve) => setTimeout(resolve, WATCH_MS));
    const ofMembers = (await threads()).map((after, place) =>
      after.size === 0
        ? Number.NaN
        : [...after].reduce((sum, [name, micros]) => sum + micros - (before[place]!.get(name) ?? 0), 0),
    );
    const ofNodes = await Promise.all(redis.map(redisMicros));
    const seconds = await secondsSince(fromMs);
    return [row('Redis', ofNodes, seconds), row('MongoDB', ofMembers, seconds)];
  } finally {
    await lifetime.dispose();
  }
}

function row(server: string, micros: readonly number[], seconds: number): BenchRow {
  const percents = micros.map((each) => (each / 1000 / WATCH_MS) * 100);
  const highest = Math.max(...percents);
  const isMeasured = !Number.isNaN(highest);
  return {
    name: `server time spent on recording, busiest ${server} server`,
    ours: highest,
    peer: null,
    unit: '% of a core',
    bar: `≤ ${LIMIT_PERCENT} % of a core`,
    ...(!isMeasured && { holds: null }),
    note: isMeasured
      ? `${seconds} s recorded; all: ${percents.map((each) => each.toFixed(3)).join(' ')}`
      : 'needs Linux',
  };
}

async function fillSlowLog(client: Redis): Promise<void> {
  await client.config('SET', 'slowlog-log-slower-than', '0');
  await Promise.all(Array.from({ length: 128 }, () => client.ping()));
  await client.config('SET', 'slowlog-log-slower-than', '10000');
}

async function fillLog(client: MongoClient): Promise<void> {
  const admin = client.db('admin');
  await admin.command({ profile: 0, slowms: -1 });
  for (let line = 0; line < 1024; line += 1) await admin.command({ ping: 1 });
  await admin.command({ profile: 0, slowms: 100 });
}

/** Microseconds the node spent in commands since CONFIG RESETSTAT, without the cluster's own and this reading. */
async function redisMicros(client: Redis): Promise<number> {
  const stats = await client.info('commandstats');
  const notOurs = /^cmdstat_(config|replconf|ping|psync)/;
  return stats
    .split('\r\n')
    .filter((line) => line.startsWith('cmdstat_') && !notOurs.test(line))
    .reduce((sum, line) => sum + Number(/usec=(\d+)/.exec(line)?.[1] ?? 0), 0);
}

/** By thread: each connection has one, which is named after it. */
async function threadMicros(pid: number, client: MongoClient): Promise<ReadonlyMap<string, number>> {
  const ours = await client
    .db('admin')
    .aggregate([{ $currentOp: { allUsers: true, idleConnections: true } }, { $match: { appName: 'marsad' } }])
    .toArray();
  const micros = new Map<string, number>();
  for (const thread of await readdir(`/proc/${pid}/task`).catch(() => [])) {
    const read = (file: string) => readFile(`/proc/${pid}/task/${thread}/${file}`, 'utf8').catch(() => ''); // it has ended
    const name = (await read('comm')).trim();
    if (ours.some(({ desc }) => desc === name)) micros.set(name, Number.parseInt(await read('schedstat'), 10) / 1000);
  }
  return micros;
}
