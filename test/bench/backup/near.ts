// A backup by a worker, asked for through a slow link, beside the same backup by a console that sits next to the servers.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Lifetime } from '../../../shared/lifetime.ts';
import { nearConsole } from '../../fixtures/backup/near-console.ts';
import { s3Server } from '../../fixtures/backup/s3-server.ts';
import { startJumpHost } from '../../fixtures/network/jump-host.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { median, timed, type Bench } from '../bench.ts';

const RUNS = 3;
const DATA_MB = 200;
const ROUND_TRIP_MS = 50;
const LINK_BYTES_PER_MS = 10_000;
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
    const link = await slowLink(lifetime, jump.ssh.port!);
    const mongo = { seeds: [...set.seeds], replicaSet: set.name };
    const far = await nearConsole(servers, { jump, bucket }, { mongo, ssh: { ...jump.ssh, port: link.port } });
    const local = await nearConsole(servers, { bucket }, { mongo });

    const rounds: Round[] = [];
    for (let run = 0; run <= RUNS; run += 1) {
      const localMs = await timed(() => local.json('run', 'backup.take'));
      const startMs =
        (await timed(() => far.json('runs', 'list', ...ON))) - (await timed(() => far.json('runs', 'list')));
      const before = link.bytes();
      const nearMs = await timed(() => far.json('run', 'backup.take', ...ON));
      if (run > 0) rounds.push({ localMs, startMs, nearMs, bytes: link.bytes() - before }); // the first fills the caches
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

async function slowLink(lifetime: Lifetime, port: number): Promise<{ readonly port: number; bytes(): number }> {
  let bytes = 0;
  function forward(from: Socket, to: Socket): void {
    let freeAtMs = 0;
    let sent = Promise.resolve();
    const later = (action: () => void, length: number): void => {
      freeAtMs = Math.max(freeAtMs, performance.now()) + length / LINK_BYTES_PER_MS;
      const due = new Promise((resolve) => setTimeout(resolve, freeAtMs + ROUND_TRIP_MS / 2 - performance.now()));
      sent = sent.then(() => due).then(action);
      bytes += length;
    };
    from.setNoDelay(true).on('error', () => to.destroy());
    from.on('data', (part: Buffer) => later(() => to.write(part), part.length));
    from.on('close', () => later(() => to.end(), 0));
  }
  const server = createServer((client) => {
    const host = connect(port, '127.0.0.1');
    forward(client, host);
    forward(host, client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  lifetime.add(() => void server.close());
  return { port: (server.address() as AddressInfo).port, bytes: () => bytes };
}
