import { test } from 'node:test';
import assert from 'node:assert/strict';
import { flagShrunkenBackups } from '../../../../shared/backups/shrink.ts';
import type { BackupSet, BackupsState } from '../../../../shared/model/backup.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import { say } from '../../../../shared/text.ts';
import { ENGLISH_ENGINE_TEXTS } from '../../../../shared/texts/texts.ts';
import {
  allRead,
  backupSet,
  backupsView,
  backupsWith,
  mongoReading,
  redisReading,
  stateAfter,
  unfinishedSet,
} from '../../../../test/fixtures/fleet-rows.ts';
import { withFleetProblems } from '../../state.ts';

/** The ids of what is found; every sentence must be whole. */
function problemsOf(state: FleetState, backups: BackupsState): string[] {
  const { problems } = withFleetProblems(state, backupsView({ backups }));
  for (const { title, cause } of Object.values(problems))
    for (const part of [title, cause]) assert.doesNotMatch(say(ENGLISH_ENGINE_TEXTS, part), /[{}]|^problem\./);
  return Object.keys(problems);
}

test('backups: none, old, never verified, damaged, unfinished, store in trouble', () => {
  const at = stateAfter(allRead());
  const withSets = (backups: BackupsState): string[] =>
    problemsOf(stateAfter({ ...allRead(redisReading(), mongoReading(), backups) }, at), backups);
  assert.deepEqual(withSets(backupsWith([])), ['backup.none']);
  assert.deepEqual(withSets(backupsWith([backupSet({ finishedMs: at.clock.atMs - 27 * 3_600_000 })])), ['backup.old']);
  assert.deepEqual(withSets(backupsWith([backupSet({ verified: null })])), [`backup.unverified/${backupSet().id}`]);
  const proven = { atMs: at.clock.atMs, by: 'backup.restore · tester', tookMs: 1 };
  assert.deepEqual(withSets(backupsWith([backupSet({ verified: null, proven })])), []);
  const faults = [{ file: 'mongo/shop/orders.bson.gz', reason: 'another SHA-256' }];
  assert.deepEqual(withSets(backupsWith([backupSet({ verified: { atMs: 1, ok: false, by: 'x', faults } })])), [
    `backup.damaged/${backupSet().id}`,
  ]);
  const bad = backupSet({ verified: { atMs: 1, ok: false, by: 'x', faults } });
  const old = backupSet({ id: '2026-11-12T02-00-00Z-aaaa', finishedMs: at.clock.atMs - 27 * 3_600_000 });
  assert.deepEqual(withSets(backupsWith([bad, old])), ['backup.old', `backup.damaged/${bad.id}`]);
  const copies = [...bad.copies, ...backupSet({ store: 's3' }).copies];
  assert.deepEqual(withSets(backupsWith([{ ...bad, copies }, old])), [`backup.damaged/${bad.id}`]);
  assert.deepEqual(withSets(backupsWith([backupSet()], [unfinishedSet('x.partial')])), [
    'backup.unfinished/disk/x.partial',
  ]);
  assert.deepEqual(withSets(backupsWith([backupSet()], [], 'permission denied')), ['backup.store/disk']);
  assert.deepEqual(withSets(backupsWith([], [], 'permission denied')), ['backup.store/disk'], 'it may hold some');
});

test('a backup of one kind of server does not stand for the other', () => {
  const find = (sets: readonly BackupSet[], policy = 'volatile-lru', trouble: string | null = null): string[] => {
    const backups = backupsWith(sets, [], trouble);
    const state = stateAfter(allRead(redisReading(), mongoReading(), backups));
    const nodes = Object.values(state.redisNodes).map((node) => [node.id, { ...node, maxMemoryPolicy: policy }]);
    return problemsOf({ ...state, redisNodes: Object.fromEntries(nodes) }, backups);
  };
  const [ofMongo, ofRedis] = [backupSet({ id: 'm', redis: null }), backupSet({ id: 'r', mongo: null })];
  assert.deepEqual(find([ofMongo]), ['backup.left-out/redis']);
  assert.deepEqual(find([ofRedis]), ['backup.left-out/mongo']);
  assert.deepEqual(find([ofMongo, ofRedis]), []);
  assert.deepEqual(find([ofMongo], 'allkeys-lru'), [], 'a cache may go without');
  assert.deepEqual(find([ofMongo], 'noeviction', 'permission denied'), ['backup.store/disk'], 'it may hold one');
  const aged = (set: BackupSet, hours: number) => ({ ...set, finishedMs: set.finishedMs - hours * 3_600_000 });
  assert.deepEqual(find([ofMongo, aged(ofRedis, 48)]), ['backup.left-out/redis']);
  assert.deepEqual(find([aged(ofMongo, 48), aged(ofRedis, 48)]), ['backup.old'], 'it is said once');
  const damaged = { ...aged(ofRedis, 1), verified: { atMs: 1, ok: false, by: 'x', faults: [] } };
  assert.deepEqual(find([ofMongo, damaged]), ['backup.damaged/r']);
});

