// `npm run bench -- [name …] [--short] [--against commit]`: prints each row when it has it, and then all as one table. Exit code 1 only when a benchmark itself fails:
// a figure that falls short is said, not hidden, and not judged on a noisy machine.

import { cpus, totalmem } from 'node:os';
import { parseArgs } from 'node:util';
import { formatRow, type Bench, showProgress } from './bench.ts';

const BENCHES: Readonly<Record<string, () => Promise<{ readonly bench: Bench }>>> = {
  main: () => import('./main-jobs.ts'),
  wide: () => import('./wide/bench.ts'),
  desk: () => import('./desk/bench.ts'),
  'slot-map': () => import('./slot-map/slot-map.ts'),
  screens: () => import('./screens.ts'),
  'wire-bytes': () => import('./wire-bytes.ts'),
  'large-fleet': () => import('./large-fleet/bench.ts'),
  'polling-cost': () => import('./polling-cost.ts'),
  'board-cost': () => import('./board-cost.ts'),
  failover: () => import('./failover.ts'),
  slots: () => import('./slots.ts'),
  applications: () => import('./applications.ts'),
  keys: () => import('./keys.ts'),
  audit: () => import('./audit.ts'),
  team: () => import('./team/bench.ts'),
  'redis-backup': () => import('./backup/redis-backup.ts'),
  'redis-restore': () => import('./backup/redis-restore.ts'),
  'mongo-backup': () => import('./backup/mongo-backup.ts'),
  'oplog-replay': () => import('./backup/oplog-replay.ts'),
  'redis-replay': async () => ({ bench: (await import('./backup/redis-replay.ts')).replayRows }),
  rto: () => import('./backup/rto.ts'),
  'backup-latency': () => import('./backup/backup-latency.ts'),
  continuous: () => import('./backup/continuous.ts'),
  age: () => import('./backup/age.ts'),
  'bucket-requests': async () => ({ bench: (await import('./backup/age.ts')).bucketRequests }),
  revert: () => import('./backup/revert.ts'),
  'revert-tenfold': async () => ({ bench: (await import('./backup/revert.ts')).tenfold }),
  'revert-drop': async () => ({ bench: (await import('./backup/revert.ts')).drop }),
  'revert-flush': () => import('./backup/revert-flush.ts'),
  'revert-demo': () => import('./backup/revert-demo.ts'),
  'revert-readme': () => import('./backup/revert-readme.ts'),
  near: () => import('./backup/near.ts'),
  tenfold: () => import('./backup/tenfold.ts'),
  compare: () => import('./backup/compare.ts'),
  'compare-tenfold': async () => ({ bench: (await import('./backup/compare.ts')).tenfold }),
  move: () => import('./move/bench.ts'),
  refresh: () => import('./backup/refresh.ts'),
  undo: () => import('./backup/undo.ts'),
  archive: () => import('./archive.ts'),
  export: () => import('./export.ts'),
  import: () => import('./import.ts'),
  browse: () => import('./browse.ts'),
  'query-groups': () => import('./query-groups.ts'),
  'schema-sample': () => import('./schema-sample.ts'),
  recorder: () => import('./recorder.ts'),
  'recorder-month': () => import('./recorder-month.ts'),
  start: () => import('./start/bench.ts'),
  memory: () => import('./start/idle.ts'),
};

const {
  positionals: chosen,
  values: { against, short },
} = parseArgs({ allowPositionals: true, options: { against: { type: 'string' }, short: { type: 'boolean' } } });
const names = chosen.length > 0 ? chosen : Object.keys(BENCHES);
/** `main` measures both engines itself, on the same servers. For any other benchmark, each commit runs its own. */
const runsBothCommits = against !== undefined && !names.includes('main');
if (against !== undefined && !runsBothCommits && names.length > 1) {
  console.error('With --against, name either main alone or other benchmarks.');
  process.exit(2);
}
if (short) {
  // It has rows of ten times its usual data, and new servers for each turn.
  if (chosen.includes('move')) process.env['MARSAD_BENCH_SCALE'] ??= '0.05';
  // These take ten times their usual data.
  process.env['MARSAD_BENCH_SCALE'] ??= names.some((name) => name.includes('tenfold')) ? '0.03' : '0.25';
  process.env['MARSAD_BENCH_TURNS'] ??= '1';
  process.env['MARSAD_BENCH_SECONDS'] ??= '5';
}
const rows: string[][] = [];
for (const name of names) {
  const load = Object.hasOwn(BENCHES, name) ? BENCHES[name] : undefined;
  if (!load) {
    console.error(`There is no benchmark ${name}; there are: ${Object.keys(BENCHES).join(', ')}`);
    process.exitCode = 2;
    continue;
  }
  showProgress(`${name} …`);
  const heartbeat = setInterval(showProgress, 30_000, `${name} is still running`);
  try {
    if (!runsBothCommits)
      for await (const row of await (await load()).bench(against)) {
        rows.push(formatRow(row));
        showProgress(rows.at(-1)!.filter(Boolean).join(' | '));
      }
    else rows.push(...(await import('./against.ts')).compareWithCommit(name, against));
  } catch (error) {
    console.error(`${name} could not be measured:`, error);
    process.exitCode = 1;
  }
  clearInterval(heartbeat);
}
const HEAD = runsBothCommits
  ? ['what', 'now', against, 'now ÷ then']
  : ['what', 'Marsad', 'peer', 'ratio', 'bar', 'verdict', 'note'];
print([HEAD, ...rows]);

function print(table: readonly string[][]): void {
  console.log(
    `${cpus().length} cores (${cpus()[0]?.model.trim() ?? 'unknown'}), ${Math.round(totalmem() / 1e9)} GB, Node ${process.version}, medians\n`,
  );
  const widths = table[0]!.map((_, column) => Math.max(...table.map((row) => row[column]!.length)));
  for (const row of table)
    console.log(
      row
        .map((cell, column) => cell.padEnd(widths[column]!))
        .join('  ')
        .trimEnd(),
    );
}
