import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT_PRESETS } from '../../../shared/model/alerting/alert.ts';
import { conditionOf, draftOf } from './rule-form.ts';

test('a limit is typed in the unit people use, and means the same afterwards', () => {
  for (const preset of ALERT_PRESETS) assert.deepEqual(conditionOf(draftOf(preset)), preset);
  assert.equal(draftOf({ figure: 'mongo.diskShare', side: 'above', limit: 0.07, minutes: 1 }).limit, '7');
  const draft = draftOf(ALERT_PRESETS[0]!);
  for (const wrong of [{ limit: '' }, { limit: 'much' }, { minutes: '1.5' }, { minutes: '-1' }, { minutes: '' }])
    assert.equal(conditionOf({ ...draft, ...wrong }), null);
});
