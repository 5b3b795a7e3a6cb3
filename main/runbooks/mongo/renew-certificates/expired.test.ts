import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runbookTargetAreas } from '../../engine/plan/target-areas.ts';
import { planExpiredCertRenewal } from './expired.ts';
import { renewMongoCertsRunbook } from './renew-certificates.ts';

test('an expired certificate is replaced without a lease and without a command: both would need a new connection', () => {
  const { data } = planExpiredCertRenewal([{ key: 'rs/0', label: 'db:27017' }]);
  assert.deepEqual(runbookTargetAreas(renewMongoCertsRunbook, data), []);
  assert.deepEqual(
    renewMongoCertsRunbook.steps(data).map(({ kind }) => kind),
    ['manual', 'verify', 'verify'],
  );
  assert.deepEqual(runbookTargetAreas(renewMongoCertsRunbook, []), ['mongo']);
});
