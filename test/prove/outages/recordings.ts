// The state and the servers' own views in each outage, so that the diagnosis can be tested without servers.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Probe } from '../../../main/fleet/diagnosis/probe.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { MONGO_FIGURES } from '../../../shared/model/mongo.ts';
import { REDIS_FIGURES } from '../../../shared/model/redis.ts';

export interface Recording {
  readonly state: FleetState;
  readonly look: Probe;
  /** The end of the log of a server that exits. */
  readonly log: string;
}

const FILE = join(import.meta.dirname, 'recordings.json.gz');

type Stored = Record<string, Recording & { readonly columns: Record<'redis' | 'mongo', readonly string[]> }>;
const load = (): Stored => JSON.parse(gunzipSync(readFileSync(FILE)).toString()) as Stored;

export function saveRecording(name: string, recording: Recording, labFolder: string): void {
  const all = { ...load(), [name]: { ...recording, columns: { redis: REDIS_FIGURES, mongo: MONGO_FIGURES } } };
  const text = JSON.stringify(all, (key, value: unknown) =>
    /^(?:executable|os|latency_.*)$/.test(key) ? undefined : value,
  );
  writeFileSync(FILE, gzipSync(text.replaceAll(labFolder, '/srv/lab'), { level: 9 }));
}

/** Figures are stored by their place in a row, which changes when one is added. */
export function loadRecordings(): ReadonlyMap<string, Recording> {
  const reordered = (rows: FleetState['redisFigures'], then: readonly string[], now: readonly string[]) =>
    Object.fromEntries(
      Object.entries(rows).map(([id, row]) => [id, now.map((name) => row[then.indexOf(name)] ?? null)]),
    );
  return new Map(
    Object.entries(load()).map(([name, { state, columns, ...rest }]) => {
      const redisFigures = reordered(state.redisFigures, columns.redis, REDIS_FIGURES);
      const mongoFigures = reordered(state.mongoFigures, columns.mongo, MONGO_FIGURES);
      return [name, { ...rest, state: { ...state, redisFigures, mongoFigures, problems: {} } }];
    }),
  );
}
