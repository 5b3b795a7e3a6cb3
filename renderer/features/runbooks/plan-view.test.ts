import { test } from 'node:test';
import assert from 'node:assert/strict';
import { AppError } from '../../../shared/errors.ts';
import { acceptNewerPlan, EMPTY_PLAN_VIEW, markPlanRequested, applyPlanError, applyReceivedPlan } from './plan-view.ts';

const plan = (hash: string, blocked = false, reading = '') => ({ hash, blocked, reading }) as never;

test('the same plan with fresh readings is shown at once', () => {
  const view = applyReceivedPlan(
    applyReceivedPlan(EMPTY_PLAN_VIEW, plan('a', false, 'old'), 'x'),
    plan('a', false, 'new'),
    'x',
  );
  assert.deepEqual(view.plan, plan('a', false, 'new'));
  assert.equal(view.newer, null);
});

test('another plan waits until it is taken', () => {
  const view = applyReceivedPlan(applyReceivedPlan(EMPTY_PLAN_VIEW, plan('a'), 'x'), plan('b'), 'x');
  assert.deepEqual([view.plan, view.newer], [plan('a'), plan('b')]);
  const taken = acceptNewerPlan(view);
  assert.deepEqual([taken.plan, taken.newer], [plan('b'), null]);
});

test('a plan that changes back is simply the plan again', () => {
  const changed = applyReceivedPlan(applyReceivedPlan(EMPTY_PLAN_VIEW, plan('a'), 'x'), plan('b'), 'x');
  assert.equal(applyReceivedPlan(changed, plan('a'), 'x').newer, null);
});

test('a blocked plan and a plan of other parameters are replaced without asking', () => {
  assert.deepEqual(
    applyReceivedPlan(applyReceivedPlan(EMPTY_PLAN_VIEW, plan('a', true), 'x'), plan('b'), 'x').plan,
    plan('b'),
  );
  assert.deepEqual(
    applyReceivedPlan(applyReceivedPlan(EMPTY_PLAN_VIEW, plan('a'), 'x'), plan('b'), 'y').plan,
    plan('b'),
  );
});

test('a failure keeps the plan it failed to read again, and no other', () => {
  const error = new AppError('unreachable', 'no answer');
  const shown = markPlanRequested(applyReceivedPlan(EMPTY_PLAN_VIEW, plan('a'), 'x'));
  assert.deepEqual(applyPlanError(shown, error, 'x').plan, plan('a'));
  assert.deepEqual(applyPlanError(shown, error, 'y').plan, null);
  assert.equal(applyPlanError(shown, error, 'y').isPlanning, false);
});
