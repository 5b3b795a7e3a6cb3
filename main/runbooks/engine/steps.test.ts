// What a step may ask of the engine: conditions, limits, retries, outputs; and runs that leave steps out: dry, or from here.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AppError } from '../../../shared/errors.ts';
import { text } from '../../../shared/text.ts';
import {
  benchContext,
  engineBench,
  fileRunbook,
  manualStep,
  startRun,
  stepsRunbook,
  tellingAct,
  waitForRun,
} from '../../../test/fixtures/bench/file-runbook.ts';
import type { Reading } from '../../steps/step.ts';
import type { CheckStep, VerifyStep } from './runbook.ts';
import type { RunbookEngine } from './runbook-engine.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { waitForChecksMs } from './plan/passing-checks.ts';

const check = (id: string, more: Partial<CheckStep> = {}): CheckStep => ({
  kind: 'check',
  id,
  title: text(id),
  read: async () => ({ ok: true, text: text('fine') }),
  ...more,
});
const verify = (id: string, more: Partial<VerifyStep> = {}): VerifyStep => ({
  ...check(id),
  kind: 'verify',
  timeoutMs: 1000,
  pollMs: 5,
  ...more,
});
const statuses = (engine: RunbookEngine, runId: string): string[] =>
  Object.values(engine.run(runId).get().state.steps).map(({ status }) => status);

test('a step whose condition is false is skipped, and blocks nothing', () =>
  engineBench(async ({ open }) => {
    const told: string[] = [];
    const never = { when: async () => false };
    const blocking = check('blocking', { ...never, read: async () => ({ ok: false, text: text('no') }) });
    const engine = await open(
      stepsRunbook([blocking, tellingAct('left', told, never), manualStep('ask', never), tellingAct('done', told)]),
    );
    const runId = await startRun(engine);
    assert.equal((await engine.settled(runId)).run.status, 'done');
    assert.deepEqual(statuses(engine, runId), ['skipped', 'skipped', 'skipped', 'done']);
    assert.deepEqual(told, ['done']);
    const { texts } = engine.list()[0]!;
    assert.equal(texts.en['engine.skipped'], 'Skipped: its condition is not met');
  }));

