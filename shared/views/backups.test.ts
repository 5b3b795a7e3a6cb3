import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupSet, backupsWith } from '../../test/fixtures/fleet-rows.ts';
import { cells, factWords, words } from '../../test/fixtures/view-words.ts';
import { backupsOfDeployment } from '../backups/stores/own-sets.ts';
import type { BackupSet } from '../model/backup.ts';
import {
  backupFacts,
  backupsView,
  BACKUP_COLUMNS_WITH_ID,
  describeRestorability,
  backupTableRows,
  backupTrustLevel,
} from './backups.ts';

const DAY_MS = 86_400_000;
const FINISHED_MS = backupSet().finishedMs;
const ok = { atMs: 5, ok: true, by: 'x', faults: [] };

test('damage found later outweighs an earlier proof', () => {
  const proven = { atMs: 1, by: 'x', tookMs: 1 };
  const drill = { ok: false, endedMs: 3 } as never;
  const none = { verified: null, proven: null, drill: null };
  assert.equal(backupTrustLevel(none), 'unverified');
  assert.equal(backupTrustLevel({ ...none, verified: ok }), 'verified');
  assert.equal(backupTrustLevel({ ...none, verified: ok, proven }), 'proven');
  assert.equal(backupTrustLevel({ ...none, verified: { ...ok, ok: false }, proven }), 'damaged');
  assert.equal(backupTrustLevel({ ...none, verified: ok, proven, drill }), 'damaged');
  assert.equal(backupTrustLevel({ ...none, verified: ok, proven: { ...proven, atMs: 4 }, drill }), 'proven');
});

const redis = { version: '7.0', shards: 3, keys: 2_048, slotsCovered: 16_384 };

function promise(sets: readonly BackupSet[], nowMs = FINISHED_MS + 2 * DAY_MS) {
  const { health, words: said } = describeRestorability(backupsWith(sets), nowMs, 7, sets);
  return [health, ...said.map((sentence) => words(sentence).replaceAll(/\d{4}-\S+ [\d:]+/g, '<time>'))];
}

test('a backup of other servers in the same store is listed, and not promised', () => {
  const proven = { atMs: FINISHED_MS, by: 'x', tookMs: 1 };
  const of = (id: string, ownership: BackupSet['ownership'], days: number) =>
    backupSet({ id, ownership, proven, finishedMs: FINISHED_MS + days * DAY_MS });
  const promised = (...sets: BackupSet[]) => {
    const state = backupsWith(sets);
    const own = backupsOfDeployment(state);
    const view = backupsView(state, FINISHED_MS, 7, own);
    assert.equal(view.sets.length, sets.length);
    return view.promise?.set;
  };
  const staging = of('staging', 'other', 3);
  assert.equal(promised(staging), undefined);
  assert.equal(promised(staging, of('rebuilt', 'presumed', 1)), 'rebuilt');
  assert.equal(promised(staging, of('own', 'own', 1), of('later', 'unclear', 2)), 'own');
});

test('the newest set is promised as far as it was proven', () => {
  const proven = backupSet({ mongo: null, redis, proven: { atMs: FINISHED_MS, by: 'x', tookMs: 90_000 } });
  const newer = backupSet({ id: 'newer', redis: null, finishedMs: FINISHED_MS + DAY_MS });
  assert.deepEqual(promise([]), ['unknown', 'There is nothing to restore: no backup was taken yet.']);
  assert.match(words(describeRestorability(backupsWith([], [], 'denied'), 0, 7, []).words[0]), /cannot be read/);
  assert.deepEqual(promise([proven]), [
    'healthy',
    'You can restore it. The last restore test was 2 d ago, took 1 min 30 s and covered data up to <time>.',
  ]);
  assert.match(promise([proven], FINISHED_MS + 9 * DAY_MS).join(' '), /^attention .* too old\. Test again\.$/);
  assert.deepEqual(promise([proven, { ...newer, mongo: null, redis }], FINISHED_MS + 30 * DAY_MS), [
    'unknown',
    'The newest full backup has data up to <time>, and its restore is not tested yet. The last backup with a tested restore was taken on <time>.',
  ]);
});

test('where each database has a backup of its own, both are judged, and only one that is left behind is a fault', () => {
  const proof = { atMs: FINISHED_MS + DAY_MS, by: 'x', tookMs: 1000 };
  const ofRedis = backupSet({ id: 'redis', mongo: null, redis });
  const ofMongo = backupSet({ id: 'mongo', redis: null, finishedMs: FINISHED_MS + 60_000 });
  const proven = (set: BackupSet): BackupSet => ({ ...set, proven: proof });
  assert.deepEqual(promise([ofRedis, ofMongo]), [
    'unknown',
    'The newest full backups have MongoDB up to <time> and Redis up to <time>. Their restore is not tested yet.',
  ]);
  assert.equal(promise([proven(ofRedis), proven(ofMongo)])[0], 'healthy');
  assert.equal(promise([ofRedis, proven(ofMongo)])[0], 'unknown');
  const damaged = { ...ofRedis, verified: { ...ofRedis.verified!, ok: false } };
  assert.match(
    promise([damaged, proven(ofMongo)]).join(' '),
    /^critical MongoDB: You can .* Redis: .* failed its test/,
  );
  assert.match(
    promise([ofRedis, { ...ofMongo, finishedMs: FINISHED_MS + 2 * DAY_MS }]).join(' '),
    /^attention .* has no Redis data/,
  );
});

test('a row says what is inside, and that its time is over', () => {
  const set = backupSet({ mongo: null, redis, copies: [{ store: 'disk', verified: null, proven: null, drill: null }] });
  const fates = [{ store: 'disk', rule: {}, fates: [{ set, keptBy: [], elsewhere: [] }] }];
  const rows = backupTableRows([set], fates, FINISHED_MS + 3_600_000);
  assert.deepEqual(cells(BACKUP_COLUMNS_WITH_ID, rows, 'stores', 'ageMs', 'sizeBytes', 'mongo', 'redis', 'trust'), [
    ['disk', '1 h ago · expired', '41 MB', '–', '2,048 keys', 'verified'],
  ]);
});

test('without a set there are reasons, not zeros', () => {
  const { last, lastProven, size } = backupFacts(backupsWith([]), FINISHED_MS);
  assert.deepEqual([last.value, lastProven.value, size.value], [null, null, null]);
  assert.equal(words(last.missing), 'There is no backup yet.');
  assert.equal(words(backupFacts(backupsWith([], [], 'gone'), FINISHED_MS).last.missing), 'A store cannot be read.');
  const facts = factWords(Object.values(backupFacts(backupsWith([backupSet()]), FINISHED_MS + 60_000)));
  assert.deepEqual([facts['since the last backup'], facts['verified'], facts['tested']], ['1 min', '1 / 1', '0 / 1']);
});

test('a backup whose owner is in doubt is neither promised nor counted', () => {
  const doubted = backupSet({ ownership: 'presumed', proven: { atMs: FINISHED_MS, by: 'x', tookMs: 1 } });
  assert.match(promise([doubted]).join(' '), /^unknown No backup is known to be this deployment’s/);
  const { last, verified } = backupFacts(backupsWith([doubted]), FINISHED_MS);
  assert.deepEqual([last.value, words(verified.value)], [null, '0 / 0']);
  assert.match(words(last.missing), /owner .* is not known/);
});
