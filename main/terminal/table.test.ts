import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatTable } from './table.ts';

test('a table may have more rows than a call may have arguments', () => {
  const rows = Array.from({ length: 200_000 }, (_, number) => [String(number), 'x']);
  assert.equal(formatTable([{ title: 'n' }, { title: 'v' }], rows)[1], '0       x');
});
