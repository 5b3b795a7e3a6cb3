// A TTL that follows from the type of the data, how often it is read and how old it is, with a spread against expiry all at once.

import { z } from 'zod';
import type { SeededRandom } from '../../../lab/sample/random.ts';
import {
  formatCodingTestValue,
  codingTestCaseFromCalls,
  type CodingTestSuite,
  type CodingTestCall,
} from '../code-test.ts';
import { codingTestWords, type CodingTestTextKey } from '../coding-words.ts';

const BASE_S = new Map([
  ['user', 3_600],
  ['session', 1_800],
  ['analytics', 300],
  ['config', 86_400],
]);
const TYPES = [...BASE_S.keys()];
const DAY_MS = 86_400_000;

function calculate(type: string, accessCount: number, ageMs: number, otherwise: CodingTestTextKey): CodingTestCall {
  const answer = (BASE_S.get(type) ?? 600) * (accessCount > 100 ? 0.5 : 1) * (ageMs > DAY_MS ? 2 : 1);
  const call = `calculate(type=${type}, accessCount=${accessCount}, age=${ageMs}ms)`;
  return { does: ['calculate', type, accessCount, ageMs], wants: { call, answer, otherwise } };
}

const calm = (random: SeededRandom, type: string, otherwise: CodingTestTextKey): CodingTestCall =>
  calculate(type, random.integer(0, 99), random.integer(0, DAY_MS - 1), otherwise);

/** In an order that the seed picks, so that no list of answers fits twice. */
const shuffled = <Item>(random: SeededRandom, items: readonly Item[]): readonly Item[] =>
  items
    .map((item) => ({ item, place: random.next() }))
    .toSorted((one, other) => one.place - other.place)
    .map(({ item }) => item);

export const dynamicTtlCodingTest: CodingTestSuite = {
  declares: 'DynamicTTL',
  cases: [
    {
      id: 'base',
      title: 'ttl.base',
      make: (random) =>
        codingTestCaseFromCalls(
          shuffled(random, [...TYPES, ...TYPES]).map((type) => calm(random, type, 'ttl.base.wrong')),
        ),
    },
    {
      id: 'unknown',
      title: 'ttl.unknown',
      make: (random) =>
        codingTestCaseFromCalls([
          calm(random, `type-${random.hex(4)}`, 'ttl.unknown.wrong'),
          calm(random, random.pick(['constructor', 'toString', 'valueOf']), 'ttl.unknown.inherited'),
        ]),
    },
    {
      id: 'busy',
      title: 'ttl.busy',
      make: (random) =>
        codingTestCaseFromCalls(
          shuffled(random, [100, 101, random.integer(102, 9_999), random.integer(0, 99)]).map((count) =>
            calculate(random.pick(TYPES), count, random.integer(0, DAY_MS - 1), 'ttl.busy.wrong'),
          ),
        ),
    },
    {
      id: 'old',
      title: 'ttl.old',
      make: (random) =>
        codingTestCaseFromCalls([
          ...shuffled(random, [DAY_MS, DAY_MS + 1, random.integer(2, 300) * DAY_MS]).map((ageMs) =>
            calculate(random.pick(TYPES), random.integer(0, 99), ageMs, 'ttl.old.wrong'),
          ),
          calculate(random.pick(TYPES), random.integer(101, 999), random.integer(2, 300) * DAY_MS, 'ttl.old.both'),
        ]),
    },
    {
      id: 'spread',
      title: 'ttl.spread',
      make(random) {
        const ttl = random.integer(30, 400) * 10;
        const moves = Array.from({ length: 200 }, () => ['spread', ttl]);
        return {
          input: { moves },
          judge(seen) {
            const answers = z.array(z.int()).length(moves.length).safeParse(seen).data;
            if (answers === undefined) return codingTestWords('ttl.spread.whole');
            const far = answers.find((answer) => Math.abs(answer - ttl) > ttl / 10 + 1);
            if (far !== undefined) return codingTestWords('ttl.spread.far', { ttl, got: formatCodingTestValue(far) });
            return new Set(answers).size < 10 ? codingTestWords('ttl.spread.same') : null;
          },
        };
      },
    },
  ],
};
