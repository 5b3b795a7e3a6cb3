import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../../shared/model/health.ts';
import { sortProblemsBySeverity } from '../../../shared/texts/problem-order.ts';
import { rankOf } from './links.ts';

function inOrder(
  ...problems: readonly (readonly [id: string, health: Problem['health'], sinceMs: number])[]
): string[] {
  const rest = { area: 'redis', title: { key: 'a' }, cause: { key: 'b' } } as const;
  return sortProblemsBySeverity(
    Object.fromEntries(
      problems.map(([id, health, sinceMs]) => [
        id,
        { ...rest, id, rank: rankOf({ kind: id.split('/')[0] }), health, sinceMs },
      ]),
    ),
  ).map(({ id }) => id);
}

test('what is critical comes first, what is not known last', () => {
  assert.deepEqual(
    inOrder(['redis.replicas-unknown', 'unknown', 1], ['redis.lag/a', 'attention', 2], ['redis.lag/b', 'critical', 3]),
    ['redis.lag/b', 'redis.lag/a', 'redis.replicas-unknown'],
  );
});

test('of the same health the greater harm comes first, and a cause before what follows from it', () => {
  assert.deepEqual(
    inOrder(
      ['redis.hit-ratio', 'attention', 1],
      ['mongo.no-spare-voter', 'attention', 2],
      ['mongo.member-down/a', 'attention', 3],
    ),
    ['mongo.member-down/a', 'mongo.no-spare-voter', 'redis.hit-ratio'],
  );
});

test('the oldest of one kind comes first', () => {
  assert.deepEqual(inOrder(['redis.lag/a', 'attention', 5], ['redis.lag/b', 'attention', 4]), [
    'redis.lag/b',
    'redis.lag/a',
  ]);
});
