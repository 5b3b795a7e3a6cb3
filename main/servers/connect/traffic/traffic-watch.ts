// Judges the counters that every poll reads anyway. A symptom must show in both halves of the last seconds, or recur, so a single burst is none.

import type { TrafficReport, TrafficSymptom } from '../../../../shared/model/health.ts';
import { isRecurring, RECURRING_EVENTS } from './recurrence.ts';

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

/** Where this counter has grown since it was last settled, a new console always measures, because a long healthy past hides recent failures in the totals. */
export const EVER_FAILED = 'everFailed';

/** The sum of refusals and evictions. The watch does not judge it, and only tells whether it has grown since it was last settled. */
export const REFUSALS = 'refusals';

export type Counters = ReadonlyMap<string, number>;

/** By how much the counters grew in a period. */
export interface Growth {
  readonly seconds: number;
  /** A finding is then only one event of a series, so a single failure counts. */
  readonly isOnePoll: boolean;
  readonly names: readonly string[];
  of(name: string): number;
  /** Its value at the end of the period. */
  total(name: string): number;
}

export type Finding = Omit<TrafficSymptom, 'server'> & { readonly server?: string };
export type TrafficRule = (growth: Growth) => Finding | null;

export interface TrafficRules {
  readonly symptoms: readonly TrafficRule[];
  /** The symptoms that harm clients even if they come only now and then, each with the time within which it must recur. */
  readonly intermittentMs?: Readonly<Partial<Record<Finding['kind'], number>>>;
  /** What only a probe can confirm. It is judged over half a minute, and by a new console over the server's whole life. */
  readonly suspicions?: (growth: Growth) => Readonly<Record<string, boolean>>;
}

/** A server's counters when a console last found that their suspicious totals had stopped growing. */
export interface SettledCounters {
  readonly life: string;
  readonly counters: Readonly<Record<string, number>>;
}

/** Outlives the process, so that old errors make only the first `marsad fleet` wait. */
export interface SettledCounterStore {
  of(server: string): SettledCounters | undefined;
  note(server: string, settled: SettledCounters): void;
}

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

export const HALF_MS = { least: 1800, most: 3500 } as const;
const SAMPLE_MS = 900;
/** Counters that were not read for longer say nothing about the present. */
const MAX_GAP_MS = 120_000;
/** The totals of a server are suspicious if they would be a symptom within this time. */
const SUSPICIOUS_SECONDS = 15;
const SUSPICION_MS = { window: 30_000, step: 5000 } as const;
/** Marsad's own rare questions, which a server may refuse, are further apart. */
export const ERRORS_RECUR_MS = 40_000;

export class TrafficWatch {
  report: TrafficReport = {};
  suspicions: Readonly<Record<string, boolean>> = {};
  /** An earlier console has seen all of the server's {@link REFUSALS}, and that they had stopped. */
  areRefusalsSettled = false;
  readonly #rules: TrafficRules;
  #samples: Sample[] = [];
  #sparseSamples: Sample[] = [];
  /** The sample before each of the latest events. */
  #events = new Map<Finding['kind'], readonly Sample[]>();
  #life = '';

  readonly #settled: SettledCounterStore | undefined;

  constructor(rules: TrafficRules, settled?: SettledCounterStore) {
    this.#rules = rules;
    this.#settled = settled;
  }

