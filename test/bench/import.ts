// `marsad run mongo.import` beside mongoimport with its defaults, in turn on the same files. Both are timed as whole processes, so Marsad's
// time includes its plan, its lease and its harm check.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Lifetime } from '../../shared/lifetime.ts';
import { toolBesideMongodump } from '../fixtures/backup/vendor-tool.ts';
import { type BenchRow, turns } from './bench.ts';
import { measureInTurn, memoryRow, runTool, speedRow, type Measured } from './measured.ts';
import { DOCUMENTS, startOrders } from './export.ts';

const RUNS = turns(2);
const CSV = { ending: 'csv', flags: ['--type', 'csv', '--headerline'] };
/** By default Marsad also converts the dates and the embedded JSON of a CSV file, which mongoimport stores as text. */
const CASES = [
  { name: 'JSON lines', ending: 'jsonl', flags: [], types: '' },
  { ...CSV, name: 'CSV', types: '' },
  { ...CSV, name: 'CSV, with dates and JSON as text', types: 'at: string, items: string' },
];

export async function* bench(): AsyncGenerator<BenchRow> {
  const lifetime = new Lifetime('import');
  try {
    const { folder, set, client, marsad } = await startOrders(lifetime);
    const tool = await toolBesideMongodump('mongoimport');
    const target = client.db('bench').collection('imported');
    const counted = (work: () => Promise<Measured>) => async (): Promise<Measured> => {
      const measured = await work();
      assert.equal(await target.countDocuments(), DOCUMENTS);
      await target.drop();
      return measured;
    };
    const all: Measured[] = [];
    for (const { name, ending, flags, types } of CASES) {
      console.error(`  ${name} …`);
      const file = join(folder, `orders.${ending}`);
      if (!existsSync(file)) await marsad('documents', 'bench.orders_0', '--out', file);
      const { ours, peer } = await measureInTurn(RUNS, {
        ours: counted(() =>
          marsad('run', 'mongo.import', 'namespace=bench.imported', `file=${file}`, `types=${types}`, '--yes'),
        ),
        ...(tool !== null && {
          peer: counted(() =>
            runTool(tool, ['--quiet', '--uri', set.uri, '-d', 'bench', '-c', 'imported', '--file', file, ...flags]),
          ),
        }),
      });
      all.push(...ours!);
      yield speedRow({
        name: `Import of ${name}`,
        tool: 'mongoimport',
        bytes: (await stat(file)).size,
        ours: ours!,
        peer,
        least: 1,
      });
    }
    yield memoryRow('Import, peak memory', all);
  } finally {
    await lifetime.dispose();
  }
}