test('a run reports the work that a step could not do, continues, and does not end as done', () =>
  engineBench(async ({ open }) => {
    const told: string[] = [];
    const partly = tellingAct('partly', told, {
      async act({ missing }) {
        await missing('key', text('{key} is in the way', { key: 'one' }));
        await missing('key', text('{key} is in the way', { key: 'two' }));
        told.push('partly');
        return undefined;
      },
    });
    const engine = await open(stepsRunbook([partly, tellingAct('rest', told)]));
    const runId = await startRun(engine);
    const { run, missing } = await engine.settled(runId);
    assert.deepEqual([run.status, run.error, told], ['incomplete', null, ['partly', 'rest']]);
    assert.deepEqual(missing, { key: text('{key} is in the way', { key: 'two' }) });
    assert.match((await engine.report(runId, 'markdown')).content, /## Missing\n\n- two is in the way/);
  }));

test('consecutive checks share one reading, which is refreshed after an action or a delay', () =>
  engineBench(async ({ open }) => {
    const looks: { readonly id: string; readonly context: unknown }[] = [];
    const looking = (id: string): CheckStep =>
      check(id, {
        read: async (context) => {
          looks.push({ id, context });
          return { ok: true, text: text('fine') };
        },
      });
    const [one, two, three, act] = [looking('one'), looking('two'), looking('three'), tellingAct('act', [])];
    const looksAt = (wanted: string): number => looks.filter(({ id }) => id === wanted).length;
    const engine = await open(stepsRunbook([one, two, act, three]));
    await engine.settled(await startRun(engine));
    assert.deepEqual([looksAt('one'), looksAt('two')], [2, 2], 'planned, and planned while the servers are held');
    assert.equal(looksAt('three'), 3, 'and after the act');
    assert.equal(new Set(looks.map(({ context }) => context)).size, 3);

    looks.length = 0;
    let aheadMs = 0;
    const clock = { ...systemClock, now: () => Date.now() + aheadMs };
    const slowDisk = await open(stepsRunbook([one, two]), {
      clock,
      contextOf: (profileId, signal) => ({ ...benchContext(profileId, signal), clock }),
      onJournal: ({ type }) => void (aheadMs = type === 'plan' ? 1000 : aheadMs),
    });
    await slowDisk.settled(await startRun(slowDisk));
    assert.deepEqual([looksAt('one'), looksAt('two')], [3, 3], 'what was planned is old by now');
  }));

test('an idempotent step is retried with backoff, and cancelling the run ends the retries', () =>
  engineBench(async ({ open }) => {
    const told: string[] = [];
    const shaky = tellingAct('shaky', told, {
      retry: { tries: 3, firstPauseMs: 5 },
      act: async () => {
        told.push('try');
        if (told.length < 3) throw new AppError('unreachable', 'Gone for a moment.');
        told.push('shaky');
        return undefined;
      },
    });
    const engine = await open(stepsRunbook([shaky]));
    assert.equal((await engine.plan('lab', 'file.set', { value: 'x' })).steps[0]?.tries, 3);
    const runId = await startRun(engine);
    const state = await engine.settled(runId);
    assert.equal(state.run.status, 'done', JSON.stringify(state.run.error));
    assert.deepEqual(told, ['try', 'try', 'try', 'shaky']);
    assert.equal(state.steps['shaky']?.attempt, 3);

    const hopeless = tellingAct('hopeless', [], {
      cancellable: false,
      retry: { tries: 3, firstPauseMs: 3_600_000 },
      act: () => Promise.reject(new AppError('unreachable', 'Gone.')),
    });
    const other = await open(stepsRunbook([hopeless]));
    const second = await startRun(other);
    await waitForRun(other, second, ({ steps }) => steps['hopeless']?.reading?.key === 'engine.retry');
    await other.cancel(second);
    assert.equal((await other.settled(second)).run.status, 'cancelled');
  }));

test('every kind of step fails at its time limit', () =>
  engineBench(async ({ open }) => {
    const never = (): Promise<never> => new Promise(() => {});
    const waitForAbort = (signal: AbortSignal): Promise<never> =>
      new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    const slow = [
      tellingAct('act', [], { limitMs: 20, act: ({ signal }) => waitForAbort(signal) }),
      check('check', { limitMs: 20, when: async () => true, read: never }),
      verify('verify', { limitMs: 20, timeoutMs: 3_600_000, read: async () => ({ ok: false, text: text('no') }) }),
      manualStep('manual', { limitMs: 20 }),
    ];
    for (const step of slow) {
      const engine = await open(stepsRunbook([step]));
      assert.equal((await engine.plan('lab', 'file.set', { value: 'x' })).steps[0]?.limitMs, 20);
      const { run } = await engine.settled(await startRun(engine));
      assert.equal(run.status, step.kind === 'check' ? 'blocked' : 'failed', step.kind);
      if (step.kind !== 'check') assert.equal(run.error?.code, 'timeout', step.kind);
    }
  }));

test('a run reports its outputs', () =>
  engineBench(async ({ open }) => {
    const told: string[] = [];
    const making = tellingAct('making', told, {
      act: async ({ output }) => {
        told.push('making');
        await output('set', 'one');
        return undefined;
      },
    });
    const engine = await open(stepsRunbook([making]));
    const runId = await startRun(engine);
    await engine.settled(runId);
    assert.deepEqual((await open(stepsRunbook([making]))).run(runId).get().state.outputs, { set: 'one' });
  }));

test('a dry run reads the checks and inspects the actions, without prompts or changes', () =>
  engineBench(async ({ open }) => {
    const told = ['before'];
    const steps = [
      check('check'),
      tellingAct('before', told),
      manualStep('ask'),
      tellingAct('act', told),
      verify('seen'),
    ];
    const mayWrite: boolean[] = [];
    const engine = await open(stepsRunbook(steps, { asksApproval: true }), {
      openRun: async (request) => {
        mayWrite.push(request.mayWrite);
        assert.deepEqual(request.names, []);
        return {
          context: benchContext(request.profileId, request.signal),
          leases: [],
          remarks: [],
          assertHeld: () => assert.fail('nothing is held'),
          verify: async () => undefined,
          close: async () => undefined,
        };
      },
    });
    const runId = await startRun(engine, 'x', { dryRun: true, reason: '' });
    const state = await engine.settled(runId);
    assert.equal(state.run.status, 'done', JSON.stringify(state.run.error));
    assert.equal(state.run.dryRun, true);
    assert.deepEqual(mayWrite, [false]);
    assert.deepEqual(told, ['before']);
    assert.deepEqual(
      Object.values(state.steps).map(({ status, reading }) => [status, reading?.key]),
      [
        ['done', 'fine'],
        ['skipped', 'engine.dry.done'],
        ['skipped', 'engine.dry.manual'],
        ['skipped', 'engine.dry.not-done'],
        ['skipped', 'engine.dry.verify'],
      ],
    );
    assert.match((await engine.report(runId, 'markdown')).content, /Dry run: nothing was sent/);
  }));

test('a dry run reports what an act would change, or why it cannot estimate that', () =>
  engineBench(async ({ open }) => {
    const changes = [{ where: 'shop.orders', now: text('was', { value: 1 }), after: text('was', { value: 2 }) }];
    const engine = await open(
      stepsRunbook([
        { ...tellingAct('told', []), estimate: async () => ({ text: text('fine'), changes }) },
        {
          ...tellingAct('untold', []),
          estimate: async (context) => {
            await assert.rejects(context.record('looked', true), { code: 'internal' });
            throw new AppError('unsupported', 'It lies elsewhere.');
          },
        },
      ]),
    );
    const runId = await startRun(engine, 'x', { dryRun: true, reason: '' });
    const { run, steps } = await engine.settled(runId);
    assert.equal(run.status, 'done', JSON.stringify(run.error));
    assert.deepEqual([steps['told']?.reading?.key, steps['told']?.foreseen], ['fine', changes]);
    assert.deepEqual(steps['untold']?.reading, text('engine.dry.unforeseen', { reason: 'It lies elsewhere.' }));
    assert.match((await engine.report(runId, 'markdown')).content, /shop\.orders: .* → /);
  }));

test('a run that starts at a later step skips earlier actions and prompts, and keeps the checks', () =>
  engineBench(async ({ open }) => {
    const told: string[] = [];
    const engine = await open(
      stepsRunbook([
        check('check'),
        tellingAct('first', told),
        manualStep('ask'),
        verify('seen'),
        tellingAct('last', told),
      ]),
    );
    const plan = await engine.plan('lab', 'file.set', { value: 'x' }, 'last');
    assert.deepEqual(
      plan.steps.map(({ id }) => id),
      ['check', 'seen', 'last'],
    );
    assert.equal(plan.from, 'last');
    const runId = await startRun(engine, 'x', { from: 'last' });
    assert.equal((await engine.settled(runId)).run.status, 'done');
    assert.deepEqual(told, ['last']);
    await assert.rejects(engine.plan('lab', 'file.set', { value: 'x' }, 'nowhere'), {
      code: 'bad_request',
      hint: /last/,
    });
  }));

test('a plan that needs an approval starts only with an approval of exactly that plan', () =>
  engineBench(async ({ server, open }) => {
    const used: string[] = [];
    const engine = await open(fileRunbook(server), {
      needsApproval: () => true,
      approve: async (plan, approval) => {
        if (approval !== plan.hash) throw new AppError('denied', 'This approves another plan.');
        return { approvedBy: 'colleague', use: async () => void used.push(plan.hash) };
      },
    });
    const { needsApproval, hash } = await engine.plan('lab', 'file.set', { value: 'x' });
    assert.equal(needsApproval, true);
    await assert.rejects(startRun(engine), { code: 'denied', message: /second person/ });
    await assert.rejects(startRun(engine, 'x', { approval: 'other' }), { code: 'denied', message: /another plan/ });
    assert.deepEqual(used, []);
    const runId = await startRun(engine, 'x', { approval: hash });
    assert.equal((await engine.settled(runId)).run.approvedBy, 'colleague');
    assert.deepEqual(used, [hash]);
    assert.match((await engine.report(runId, 'markdown')).content, /\| colleague \| approved \|/);
  }));

test('a resumable action is retried once if the servers do not show it as done', () =>
  engineBench(async ({ open }) => {
    const told: string[] = [];
    const shownAt = (times: number) => async () => (told.length >= times ? ('done' as const) : ('not-done' as const));
    const acts = [2, 9].map((times) => ({
      ...tellingAct(`at-${times}`, told),
      isResumable: true,
      observe: shownAt(times),
    }));
    const engine = await open(stepsRunbook(acts));
    const { run } = await engine.settled(await startRun(engine, 'x'));
    assert.deepEqual([run.status, told], ['failed', ['at-2', 'at-2', 'at-9', 'at-9']]);
  }));

/** Fails so many times with a fault that time cures, and then as `last` says. */
function passingCheck(times: number, last: Reading, passesWithinMs = 5): CheckStep {
  let left = times;
  return check('calm', { read: async () => (left-- > 0 ? { ok: false, text: text('fresh'), passesWithinMs } : last) });
}

for (const [what, last, status, acts] of [
  ['holds', { ok: true, text: text('fine') }, 'done', ['act']],
  ['fails for another reason', { ok: false, text: text('down') }, 'blocked', []],
] as const)
  test(`a run waits for a check that passes with time, and is ${status} if the check then ${what}`, () =>
    engineBench(async ({ open }) => {
      const done: string[] = [];
      const engine = await open(stepsRunbook([passingCheck(6, last), tellingAct('act', done)]));
      const { run, plan } = await engine.settled(await startRun(engine));
      assert.deepEqual([plan.blocked, plan.warnings.map(({ key }) => key)], [false, ['engine.waits']]);
      assert.deepEqual([run.status, done], [status, acts]);
    }));

test('the wait for a check ends, and a check that needs more than two minutes blocks the plan', () =>
  engineBench(async ({ open }) => {
    const never = { ok: true, text: text('fine') };
    const engine = await open(stepsRunbook([passingCheck(Infinity, never), tellingAct('act', [])]));
    assert.equal((await engine.settled(await startRun(engine))).run.status, 'blocked');
    assert.equal(waitForChecksMs([{ ok: false, text: text('fresh'), passesWithinMs: 121_000 }]), 0);
  }));
