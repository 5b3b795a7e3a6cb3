// What an application notices of a backup: the p99 of its reads and writes during Marsad's backup with its verification, and during
// mongodump. Backup, server and application share this machine.

import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn, type TestServers } from '../../fixtures/servers.ts';
import { quantile, timed, type Bench, type BenchRow, scaled, turns } from '../bench.ts';
import { openEngine, runTool } from '../measured.ts';
import { insertOrders } from './mongo-backup.ts';

const RUNS = turns(3);
const DOCUMENTS = scaled(200_000);

export const bench: Bench = async () => {
  const lifetime = new Lifetime('backup-latency');
  return measure(await serversIn(lifetime)).finally(() => lifetime.dispose());
};

async function measure(servers: TestServers): Promise<readonly BenchRow[]> {
  const { lifetime, folder } = servers;
  const mongodump = (await findProgram('mongodump')).path;
  const set = await servers.mongoSet({ members: [{}] });
  const client = await set.connect();
  lifetime.add(() => client.close());
  await insertOrders(client.db('bench').collection('orders'), 0, DOCUMENTS);
  const engine = await openEngine(lifetime, {
    folder: join(folder, 'console'),
    mongo: { seeds: set.seeds, name: set.name },
  });
  const application = new Worker(new URL('application.ts', import.meta.url), {
    workerData: { uri: set.uri, count: DOCUMENTS },
  });
  lifetime.add(async () => void (await application.terminate()));
  const latencies = async (): Promise<number[]> => {
    application.postMessage(null);
    return (await once(application, 'message'))[0];
  };
  const dump = join(folder, 'dump');
  const during = (name: string, action: () => Promise<unknown>) => ({ name, action, ms: 0, seen: [] as number[] });
  const ours = ['normal', 'low'].map((priority) =>
    during(priority, () => engine.run('backup.take', { what: 'mongo', priority })),
  );
  const peers = [[], ['--gzip']].map((words) =>
    during(['mongodump --oplog', ...words].join(' '), () =>
      runTool(mongodump, ['--oplog', ...words, '--uri', set.uri, '--out', dump]),
    ),
  );
  const idle = during('idle', () => delay(1000));
  // The first turn only warms up.
  for (let turn = 0; turn <= RUNS; turn += 1) {
    for (const each of [...ours, ...peers, idle]) {
      await rm(dump, { recursive: true, force: true });
      await latencies();
      const ms = await timed(each.action);
      if (turn === 0) continue;
      each.ms += ms / RUNS;
      each.seen.push(...(await latencies()));
    }
  }
  const p99 = ({ seen }: typeof idle): number => quantile(seen, 0.99);
  return ours.flatMap((own) =>
    peers.map((peer) => ({
      name: `the application's p99 during a backup, ${own.name} priority`,
      ours: p99(own),
      peer: { name: peer.name, value: p99(peer) },
      unit: 'ms',
      bar: '≤ 1×',
      holds: p99(own) <= p99(peer),
      note: `${own.seen.length} requests; lasts ${own.ms.toFixed(0)} ms against ${peer.ms.toFixed(0)}; idle p99 ${p99(idle).toFixed(1)} ms`,
    })),
  );
}
