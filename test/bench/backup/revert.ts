// The revert of an update of a tenth of a collection, beside a point-in-time restore of that collection to a new database.

import { Lifetime } from '../../../shared/lifetime.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { findTestServer } from '../../fixtures/test-servers.ts';
import { median, type Bench } from '../bench.ts';
import { memoryRow, openEngine, type Measured } from '../measured.ts';

const DOCUMENTS = 1_000_000;
const AT_ONCE = 100_000;
const RUNS = 3;

export const bench: Bench = async () => {
  const { reverts, restores } = await measure(DOCUMENTS, RUNS);
  const [ours, peer] = [reverts, restores].map((runs) => median(runs.map(({ ms }) => ms)) / 1000) as [number, number];
  return [
    {
      name: 'revert of 100,000 documents in a million',
      ours,
      peer: { name: 'backup.restore', value: peer },
      unit: 's',
      bar: '≤ 1.5×',
      holds: ours <= 1.5 * peer,
      note: `${RUNS} runs each; the restore ends just before the update; the engine's processor time ${median(reverts.map(({ cpuSeconds }) => cpuSeconds!)).toFixed(1)} s`,
    },
    memoryRow('memory of that revert', reverts),
  ];
};

export const tenfold: Bench = async () => [
  memoryRow('revert of a million documents in ten million', (await measure(10 * DOCUMENTS, 1)).reverts),
];

async function measure(documents: number, runs: number): Promise<Record<'reverts' | 'restores', readonly Measured[]>> {
  const lifetime = new Lifetime('revert');
  try {
    const servers = await serversIn(lifetime);
    const set = await servers.mongoSet({ members: [{}], program: (await findTestServer('mongo-8.0')).path });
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
      await products.updateMany({ _id: { $mod: [10, run] } }, { $set: { price: 0 } });
      const to = await now();
      await engine.run('backup.oplog-slice');
      reverts.push(await engine.run('backup.revert', { from, to, collections: 'shop.products' }));
      const wrong = await products.countDocuments({ $expr: { $ne: ['$price', { $add: ['$_id', 0.5] }] } });
      if (wrong > 0) throw new Error(`${wrong} prices are wrong after the revert`);
      if (documents === DOCUMENTS)
        restores.push(await engine.run('backup.restore', { until: from, collections: 'shop.products' }));
    }
    return { reverts, restores };
  } finally {
    await lifetime.dispose();
  }
}
