import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupSet, backupsWith } from '../../test/fixtures/fleet-rows.ts';
import type { BackupSet, BackupsState } from '../model/backup.ts';
import { evaluateOnboardingSteps } from './first-steps.ts';

const { profileId } = backupSet();
const proven = { atMs: 1, by: 'drill', tookMs: 1 };
const withSet = (changes: Partial<BackupSet>): BackupsState =>
  backupsWith([{ ...backupSet(), proven: null, drill: null, ...changes }]);

/** Of store, backup and drill. */
function statesWith(backups: BackupsState | undefined): string {
  const steps = evaluateOnboardingSteps({ profileId, hasStore: true, backups, fleet: undefined, schedules: undefined });
  return steps
    .slice(1, 4)
    .map(({ state }) => state)
    .join(' ');
}

test('a step is done by what was read, and unknown before', () => {
  assert.equal(statesWith(undefined), 'unknown unknown unknown');
  assert.equal(statesWith(backupsWith([])), 'done open open');
  assert.equal(statesWith(withSet({})), 'done done open');
  assert.equal(statesWith(withSet({ proven })), 'done done done');
});

test('the backup of another connection does not count, nor one that was found damaged after its proof', () => {
  assert.equal(statesWith(withSet({ proven, profileId: 'another' })), 'done open open');
  const verified = { atMs: 2, ok: false, by: 'verify', faults: [] };
  assert.equal(statesWith(withSet({ proven, verified })), 'done failed open');
});

test('a store that cannot be read says nothing of its backups', () => {
  const store = { ...Object.values(backupsWith([]).stores)[0]!, trouble: { en: 'gone', ar: 'gone' } };
  assert.equal(statesWith({ sets: {}, stores: { [store.id]: store } }), 'failed unknown unknown');
});
