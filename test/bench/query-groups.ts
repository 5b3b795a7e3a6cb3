// A million slow queries come together by shape. However many shapes there are, the memory that they take has an end.

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { SlowQueryAggregator } from '../../main/features/mongo-insight/slow-queries.ts';
import type { BenchRow } from './bench.ts';

const ENTRIES = 1_000_000;
const SHAPES = 50_000;
const MAX_BYTES = 64 * 1024 * 1024;

export async function bench(): Promise<readonly BenchRow[]> {
  setFlagsFromString('--expose_gc');
  const collect = runInNewContext('gc') as () => void;
  /** What is held, not merely not yet collected. */
  const held = (): number => {
    collect();
    return process.memoryUsage().heapUsed;
  };
  const before = held();
  const found = new SlowQueryAggregator();
  const startMs = performance.now();
  let most = 0;
  for (let index = 0; index < ENTRIES; index += 1) {
    found.add(
      {
        namespace: `shop.c${index % 40}`,
        command: { find: 'c', filter: { [`field${index % SHAPES}`]: index, state: 'open' }, sort: { at: -1 } },
        tookMs: index % 900,
        examined: 1000,
        returned: 10,
        sortsInMemory: false,
        plan: 'COLLSCAN',
        application: 'shop',
        atMs: index,
      },
      'db-1:27017',
    );
    if (index % 100_000 === 99_999) most = Math.max(most, held() - before);
  }
  const tookMs = performance.now() - startMs;
  return [
    {
      name: 'memory of a million slow queries, grouped',
      ours: most / 1024 / 1024,
      peer: null,
      unit: 'MB',
      bar: `≤ ${MAX_BYTES / 1024 / 1024} MB`,
      note: `${SHAPES} shapes, ${(ENTRIES / tookMs).toFixed(0)} queries/ms, ${found.groups.length} shapes kept`,
    },
  ];
}
