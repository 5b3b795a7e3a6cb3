// A run and its leases: which it takes, what it does when one is lost, and what is possible while it releases them.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { AppError } from '../../../shared/errors.ts';
import {
  benchContext,
  engineBench,
  fileRunbook,
  killAt,
  manualStep,
  startRun,
  stepsRunbook,
  tellingAct,
  waitForRun,
  waitForStep,
} from '../../../test/fixtures/bench/file-runbook.ts';
import { takeWay } from '../../../test/fixtures/take-way.ts';
import { systemClock } from '../../kit/system-clock.ts';
import type { OpenLeasedRun } from './lease.ts';
import type { RunbookContext } from '../engine/runbook.ts';

test('a run acquires the leases that its runbook needs, records them in the journal, and releases them', () =>
  engineBench(async ({ folder, server, open }) => {
    const lease = fakeLeases();
    const engine = await open({ ...fileRunbook(server, 'destroy'), area: 'backup' }, { openRun: lease.openRun });
    const runId = await startRun(engine, 'x', { takeOver: { reason: 'its console is dead' } });
    await engine.settled(runId);
    assert.deepEqual(
      lease.asked,
      [
        'mongo.content',
        'mongo.change',
        'redis.content',
        'redis.change',
        'mayWrite',
        'taken over: its console is dead',
        'closed',
      ].sort(),
    );
    const journal = await readFile(join(folder, 'runs', runId, 'journal.jsonl'), 'utf8');
    assert.match(journal.split('\n')[1]!, /"type":"leases".*"fence":"7".*its console is dead/);
    assert.match((await engine.report(runId, 'markdown')).content, /Held: redis\.change \(fence 7\)/);
  }));

test('a run holds leases only on the databases in its plan', () =>
  engineBench(async ({ folder, server, open }) => {
    const lease = fakeLeases();
    const runbook = {
      ...fileRunbook(server, 'write'),
      area: 'backup' as const,
      holds: (data: unknown) => [(data as { value: 'mongo' | 'redis' }).value],
    };
    const engine = await open(runbook, { openRun: lease.openRun });
    const runId = await startRun(engine, 'mongo');
    await engine.settled(runId);
    assert.deepEqual(lease.asked.splice(0), ['closed', 'mayWrite', 'mongo.change']);
    // Another console that never saw the plan reads what it is about; and one that goes on with the run takes it from the journal.
    const plan = await engine.plan('lab', 'file.set', { value: 'redis' });
    const other = await open(runbook, { openRun: lease.openRun });
    const request = { profileId: 'lab', runbookId: 'file.set', parameters: { value: 'redis' }, planHash: plan.hash };
    await other.settled(await other.start({ ...request, confirmation: '', reason: '', production: false }));
    assert.deepEqual(lease.asked.splice(0), ['closed', 'mayWrite', 'redis.change']);
    await killAt(folder, runId, 5);
    const later = await open(runbook, { openRun: lease.openRun });
    await takeWay(later, runId, 'resume', { takeOver: { reason: 'it sleeps' } });
    await later.settled(runId);
    assert.deepEqual(lease.asked.splice(0), ['closed', 'mayWrite', 'mongo.change', 'taken over: it sleeps']);
    assert.match((await later.report(runId, 'markdown')).content, /took over .* it sleeps/);
  }));

test('a run that loses its lease during an act is interrupted, and cleans nothing up', () =>
  engineBench(async ({ server, open }) => {
    const lease = fakeLeases();
    const engine = await open(fileRunbook(server), { openRun: lease.openRun });
    await writeFile(`${server}.hold`, '');
    const runId = await startRun(engine);
    await waitForStep(engine, runId, 'one');
    lease.lose();
    const state = await engine.settled(runId);
    assert.equal(state.run.status, 'interrupted');
    assert.match(state.run.error?.message ?? '', /The lease was lost/);
    assert.equal(state.canResume, true);
    assert.deepEqual(await readFile(server, 'utf8').catch(() => 'untouched'), 'untouched');
    assert.equal(state.canCancel, true, 'it can be cleaned up later');
  }));

