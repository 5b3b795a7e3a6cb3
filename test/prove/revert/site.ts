// What the proof needs of a database. The oracle is a twin: a second server that gets every write except the mistake.

import type { ConsoleOptions } from '../../fixtures/console.ts';

export type Phase = 'before' | 'after' | 'during';

/** One seed, in a database or under a key prefix of its own. */
export interface Trial {
  fill(): Promise<void>;
  /** One write of a client. If it changed something, the twin gets it too. */
  write(phase: Phase): Promise<void>;
  mistake(): Promise<void>;
  /** Between the live servers and the twin. */
  differences(): Promise<readonly string[]>;
}

export interface Site {
  readonly options: Pick<ConsoleOptions, 'mongo' | 'redisSeeds'>;
  trial(seed: number): Trial;
  /** A time between all writes so far and all that follow, once it is saved. */
  now(): Promise<string>;
  backup(): Promise<void>;
  /** A mistake that hits every seed. */
  wipe?(): Promise<void>;
  failover(): Promise<void>;
  clear(): Promise<void>;
}
