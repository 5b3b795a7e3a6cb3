// The project: memory, Redis and the database behind one `get`, with invalidation, TTL, counters and one load for many waiters.

import type { SeededRandom } from '../../../lab/sample/random.ts';
import {
  uniqueRandomKeys,
  codingTestCaseFromCalls,
  type CodingTestSuite,
  type CodingTestCall,
  type CodingTestCase,
} from '../code-test.ts';
import type { CodingTestTextKey } from '../coding-words.ts';

interface Row {
  readonly key: string;
  readonly value: number;
  readonly ttl: number;
}

/** `from` is the deepest level that was asked. */
const get = (
  { key }: Row,
  value: number,
  from: 'memory' | 'redis' | 'db',
  otherwise: CodingTestTextKey,
): CodingTestCall => ({
  does: ['get', key],
  wants: { call: `get("${key}")`, answer: { value, from }, otherwise },
});
const first = (row: Row): CodingTestCall => get(row, row.value, 'db', 'middle.levels.db');

const withRows =
  (write: (rows: readonly [Row, Row, Row], random: SeededRandom) => readonly CodingTestCall[]) =>
  (random: SeededRandom): CodingTestCase => {
    const [one, two, three] = uniqueRandomKeys(random, 3).map((key, index) => ({
      key,
      value: random.integer(1, 9_999),
      ttl: random.integer(30, 90) + index * 200,
    }));
    const rows = [one!, two!, three!] as const;
    return codingTestCaseFromCalls(write(rows, random), { rows });
  };

export const cacheMiddlewareCodingTest: CodingTestSuite = {
  declares: 'CacheMiddleware',
  cases: [
    {
      id: 'levels',
      title: 'middle.levels',
      make: withRows(([one, two, three]) => [
        first(one),
        get(one, one.value, 'memory', 'middle.levels.memory'),
        {
          does: ['in-redis', one.key],
          wants: { call: `redis.get("${one.key}")`, answer: one.value, otherwise: 'middle.levels.store' },
        },
        { does: ['put-in-redis', two.key] },
        get(two, two.value, 'redis', 'middle.levels.redis'),
        get(two, two.value, 'memory', 'middle.levels.copy'),
        { does: ['write', three.key, 0] },
        { does: ['put-in-redis', three.key] },
        get(three, 0, 'redis', 'middle.levels.zero'),
        get(three, 0, 'memory', 'middle.levels.zero'),
      ]),
    },
    {
      id: 'invalidation',
      title: 'middle.invalidation',
      make: withRows(([one, two]) => [
        first(one),
        first(two),
        { does: ['write', one.key, one.value + two.value] },
        { does: ['invalidate', one.key] },
        get(one, one.value + two.value, 'db', 'middle.invalidation.old'),
        get(two, two.value, 'memory', 'middle.invalidation.all'),
      ]),
    },
    {
      id: 'ttl',
      title: 'middle.ttl',
      make: withRows(([one, two]) => [
        first(one),
        first(two),
        {
          does: ['ttl-in-redis', one.key],
          wants: { call: `TTL ${one.key}`, answer: one.ttl, otherwise: 'middle.ttl.redis' },
        },
        { does: ['wait', (one.ttl - 2) * 1_000] },
        get(one, one.value, 'memory', 'middle.ttl.early'),
        { does: ['wait', 4_000] },
        get(one, one.value, 'db', 'middle.ttl.memory'),
        get(two, two.value, 'memory', 'middle.ttl.early'),
      ]),
    },
    {
      id: 'metrics',
      title: 'middle.metrics',
      make: withRows(([one, two, three], random) => {
        const again = Array.from({ length: random.integer(3, 30) }, () => random.pick([one, two, three]));
        const answer = { memory: again.length, redis: 1, db: 2 };
        return [
          { does: ['put-in-redis', two.key] },
          ...[one, two, three, ...again].map(({ key }) => ({ does: ['get', key] })),
          { does: ['metrics'], wants: { call: 'metrics()', answer, otherwise: 'middle.metrics.wrong' } },
        ];
      }),
    },
    {
      id: 'single-flight',
      title: 'middle.flight',
      make: withRows(([one, two, three], random) => {
        const count = random.integer(10, 50);
        return [
          {
            does: ['crowd', [one.key, two.key], count],
            wants: {
              call: `${count} × get("${one.key}"), get("${two.key}")`,
              answer: { values: [one.value, two.value], loads: 2 },
              otherwise: 'middle.flight.wrong',
            },
          },
          {
            does: ['get-while-down', three.key],
            wants: { call: `get("${three.key}")`, answer: 'rejected', otherwise: 'middle.flight.hidden' },
          },
          get(three, three.value, 'db', 'middle.flight.kept'),
        ];
      }),
    },
    {
      id: 'race',
      title: 'middle.race',
      make: withRows(([one, two]) => [
        { does: ['write-during-get', one.key, one.value + two.value] },
        get(one, one.value + two.value, 'db', 'middle.race.wrong'),
      ]),
    },
  ],
};
