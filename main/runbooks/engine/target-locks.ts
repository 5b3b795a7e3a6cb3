// Keeps two runs from changing the same servers. A run first takes locks on this machine, which answer at once, and then leases
// in the servers themselves (main/runbooks/lease), which consoles on other machines see too. It gets all of them or none.

import { mkdir, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import lockfile from 'proper-lockfile';
import { AppError } from '../../../shared/errors.ts';
import { discardAs, discard } from '../../../shared/errors/discard.ts';
import { retry } from '../../../shared/errors/retry.ts';
import type { LeaseHolder, LeaseName, LeasedRun, OpenLeasedRun } from '../lease/lease.ts';
import { readRegularFile } from '../../kit/files/plain-file.ts';
import { mayProcessBeAlive, ownProcessIdentity, type ProcessIdentity } from '../../kit/process/process-identity.ts';
import type { Runbook, RunbookContext } from './runbook.ts';
import type { RunbookEngineOptions, StartRunRequest } from './engine-options.ts';
import { appError } from '../../kit/app-error.ts';
import { escapeFileName } from '../../kit/platform/file-names.ts';
import { runbookTargetAreas } from './plan/target-areas.ts';
import { loadRun } from './records/load-run.ts';
import { isRunFinished } from '../../../shared/model/run.ts';
import { needsOf } from '../../steps/needs.ts';

/** A large backup takes longer than anybody waits. The refusal then names it, so that the operator can cancel it. */
const WAIT_FOR_ROUTINE_RUN = { withinMs: 30_000, pauseMs: 250 };

type Unlock = () => Promise<void>;

export interface TargetLocks {
  /** Throws `conflict` and names the run that holds one of the targets. */
  hold(request: TargetLockRequest): Promise<TargetHold>;
  /** Keeps other consoles of this machine from going on with a run, while this one writes to its journal. */
  lockRun(runId: string): Promise<Unlock>;
}

export interface TargetLockRequest extends Pick<StartRunRequest, 'isRoutine' | 'signal'> {
  readonly runId: string;
  readonly runbook: Runbook;
  readonly profileId: string;
  /** The data of the confirmed plan. It tells which servers the run is about. */
  readonly data: unknown;
  readonly operator: string;
  readonly dryRun: boolean;
  readonly takeOver: NonNullable<StartRunRequest['takeOver']> | null;
  /** True when an existing run goes on. Then the run itself is locked as well. */
  readonly isKnownRun: boolean;
}

interface TargetHold {
  readonly opened: LeasedRun<RunbookContext>;
  /** Aborted when a lock or a lease is lost. */
  readonly controller: AbortController;
  /** Gives back the leases, then the locks. */
  release(): Promise<void>;
}

export function createTargetLocks(options: RunbookEngineOptions): TargetLocks {
  const { dataFolder, contextOf, openRun = withoutLeases(contextOf) } = options;
  const lock = createMachineLock(dataFolder);
  return {
    async hold({
      runId,
      runbook,
      profileId,
      data,
      operator,
      dryRun,
      takeOver,
      isKnownRun,
      isRoutine = false,
      signal: caller,
    }) {
      const controller = new AbortController();
      const onLost = (error: AppError): void => controller.abort(error);
      // Few commands start a run, so the others do not load these.
      const { noteBackupsInUse } = await import('../../backup/run-notes.ts');
      const { announceDataChange } = await import('./harm/announce-change.ts');
      const session = await contextOf(profileId, controller.signal);
      const { profile, backups, clock } = session;
      const names = dryRun ? [] : leaseNamesOf(runbook, data).filter(({ area }) => profile[area] !== undefined);
      const targets = names.map(({ area, scope }) => `${profileId}.${area}.${scope}`);
      const needs = needsOf(runbook, data);
      const own = dryRun ? [] : (needs.locks ?? []);
      const locked = [...targets, ...own, ...(isKnownRun ? [`run.${runId}`] : [])];
      const unlock = await retry(() => lock(locked, { runId, isRoutine }, onLost), {
        ...WAIT_FOR_ROUTINE_RUN,
        clock: options.clock,
        signal: caller,
        mayRepeat: (error) => !isRoutine && error instanceof AppError && error.details?.['isRoutine'] === true,
      });
      const others: LeasedRun[] = [];
      const closeOthers = () => Promise.all(others.map((other) => other.close()));
      try {
        const run = { runId, runbookId: runbook.id, operator };
        for (const otherId of dryRun ? [] : (needs.leasedConnections ?? [])) {
          const { signal } = controller;
          const [areas, scopes] = [names.map(({ area }) => area), names.map(({ scope }) => scope)];
          const { mongo } = await session.otherConnections!.read(otherId, signal);
          // A lease has to know of a write block.
          if (areas.includes('mongo')) await mongo?.read();
          const hasEnded = (holder: LeaseHolder) => hasRunEnded(options, holder);
          const request = { ...run, profileId: otherId, areas, scopes, isAllowed: true, hasEnded, signal, onLost };
          others.push(await session.otherConnections!.hold(request));
        }
        const leased = await openRun({
          profileId,
          names,
          ...needs,
          changesOnlyCollections: runbook.touches?.(data).collectionActions !== undefined,
          holder: { operator, host: hostname(), pid: process.pid, runId, runbookId: runbook.id },
          hasEnded: (holder) => hasRunEnded(options, holder),
          mayWrite: !dryRun && runbook.effect !== 'read',
          takeOver,
          signal: controller.signal,
          onLost,
        });
        const inUse = dryRun ? undefined : noteBackupsInUse(backups, clock);
        const endAnnouncement = dryRun ? undefined : announceDataChange(session, run, runbook, data);
        const opened = {
          ...leased,
          get context() {
            return { ...leased.context, ...(inUse && { backups: inUse.backups }) };
          },
        };
        const release = async (): Promise<void> => {
          await Promise.all([leased.close(), closeOthers(), inUse?.release(), endAnnouncement?.()]);
          await unlock();
        };
        return { opened, controller, release };
      } catch (error) {
        await closeOthers();
        await unlock();
        throw error;
      }
    },
    lockRun: (runId) => lock([`run.${runId}`], { runId }, () => undefined),
  };
}

/** A run on another machine that shares the data folder only looks interrupted from here. */
async function hasRunEnded({ dataFolder, team }: RunbookEngineOptions, { runId, host }: LeaseHolder): Promise<boolean> {
  const record = loadRun(dataFolder, runId, team);
  // What a file in a store says must not take a lease from its holder.
  if (record === null || record.isDamaged || record.state.run.console) return false;
  const { status } = record.state.run;
  return isRunFinished(status) || (status === 'interrupted' && host === hostname());
}

function withoutLeases(contextOf: RunbookEngineOptions['contextOf']): OpenLeasedRun<RunbookContext> {
  return async ({ profileId, signal }) => ({
    context: await contextOf(profileId, signal),
    leases: [],
    remarks: [],
    assertHeld: () => undefined,
    verify: async () => undefined,
    close: async () => undefined,
  });
}

/**
 * A failover may run beside a reindex of the other kind of server, and beside a backup. But runbooks that rewrite content
 * (`destroy`) and runbooks that copy it exclude each other: a backup taken during a restore or a reindex would lack collections
 * and indexes, and still be listed as complete. A watch excludes only another watch, because each restores the setting that it found.
 */
function leaseNamesOf(runbook: Runbook, data: unknown): LeaseName[] {
  const [areas, writes] = [runbookTargetAreas(runbook, data), runbook.effect !== 'read'];
  if (runbook.onlyWatches?.(data)) return areas.map((area) => ({ area, scope: 'watch', writes }));
  const watched = (needsOf(runbook, data).noRestoreOn ?? []).filter((area) => !areas.includes(area));
  const needsContent = runbook.effect === 'destroy' || runbook.copiesContent === true;
  return [
    ...areas.flatMap((area) => [
      ...(writes ? [{ area, scope: 'change' as const, writes }] : []),
      ...(needsContent ? [{ area, scope: 'content' as const, writes }] : []),
    ]),
    ...watched.map((area) => ({ area, scope: 'content' as const, writes: false })),
  ];
}

/** Takes all locks or none. Throws `conflict` and names the run that holds one. `onLost`: another process took one from us. */
type MachineLock = (names: readonly string[], run: HoldingRun, onLost: (error: AppError) => void) => Promise<Unlock>;

interface HoldingRun {
  readonly runId: string;
  readonly isRoutine?: boolean;
}

interface Holder extends HoldingRun {
  readonly process: ProcessIdentity;
}

/** A live holder refreshes its lock every second. After this long without a refresh it counts as dead. */
const STALE_MS = 15_000;
/** The limit when the holder's process is known to be gone: the least that the lock file library takes. */
const DEAD_STALE_MS = 2_000;

function createMachineLock(dataFolder: string): MachineLock {
  const folder = join(dataFolder, 'locks');
  const heldHere = new Map<string, HoldingRun>();

  async function lockOne(name: string, run: HoldingRun, onLost: (error: AppError) => void): Promise<Unlock> {
    const holding = heldHere.get(name);
    if (holding !== undefined) throw heldBy(holding);
    heldHere.set(name, run);
    try {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const file = join(folder, escapeFileName(encodeURIComponent(name)));
      let isOurs = true;
      const release = await lockFile(file, name, (error) => {
        isOurs = false;
        onLost(error);
      });
      await writeFile(file, JSON.stringify({ ...run, process: ownProcessIdentity() } satisfies Holder), {
        mode: 0o600,
      });
      return async () => {
        if (isOurs) await rm(file, { force: true }); // otherwise the file may name the new holder
        await release().catch(discardAs('clean-up')); // already lost: there is nothing to give back
        heldHere.delete(name);
      };
    } catch (error) {
      heldHere.delete(name);
      throw error;
    }
  }

  return async (names, run, onLost) => {
    const unlocks: Unlock[] = [];
    const unlockAll = async (): Promise<void> => {
      for (const unlock of unlocks.splice(0).reverse()) await unlock();
    };
    try {
      for (const name of [...names].sort()) unlocks.push(await lockOne(name, run, onLost));
    } catch (error) {
      await unlockAll();
      throw error;
    }
    return unlockAll;
  };
}

async function lockFile(file: string, name: string, onLost: (error: AppError) => void): Promise<Unlock> {
  const holder = await readHolder(file);
  const isHolderDead = holder !== null && !mayProcessBeAlive(holder.process);
  try {
    return await lockfile.lock(file, {
      realpath: false,
      update: 1_000,
      stale: isHolderDead ? DEAD_STALE_MS : STALE_MS,
      retries: isHolderDead ? { retries: 12, factor: 1, minTimeout: 250, maxTimeout: 250 } : 0,
      onCompromised: () => onLost(appError('conflict', 'runbook.lock-lost-while-run-going', { name })),
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ELOCKED') throw error;
    throw heldBy(holder ?? { runId: 'another console' });
  }
}

async function readHolder(file: string): Promise<Holder | null> {
  try {
    return JSON.parse((await readRegularFile(file)).toString('utf8')) as Holder;
  } catch (error) {
    discard('unknown', error); // the lock itself decides, and an unknown holder counts as alive
    return null;
  }
}

function heldBy({ runId, isRoutine }: HoldingRun): AppError {
  return appError(
    'conflict',
    'runbook.run-at-work-now',
    { runId },
    { details: { runId, ...(isRoutine && { isRoutine }) } },
  );
}
