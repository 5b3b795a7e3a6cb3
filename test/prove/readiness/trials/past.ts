// Days of history for a trial. The figures are read from real servers now; only the time at which they were read is moved.

import { join } from 'node:path';
import { openHistoryFile } from '../../../../main/features/recorder/history-file.ts';
import { createHistoryBatchWriter } from '../../../../main/features/recorder/recording.ts';
import { waitForStreamState } from '../../../../main/kit/within-time.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { figuresToRecord, type RecordedFigureValues } from '../../../../shared/readings/recorded-figures.ts';
import type { RecordedFigure } from '../../../../shared/readings/recorded.ts';
import type { TestConsole } from '../../../fixtures/console.ts';
import { PATIENCE_MS } from '../../../fixtures/wait-for.ts';

const QUARTER_MS = 900_000;

/** Writes one reading for each quarter of an hour, from so many hours ago on. */
export function recordPast(
  { host, profileId }: TestConsole,
  hoursAgo: number,
  readings: readonly RecordedFigureValues[],
): void {
  const file = openHistoryFile(join(host.paths.data, 'history', 'history.db'));
  const recording = createHistoryBatchWriter(file, profileId);
  const fromMs = Date.now() - hoursAgo * 4 * QUARTER_MS;
  for (const [step, figures] of readings.entries()) recording.add(fromMs + step * QUARTER_MS, 1000, figures);
  recording.end();
  file.close();
}

export const forHours = (hours: number, figures: RecordedFigureValues): RecordedFigureValues[] =>
  Array.from({ length: hours * 4 }, () => figures);

/** These figures as the board has them, once all their values are there and `holds` is true of each. */
export async function readFigures(
  { app, profileId }: TestConsole,
  names: readonly RecordedFigure[],
  holds: (value: number) => boolean = () => true,
): Promise<RecordedFigureValues> {
  const chosen = (state: FleetState): RecordedFigureValues =>
    figuresToRecord(state).filter(([name]) => names.includes(name));
  const isThere = (state: FleetState): boolean =>
    chosen(state).length === names.length &&
    chosen(state).every(([, values]) => values.every(([, value]) => value !== null && holds(value)));
  const wait = { late: 'late.servers', timeoutMs: PATIENCE_MS, signal: new AbortController().signal } as const;
  return chosen(await waitForStreamState(app, 'fleet.watch', { profileId }, { ...wait, holds: isThere }));
}
