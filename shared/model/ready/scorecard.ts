// How ready a connection is for production: ten areas of ten points, each earned by a reading.

import type { Wording } from '../../text.ts';

export const AREAS = [
  'schema',
  'indexes',
  'setup',
  'security',
  'performance',
  'scalability',
  'monitoring',
  'availability',
  'data',
  'caching',
] as const;
export type Area = (typeof AREAS)[number];

/** What one look at the servers says of a point. */
export interface Verdict {
  /** `unknown`: it could not be read, for example for lack of a right. `not-used`: the connection has no such server. */
  readonly state: 'earned' | 'missing' | 'unknown' | 'not-used';
  /** What was read, with its figures and the server it was read from; for `unknown`, why not, and the right that is missing. */
  readonly evidence: readonly Wording[];
  /** Of evidence that is older than the look, such as a drill. */
  readonly happenedAtMs?: number;
  /** What earns it here, where that is not the point's usual runbook, or where the runbook needs values. */
  readonly remedy?: Remedy;
  /** Where it takes more or less here than it usually does. */
  readonly effort?: Effort;
  /** How long the evidence counts, where a setting decides that. */
  readonly holdsMs?: number;
}

/** A runbook of the library, with values for its form; or, where no runbook can do it, the place in the console, as `#/…`. */
export type Remedy =
  | { readonly runbookId: string; readonly parameters?: Readonly<Record<string, string>> }
  | { readonly place: string; readonly says: Wording };

/** What it takes to earn a point. The cheapest comes first. */
export const EFFORTS = ['minutes', 'hour', 'day', 'week'] as const;
export type Effort = (typeof EFFORTS)[number];

/** A point with its verdict, as a look keeps it. */
export interface JudgedPoint extends Omit<Verdict, 'state' | 'remedy' | 'effort' | 'holdsMs'> {
  /** `<area>.<name>` */
  readonly id: string;
  readonly area: Area;
  readonly worth: number;
  readonly effort: Effort;
  readonly title: Wording;
  readonly risk: Wording;
  /** `stale`: it was earned, and its reading or its evidence is too old now. It counts as missing. */
  readonly state: Verdict['state'] | 'stale';
  readonly readAtMs: number;
  /** When an earned point goes stale; null for any other. */
  readonly staleAtMs: number | null;
  readonly remedy: Remedy;
}

/** One reading of all points. */
export interface ScorecardReading {
  readonly atMs: number;
  readonly points: readonly JudgedPoint[];
}

/** A look as the history lists it. */
export interface PastLook {
  readonly atMs: number;
  readonly score: number;
  /** With all that was not known. */
  readonly atMost: number;
}
