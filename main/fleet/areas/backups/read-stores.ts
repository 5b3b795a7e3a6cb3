// Checks the stores of a connection without its servers, so that it works when they are down or their passwords are unknown.

import { AppError } from '../../../../shared/errors.ts';
import type { BackupsState, StoreFreshness } from '../../../../shared/model/backup.ts';
import type { BackupSummary, FleetState } from '../../../../shared/model/fleet.ts';
import type { Wording } from '../../../../shared/text.ts';
import { readNewestBackupHeartbeat } from '../../../backup/status.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { STORE_CHECK_KINDS } from './store-kinds.ts';
import type { SessionOptions } from '../../session.ts';
import { initialFleetState } from '../../state.ts';
import { backupSummaryOf, continuousSummaryOf } from './backups.ts';
import { rpoProblems } from './rpo-problems.ts';
import type { ProblemRuleContext } from '../finding.ts';
import { backupSetProblems } from './set-problems.ts';

type StoreCheckOptions = Pick<
  SessionOptions,
  'profile' | 'backups' | 'scheduledBackups' | 'isBackupRunning' | 'proofDays' | 'clock'
>;

/** The board of a connection whose servers were not asked. It has only problems of {@link STORE_CHECK_KINDS}. */
export async function readStoreBoard(options: StoreCheckOptions, lacksPasswords: boolean): Promise<FleetState> {
  const { profile, backups } = options;
  const [scheduled, nowMs] = [options.scheduledBackups?.() ?? [], options.clock.now()];
  const empty = initialFleetState(profile, true, 0);
  const troubles = new Map<string, Wording>();
  const read = async (): Promise<readonly [BackupsState, BackupSummary]> => {
    const all = await backups.read();
    const stores = { ...all.stores };
    for (const [id, trouble] of troubles) stores[id] = { ...stores[id]!, trouble, failure: 'unreadable' };
    const found = { stores, sets: all.sets };
    return [found, { ...backupSummaryOf(found, profile.id, scheduled, nowMs), running: options.isBackupRunning() }];
  };
  // One small request finds a store that hangs, so that the reading does not wait for it.
  await Promise.allSettled(profile.stores.map(({ id }) => backups.probe(id, (store) => store.objects.stat('probe'))));
  let [stored, summary] = await read();
  const inspected = new Set<string>();
  async function isChangedBy(store: StoreFreshness): Promise<boolean> {
    const copy = `${store.id}/${store.set}`;
    if (inspected.has(copy)) return false;
    inspected.add(copy);
    return markIfIncomplete(options, store).catch((error: unknown) => {
      if (!(error instanceof AppError)) throw error;
      troubles.set(store.id, errorWording(error));
      return true;
    });
  }
  // The backup before a damaged one may be recent enough, and is inspected in its turn.
  while ((await Promise.all((summary.stores ?? []).map(isChangedBy))).includes(true)) [stored, summary] = await read();

  // Without the status file, the summary says nothing of continuous backup.
  const failures = Object.values(stored.stores).map(({ failure }) => failure);
  const reading = failures.includes(undefined)
    ? readNewestBackupHeartbeat(backups, profile.id, options.clock)
    : undefined;
  const newest = await reading?.catch(() => undefined);
  const heartbeat = newest === null && failures[0] ? undefined : newest;
  if (heartbeat !== undefined) summary = { ...summary, continuous: continuousSummaryOf(heartbeat, nowMs) };

  const state = { ...empty, clock: { ...empty.clock, atMs: nowMs }, backups: summary };
  const view: ProblemRuleContext = {
    heartbeat: heartbeat ?? null,
    state,
    nowMs,
    backups: stored,
    oplog: null,
    hasStore: profile.stores.length > 0,
    proofDays: options.proofDays(),
    lacksPasswords,
    mayLackBackups: summary.stores?.some((store) => store.state === 'waiting') ?? false,
    wasProblem: () => false,
  };
  // A single reading cannot tell a short delay from a takeover or an election.
  const stalled = rpoProblems(view).filter(({ health }) => health === 'critical');
  const found = [...backupSetProblems(view), ...stalled].filter(({ kind }) => STORE_CHECK_KINDS.has(kind));
  return {
    ...state,
    problems: Object.fromEntries(found.map((problem) => [problem.id, { ...problem, sinceMs: nowMs }])),
  };
}

/** A listing reads only manifests. A file that has gone since the verification is recorded with the backup, where every board sees it. */
async function markIfIncomplete(
  { backups, clock }: StoreCheckOptions,
  { id, state, set }: StoreFreshness,
): Promise<boolean> {
  if (state !== 'fresh' || set === null) return false;
  const store = await backups.find(id);
  const reason = await store.incompleteness(set);
  if (reason === null) return false;
  const faults = [{ file: set, reason: reason.en, said: reason }];
  await store.recordVerification(set, { verified: { atMs: clock.now(), ok: false, by: 'marsad', faults } });
  return true;
}
