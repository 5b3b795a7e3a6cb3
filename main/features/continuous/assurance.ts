// Continuous backup proves by itself that the saved writes lead from one full backup to the next.

import type { ContinuousBackupDatabase } from '../../../shared/model/continuous.ts';
import { planMongoReplayCheck, planRedisReplayCheck } from '../../backup/drill.ts';
import type { Session } from '../../fleet/session.ts';
import type { BaseBackups } from './bases.ts';
import { runUnattended } from './run-unattended.ts';
import { toMongoBaseBackup } from '../../../shared/backups/coverage.ts';
import { errorPart } from '../../kit/app-error.ts';
import type { ContinuousServices } from './services.ts';

/** By then the slices have passed the backup, and whatever made it necessary is over. */
const PROOF_AFTER_MS = 10 * 60_000;
const UNPROVEN_AGAIN_MS = 24 * 3_600_000;

interface Assuring {
  readonly engine: ContinuousServices;
  readonly session: Session;
  readonly signal: AbortSignal;
}

/** Runs `backup.prove-replay` on the newest full backup, once. The board tells its verdict. */
export async function verifyReplayToNewestBackup(
  { engine, session, signal }: Assuring,
  database: ContinuousBackupDatabase,
  bases: BaseBackups,
): Promise<void> {
  const { backups, profile } = session;
  const nowMs = engine.clock.now();
  const own = (await backups.list()).filter((each) => each.profileId === profile.id && each[database] !== null);
  const settled = own.filter(({ finishedMs }) => nowMs - finishedMs > PROOF_AFTER_MS);
  const [set, before] = settled.filter((each) => (database === 'mongo' ? toMongoBaseBackup(each) : each.positions));
  const [newest] = settled;
  if (newest && set && newest !== set && newest.replayed?.[database] === undefined) {
    const reason = errorPart('backup.no-exact-position', { set: newest.id });
    const period = { from: set.id, fromMs: set.startedMs, toMs: newest.startedMs };
    const verdict = { outcome: 'unproven', reason, ...period, atMs: nowMs, runId: '' };
    await backups.recordVerification(newest.id, ({ replayed }) => ({ replayed: { ...replayed, [database]: verdict } }));
  }
  const known = set?.replayed?.[database];
  if (set === undefined || (known && (known.outcome !== 'unproven' || nowMs - known.atMs < UNPROVEN_AGAIN_MS))) return;
  if (
    (await (database === 'mongo' ? planMongoReplayCheck : planRedisReplayCheck)(backups, profile.id, set.id)) === null
  )
    return;
  try {
    await runUnattended(engine, {
      profile,
      runbookId: 'backup.prove-replay',
      parameters: { set: set.id, what: database, priority: 'low' },
      signal,
    });
  } catch (error) {
    backups.expire();
    const verdict = (await backups.verificationOf(set.id)).replayed?.[database];
    if (verdict === undefined || verdict.atMs < nowMs) throw error;
    // Either of the two backups may be the wrong one. If the proof before failed too, a third would only repeat it.
    if (verdict.outcome === 'failed' && before?.replayed?.[database]?.outcome !== 'failed')
      await bases.take(database, 'low');
  }
}
