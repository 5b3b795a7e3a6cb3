// A run whose link, primary or store goes away. `npm run prove -- desk` does the same to real servers.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { limits, setSmallLimits } from '../../../../shared/limits.ts';
import { text } from '../../../../shared/text.ts';
import {
  benchContext,
  engineBench,
  startRun,
  stepsRunbook,
  tellingAct,
  waitForRun,
} from '../../../../test/fixtures/bench/file-runbook.ts';
import { takeWay } from '../../../../test/fixtures/take-way.ts';
import { appError } from '../../../kit/app-error.ts';
import { noResponseError } from '../../../servers/connect/server-error.ts';
import { redisReading } from '../../../../test/fixtures/fleet-rows.ts';

/** The first try of the act fails with `error`, and takes the link with it if `drops`. With `arrives`, only its reply is lost. */
function brokenOff(
  { error = noResponseError('Redis'), drops = true, arrives = false, step = {}, reading = undefined },
  judge,
) {
  return engineBench(async ({ open }) => {
    const [told, link] = [[], { isUp: true, tries: 0 }];
    const act = tellingAct('change', told, {
      async act({ measure }) {
        if ((link.tries += 1) > 1 || arrives) told.push('change');
        if (link.tries > 1) return reading;
        measure('gap', { label: text('gap'), value: 5000, unit: 'ms', isSeenFromHere: true });
        link.isUp = !drops;
        throw error;
      },
      cleanUp: async () => void told.push('cleaned'),
      ...step,
    });
    // A server that refuses a reading has answered.
    const redis = {
      read: () => Promise.reject(link.isUp ? appError('denied', 'redis.noPassword') : noResponseError('Redis')),
      withheld: async () => [],
      forPlanning: () => redis,
    };
    const engine = await open(stepsRunbook([act]), { contextOf: (...asked) => ({ ...benchContext(...asked), redis }) });
    const runId = await startRun(engine);
    await judge({
      engine,
      runId,
      told,
      link,
      untilWaiting: () => waitForRun(engine, runId, ({ outage }) => Boolean(outage)),
    });
  });
}

describe('an outage during an act', { concurrency: true }, () => {
  test('the run says that the count of a resumed step may be partial', () =>
    brokenOff({ drops: false, reading: text('value.keys', { value: 7 }) }, async ({ engine, runId }) => {
      assert.equal((await engine.settled(runId)).measures.resumedSteps?.value, 1);
    }));

  for (const arrives of [false, true])
    test(`the run waits for the link, and the change happens once if the command ${arrives ? 'arrived' : 'was lost'}`, () =>
      brokenOff({ arrives }, async ({ engine, runId, told, link, untilWaiting }) => {
        await untilWaiting();
        assert.match(JSON.stringify(engine.run(runId).get().state.outage), /Waiting for Redis: no server answers/);
        link.isUp = true;
        const { run, outage, measures } = await engine.settled(runId);
        assert.deepEqual([run.status, outage, told, Object.keys(measures)], ['done', null, ['change'], ['outage']]);
      }));

  test('a cancel interrupts the run instead of cleaning up inside the outage', () =>
    brokenOff({}, async ({ engine, runId, told, link, untilWaiting }) => {
      await untilWaiting();
      await engine.cancel(runId);
      assert.deepEqual([(await engine.settled(runId)).run.status, told], ['interrupted', []]);
      link.isUp = true;
      await takeWay(engine, runId, 'undo');
      assert.deepEqual([(await engine.settled(runId)).run.status, told], ['cancelled', ['cleaned']]);
    }));

  test('a command that a server refused is not repeated, although no server answers afterwards', () =>
    brokenOff(
      { error: appError('timeout', 'mongo.answered', {}, { details: { serverCode: 262 } }) },
      async ({ engine, runId, link }) => {
        await waitForRun(engine, runId, ({ run, outage }) => Boolean(outage) || run.endedMs !== null);
        link.isUp = true;
        assert.deepEqual([(await engine.settled(runId)).run.status, link.tries], ['failed', 1]);
      },
    ));

  test('a step that takes the primary away in every try is interrupted', () =>
    engineBench(async ({ open }) => {
      let [tries, backMs] = [0, 0];
      const act = tellingAct('change', [], {
        async act() {
          [tries, backMs] = [tries + 1, performance.now() + 3000];
          throw appError('conflict', 'redis.replica');
        },
      });
      const read = async () => {
        if (performance.now() > backMs) throw appError('denied', 'redis.noPassword');
        return redisReading(1, { 0: { presence: 'down' } });
      };
      const redis = { read, withheld: async () => [], forPlanning: () => redis };
      const contextOf = (...asked) => ({ ...benchContext(...asked), redis });
      const engine = await open(stepsRunbook([act]), { contextOf });
      const { run } = await engine.settled(await startRun(engine));
      assert.deepEqual([run.status, tries], ['interrupted', 3]);
      assert.match(run.error.message, /the step itself may be the cause/);
    }));

  test('a reset connection costs one more try', () =>
    brokenOff({ drops: false }, async ({ engine, runId, told }) => {
      assert.deepEqual([(await engine.settled(runId)).run.status, told], ['done', ['change']]);
    }));

  test('one silent server among answering ones fails the run', () =>
    brokenOff({ step: { act: () => Promise.reject(noResponseError('Redis')) } }, async ({ engine, runId, told }) => {
      assert.deepEqual([(await engine.settled(runId)).run.status, told], ['failed', ['cleaned']]);
    }));

  test('an act that the servers cannot confirm is neither repeated nor reported as failed', () =>
    brokenOff({ drops: false, step: { observe: async () => 'unknown' } }, async ({ engine, runId, link }) => {
      assert.deepEqual([(await engine.settled(runId)).run.status, link.tries], ['interrupted', 1]);
    }));

  test('a full store interrupts a change, which keeps its work', () =>
    brokenOff({ drops: false, error: appError('limited', 'backup.store-full') }, async ({ engine, runId, told }) => {
      assert.deepEqual([(await engine.settled(runId)).canResume, told], [true, []]);
    }));
});

test('an outage that outlasts the wait interrupts the run, and nothing is rolled back', (t) => {
  Object.assign(limits, { outageWaitMs: 100 });
  t.after(() => setSmallLimits([]));
  return brokenOff({}, async ({ engine, runId, told }) => {
    const { run, canResume } = await engine.settled(runId);
    assert.deepEqual([run.status, canResume, told], ['interrupted', true, []]);
    assert.match(run.error.message, /The run waited 100 ms for Redis/);
  });
});
