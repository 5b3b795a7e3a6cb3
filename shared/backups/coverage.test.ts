// What can be restored, from what is there: spans, gaps, and the set a restore would begin at.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { baseSet as set, sliceChain as chain } from '../../test/fixtures/backup/slices.ts';
import { findMongoRestorePoint, computeOplogCoverage } from './coverage.ts';
import type { OplogSlice } from '../model/coverage.ts';

const spansOf = (...given: Parameters<typeof computeOplogCoverage>): readonly (readonly [string, string])[] =>
  computeOplogCoverage(...given).spans.map(({ from, to }) => [from, to]);

test('a set alone covers its own moment, and nothing else', () => {
  const coverage = computeOplogCoverage([set('a', '10.1')], []);
  assert.deepEqual(spansOf([set('a', '10.1')], []), [['10.1', '10.1']]);
  assert.equal(findMongoRestorePoint(coverage, '10.1').possible, true);
  assert.deepEqual(findMongoRestorePoint(coverage, '10.2'), { possible: false, before: '10.1', after: null });
  assert.deepEqual(findMongoRestorePoint(coverage, '9.9'), { possible: false, before: null, after: '10.1' });
});

test('slices carry on from a set; the last set before the moment is taken, with the slices from there', () => {
  const sets = [set('a', '10.1'), set('b', '30.5')];
  const slices = chain('s', '10.1', '20.1', '30.5', '40.1');
  const coverage = computeOplogCoverage(sets, slices.toReversed());
  assert.deepEqual(spansOf(sets, slices), [['10.1', '40.1']]);
  assert.deepEqual(coverage.gaps, []);
  const answers = ['15.0', '30.4', '30.5', '35.0', '40.1'].map((moment) => {
    const answer = findMongoRestorePoint(coverage, moment);
    return answer.possible && [answer.point.set.id, ...answer.point.slices.map(({ id }) => id)];
  });
  // The slice that ends at the set's moment comes along: a transaction may begin in it.
  assert.deepEqual(answers, [['a', 's1'], ['a', 's1', 's2'], ['b'], ['b', 's2', 's3'], ['b', 's2', 's3']]);
  assert.equal(findMongoRestorePoint(coverage, '40.2').possible, false);
});

test('a set that lacks something is taken only where no other leads there', () => {
  const lacking = { ...set('b', '30.5'), lacks: true } as const;
  const slices = chain('s', '10.1', '20.1', '30.5', '40.1');
  const setFor = (sets: Parameters<typeof computeOplogCoverage>[0]) => {
    const answer = findMongoRestorePoint(computeOplogCoverage(sets, slices), '35.0');
    return answer.possible && answer.point.set.id;
  };
  assert.deepEqual([setFor([set('a', '10.1'), lacking]), setFor([lacking])], ['a', 'b']);
});

test('a slice that is missing, or is not the one it was, leaves a gap until the next set', () => {
  const sets = [set('a', '10.1'), set('b', '35.1')];
  const slices = chain('s', '10.1', '20.1', '30.1', '40.1');
  const gap = { from: '20.1', to: '35.1', reason: 'missing' };
  const without = slices.filter(({ id }) => id !== 's2');
  assert.deepEqual(computeOplogCoverage(sets, without).gaps, [gap]);
  const swapped = slices.map((slice) => (slice.id === 's2' ? { ...slice, link: 'another' } : slice));
  assert.deepEqual(computeOplogCoverage(sets, swapped).gaps, [{ ...gap, from: '30.1' }]);
  assert.deepEqual(findMongoRestorePoint(computeOplogCoverage(sets, without), '25.0'), {
    possible: false,
    before: '20.1',
    after: '35.1',
  });
});

test('a chain that begins anew says why; one without a set in it covers nothing', () => {
  const first = chain('s', '10.1', '20.1');
  const [anew] = chain('t', '50.1', '60.1');
  const sets = [set('a', '10.1'), set('b', '50.1')];
  const { gaps } = computeOplogCoverage(sets, [...first, { ...anew!, gap: 'outrun' }]);
  assert.deepEqual(gaps, [{ from: '20.1', to: '50.1', reason: 'outrun' }]);
  assert.deepEqual(spansOf([set('a', '10.1')], [...first, anew!]), [['10.1', '20.1']]);
  assert.deepEqual(computeOplogCoverage(sets, first).gaps[0]?.reason, 'not-saved');
});

test('two that go on from the same slice: the one that leads further counts', () => {
  const [first, second, third] = chain('s', '10.1', '20.1', '30.1', '40.1');
  const other: OplogSlice = { ...second!, id: 'x', link: 'link x', upTo: '25.1' };
  const coverage = computeOplogCoverage([set('a', '10.1')], [first!, second!, third!, other]);
  assert.deepEqual(
    coverage.spans.map(({ slices }) => slices.map(({ id }) => id)),
    [['s1', 's2', 's3']],
  );
});

test('a fork in slices of format 4 is a branch, and a time means the branch that was live then', () => {
  const [anew, ...rest] = chain('t', '10.1', '50.1', '60.1');
  const slices = [...chain('s', '10.1', '20.1', '30.1'), { ...anew!, gap: 'rollback' as const, term: 2 }, ...rest];
  const coverage = computeOplogCoverage([set('a', '10.1'), set('lost', '25.1'), set('b', '55.1')], slices);
  const answers = ['22.0', '28.0', '45.0', '58.0'].map((moment) => {
    const answer = findMongoRestorePoint(coverage, moment);
    return answer.possible && [answer.point.set.id, ...answer.point.slices.map(({ id }) => id)].join(' ');
  });
  assert.deepEqual(answers, ['a s1 s2', 'lost s2', 'a t1', 'b t2']);
});

test('increments are numbers, not text', () => {
  const coverage = computeOplogCoverage([set('a', '10.9')], chain('s', '10.9', '10.10'));
  assert.equal(findMongoRestorePoint(coverage, '10.10').possible, true);
});
