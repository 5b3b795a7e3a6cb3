// A move to new servers, through the command line. Every turn ends with the servers' own hashes of both sides, and fails if they differ.
//
// MARSAD_REDIS_SHAKE and MARSAD_PCSM name the programs of RedisShake and Percona ClusterSync. Without one, native replication stands in for it.
// MARSAD_BENCH_ONLY chooses the measurements that have its word in their name, such as `copy`, `redis` or `pause`.

import assert from 'node:assert/strict';
import type { BenchRow } from '../bench.ts';
import { catchUpRows, firstCopyRows } from './speed.ts';
import { killRows, pauseRows, tenfoldRows } from './under-load.ts';

const MEASUREMENTS: Readonly<Record<string, () => AsyncIterable<BenchRow>>> = {
  'copy-redis': () => firstCopyRows('redis'),
  'copy-mongo': () => firstCopyRows('mongo'),
  'catch-up-redis': () => catchUpRows('redis'),
  'catch-up-mongo': () => catchUpRows('mongo'),
  'pause-memory': pauseRows,
  kill: killRows,
  'tenfold-memory': tenfoldRows,
};

export async function* bench(): AsyncGenerator<BenchRow> {
  const [word, names] = [process.env['MARSAD_BENCH_ONLY'] ?? '', Object.keys(MEASUREMENTS)];
  const chosen = names.filter((name) => name.includes(word));
  assert.ok(chosen.length > 0, `MARSAD_BENCH_ONLY=${word} is in none of these names: ${names.join(', ')}`);
  for (const name of chosen) yield* MEASUREMENTS[name]!();
}
