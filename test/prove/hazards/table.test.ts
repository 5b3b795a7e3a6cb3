import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import * as judge from './judge.ts';
import { WITHOUT_ROW } from './no-bulk.ts';
import { CELLS, TABLES } from './table.ts';

test('every runbook and command has a row in the table of hazards, or a reason to have none', () => {
  // Another test keeps this page equal to the registries.
  const reference = readFileSync(new URL('../../../docs/reference.md', import.meta.url), 'utf8');
  const listed = reference.slice(0, reference.indexOf('\n## Metrics'));
  const names = [...listed.matchAll(/^- `([\w.-]+)`/gm)].map(([, name]) => name!);
  const covered = new Set(CELLS.flatMap(({ job }) => job.covers));
  assert.deepEqual([...covered, ...Object.keys(WITHOUT_ROW)].toSorted(), names.toSorted());
});

test('every job meets every hazard of its database, or says why not', () => {
  for (const { jobs, hazards } of TABLES)
    for (const [row, job] of Object.entries(jobs)) {
      for (const column of Object.keys(job.spared)) assert.ok(column in hazards, `${row} is spared ${column}`);
      for (const [column, { side, arrange }] of Object.entries(hazards)) {
        const isPlayed = CELLS.some(({ name }) => name === `${row}/${column}`);
        const lacksSide = side === 'source' && !job.work.source;
        assert.equal(isPlayed, !lacksSide && !job.spared[column], `${row}/${column}`);
        if (isPlayed && arrange?.length === 2) assert.ok(job.needs[side]?.length, `${row} names no privilege`);
      }
      assert.equal(job.spared['none'], undefined, row);
    }
});

const dump = (entries: Record<string, string>) => new Map(Object.entries(entries));

test('the judge finds what is missing, evicted, lost or not brought back', () => {
  const before = dump({ cart: 'old', other: 'own' });
  const found = (after: Record<string, string>, writes = {}) => {
    const evidence = { before, after: dump(after), writes: dump(writes), goals: [dump({ cart: 'new' })] };
    const checks = [judge.notWhole, judge.changedOutsideScope, judge.neitherOldNorNew, judge.notBack];
    return checks.filter((check) => check(evidence).length > 0).map(({ name }) => name);
  };
  assert.deepEqual(found({ cart: 'new', other: 'own' }), ['notBack']);
  assert.deepEqual(found({ cart: 'old', other: 'own' }), ['notWhole']);
  assert.deepEqual(found({ other: 'own' }), ['notWhole', 'neitherOldNorNew', 'notBack']);
  assert.deepEqual(found({ cart: 'new' }), ['changedOutsideScope', 'notBack']);
  assert.deepEqual(found({ cart: 'new', other: 'own', stray: '' }), ['changedOutsideScope', 'notBack']);
  assert.deepEqual(found({ cart: 'later', other: 'later' }, { cart: 'later', other: 'later' }), []);
  assert.deepEqual(found({ cart: 'new', other: 'own' }, { other: 'later' }), ['changedOutsideScope', 'notBack']);
});

test('the judge takes a verdict only if it is true of everything', () => {
  const [one, other] = [dump({ a: '1', b: '2' }), dump({ a: '1', b: '3' })];
  const isFalse = (code: number, to: judge.Dump, counts: Partial<judge.Verdict>) => {
    const verdict = { keys: 2, documents: 0, missing: 0, extra: 0, different: 0, unread: [], ...counts };
    return judge.falseVerdict(code, verdict, [[one, to]]).length > 0;
  };
  assert.deepEqual([isFalse(0, one, {}), isFalse(8, other, { different: 1 })], [false, false]);
  assert.deepEqual([isFalse(0, other, {}), isFalse(0, one, { keys: 1 })], [true, true]);
  assert.deepEqual([isFalse(8, one, { missing: 1 }), isFalse(8, other, { different: 2 })], [true, true]);
});
