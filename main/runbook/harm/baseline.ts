// Finds out what was going on before a run. That takes two samples with some time between them, which is only spent where the counters show
// that something may be going on: a failover on a quiet deployment starts at once.

import type { Clock } from '../../../shared/clock.ts';
import { grownBetween, Ledger, sum, WINDOW_MS } from './ledger.ts';
import type { Sample } from './sample.ts';
import { isRefusal } from './symptoms.ts';

/** A cache that is written in batches evicts in bursts. */
const MAX_WINDOW_MS = 2500;
/** Fewer refusals since the servers started are no stream. */
const MIN_REFUSALS = 5;

interface BaselineOptions {
  sample(): Promise<Sample>;
  /** The last sample of an earlier run. A counter that has not moved since needs no window. */
  readonly known: Sample | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export async function openLedger({ sample, known, clock, signal }: BaselineOptions): Promise<Ledger> {
  const first = await sample();
  const isKnown = known !== undefined && first.servers.every(({ id }) => known.servers.some((one) => one.id === id));
  const inDoubt = countersInUse(first).filter((counter) => !isKnown || grownBetween(known, first, counter) > 0);
  if (inDoubt.length === 0) return new Ledger(first, first);
  for (;;) {
    await clock.sleep(WINDOW_MS, signal);
    const ledger = new Ledger(first, await sample());
    const isOver = ledger.baseline.atMs - first.atMs >= MAX_WINDOW_MS;
    if (isOver || !inDoubt.includes('evicted') || ledger.wasGrowing('evicted')) return ledger;
  }
}

function countersInUse({ servers }: Sample): readonly string[] {
  const codes = new Set(servers.flatMap(({ counters }) => Object.keys(counters)).filter(isRefusal));
  const mayBeEvicting = servers.some(({ isFull, counters }) => isFull && counters['evicted']! > 0);
  return [
    ...[...codes].filter((code) => sum(servers.map(({ counters }) => counters[code] ?? 0)) >= MIN_REFUSALS),
    ...(mayBeEvicting ? ['evicted'] : []),
  ];
}