  take({ server, atMs, life, counters }: Poll): TrafficReport {
    const gapMs = atMs - (this.#samples.at(-1)?.atMs ?? atMs);
    if (life !== this.#life || gapMs < 0 || gapMs > MAX_GAP_MS)
      [this.#samples, this.#sparseSamples, this.#events, this.#life, this.report] = [[], [], new Map(), life, {}];
    // A command decides after its second poll whether it has to wait, so that one always counts.
    if (this.#samples.length > 1 && gapMs < SAMPLE_MS) return this.report;
    const now = { atMs, counters: counters() };
    const samples = this.#samples;
    const recurring = this.#recurring(samples.at(-1) ?? now, now);
    this.#suspect(now);
    samples.push(now);
    while (samples.length > 3 && atMs - samples[1]!.atMs >= 2 * HALF_MS.most) samples.shift();
    const first = samples[0]!;
    const middles = samples.filter((each) => Math.min(each.atMs - first.atMs, atMs - each.atMs) >= HALF_MS.least);
    const middle = middles[middles.length >> 1];
    this.areRefusalsSettled = false;
    if (middle === undefined) {
      const start = startBefore(now, this.#settled?.of(server), life);
      this.areRefusalsSettled = growthBetween(start, now).of(REFUSALS) === 0;
      const wasSuspicious =
        this.report.isMeasuring || growthBetween(start, now).of(EVER_FAILED) > 0 || this.#judge(start, now).length > 0;
      // A first half without a finding settles it.
      const isDoubtful = this.#judge(first, now).length > 0 || (wasSuspicious && atMs - first.atMs < HALF_MS.least);
      const haveRefusalsStopped =
        !this.areRefusalsSettled && atMs - first.atMs >= SAMPLE_MS && growthBetween(first, now).of(REFUSALS) === 0;
      if ((this.report.isMeasuring || haveRefusalsStopped) && !isDoubtful)
        this.#settled?.note(server, { life, counters: Object.fromEntries(now.counters) });
      return (this.report = isDoubtful ? { isMeasuring: true } : {});
    }
    const before = [...(this.report.symptoms ?? []), ...this.#judge(first, middle)];
    const lasting = this.#judge(middle, now).filter(({ kind }) => before.some((each) => each.kind === kind));
    const symptoms = [...lasting, ...recurring.filter(({ kind }) => lasting.every((each) => each.kind !== kind))].map(
      (found) => ({ server, ...found }),
    );
    return (this.report = symptoms.length > 0 ? { symptoms } : {});
  }

  #recurring(previous: Sample, now: Sample): readonly Finding[] {
    const { intermittentMs = {} } = this.#rules;
    for (const { kind } of this.#judge(previous, now, true)) {
      const events = this.#events.get(kind) ?? [];
      if (kind in intermittentMs && previous.atMs - (events.at(-1)?.atMs ?? -Infinity) >= HALF_MS.most)
        this.#events.set(kind, [...events, previous].slice(-RECURRING_EVENTS));
    }
    return [...this.#events]
      .filter(([kind, events]) =>
        isRecurring(
          events.map(({ atMs }) => atMs),
          now.atMs,
          intermittentMs[kind]!,
        ),
      )
      .flatMap(([kind, [first]]) => this.#judge(first!, now).filter((found) => found.kind === kind));
  }

  #suspect(now: Sample): void {
    const samples = this.#sparseSamples;
    if (now.atMs - (samples.at(-1)?.atMs ?? -Infinity) >= SUSPICION_MS.step) samples.push(now);
    while (samples.length > 1 && now.atMs - samples[1]!.atMs >= SUSPICION_MS.window) samples.shift();
    const from = now.atMs - samples[0]!.atMs < HALF_MS.least ? startBefore(now) : samples[0]!;
    this.suspicions = this.#rules.suspicions?.(growthBetween(from, now)) ?? {};
  }

  #judge(from: Sample, to: Sample, isOnePoll = false): Finding[] {
    const growth = growthBetween(from, to, isOnePoll);
    return growth.seconds > 0 ? this.#rules.symptoms.flatMap((rule) => rule(growth) ?? []) : [];
  }
}

/** The server's start, or its settled counters, as if that were a moment ago. A counter that is lower now was reset, and counts from zero. */
function startBefore({ atMs, counters }: Sample, settled?: SettledCounters, life?: string): Sample {
  const earlier = Object.entries(settled !== undefined && settled.life === life ? settled.counters : {});
  return {
    atMs: atMs - SUSPICIOUS_SECONDS * 1000,
    counters: new Map(earlier.filter(([name, value]) => value <= (counters.get(name) ?? 0))),
  };
}

function growthBetween(from: Sample, to: Sample, isOnePoll = false): Growth {
  return {
    seconds: (to.atMs - from.atMs) / 1000,
    isOnePoll,
    names: [...to.counters.keys()],
    total: (name) => to.counters.get(name) ?? 0,
    of: (name) => Math.max(0, (to.counters.get(name) ?? 0) - (from.counters.get(name) ?? 0)),
  };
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

/** For failures that the server counts by command. The calls of other clients dilute them, so a hundredth is enough. */
export const isCommandFailing = (failures: number, calls: number, { isOnePoll }: Growth): boolean =>
  failures >= Math.max(isOnePoll ? 1 : 2, calls / 100);

/** Work matters from this share of the time on. */
export const BUSY_SHARE = 0.1;

/** For a counter that is a symptom by its rate alone. */
export function growsFasterThan(kind: Finding['kind'], counter: string, limit: number): TrafficRule {
  return ({ of, seconds }) =>
    of(counter) > limit * Math.max(1, seconds) ? { kind, perSecond: of(counter) / seconds } : null;
}
