// The revert of an update of a tenth of a collection, and of its drop, beside a point-in-time restore of that collection to a new database.
// `MARSAD_BENCH_SCALE=10` measures the drop with ten times the data.

import type { Collection } from 'mongodb';
import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { median, type Bench, type BenchRow } from '../bench.ts';
import { memoryRow, openEngine, type Measured } from '../measured.ts';

export const SCALE = Number(process.env['MARSAD_BENCH_SCALE'] ?? '1');
export const RUNS = SCALE === 1 ? 3 : 1;
const DOCUMENTS = 1_000_000;
const AT_ONCE = 50_000;

export type RevertRuns = Record<'reverts' | 'restores', readonly Measured[]>;
type Mistake = (products: Collection<{ _id: number }>, run: number) => Promise<unknown>;

const update: Mistake = (products, run) => products.updateMany({ _id: { $mod: [10, run] } }, { $set: { price: 0 } });

export const bench: Bench = async () =>
  revertRows('revert of 100,000 documents in a million', 1.5, await measure(DOCUMENTS, RUNS, update));

export const tenfold: Bench = async () => [
  memoryRow('revert of a million documents in ten million', (await measure(10 * DOCUMENTS, 1, update)).reverts),
];

export const drop: Bench = async () => {
  const documents = (DOCUMENTS / 2) * SCALE;
  const runs = await measure(documents, RUNS, (products) => products.drop());
  return revertRows(`revert of a drop of ${documents.toLocaleString('en')} documents`, 2, runs);
};

export function revertRows(name: string, most: number, { reverts, restores }: RevertRuns): readonly BenchRow[] {
  const [ours, peer] = [reverts, restores].map((runs) => median(runs.map(({ ms }) => ms)) / 1000) as [number, number];
  const [cpu, peerCpu] = [reverts, restores].map((runs) =>
    median(runs.map(({ cpuSeconds }) => cpuSeconds!)).toFixed(1),
  );
  return [
    {
      name,
      ours,
      peer: { name: 'backup.restore', value: peer },
      unit: 's',
      bar: `≤ ${most}×`,
      holds: ours <= most * peer,
      note: `${reverts.length} runs each; the restore ends just before the mistake; the engine's processor time ${cpu} s against ${peerCpu} s`,
    },
    memoryRow('memory of that revert', reverts),
    memoryRow('memory of that restore', restores),
  ];
}

async function measure(documents: number, runs: number, mistake: Mistake): Promise<RevertRuns> {
  const lifetime = new Lifetime('revert');
  try {
    const servers = await serversIn(lifetime);
    const set = await servers.mongoSet({ members: [{}] });
    const client = await set.connect();
    lifetime.add(() => client.close());
    await client.db('admin').command({ replSetResizeOplog: 1, size: 2000 });
    const products = client.db('shop').collection<{ _id: number }>('products');
    const product = (_id: number) => ({
      _id,
      name: `Product ${_id}`,
      price: _id + 0.5,
      stock: _id % 50,
      tags: ['new', `shelf-${_id % 97}`],
      about: `About ${_id}. `.repeat(8),
    });
    for (let from = 0; from < documents; from += AT_ONCE)
      await products.insertMany(Array.from({ length: AT_ONCE }, (_, index) => product(from + index)));
    const engine = await openEngine(lifetime, {
      folder: await servers.newFolder('console'),
      mongo: { seeds: set.seeds, name: set.name },
    });
    const now = async (): Promise<string> => {
      const { operationTime } = await client
        .db('admin')
        .command({ appendOplogNote: 1, data: {}, writeConcern: { w: 'majority' } });
      return `${operationTime.t}.${operationTime.i}`;
    };
    const [reverts, restores]: [Measured[], Measured[]] = [[], []];
    for (let run = 0; run < runs; run += 1) {
      await engine.run('backup.take', { verify: 'false' });
      if (run > 0) await engine.run('backup.oplog-slice'); // or the next slice would begin with the writes of the last run
      const from = await now();
      await mistake(products, run);
      const to = await now();
      await engine.run('backup.oplog-slice');
      reverts.push(await engine.run('backup.revert', { from, to, collections: 'shop.products' }));
      const right = await products.countDocuments({ $expr: { $eq: ['$price', { $add: ['$_id', 0.5] }] } });
      if (right !== documents) throw new Error(`${documents - right} documents are wrong after the revert`);
      if (documents < 10 * DOCUMENTS)
        restores.push(await engine.run('backup.restore', { until: from, collections: 'shop.products' }));
    }
    return { reverts, restores };
  } finally {
    await lifetime.dispose();
  }
}
