import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Schedule } from '../../../../shared/model/schedule.ts';
import { manualClock } from '../../../../test/fixtures/manual-clock.ts';
import { createScheduleDeferral } from './leave-to-others.ts';

test('without passwords a due time is left to others, but not for ever', async () => {
  const clock = manualClock();
  let hasPasswords = false;
  const leaves = createScheduleDeferral(clock, () => hasPasswords);
  const schedule = { id: 'nightly', profileId: 'shop', missed: 'catch-up' } as Schedule;
  const due = () => Promise.resolve(true);
  assert.equal(await leaves(schedule, () => Promise.resolve(false)), false);
  assert.equal(await leaves(schedule, due), true);
  await clock.advance(9 * 60_000);
  assert.equal(await leaves(schedule, due), true);
  await clock.advance(60_000);
  assert.equal(await leaves(schedule, due), false, 'somebody has to say that it cannot run');
  hasPasswords = true;
  assert.equal(await leaves(schedule, due), false);
});
