import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../../shared/model/health.ts';
import { joinLikeProblems } from './like-problems.ts';

function entry(kind: string, values: Record<string, string | number>, health: Problem['health'] = 'attention') {
  const problem: Problem = {
    id: `${kind}/${Object.values(values).join()}`,
    kind,
    subject: { server: values['server'] },
    facts: { metric: values['figure'] },
    area: 'mongo',
    health,
    title: { key: `problem.${kind}.title`, values },
    cause: { key: `problem.${kind}.cause`, values },
    sinceMs: 0,
  };
  return { problem, isOver: false };
}

const rowsOf = (...entries: ReturnType<typeof entry>[]) =>
  joinLikeProblems(entries).map(({ problem, alike }) => [problem.id, ...alike]);

test('members that lag share a row, unless one is worse off', () => {
  assert.deepEqual(
    rowsOf(
      entry('mongo.lag', { server: 'c', value: 900 }, 'critical'),
      entry('mongo.lag', { server: 'a', value: 15 }),
      entry('mongo.disk', { server: 'a' }),
      entry('mongo.lag', { server: 'b', value: 16 }),
    ),
    [['mongo.lag/c,900'], ['mongo.lag/a,15', 'b'], ['mongo.disk/a']],
  );
});

test('rules on different figures, and problems that name no server, keep their own rows', () => {
  const rows = rowsOf(
    entry('mongo.own-rule', { server: 'a', figure: 'Connections' }),
    entry('mongo.own-rule', { server: 'b', figure: 'Queue' }),
    entry('backup.left-out', { kind: 'Redis' }),
    entry('backup.left-out', { kind: 'MongoDB' }),
  );
  assert.equal(rows.length, 4);
});

test('a resolved problem does not hide a like one that is open', () => {
  const resolved = { ...entry('mongo.lag', { server: 'a' }), isOver: true };
  assert.deepEqual(rowsOf(resolved, entry('mongo.lag', { server: 'b' })), [['mongo.lag/b']]);
});
