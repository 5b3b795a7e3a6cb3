// The audit log as it is watched: checked whole once at the start, its newest entry as it comes. What other consoles of this
// machine write is seen while somebody watches. Damage is told once to the log of the program, and stays on the screen.

import type { Clock } from '../../../shared/clock.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import {
  AUDIT_TABLES,
  type AuditEntry,
  type AuditState,
  type AuditVerificationResult,
} from '../../../shared/model/audit.ts';
import { createLiveState, activateWhileSubscribed, type Live } from '../live.ts';
import type { AuditLog } from './audit-log.ts';
import { auditFault } from './chain.ts';

export interface AuditWatch {
  readonly state: Live<AuditState>;
  /** The check at the start. Never rejects: where it could not be made, that is the fault. */
  readonly started: Promise<AuditVerificationResult>;
  /** Checks again, for all who watch. */
  verify(): Promise<AuditVerificationResult>;
}

const LOOK_EVERY_MS = 2_000;
const CHECK_EVERY_MS = 60_000;

export function watchAudit(
  log: AuditLog,
  clock: Clock,
  lifetime: Lifetime,
  report: (error: unknown) => void,
): AuditWatch {
  const state = createLiveState<AuditState>(
    {
      log: {
        status: 'checking',
        entries: 0,
        fault: null,
        head: null,
        anchoredMs: null,
        sealedNumber: null,
        checkedMs: null,
      },
      entries: {},
    },
    AUDIT_TABLES,
  );

  async function verify(): Promise<AuditVerificationResult> {
    const verdict = await log.verify();
    show(verdict);
    return verdict;
  }

  function show({ ok, entries, fault, head, anchoredMs, sealedNumber, checkedMs }: AuditVerificationResult): void {
    const status = ok ? 'whole' : 'damaged';
    state.update((before) => ({
      ...before,
      log: { status, entries, fault, head, anchoredMs, sealedNumber, checkedMs },
    }));
  }

  const started = log
    .verifyAtStart()
    .catch((error: unknown) => {
      report(error);
      return unreadable(clock.now());
    })
    .then((verdict) => {
      show(verdict);
      return verdict;
    });
  lifetime.add(
    log.onAppend((entry) =>
      state.update((before) => ({
        log: { ...before.log, ...afterAppend(before.log, entry, clock.now()) },
        entries: tableOf(entry),
      })),
    ),
  );
  lifetime.add(() => log.idle());

  return {
    started,
    verify,
    state: activateWhileSubscribed(state, () => {
      const over = new AbortController();
      void follow(over.signal).catch((error: unknown) => {
        if (!over.signal.aborted) report(error);
      });
      return () => over.abort();
    }),
  };

  async function follow(signal: AbortSignal): Promise<void> {
    for (let checkedMs = clock.now(); !signal.aborted;) {
      const { log: known, entries: before } = state.get().state;
      const newest = log.newest();
      state.update((shown) => ({ ...shown, entries: tableOf(newest) }));
      const isNews = newest?.hash !== Object.values(before)[0]?.hash;
      const isDue = clock.now() - checkedMs > CHECK_EVERY_MS;
      if (!signal.aborted && known.status !== 'checking' && (isNews || isDue)) {
        await verify();
        checkedMs = clock.now();
      }
      await clock.sleep(LOOK_EVERY_MS, signal);
    }
  }
}

/** An entry of our own follows what was checked: nothing has to be read again for it. */
function afterAppend(
  log: AuditState['log'],
  { number, hash, prevHash }: AuditEntry,
  nowMs: number,
): Partial<AuditState['log']> {
  if (log.status !== 'whole') return {};
  const chain = log.head?.chain ?? prevHash;
  return { entries: number, head: { chain, number, hash }, anchoredMs: nowMs };
}

function tableOf(entry: AuditEntry | null): AuditState['entries'] {
  return entry === null ? {} : { [entry.number]: entry };
}

function unreadable(nowMs: number): AuditVerificationResult {
  return {
    ok: false,
    entries: 0,
    fault: auditFault('unreadable', 1, 'audit.fault.log'),
    head: null,
    anchoredMs: null,
    sealedNumber: null,
    checkedMs: nowMs,
    tookMs: 0,
  };
}
