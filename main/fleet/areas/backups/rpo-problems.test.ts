import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupHeartbeat } from '../../../backup/continuous/heartbeat.ts';
import type { ProblemRuleContext } from '../finding.ts';
import { replayCheckProblems, rpoProblems, redisPitrGapProblems } from './rpo-problems.ts';

const NOW_MS = 1_800_000_000_000;
const problem = { en: 'The disk is full.', ar: 'القرص ممتلئ.' };

function told(behindMs: number | null, side: object = {}, more: Partial<BackupHeartbeat> = {}): string[] {
  const mongo = { phase: 'saving', savedUpToMs: behindMs && NOW_MS - behindMs, problem: null, ...side } as const;
  const holder = { token: 't', host: 'h', pid: 1, started: '' };
  const heartbeat: BackupHeartbeat = {
    on: true,
    sinceMs: NOW_MS - 3_600_000,
    atMs: NOW_MS,
    holder,
    beat: 1,
    sides: { mongo },
    ...more,
  };
  return rpoProblems({ heartbeat, nowMs: NOW_MS } as ProblemRuleContext).map(
    ({ health, cause }) => `${health} ${cause.key.replace('problem.backup.', '')}`,
  );
}

test('an RPO that grows is a problem with its cause, unless continuous backup was turned off', () => {
  assert.deepEqual(told(9000), []);
  assert.deepEqual(told(9000, { problem }), ['attention housekeeping.cause']);
  assert.deepEqual(told(9000, { unrestorable: problem }), ['attention unrestorable.cause']);
  assert.deepEqual(told(40_000), ['attention rpo.cause.slow']);
  assert.deepEqual(told(40_000, { phase: 'retrying', problem }), ['attention rpo.cause.error']);
  assert.deepEqual(told(600_000, {}, { atMs: NOW_MS - 600_000 }), ['critical rpo.cause.nobody']);
  assert.deepEqual(told(600_000, {}, { on: false }), []);
});

test('the first full backup may take its time, but only while somebody takes it', () => {
  assert.deepEqual(told(null, { phase: 'base' }), []);
  assert.deepEqual(told(null, { phase: 'base' }, { holder: null }), ['critical rpo.cause.nobody']);
  assert.deepEqual(told(40_000, { phase: 'base' }), ['attention rpo.cause.base']);
});

test('a gap in the stream of Redis is a problem for a day, or briefly if it has lost no write', () => {
  const causes = (agoMs: number, more: object = {}): string[] => {
    const gap = { fromMs: NOW_MS - agoMs - 9000, toMs: NOW_MS - agoMs, reason: 'outrun', ...more };
    const view = { heartbeat: { on: true, sides: { redis: { gap } } }, nowMs: NOW_MS } as ProblemRuleContext;
    return redisPitrGapProblems(view).map(({ cause }) => cause.key);
  };
  assert.deepEqual(causes(23 * 3_600_000), ['problem.backup.stream-gap.cause.outrun']);
  assert.deepEqual(causes(25 * 3_600_000), []);
  assert.deepEqual(causes(600_000, { reason: 'late' }), ['problem.backup.stream-gap.cause.late']);
  assert.deepEqual(causes(600_000, { reason: 'late', hasFailover: true }), [
    'problem.backup.stream-gap.cause.failover',
  ]);
  assert.deepEqual(causes(1_200_000, { reason: 'late' }), []);
});

test('a proof that failed is critical for a day, or for as long as it is the newest', () => {
  const found = (...verdicts: readonly (readonly [outcome: string, hoursAgo: number])[]): string[] => {
    const sets = verdicts.map(([outcome, hoursAgo]) => {
      const atMs = NOW_MS - hoursAgo * 3_600_000;
      return { id: `${hoursAgo}`, profileId: 'shop', finishedMs: atMs, replayed: { redis: { outcome, atMs } } };
    });
    const view = {
      backups: { sets },
      state: { profile: { id: 'shop' } },
      nowMs: NOW_MS,
    } as unknown as ProblemRuleContext;
    return replayCheckProblems(view).map(({ health }) => health);
  };
  assert.deepEqual(found(['proven', 1], ['failed', 23]), ['critical']);
  assert.deepEqual(found(['proven', 1], ['failed', 25]), []);
  assert.deepEqual(found(['failed', 25]), ['critical']);
  assert.deepEqual(found(['unproven', 1], ['proven', 25]), ['attention']);
});

test('a fork of Redis takes the place of its gap, and offers the branch that was left', () => {
  const gap = { fromMs: NOW_MS - 9000, toMs: NOW_MS, reason: 'restarted' };
  const forks = [{ name: 'a1b2c3', parent: 'main', atMs: NOW_MS, sharedMs: 1, lostMs: gap.fromMs }];
  const view = {
    heartbeat: { on: true, sides: { redis: { gap, forks } } },
    nowMs: NOW_MS,
  } as unknown as ProblemRuleContext;
  assert.deepEqual(
    redisPitrGapProblems(view).map(({ cause, runbook }) => [cause.key, runbook?.parameters]),
    [['problem.backup.stream-fork.cause.back', { what: 'redis', until: '2027-01-15T07:59:51.000Z', branch: 'main' }]],
  );
});
