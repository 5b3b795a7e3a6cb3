// What a test says of a trainee's JavaScript. Tests are named, never written in an exercise: a stranger's file cannot bring a program.

import type { Wording } from '../../text.ts';

export const CODE_TEST_NAMES = ['memory-cache', 'dynamic-ttl', 'cache-warming', 'cache-middleware'] as const;
export type CodeTestName = (typeof CODE_TEST_NAMES)[number];

export const MAX_CODE_CHARACTERS = 50_000;

export interface CodeTestCaseResult {
  readonly id: string;
  readonly title: Wording;
  /** `fail`: the code ran and gave a wrong answer. `error`: it gave none. */
  readonly outcome: 'pass' | 'fail' | 'error';
  /** What was wrong; null when it passed. */
  readonly words: Wording | null;
}

export interface CodeTestVerdict {
  readonly test: CodeTestName;
  readonly seed: number;
  readonly passed: boolean;
  readonly cases: readonly CodeTestCaseResult[];
  /** The beginning of what the code gave to `console.log`. */
  readonly printed: string;
  /** `system`: the process had no network at all. `context`: this system cannot do that, and the code only had nothing to reach one with. */
  readonly networkClosedBy: 'system' | 'context';
}
