// Tests how a plan reports write groups that may be wrongly selected.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AT_MS,
  bulk,
  deletes,
  judge,
  judgeWindow,
  PRICE,
  shapeOf,
  SHOP,
  WHOLE,
} from '../../../../test/fixtures/backup/ledger-writes.ts';
import { selectionFigures } from './figures.ts';

test('the plan names the usual traffic that a window takes back', () => {
  const { groups } = judgeWindow([...SHOP, ...bulk(deletes('users'), 400)], { fromMs: AT_MS, toMs: AT_MS + 5000 });
  assert.match(
    String(selectionFigures([], groups)[0]?.label.values?.['names']),
    /^orders \(\d+, keep=\w+\), products \(\d+, keep=\w+\)$/,
  );
});

test('the plan names a late statement of a migration that it keeps', () => {
  const late = bulk(shapeOf('plans', 'update', 'command', 'tier'), 50, AT_MS + 25_000);
  const { groups } = judge([...SHOP, ...bulk(PRICE, 400), ...late], 'updates', WHOLE).ledger;
  assert.deepEqual(
    selectionFigures(groups, []).map(({ label }) => label.values?.['names']),
    [`plans (50, take=${groups[1]!.id})`],
  );
});
