// Rates out of counters that only grow while a process lives: over the time that really passed between two readings, never negative, never
// across a restart, null while there is only one reading.

export type CounterValues<Name extends string> = Readonly<Record<Name, number | null>>;

interface Reading<Name extends string> {
  readonly atMs: number;
  readonly life: string;
  readonly counts: CounterValues<Name>;
}

export class RateMeter<Name extends string> {
  readonly #windowMs: number;
  #before: Reading<Name> | undefined;
  /** The newest last. */
  #readings: Reading<Name>[] = [];

  /** `windowMs`: how far back `change` looks. */
  constructor(windowMs = 0) {
    this.#windowMs = windowMs;
  }

  /** `life` is another for each process. So is a counter that went back: it was reset. */
  take(atMs: number, life: string, counts: CounterValues<Name>): void {
    const last = this.#readings.at(-1);
    // A text that was cut from a reply keeps the whole reply in memory. So all readings of one life share the first.
    const reading = { atMs, life: last?.life === life ? last.life : life, counts };
    if (last?.life === life && last.atMs === atMs) return; // the same reading again
    const goesOn =
      last?.life === life &&
      last.atMs < atMs &&
      (Object.keys(counts) as Name[]).every((name) => (counts[name] ?? 0) >= (last.counts[name] ?? 0));
    this.#before = goesOn ? last : undefined;
    if (!goesOn) this.#readings = [];
    this.#readings.push(reading);
    while (this.#readings[0]!.atMs < atMs - this.#windowMs) this.#readings.shift();
  }

  /** Since the reading before. */
  perSecond(name: Name): number | null {
    const now = this.#readings.at(-1);
    const grown = difference(this.#before, now, name);
    return grown === null ? null : (grown * 1000) / (now!.atMs - this.#before!.atMs);
  }

  /** Since the oldest reading in the window. */
  change(name: Name): number | null {
    return difference(this.#readings[0], this.#readings.at(-1), name);
  }

  /** Per second over the window, so that one busy tick does not decide. */
  average(name: Name): number | null {
    const grown = this.change(name);
    const tookMs = (this.#readings.at(-1)?.atMs ?? 0) - (this.#readings[0]?.atMs ?? 0);
    return grown === null || tookMs === 0 ? null : (grown * 1000) / tookMs;
  }
}

function difference<Name extends string>(
  from: Reading<Name> | undefined,
  to: Reading<Name> | undefined,
  name: Name,
): number | null {
  const [before, after] = [from?.counts[name] ?? null, to?.counts[name] ?? null];
  return before === null || after === null ? null : after - before;
}

/** How much a counter grew lately that seldom grows: it remembers the steps, not the readings between them. */
export class CounterIncreaseWindow {
  readonly #windowMs: number;
  #last: number | null = null;
  #steps: readonly { readonly atMs: number; readonly by: number }[] = [];

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** Null while the counter is not known. One that went back begins anew. */
  grown(atMs: number, count: number | null): number | null {
    const by = this.#last === null || count === null ? 0 : count - this.#last;
    const kept = by < 0 ? [] : this.#steps.filter((step) => step.atMs > atMs - this.#windowMs);
    this.#steps = by > 0 ? [...kept, { atMs, by }] : kept;
    this.#last = count;
    return count === null ? null : this.#steps.reduce((sum, step) => sum + step.by, 0);
  }
}
