// Judges the counters that every poll reads anyway. A symptom must show in both halves of the last seconds, so a single burst is none.

import type { TrafficReport, TrafficSymptom } from '../../../../shared/model/health.ts';

/** A reason to probe the servers that is no problem by itself. */
export interface Hint {
  readonly id: string;
  /** A `state` does not last on healthy servers. A `trace` stays after what left it. A `load` hint also recurs on busy, healthy servers. */
  readonly nature: 'state' | 'trace' | 'load';
}

/** The nodes of a Redis cluster name different owners for a slot. */
export const MAPS_DIFFER: Hint = { id: 'maps', nature: 'state' };

/** The hints of one server. Those whose value is false or 0 are left out. */
export function hintsOf(
  server: string,
  nature: Hint['nature'],
  values: Readonly<Record<string, boolean | number>>,
): Hint[] {
  return Object.entries(values).flatMap(([name, value]) => (value ? { id: `${server} ${name} ${value}`, nature } : []));
}

/** Where this counter is above 0, a new console always measures, because a long healthy past hides recent failures in the totals. */
export const EVER_FAILED = 'everFailed';

export type Counters = ReadonlyMap<string, number>;

/** By how much the counters grew in a period. */
export interface Growth {
  readonly seconds: number;
  readonly names: readonly string[];
  of(name: string): number;
  /** Its value at the end of the period. */
  total(name: string): number;
}

export type Finding = Omit<TrafficSymptom, 'server'> & { readonly server?: string };
export type TrafficRule = (growth: Growth) => Finding | null;

interface Sample {
  readonly atMs: number;
  readonly counters: Counters;
}

interface Poll {
  readonly server: string;
  readonly atMs: number;
  /** Another one for each process and role of the server. */
  readonly life: string;
  counters(): Counters;
}

const HALF_MS = { least: 1800, most: 3500 } as const;
const SAMPLE_MS = 900;
/** Counters that were not read for longer say nothing about the present. */
const MAX_GAP_MS = 120_000;
/** The totals of a server are suspicious if they would be a symptom within this time. */
const SUSPICIOUS_SECONDS = 15;
/** Events further apart than the two halves are a symptom from the third on, until the next is overdue. */
const RECURRENCE = { events: 3, withinMs: 300_000 } as const;

export class TrafficWatch {
  readonly #rules: readonly TrafficRule[];
  #samples: Sample[] = [];
  #life = '';
  #report: TrafficReport = {};

  readonly #eventRule: TrafficRule | undefined;
  /** The sample before each of the latest events. */
  #events: Sample[] = [];

  /** `eventRule` is that one of `rules` whose every finding has harmed a client, however rare it is. */
  constructor(rules: readonly TrafficRule[], eventRule?: TrafficRule) {
    this.#eventRule = eventRule;
    this.#rules = rules;
  }

  take({ server, atMs, life, counters }: Poll): TrafficReport {
    const gapMs = atMs - (this.#samples.at(-1)?.atMs ?? atMs);
    if (life !== this.#life || gapMs < 0 || gapMs > MAX_GAP_MS)
      [this.#samples, this.#events, this.#life, this.#report] = [[], [], life, {}];
    // A command decides after its second poll whether it has to wait, so that one always counts.
    if (this.#samples.length > 1 && gapMs < SAMPLE_MS) return this.#report;
    const now = { atMs, counters: counters() };
    const samples = this.#samples;
    const recurring = this.#recurring(samples.at(-1) ?? now, now);
    samples.push(now);
    while (samples.length > 3 && atMs - samples[1]!.atMs >= 2 * HALF_MS.most) samples.shift();
    const first = samples[0]!;
    const middles = samples.filter((each) => Math.min(each.atMs - first.atMs, atMs - each.atMs) >= HALF_MS.least);
    const middle = middles[middles.length >> 1];
    if (middle === undefined) {
      const start = { atMs: atMs - SUSPICIOUS_SECONDS * 1000, counters: new Map() };
      const wasSuspicious =
        this.#report.isMeasuring || Boolean(now.counters.get(EVER_FAILED)) || this.#judge(start, now).length > 0;
      // A first half without a finding settles it.
      const isDoubtful = this.#judge(first, now).length > 0 || (wasSuspicious && atMs - first.atMs < HALF_MS.least);
      return (this.#report = isDoubtful ? { isMeasuring: true } : {});
    }
    const before = [...(this.#report.symptoms ?? []), ...this.#judge(first, middle)];
    const symptoms = this.#judge(middle, now)
      .filter(({ kind }) => before.some((each) => each.kind === kind))
      .map((found) => ({ server, ...found }));
    if (recurring && symptoms.every(({ kind }) => kind !== recurring.kind)) symptoms.push({ server, ...recurring });
    return (this.#report = symptoms.length > 0 ? { symptoms } : {});
  }

  #recurring(previous: Sample, now: Sample): Finding | undefined {
    const rules = this.#eventRule ? [this.#eventRule] : [];
    const isApart = previous.atMs - (this.#events.at(-1)?.atMs ?? -Infinity) >= HALF_MS.most;
    if (isApart && this.#judge(previous, now, rules).length > 0)
      this.#events = [...this.#events, previous].slice(-RECURRENCE.events);
    if (this.#events.length < RECURRENCE.events) return undefined;
    const [first, last] = [this.#events[0]!, this.#events.at(-1)!];
    const spanMs = last.atMs - first.atMs;
    return spanMs <= RECURRENCE.withinMs && now.atMs - last.atMs <= spanMs
      ? this.#judge(first, now, rules)[0]
      : undefined;
  }

  #judge(from: Sample, to: Sample, rules = this.#rules): Finding[] {
    const growth: Growth = {
      seconds: (to.atMs - from.atMs) / 1000,
      names: [...to.counters.keys()],
      total: (name) => to.counters.get(name) ?? 0,
      of: (name) => Math.max(0, (to.counters.get(name) ?? 0) - (from.counters.get(name) ?? 0)),
    };
    return growth.seconds > 0 ? rules.flatMap((rule) => rule(growth) ?? []) : [];
  }
}

export function joinTrafficReports(reports: readonly TrafficReport[]): TrafficReport {
  const symptoms = reports.flatMap((report) => report.symptoms ?? []);
  return {
    ...(symptoms.length > 0 && { symptoms }),
    ...(reports.some(({ isMeasuring }) => isMeasuring) && { isMeasuring: true }),
  };
}

/** A tenth of the calls, and more than one. */
export const isFailing = (failures: number, calls: number): boolean => failures >= Math.max(2, calls / 10);

/** Work matters from this share of the time on. */
export const BUSY_SHARE = 0.1;

/** For a counter that is a symptom by its rate alone. */
export function growsFasterThan(kind: Finding['kind'], counter: string, limit: number): TrafficRule {
  return ({ of, seconds }) =>
    of(counter) > limit * Math.max(1, seconds) ? { kind, perSecond: of(counter) / seconds } : null;
}
