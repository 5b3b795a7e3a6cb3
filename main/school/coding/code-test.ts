// What a coding test is made of. Only `input` enters the trainee's process: what is right stays here, in `judge`.

import { isDeepStrictEqual } from 'node:util';
import type { Wording } from '../../../shared/text.ts';
import type { SeededRandom } from '../../lab/sample/random.ts';
import { codingTestWords, type CodingTestTextKey } from './coding-words.ts';

export interface CodingTestCase {
  readonly input: unknown;
  /** What is wrong; null when nothing is. `seen` comes from the trainee's process, and may be anything. */
  judge(seen: unknown): Wording | null;
}

export interface CodingTestSuite {
  /** The class that the code must declare. */
  readonly declares: string;
  readonly cases: readonly {
    readonly id: string;
    readonly title: CodingTestTextKey;
    make(random: SeededRandom): CodingTestCase;
  }[];
}

/** One thing that the driver does. Without `wants`, its answer does not matter. */
export interface CodingTestCall {
  readonly does: readonly unknown[];
  readonly wants?: { readonly call: string; readonly answer: unknown; readonly otherwise: CodingTestTextKey };
}

/** A trial whose driver gives one answer for each move. The first wrong answer is told. */
export function codingTestCaseFromCalls(moves: readonly CodingTestCall[], given: object = {}): CodingTestCase {
  return {
    input: { ...given, moves: moves.map(({ does }) => does) },
    judge(seen) {
      for (const [index, { wants }] of moves.entries()) {
        const got: unknown = Array.isArray(seen) ? seen[index] : undefined;
        if (wants === undefined || isDeepStrictEqual(got, wants.answer)) continue;
        const why = codingTestWords(wants.otherwise);
        return codingTestWords('differs', {
          why,
          call: wants.call,
          got: formatCodingTestValue(got),
          wanted: formatCodingTestValue(wants.answer),
        });
      }
      return null;
    },
  };
}

/** JSON has no `undefined`: the driver sends null for it. */
export function formatCodingTestValue(value: unknown): string {
  return value === null || value === undefined ? 'undefined' : JSON.stringify(value).slice(0, 80);
}

/** Names that differ from each other. */
export function uniqueRandomKeys(random: SeededRandom, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${random.hex(3)}${index}`);
}
