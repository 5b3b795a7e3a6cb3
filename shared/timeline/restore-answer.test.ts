import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupSet, backupsWith } from '../../test/fixtures/fleet-rows.ts';
import { words } from '../../test/fixtures/view-words.ts';
import type { BackupsState } from '../model/backup.ts';
import type { ContinuousBackupDbStatus } from '../model/continuous.ts';
import { restoreAnswer } from './restore-answer.ts';

const TAKEN_MS = backupSet().checkpoint!.fromMs;
const HOUR = 3600;
/** In seconds after the backup. It is now an hour later. */
type Spans = readonly (readonly [number, number])[];
const LIVE: Spans = [[0, HOUR - 5]];

function answer(mongo: Spans, redis: Spans, enabled: boolean, state: BackupsState = backupsWith([backupSet()])) {
  const databases = ['mongo', 'redis'] as const;
  const lanes = databases.map((database, index) => ({
    database,
    gaps: [],
    spans: [mongo, redis][index]!.map(([from, to]) => ({ fromMs: TAKEN_MS + 1000 * from, toMs: TAKEN_MS + 1000 * to })),
  }));
  const sides = databases.map((side) => ({ side, error: null }) as ContinuousBackupDbStatus);
  const continuous = { enabled, sides, leftOut: [], fallbackStore: null };
  const saved = { lanes, continuous, nowMs: TAKEN_MS + 1000 * HOUR };
  const { lines, notes } = restoreAnswer({ databases, state, saved });
  return [
    ...lines.map((line) => [line.health, line.database, words(line.words)].filter(Boolean).join(' ')),
    ...notes.map(words),
  ]
    .join('\n')
    .replaceAll(/\d{4}-\S+ [\d:]+( UTC)?/g, 'T')
    .replaceAll(/[^\S\n]/g, ' ');
}

test('any second up to now is promised only while both databases are saved', () => {
  assert.equal(answer(LIVE, LIVE, true), 'healthy You can restore to any second since T, and would lose 5 s.');
  assert.match(answer(LIVE, LIVE, false), /^healthy .* from T to T, and would lose the 5 s since\.$/);
  assert.match(
    answer([[0, 0]], [], false),
    /^healthy You can restore the full backup of T, and would lose the (1 h|60 min)/,
  );
  assert.match(
    answer(LIVE, [[0, HOUR - 120]], true),
    /^healthy MongoDB .* since T.*\nattention Redis .* from T to T.* 2 min/,
  );
  assert.match(answer([[0, 60]], [[0, 60]], true), /^critical .* from T to T, and would lose the 59 min/);
});

test('a gap ends the promise, and a newer full backup replaces writes that ended before it', () => {
  const gapped: Spans = [
    [0, 60],
    [600, HOUR - 5],
  ];
  assert.match(answer(LIVE, gapped, true), /since T, and would lose 5 s\.\nSome earlier times/);
  assert.match(answer([[-900, -600]], [[-900, -600]], false), /the full backup of T.*\nSome earlier times/);
});

test('nothing is promised of a missing, damaged or failed backup, and an unreadable store is unknown', () => {
  const of = (changes: Parameters<typeof backupSet>[0]) => backupsWith([backupSet(changes)]);
  assert.match(answer([], [], false, backupsWith([])), /^attention There is nothing to restore/);
  assert.match(
    answer([], [], false, of({ redis: null })),
    /MongoDB You can.*\ncritical Redis There is no usable backup/,
  );
  assert.match(
    answer([], [], false, of({ verified: { atMs: 1, ok: false, by: '', faults: [] } })),
    /^critical There is no/,
  );
  assert.match(
    answer(LIVE, LIVE, true, of({ drill: { ok: false, endedMs: 1 } as never })),
    /^critical A restore test has failed/,
  );
  assert.match(answer([], [], false, of({ ownership: 'presumed' })), /owner is not known/);
  assert.match(answer([], [], true, backupsWith([], [], 'denied')), /^unknown A store cannot be read/);
  const lost = restoreAnswer({ databases: ['redis'], state: of({}), saved: null });
  assert.equal(lost.lines[0]!.health, 'unknown');
});