test('a run that loses its lease while waiting for an operator can be resumed', () =>
  engineBench(async ({ folder, open }) => {
    const told: string[] = [];
    const first = tellingAct('first', told, { cleanUp: async () => void told.push('cleaned') });
    const runbook = stepsRunbook([first, manualStep('ask'), tellingAct('second', told)]);
    const lease = fakeLeases();
    const engine = await open(runbook, { openRun: lease.openRun });
    const runId = await startRun(engine);
    await waitForRun(engine, runId, ({ waitingFor }) => waitingFor === 'ask');
    lease.lose();
    const { run, canResume } = await engine.settled(runId);
    assert.deepEqual([run.status, run.error?.message, canResume], ['interrupted', 'The lease was lost.', true]);
    assert.match(await readFile(join(folder, 'audit.jsonl'), 'utf8'), /run\.interrupted.*interrupted: conflict/);
    const next = await open(runbook, { openRun: fakeLeases().openRun });
    assert.equal(next.run(runId).get().state.run.error?.message, 'The lease was lost.');
    await takeWay(next, runId, 'resume');
    await waitForRun(next, runId, ({ waitingFor }) => waitingFor === 'ask');
    await next.answer(runId, { stepId: 'ask', value: 'done', note: '' });
    assert.equal((await next.settled(runId)).run.status, 'done');
    assert.deepEqual(told, ['first', 'second']);
  }));

test('a target that does not answer for a moment is waited for before anything is sent', () =>
  engineBench(async ({ server, open }) => {
    const lease = fakeLeases({ silentFor: 3 });
    const engine = await open(fileRunbook(server), { openRun: lease.openRun });
    assert.equal((await engine.settled(await startRun(engine))).run.status, 'done');
  }));

test('the next run can start as soon as one is shown as done, also while that releases its leases', () =>
  engineBench(async ({ server, open }) => {
    const { openRun } = fakeLeases();
    const engine = await open(fileRunbook(server), {
      openRun: async (request) => ({ ...(await openRun(request)), close: () => systemClock.sleep(300) }),
    });
    await waitForRun(engine, await startRun(engine), ({ run }) => run.status === 'done');
    assert.equal((await engine.settled(await startRun(engine))).run.status, 'done');
  }));

test('a run takes a note while it releases its leases', () =>
  engineBench(async ({ server, open }) => {
    const { openRun } = fakeLeases();
    const releasing = Promise.withResolvers<void>();
    const close = () => {
      releasing.resolve();
      return systemClock.sleep(300);
    };
    const engine = await open(fileRunbook(server), {
      openRun: async (request) => ({ ...(await openRun(request)), close }),
    });
    const runId = await startRun(engine);
    await releasing.promise;
    await engine.note(runId, { stepId: null, text: 'as planned' });
    assert.deepEqual(
      Object.values((await engine.settled(runId)).notes).map(({ text }) => text),
      ['as planned'],
    );
  }));

/** Leases without a server: what was asked, and a way to lose them. */
function fakeLeases({ silentFor = 0 } = {}): {
  readonly openRun: OpenLeasedRun<RunbookContext>;
  readonly asked: string[];
  lose(): void;
} {
  const asked: string[] = [];
  let lost: AppError | null = null;
  let silent = silentFor;
  let onLost: (error: AppError) => void = () => {};
  return {
    asked,
    lose() {
      lost = new AppError('conflict', 'The lease was lost.', { retryable: false });
      onLost(lost);
    },
    openRun: async (request) => {
      onLost = request.onLost;
      asked.push(...request.names.map(({ area, scope }) => `${area}.${scope}`));
      if (request.mayWrite) asked.push('mayWrite');
      if (request.takeOver) asked.push(`taken over: ${request.takeOver.reason}`);
      asked.sort();
      return {
        context: benchContext(request.profileId, request.signal),
        leases: request.names.map(({ area, scope }) => ({
          area,
          scope,
          fence: '7',
          holder: request.holder,
          silentMs: 0,
        })),
        remarks: [],
        assertHeld() {
          if (lost) throw lost;
          if ((silent -= 1) >= 0) throw new AppError('unreachable', 'The target elects.');
        },
        verify: async () => undefined,
        close: async () => {
          asked.push('closed');
          asked.sort();
        },
      };
    },
  };
}
