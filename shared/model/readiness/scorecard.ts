// How ready a connection is for production: ten areas of ten points, each earned by a reading.

import type { Advice } from '../../advice/advice.ts';
import type { Wording } from '../../text.ts';

export const SCORECARD_AREAS = [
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
export type ScorecardArea = (typeof SCORECARD_AREAS)[number];

/** What one look at the servers says of a point. */
export interface ScorecardVerdict {
  /** `unknown`: it could not be read, for example for lack of a right. `not-used`: the connection has no such server. */
  readonly state: 'earned' | 'missing' | 'unknown' | 'not-used';
  /** What was read, with its figures and the server it was read from; for `unknown`, why not, and the right that is missing. */
  readonly evidence: readonly Wording[];
  /** Of evidence that is older than the look, such as a drill. */
  readonly happenedAtMs?: number;
  /** What earns it here, where that is not the point's usual runbook, or where the runbook needs values. */
  readonly remedy?: ScorecardRemedy;
  /** Where it takes more or less here than it usually does. */
  readonly effort?: RemedyEffort;
  /** How long the evidence counts, where a setting decides that. */
  readonly holdsMs?: number;
}

/** A runbook that is complete but for what only a person knows; or, where no runbook can do it, the place in the console, as `#/…`. */
export type ScorecardRemedy = Advice | { readonly place: string; readonly says: Wording };

/** A look of an earlier release may name a runbook without its values. */
export type StoredScorecardRemedy =
  | ScorecardRemedy
  | { readonly runbookId: string; readonly parameters?: Readonly<Record<string, string>> };

/** What it takes to earn a point. The cheapest comes first. */
export const REMEDY_EFFORT_LEVELS = ['minutes', 'hour', 'day', 'week'] as const;
export type RemedyEffort = (typeof REMEDY_EFFORT_LEVELS)[number];

/** A point with its verdict, as a look keeps it. */
export interface ScorecardPointResult extends Omit<ScorecardVerdict, 'state' | 'remedy' | 'effort' | 'holdsMs'> {
  /** `<area>.<name>` */
  readonly id: string;
  readonly area: ScorecardArea;
  readonly worth: number;
  readonly effort: RemedyEffort;
  readonly title: Wording;
  readonly risk: Wording;
  /** `stale`: it was earned, and its reading or its evidence is too old now. It counts as missing. */
  readonly state: ScorecardVerdict['state'] | 'stale';
  readonly readAtMs: number;
  /** When an earned point goes stale; null for any other. */
  readonly staleAtMs: number | null;
  readonly remedy: StoredScorecardRemedy;
}

/** One reading of all points. */
export interface ScorecardReading {
  readonly atMs: number;
  readonly points: readonly ScorecardPointResult[];
}

/** A look as the history lists it. */
export interface ScorecardHistoryEntry {
  readonly atMs: number;
  readonly score: number;
  /** With all that was not known. */
  readonly atMost: number;
}
