// Reads again what differed, so that a write that has reached only one side is no difference. Memory is bounded: whoever adds a suspect
// waits while too many are open.

import { monotonicClock } from '../kit/system-clock.ts';

/** A hash of each side's value, by which a later reading tells whether that side has changed. */
export type Fingerprints = readonly [here: number, other: number];

export interface Rereading {
  readonly fingerprints: Fingerprints;
  /** Adds the difference to the findings. */
  report(isChanging: boolean): void;
}

/** Reads these subjects on both sides, and calls back for each that still differs. The values are not kept. */
export type Reread<Subject> = (
  subjects: readonly Subject[],
  onDifferent: (subject: Subject, reading: Rereading) => void,
) => Promise<void>;

export interface SuspectList<Subject> {
  add(reread: Reread<Subject>, subject: Subject, bytes: number, fingerprints: Fingerprints | null): void;
  makeRoom(): Promise<void>;
}

/** Takes the place of the suspects for a caller that copies whatever differs. */
export interface Repairs<Name> {
  add(name: Name): void;
  /** Waits while too many are open. */
  readonly makeRoom: () => Promise<void>;
  /** Gets the number of keys or documents so far. */
  readonly onCompared: (compared: number) => void;
}

interface Suspect {
  readonly subject: unknown;
  readonly reread: Reread<unknown>;
  readonly bytes: number;
  readonly sinceMs: number;
  fingerprints: Fingerprints | null;
  stillSinceMs: number;
  dueMs: number;
  hasHereChanged: boolean;
  hasOtherChanged: boolean;
}

const MAX_OPEN_BYTES = 24 * 1024 * 1024;
const SUSPECT_BYTES = 400;
/** A value that keeps changing is given up after so many times the settling time. */
const PATIENCE = 4;
/** A value that changes on both sides is read so often in the settling time, to meet a moment in which they agree. */
const QUICK_READS = 20;

export class Suspects {
  readonly #settleMs: number;
  readonly #signal: AbortSignal;
  #open: Suspect[] = [];
  #bytes = 0;
  #settling: Promise<void> | undefined;

  constructor({ settleMs, signal }: { readonly settleMs: number; readonly signal: AbortSignal }) {
    this.#settleMs = settleMs;
    this.#signal = signal;
  }

  /** `bytes`: what the subject keeps in memory. `fingerprints` is null if the first reading made none. */
  add<Subject>(reread: Reread<Subject>, subject: Subject, bytes: number, fingerprints: Fingerprints | null): void {
    const nowMs = monotonicClock.now();
    this.#bytes += SUSPECT_BYTES + bytes;
    this.#open.push({
      subject,
      reread: reread as Reread<unknown>,
      bytes: SUSPECT_BYTES + bytes,
      sinceMs: nowMs,
      fingerprints,
      stillSinceMs: nowMs,
      dueMs: nowMs + this.#settleMs,
      hasHereChanged: false,
      hasOtherChanged: false,
    });
  }

  /** To be awaited between two batches. */
  async makeRoom(): Promise<void> {
    while (this.#bytes > MAX_OPEN_BYTES) await this.#settleSome();
  }

  async settleAll(): Promise<void> {
    while (this.#bytes > 0) await this.#settleSome();
  }

  #settleSome(): Promise<void> {
    return (this.#settling ??= this.#settleDue().finally(() => (this.#settling = undefined)));
  }

  async #settleDue(): Promise<void> {
    const firstMs = this.#open.reduce((least, { dueMs }) => Math.min(least, dueMs), Infinity);
    // Those that are due a moment later are read with the first.
    const waitMs = firstMs + this.#settleMs / QUICK_READS - monotonicClock.now();
    if (waitMs > 0) await monotonicClock.sleep(waitMs, this.#signal);
    const nowMs = monotonicClock.now();
    const { due = [], later = [] } = Object.groupBy(this.#open, ({ dueMs }) => (dueMs <= nowMs ? 'due' : 'later'));
    this.#open = later;
    for (const [reread, own] of Map.groupBy(due, (each) => each.reread)) {
      const bySubject = new Map(own.map((each) => [each.subject, each]));
      await reread([...bySubject.keys()], (subject, reading) => this.#judge(bySubject.get(subject)!, reading, nowMs));
    }
    for (const { bytes } of due) this.#bytes -= bytes;
  }

  #judge(suspect: Suspect, { fingerprints, report }: Rereading, nowMs: number): void {
    const [here, other] = fingerprints.map((each, side) => each !== (suspect.fingerprints?.[side] ?? each));
    suspect.fingerprints = fingerprints;
    suspect.hasHereChanged ||= here!;
    suspect.hasOtherChanged ||= other!;
    if (here || other) suspect.stillSinceMs = monotonicClock.now();
    else if (nowMs >= suspect.stillSinceMs + this.#settleMs) return report(false);
    // If one side has never changed, the writes to the other do not reach it.
    const haveBothChanged = suspect.hasHereChanged && suspect.hasOtherChanged;
    if (nowMs >= suspect.sinceMs + PATIENCE * this.#settleMs && (here || other)) return report(haveBothChanged);
    suspect.dueMs = haveBothChanged ? nowMs + this.#settleMs / QUICK_READS : suspect.stillSinceMs + this.#settleMs;
    this.#bytes += suspect.bytes;
    this.#open.push(suspect);
  }
}