test('production without any place for backups is a problem, a test environment is not', () => {
  const find = (environment: 'production' | 'staging'): string[] => {
    const state = stateAfter(allRead());
    const known = backupsView({ backups: null, hasStore: false });
    return Object.keys(withFleetProblems({ ...state, profile: { ...state.profile, environment } }, known).problems);
  };
  assert.deepEqual(find('production'), ['backup.no-store']);
  assert.deepEqual(find('staging'), []);
});

test('a proof grows old, whichever set it is of', () => {
  const at = stateAfter(allRead());
  const daysAgo = (days: number): number => at.clock.atMs - days * 24 * 3_600_000;
  const proof = (days: number) => ({ atMs: daysAgo(days), by: 'backup.drill · tester', tookMs: 1 });
  const find = (proven: BackupSet['proven'], proofDays: number): string[] => {
    const older = backupSet({ id: '2026-11-12T02-00-00Z-aaaa', finishedMs: daysAgo(8), proven });
    const backups = backupsWith([backupSet({ finishedMs: at.clock.atMs }), older]);
    return Object.keys(withFleetProblems(at, backupsView({ backups, proofDays })).problems);
  };
  assert.deepEqual(find(null, 7), [], 'never proven is no old proof');
  assert.deepEqual(find(proof(8), 7), ['backup.proof-stale']);
  assert.deepEqual(find(proof(8), 14), []);
  assert.deepEqual(find(proof(1), 1), []);
});

test('a backup that is being written is not blamed for being unfinished', () => {
  const backups = backupsWith([backupSet()], [unfinishedSet('x.partial')]);
  assert.deepEqual(
    problemsOf(stateAfter({ ...allRead(redisReading(), mongoReading(), backups), backupRunning: true }), backups),
    [],
  );
});

test('a lab that may lack backups is not warned of having none', () => {
  const backups = backupsWith([]);
  const state = stateAfter(allRead(redisReading(), mongoReading(), backups));
  const isWarned = (mayLackBackups: boolean): boolean =>
    'backup.none' in withFleetProblems(state, backupsView({ backups, mayLackBackups })).problems;
  assert.deepEqual([isWarned(true), isWarned(false)], [false, true]);
});

test('a set that shrank is a problem, and one that is not consistent wherever the servers could give a better one', () => {
  const find = (sets: readonly BackupSet[], mode: 'replica-set' | 'standalone' = 'replica-set'): string[] => {
    const backups = backupsWith(flagShrunkenBackups(sets));
    const state = stateAfter(allRead(redisReading(), mongoReading(), backups));
    return problemsOf({ ...state, mongo: { ...state.mongo!, mode } }, backups).filter((id) => id.startsWith('backup.'));
  };
  const before = backupSet({ id: 'before', finishedMs: backupSet().finishedMs - 1 });
  assert.deepEqual(find([before, backupSet({ redis: { ...before.redis!, keys: 0 } })]), ['backup.shrunk/redis']);
  assert.deepEqual(find([backupSet({ inconsistent: ['several-times'] })]), ['backup.not-consistent']);
  assert.deepEqual(find([backupSet({ inconsistent: ['standalone'] })]), ['backup.not-consistent']);
  assert.deepEqual(find([backupSet({ inconsistent: ['standalone'] })], 'standalone'), []);
  assert.deepEqual(find([backupSet({ inconsistent: ['shard', 'scan'] })]), []);
});

test('a backup of another deployment in the same store does not count, one of the same servers does', () => {
  const at = stateAfter(allRead());
  const problemsWith = (ownership: string) =>
    problemsOf(at, backupsWith([backupSet({ profileId: 'other', ownership })]));
  assert.deepEqual(problemsWith('other'), ['backup.none']);
  assert.deepEqual(problemsWith('unclear').toSorted(), ['backup.none', 'backup.owner/owner']);
  assert.deepEqual(problemsWith('own'), []);
});
