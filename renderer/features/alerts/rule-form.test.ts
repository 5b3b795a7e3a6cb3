import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT_PRESETS } from '../../../shared/model/alerting/alert.ts';
import { draftToAlertCondition, alertConditionToDraft } from './rule-form.ts';

test('a limit is typed in the unit people use, and means the same afterwards', () => {
  for (const preset of ALERT_PRESETS) assert.deepEqual(draftToAlertCondition(alertConditionToDraft(preset)), preset);
  assert.equal(alertConditionToDraft({ figure: 'mongo.diskShare', side: 'above', limit: 0.07, minutes: 1 }).limit, '7');
  const draft = alertConditionToDraft(ALERT_PRESETS[0]!);
  for (const wrong of [{ limit: '' }, { limit: 'much' }, { minutes: '1.5' }, { minutes: '-1' }, { minutes: '' }])
    assert.equal(draftToAlertCondition({ ...draft, ...wrong }), null);
});
