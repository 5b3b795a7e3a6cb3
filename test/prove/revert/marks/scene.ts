import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { Side } from '../../passthrough/facts.ts';

/** An accident, drawn with the data and the application around it. The spare server is the twin that gets all writes but the accident's. */
export interface Scene {
  readonly name: string;
  /** One command, with nothing but the application beside it. */
  readonly isPlain: boolean;
  /** False if it is too small for the timeline to mark it for certain. */
  readonly mustBeMarked: boolean;
  /** The user finds its line in the timeline by this. */
  readonly line: RegExp;
  fill(): Promise<void>;
  /** One request of the application. */
  request(): Promise<unknown>;
  accident(): Promise<unknown>;
  /** Good writes in the same seconds that the application does not usually make. */
  readonly goodJob?: (() => Promise<unknown>) | undefined;
  /** Its good job, or the first run of a job that ran twice, is rightly unsure. Whoever adds such a group takes good writes back. */
  readonly hasUnusualGoodWrites: boolean;
  /** How a run names the collection or key of a difference. */
  nameOf(container: string, subject: string): string;
}

export type DrawScene = (side: Side, random: () => number, lifetime: Lifetime) => Scene;

/** Mostly above a threshold, and sometimes just on either side of it. */
export function sizeAround(threshold: number, random: () => number): number {
  const factors = [0.6, 0.99, 1.01, 1.3, 2.5, 2.5, 4, 4];
  return Math.round(threshold * factors[Math.floor(random() * factors.length)]!);
}
