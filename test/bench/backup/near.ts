// A backup by a worker, asked for through a slow link, beside the same backup by a console that sits next to the servers.

import { randomBytes } from 'node:crypto';
import { Lifetime } from '../../../shared/lifetime.ts';
import { nearConsole } from '../../fixtures/backup/near-console.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { startJumpHost } from '../../fixtures/network/jump-host.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { median, timed, type Bench, scaled, turns } from '../bench.ts';
import { slowLink } from '../../fixtures/network/slow-link.ts';

const RUNS = turns(3);
const DATA_MB = scaled(200);
const ROUND_TRIP_MS = 50;
const ON = ['--on', 'jump-host'];

type Round = Record<'localMs' | 'startMs' | 'nearMs' | 'bytes', number>;

export const bench: Bench = async () => {
  const lifetime = new Lifetime('near');
  try {
    const servers = await serversIn(lifetime);
    const bucket = await s3Server(servers);
    if ('unavailable' in bucket) throw new Error(bucket.unavailable);
    const [jump, set] = await Promise.all([startJumpHost(lifetime), servers.mongoSet({ members: [{}] })]);
    const client = await set.connect();
    lifetime.add(() => client.close());
    for (let megabyte = 0; megabyte < DATA_MB; megabyte += 1) {
      const documents = Array.from({ length: 1000 }, () => ({ text: randomBytes(485).toString('hex') }));
      await client.db('shop').collection('orders').insertMany(documents);
    }
    const link = slowLink(lifetime, { roundTripMs: ROUND_TRIP_MS, bytesPerSecond: 10e6 });
    const mongo = { seeds: [...set.seeds], replicaSet: set.name };
    const far = await nearConsole(
      servers,
      { jump, bucket },
      { mongo, ssh: { ...jump.ssh, port: await link.to(jump.ssh.port!) } },
    );
    const local = await nearConsole(servers, { bucket }, { mongo });

    const rounds: Round[] = [];
    for (let run = 0; run <= RUNS; run += 1) {
      const localMs = await timed(() => local.json('run', 'backup.take'));
      const startMs =
        (await timed(() => far.json('runs', 'list', ...ON))) - (await timed(() => far.json('runs', 'list')));
      const before = link.used().bytes;
      const nearMs = await timed(() => far.json('run', 'backup.take', ...ON));
      if (run > 0) rounds.push({ localMs, startMs, nearMs, bytes: link.used().bytes - before }); // the first fills the caches
    }
    const of = (figure: keyof Round): number => median(rounds.map((round) => round[figure]));
    return [
      {
        name: `backup of ${DATA_MB} MB by a worker, over ${ROUND_TRIP_MS} ms and 10 MB/s`,
        ours: of('nearMs'),
        peer: { name: 'local', value: of('localMs') },
        unit: 'ms',
        bar: '≤ 1.2× + start',
        holds: of('nearMs') <= 1.2 * of('localMs') + of('startMs'),
        note: `the worker starts in ${Math.round(of('startMs'))} ms; encrypted and verified`,
      },
      {
        name: 'bytes over the link, both ways',
        ours: of('bytes') / 1e6,
        peer: null,
        unit: 'MB',
        bar: '< 1 MB',
        holds: of('bytes') < 1e6,
      },
    ];
  } finally {
    await lifetime.dispose();
  }
};
