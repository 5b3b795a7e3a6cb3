// What continuous backup finds out by itself before the day: that this machine could restore what it saves, and that the saved writes lead
// from one full backup to the next.

import type { ContinuousSide } from '../../../shared/model/continuous.ts';
import { planMongoProof, planRedisProof } from '../../backup/recovery/plan-proof.ts';
import { readCoverage } from '../../backup/read-coverage.ts';
import { readRedisCoverage } from '../../backup/redis/stream/read-stream.ts';
import type { Session } from '../../fleet/session.ts';
import { prepareReplay } from '../../runbooks/backup/restore/redis-state.ts';
import type { Engine } from '../feature.ts';
import type { Bases } from './bases.ts';
import { runUnattended } from './run-unattended.ts';

/** By then the slices have passed the backup, and whatever made it necessary is over. */
const PROOF_AFTER_MS = 10 * 60_000;
const UNPROVEN_AGAIN_MS = 24 * 3_600_000;

interface Assuring {
  readonly engine: Engine;
  readonly session: Session;
  readonly signal: AbortSignal;
}

/** Throws what a restore to the last saved time would lack: the key of its backup, and for Redis a server and room for the replay. */
export async function requireRestorable({ engine, session, signal }: Assuring, side: ContinuousSide): Promise<void> {
  const { backups, profile } = session;
  if (side === 'mongo') {
    const base = (await readCoverage(backups, profile.id)).spans.at(-1)?.sets.at(-1);
    if (base) await backups.open(base.id, { signal });
    return;
  }
  const span = (await readRedisCoverage(backups, profile.id)).spans.at(-1);
  if (span) await prepareReplay(await engine.contextOf(profile.id, signal), { atMs: span.toMs });
}

/** Runs `backup.prove-replay` on the newest full backup, once. The board tells its verdict. */
export async function proveNewest(
  { engine, session, signal }: Assuring,
  side: ContinuousSide,
  bases: Bases,
): Promise<void> {
  const { backups, profile } = session;
  const nowMs = engine.clock.now();
  const own = (await backups.list()).filter((each) => each.profileId === profile.id && each[side] !== null);
  const [set, before] = own.filter(({ finishedMs }) => nowMs - finishedMs > PROOF_AFTER_MS);
  const known = set?.replayed?.[side];
  if (set === undefined || (known && (known.outcome !== 'unproven' || nowMs - known.atMs < UNPROVEN_AGAIN_MS))) return;
  if ((await (side === 'mongo' ? planMongoProof : planRedisProof)(backups, profile.id, set.id)) === null) return;
  try {
    await runUnattended(engine, {
      profile,
      runbookId: 'backup.prove-replay',
      parameters: { set: set.id, what: side },
      signal,
    });
  } catch (error) {
    backups.expire();
    const verdict = (await backups.learntOf(set.id)).replayed?.[side];
    if (verdict === undefined || verdict.atMs < nowMs) throw error;
    // Either of the two backups may be the wrong one. If the proof before failed too, a third would only repeat it.
    if (verdict.outcome === 'failed' && before?.replayed?.[side]?.outcome !== 'failed') await bases.take(side, 'low');
  }
}
