// The history of a large cluster: what recording costs, how much room it takes, and how soon a chart is there. The peer keeps a row for each
// reading of each figure in the same SQLite.

import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { REDIS_FIGURES } from '../../shared/model/redis.ts';
import type { RecordedFigure } from '../../shared/readings/recorded.ts';
import type { RecordedFigureValues } from '../../shared/readings/recorded-figures.ts';
import { openHistoryFile } from '../../main/features/recorder/history-file.ts';
import { readHistorySeries } from '../../main/features/recorder/read-history.ts';
import { createHistoryBatchWriter } from '../../main/features/recorder/recording.ts';
import { median, timed, type BenchRow } from './bench.ts';
import { seededRandom } from '../prove/proof.ts';

const NODES = 200;
const SECONDS = 3600;
const FLUSH_EVERY = 10;
const START_MS = Date.UTC(2026, 0, 5);
const FIGURE = 'redis.opsPerSecond';

export async function bench(): Promise<readonly BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'marsad-bench-recorder-'));
  try {
    const ours = await record(join(folder, 'ours', 'history.db'));
    const peer = await recordRows(join(folder, 'rows.db'));
    return [
      {
        name: `Recording ${NODES} Redis nodes for an hour, processor time`,
        ours: ours.writeMs,
        peer: { name: 'a row for each reading', value: peer.writeMs },
        unit: 'ms',
        bar: `≤ ${SECONDS * 10} ms, 1 % of a core`,
        note: `${((ours.writeMs / SECONDS / 1000) * 100).toFixed(2)} % of a core`,
      },
      {
        name: 'The room it takes',
        ours: ours.bytes / 1e6,
        peer: { name: 'a row for each reading', value: peer.bytes / 1e6 },
        unit: 'MB',
        bar: '≤ 0.5×',
        note: 'figures that change all the time',
      },
      {
        name: 'A chart of that hour',
        ours: ours.readMs,
        peer: { name: 'a row for each reading', value: peer.readMs },
        unit: 'ms',
        bar: '≤ 100 ms',
      },
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

interface Measured {
  readonly writeMs: number;
  readonly bytes: number;
  readonly readMs: number;
}

/** Each figure wanders, as real ones do. */
function* readings(): Generator<RecordedFigureValues> {
  const random = seededRandom(5);
  const ids = Array.from({ length: NODES }, (_, node) => node.toString(16).padStart(40, '0'));
  const values = REDIS_FIGURES.map(() => ids.map(() => 1000 * random()));
  for (;;) {
    yield REDIS_FIGURES.map((name, figure) => [
      `redis.${name}` as RecordedFigure,
      ids.map((id, node) => [id, (values[figure]![node]! += Math.round(20 * (random() - 0.5)))] as const),
    ]);
  }
}

async function record(path: string): Promise<Measured> {
  const file = openHistoryFile(path);
  const recording = createHistoryBatchWriter(file, 'bench');
  const source = readings();
  let writeMs = 0;
  for (let second = 0; second < SECONDS; second += 1) {
    const { value } = source.next() as { readonly value: RecordedFigureValues };
    writeMs += await timed(async () => {
      recording.add(START_MS + second * 1000, 1000, value);
      if (second % FLUSH_EVERY === 0) recording.flush();
    });
  }
  writeMs += await timed(async () => recording.end());
  const asked = { profileId: 'bench', figure: FIGURE, fromMs: START_MS, toMs: START_MS + SECONDS * 1000 } as const;
  const times: number[] = [];
  for (let time = 0; time < 9; time += 1)
    times.push(await timed(async () => void readHistorySeries(file, { ...asked, points: 320, most: 8 })));
  const bytes = file.bytes();
  file.close();
  return { writeMs, bytes, readMs: median(times) };
}

/** A tenth of the time is enough to know what it costs. */
const SHARE = 10;

async function recordRows(path: string): Promise<Measured> {
  const database = new DatabaseSync(path);
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
  database.exec(
    'CREATE TABLE readings (figure INTEGER, at INTEGER, node INTEGER, value REAL, PRIMARY KEY (figure, at, node)) WITHOUT ROWID',
  );
  const insert = database.prepare('INSERT INTO readings VALUES (?, ?, ?, ?)');
  const source = readings();
  let writeMs = 0;
  for (let second = 0; second < SECONDS / SHARE; second += 1) {
    const { value } = source.next() as { readonly value: RecordedFigureValues };
    writeMs += await timed(async () => {
      if (second % FLUSH_EVERY === 0) database.exec(second === 0 ? 'BEGIN' : 'COMMIT; BEGIN');
      for (const [figure, [, nodes]] of value.entries())
        for (const [node, [, reading]] of nodes.entries()) insert.run(figure, second, node, reading);
    });
  }
  database.exec('COMMIT; PRAGMA wal_checkpoint(TRUNCATE)');
  const select = database.prepare(
    'SELECT at / 11 AS point, node, min(value), avg(value), max(value) FROM readings WHERE figure = 0 GROUP BY 1, 2',
  );
  const readMs = await timed(async () => void select.all());
  database.close();
  return { writeMs: writeMs * SHARE, bytes: statSync(path).size * SHARE, readMs: readMs * SHARE };
}
