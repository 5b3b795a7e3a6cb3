// Acts that start together: what each sees of the other, and what a failure or a cancel of one does to both.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { AppError } from '../../../shared/errors.ts';
import { engineBench, startRun, stepsRunbook, tellingAct } from '../../../test/fixtures/bench/file-runbook.ts';
import { waitFor } from '../../../test/fixtures/wait-for.ts';

const refusal = new AppError('conflict', 'refused');

/** Runs two overlapping acts and a third, and returns what became of them. */
async function runActs(first, second, whileRunning = async () => undefined) {
  let ended;
  await engineBench(async ({ open }) => {
    const [told, cleaned] = [[], []];
    const act = (id, work, more = {}) =>
      tellingAct(id, told, {
        cancellable: true,
        act: async (context) => (await work(context, told), void told.push(id)),
        cleanUp: async () => void cleaned.push(id),
        ...more,
      });
    const steps = [act('first', first), act('second', second, { overlapsPrevious: true }), act('last', () => null)];
    const engine = await open(stepsRunbook(steps));
    const runId = await startRun(engine);
    await whileRunning(engine, runId);
    const state = await engine.settled(runId);
    const statuses = Object.values(state.steps).map(({ status }) => status);
    ended = { status: state.run.status, error: state.run.error?.message, statuses, told, cleaned: cleaned.toSorted() };
  });
  return ended;
}

async function untilAborted({ signal }) {
  if (!signal.aborted) await once(signal, 'abort');
  signal.throwIfAborted();
}

test('an overlapping act runs while the one before it does, and the next step waits for both', async () => {
  const hasSeen = Promise.withResolvers();
  const { status, told } = await runActs(
    async () => assert.equal(await hasSeen.promise, false),
    async ({ isPreviousStepDone }) => {
      hasSeen.resolve(isPreviousStepDone());
      await waitFor(isPreviousStepDone, { what: 'the first act' });
    },
  );
  assert.deepEqual([status, told], ['done', ['first', 'second', 'last']]);
});

test('a failed act cancels the one that overlaps it, and both are cleaned up', async () => {
  const hasBegun = Promise.withResolvers();
  const ended = await runActs(
    () => hasBegun.promise.then(() => Promise.reject(refusal)),
    (context) => (hasBegun.resolve(), untilAborted(context)),
  );
  assert.deepEqual(ended, {
    status: 'failed',
    error: 'refused',
    statuses: ['failed', 'not-done', 'skipped'],
    told: [],
    cleaned: ['first', 'second'],
  });
});

test('a failed overlapping act lets the one before it finish', async () => {
  const hasFailed = Promise.withResolvers();
  const { status, error, statuses } = await runActs(
    async ({ signal, clock }) => hasFailed.promise.then(() => clock.sleep(20, signal)),
    () => (hasFailed.resolve(), Promise.reject(refusal)),
  );
  assert.deepEqual([status, error, statuses], ['failed', 'refused', ['done', 'failed', 'skipped']]);
});

test('a cancel ends both acts', async () => {
  let begun = 0;
  const wait = (context) => ((begun += 1), untilAborted(context));
  const { status, statuses } = await runActs(wait, wait, async (engine, runId) => {
    await waitFor(() => begun === 2, { what: 'both acts' });
    await engine.cancel(runId);
  });
  assert.deepEqual([status, statuses], ['cancelled', ['not-done', 'not-done', 'skipped']]);
});
