// A run from plan to end, and consoles beside each other: who may run what, and what one sees of the other's runs.

import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { AppError } from '../../../shared/errors.ts';
import { engineBench, fileRunbook, killAt, startRun, waitForStep } from '../../../test/fixtures/bench/file-runbook.ts';
import { clockAhead } from '../../../test/fixtures/clocks/clock-ahead.ts';
import { takeWay } from '../../../test/fixtures/take-way.ts';
import { createAuditLog } from '../../kit/audit/audit-log.ts';
import { systemClock } from '../../kit/system-clock.ts';
import type { RunbookEngine } from './runbook-engine.ts';
import { planDifferencesInError } from '../../../shared/plan-differences.ts';

test('a run is planned, acts, verifies, is journalled and audited', () =>
  engineBench(async ({ folder, server, engine }) => {
    const plan = await engine.plan('lab', 'file.set', { value: 'x' });
    assert.equal((await engine.plan('lab', 'file.set', { value: 'x' })).hash, plan.hash);
    await assert.rejects(readFile(server), 'planning changes nothing');
    const runId = await startRun(engine);
    const state = await engine.settled(runId);
    assert.equal(state.run.status, 'done', JSON.stringify(state));
    assert.deepEqual(
      Object.values(state.steps).map((step) => step.status),
      ['done', 'done', 'done', 'done'],
    );
    assert.equal(await readFile(server, 'utf8'), 'x');
    const types = (await readFile(join(folder, 'runs', runId, 'journal.jsonl'), 'utf8'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).type);
    assert.ok(types.indexOf('intent') < types.indexOf('act') && types.indexOf('act') < types.indexOf('observed'));
    assert.equal(types.at(-1), 'end');
    const { ok, entries } = await createAuditLog({ folder, clock: systemClock }).verify();
    assert.deepEqual([ok, entries], [true, 2]);
    assert.match(
      (await engine.report(runId, 'markdown')).content,
      /# Set the file[\s\S]*Result: \*\*done\*\*[\s\S]*it says x/,
    );
    const arabic = (await engine.report(runId, 'markdown', 'ar')).content;
    assert.match(arabic, /النتيجة: \*\*تم\*\*[\s\S]*## الخطوات/);
    assert.doesNotMatch(arabic, /Result|Steps|started|pending/);
  }));

test('a run is refused for a changed plan, a failing check, invalid parameters or a missing confirmation', async () => {
  await engineBench(async ({ server, engine }) => {
    const { hash } = await engine.plan('lab', 'file.set', { value: 'x' });
    await writeFile(server, 'other');
    const request = {
      profileId: 'lab',
      runbookId: 'file.set',
      parameters: { value: 'x' },
      planHash: hash,
      confirmation: '',
      reason: '',
      production: false,
    };
    await assert.rejects(engine.start(request), { code: 'conflict' });
    await writeFile(server, 'blocked');
    await assert.rejects(engine.start(request), { code: 'blocked', message: /it says blocked/ });
    await assert.rejects(engine.plan('lab', 'file.set', {}), {
      code: 'bad_request',
      message: /needs a value for value/,
    });
    await assert.rejects(engine.plan('lab', 'file.set', { value: 'x', vlaue: 'y' }), {
      code: 'bad_request',
      message: /no parameter named vlaue/,
    });
    await assert.rejects(engine.plan('lab', 'nothing', {}), { code: 'not_found' });
  });
  await engineBench(
    async ({ engine }) => {
      await assert.rejects(startRun(engine), { code: 'bad_request', message: /production/ });
      assert.equal((await engine.settled(await startRun(engine, 'x', { confirmation: 'Orders' }))).run.status, 'done');
    },
    { environment: 'production' },
  );
});

test('a run waits for a routine run of this machine, until that ends, the time is over or the caller gives up', () =>
  engineBench(async ({ server, engine, open }) => {
    await writeFile(server, 'x');
    const { hash: planHash } = await engine.plan('lab', 'file.set', { value: 'x' });
    await writeFile(`${server}.hold`, '');
    const routine = await startRun(engine, 'x', { isRoutine: true });
    await waitForStep(engine, routine, 'one');
    const clock = clockAhead();
    const other = await open(undefined, { clock });
    const outcomeSoon = (start) => Promise.race([start.catch(({ code }) => code), systemClock.sleep(600)]);

    await assert.rejects(startRun(other, 'x', { isRoutine: true }), { code: 'conflict' });
    const caller = new AbortController();
    const [givenUp, tooLate] = [startRun(engine, 'x', { signal: caller.signal }), startRun(other)];
    assert.deepEqual(await Promise.all([givenUp, tooLate].map(outcomeSoon)), [undefined, undefined]);
    caller.abort(new Error('Ctrl-C'));
    await assert.rejects(givenUp, /Ctrl-C/);
    const skipping = setInterval(() => clock.skip(60_000), 50);
    await assert
      .rejects(tooLate, { code: 'conflict', message: new RegExp(routine) })
      .finally(() => clearInterval(skipping));

    const patient = startRun(other, 'x', { planHash });
    assert.equal(await outcomeSoon(patient), undefined);
    await rm(`${server}.hold`);
    assert.equal((await engine.settled(routine)).run.status, 'done');
    assert.equal((await other.settled(await patient)).run.status, 'done');
  }));

test('a second run on the same servers is refused, from this console and from another, and a cancel cleans up', () =>
  engineBench(async ({ server, engine, open }) => {
    await writeFile(`${server}.hold`, '');
    const runId = await startRun(engine);
    await assert.rejects(startRun(engine), { code: 'conflict', message: new RegExp(runId) });
    await assert.rejects(startRun(await open()), { code: 'conflict', message: new RegExp(runId) });
    await waitForStep(engine, runId, 'one');
    await engine.cancel(runId);
    const state = await engine.settled(runId);
    assert.equal(state.run.status, 'cancelled');
    assert.deepEqual(
      Object.values(state.steps).map((step) => step.status),
      ['done', 'not-done', 'skipped', 'skipped'],
    );
    assert.equal(await readFile(server, 'utf8'), 'cleaned');
    await rm(`${server}.hold`);
    const other = await open();
    assert.equal((await other.settled(await startRun(other))).run.status, 'done');
  }));

test('a failing act ends the run, names the step, and cleans up', () =>
  engineBench(async ({ server, engine }) => {
    const state = await engine.settled(await startRun(engine, 'crash'));
    assert.equal(state.run.status, 'failed');
    assert.equal(state.run.error?.code, 'internal');
    assert.deepEqual(
      Object.values(state.steps).map((step) => step.status),
      ['done', 'done', 'failed', 'skipped'],
    );
    assert.equal(await readFile(server, 'utf8'), 'cleaned');
  }));

test('when the servers changed since the plan, the start is refused and says what is different', () =>
  engineBench(async ({ server, engine }) => {
    const { hash: planHash } = await engine.plan('lab', 'file.set', { value: 'x' });
    await writeFile(server, 'other');
    await assert.rejects(startRun(engine, 'x', { planHash }), (error: AppError) => {
      assert.equal(error.code, 'conflict');
      assert.deepEqual(planDifferencesInError(error.details, 'en'), [
        'file is now it says other and will be it says x.',
      ]);
      assert.match(planDifferencesInError(error.details, 'ar').join(), /الآن/);
      return true;
    });
    await assert.rejects(startRun(engine, 'x', { planHash: 'a hash from elsewhere' }), {
      code: 'conflict',
      details: {},
    });
    assert.deepEqual(engine.runs.get().state.runs, {});
  }));

test('a change to a production profile requires a reason', () =>
  engineBench(
    async ({ engine }) => {
      const confirmation = 'Orders';
      await assert.rejects(startRun(engine, 'x', { confirmation, reason: ' ' }), {
        code: 'bad_request',
        message: /reason/,
      });
      await engine.settled(await startRun(engine, 'x', { confirmation, reason: 'ticket 12' }));
    },
    { environment: 'production' },
  ));

test('a console follows another console’s run until it ends', () =>
  engineBench(async ({ server, engine, open }) => {
    const other = await open();
    await writeFile(`${server}.hold`, '');
    const runId = await startRun(other);
    const statusHere = () => engine.runs.get().state.runs[runId]?.status;
    const becomes = (status: string) =>
      new Promise<void>((resolve) => {
        const stop = engine.runs.subscribe(() => {
          if (statusHere() !== status) return;
          stop();
          resolve();
        });
      });
    if (statusHere() !== 'running') await becomes('running');
    await engine.note(runId, { stepId: null, text: 'from the other console' });
    assert.equal(Object.values(other.run(runId).get().state.notes)[0]?.text, 'from the other console');
    await assert.rejects(engine.continue(runId), { code: 'conflict', message: /not paused/ });
    await rm(`${server}.hold`);
    await becomes('done');
    assert.equal(engine.run(runId).get().state.steps['two']?.status, 'done');
  }));

test('a run that rewrites data and a run that copies it exclude each other, but a failover may run during a backup', () =>
  engineBench(async ({ server, open }) => {
    const destroying = await open(fileRunbook(server, 'destroy'));
    const copying = await open({ ...fileRunbook(server, 'read'), area: 'backup', copiesContent: true });
    const writing = await open(fileRunbook(server, 'write'));
    await writeFile(`${server}.hold`, '');
    const copy = await startRun(copying);
    await assert.rejects(startRun(destroying), { code: 'conflict', message: new RegExp(copy) });
    await assert.rejects(startRun(copying), { code: 'conflict', message: new RegExp(copy) });
    const write = await startRun(writing);
    await copying.cancel(copy);
    await copying.settled(copy);
    await writing.cancel(write);
    await writing.settled(write);
    const destroy = await startRun(destroying);
    await assert.rejects(startRun(copying), { code: 'conflict', message: new RegExp(destroy) });
    await rm(`${server}.hold`);
    assert.equal((await destroying.settled(destroy)).run.status, 'done');
  }));

test('only one of two consoles succeeds in resuming the same interrupted run', () =>
  engineBench(async ({ folder, server, open }) => {
    const reading = (): Promise<RunbookEngine> => open(fileRunbook(server, 'read'));
    const engine = await reading();
    const runId = await startRun(engine);
    await engine.settled(runId);
    await killAt(folder, runId, 4);
    await writeFile(server, '');
    await writeFile(`${server}.hold`, '');
    const consoles = [await reading(), await reading()];
    const outcomes = await Promise.allSettled(consoles.map((console) => takeWay(console, runId, 'resume')));
    assert.deepEqual(outcomes.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
    await rm(`${server}.hold`);
    const winner = outcomes.findIndex(({ status }) => status === 'fulfilled');
    assert.equal((await consoles[winner]!.settled(runId)).run.status, 'done');
    const late = consoles[1 - winner]!;
    await assert.rejects(late.resume(runId, { hash: '', reason: '' }), { code: 'conflict' });
    const journal = await readFile(join(folder, 'runs', runId, 'journal.jsonl'), 'utf8');
    assert.equal(journal.match(/"type":"resumed"/g)?.length, 1);
  }));

test('the journal’s listener is notified before and after each entry is written to disk', () =>
  engineBench(async ({ folder, server, open }) => {
    const told: string[] = [];
    const engine = await open(fileRunbook(server), {
      onJournal: (entry, phase) => void told.push(`${phase} ${entry.type}`),
    });
    const runId = await startRun(engine);
    await engine.settled(runId);
    const lines = (await readFile(join(folder, 'runs', runId, 'journal.jsonl'), 'utf8')).trim().split('\n');
    assert.equal(told.length, lines.length * 2);
    assert.deepEqual(told.slice(0, 2), ['before plan', 'after plan']);
  }));
