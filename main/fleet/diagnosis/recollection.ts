// Adds to a poll what no server reports any more: the servers that have left the topology, and the data that was deleted or overwritten.

import type { Clock } from '../../../shared/clock.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { isDataLoss } from '../../../shared/model/health.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { TimelineMark } from '../../../shared/model/timeline.ts';
import type { BackupCatalogue } from '../../backup/catalogue.ts';
import type { BackupTimelineReader } from '../../backup/timeline.ts';
import { appError } from '../../kit/app-error.ts';
import type { BoardMemory } from '../profiles/board-memory.ts';
import type { RunTopologyChanges } from '../run-work.ts';
import type { ServerViews } from './evidence.ts';
import { belongsToTopology } from './symptoms/outsiders.ts';
import { AppError } from '../../../shared/errors.ts';

export interface RecollectionSources {
  readonly profile: Profile;
  readonly backups: BackupCatalogue;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  /** Absent in a session that only reads backup stores. */
  readonly memory?: BoardMemory;
  /** What runs are doing to the servers now. */
  readonly work?: () => RunTopologyChanges;
  readonly alertsOnDataLoss?: () => boolean;
  /** Hears of bugs: a tick that threw. */
  readonly report: (error: unknown) => void;
}

/** Each reading lists the slices, which costs money in a bucket. */
const LOSSES_EVERY_MS = { watched: 3000, forAlerts: 30_000 } as const;

export class Recollection {
  readonly #sources: RecollectionSources;
  #timeline: BackupTimelineReader | undefined;
  #losses: readonly TimelineMark[] | undefined;
  #reading: Promise<void> | undefined;
  #readMs = -Infinity;

  constructor(sources: RecollectionSources) {
    this.#sources = sources;
  }

  /** True until the first reading of the losses has ended. */
  get isPending(): boolean {
    return this.#reading !== undefined && this.#losses === undefined;
  }

  /** Reads the marks of continuous backup if that is due. Never rejects. */
  async readLosses(isWatched: boolean): Promise<void> {
    const { clock, memory, alertsOnDataLoss } = this.#sources;
    const isWanted = memory && (isWatched || alertsOnDataLoss?.() || this.#losses?.length);
    if (isWanted && Math.abs(clock.now() - this.#readMs) >= LOSSES_EVERY_MS[isWatched ? 'watched' : 'forAlerts'])
      this.#reading ??= this.#read();
    await this.#reading;
  }

  async #read(): Promise<void> {
    const { backups, profile, clock, lifetime, report } = this.#sources;
    try {
      const { createBackupTimelineReader, recentDataLossEvents } = await import('../../backup/timeline.ts');
      if (lifetime.ended) return;
      this.#timeline ??= createBackupTimelineReader({ clock, lifetime });
      this.#losses = await recentDataLossEvents(backups, profile.id, this.#timeline, clock.now());
    } catch (error) {
      // A store that cannot be read is a problem of its own.
      if (!(error instanceof AppError) && !lifetime.ended) report(error);
    } finally {
      [this.#reading, this.#readMs] = [undefined, clock.now()];
    }
  }

  /** `views` may show that a remembered address is only another name of a listed server, which is then no longer asked. */
  addTo(state: FleetState, views?: ServerViews): FleetState {
    const { memory, work, report } = this.#sources;
    if (memory === undefined) return state;
    const { removed = [], restoredMs = 0 } = work?.() ?? {};
    const outsiders = memory.outsidersOf(state, removed);
    const outside = views?.outside;
    for (const each of outsiders)
      if (outside && belongsToTopology(each, outside, state)) memory.dismissServer(each.address).catch(report);
    const losses = this.#losses?.filter(
      ({ database, atMs }) => atMs > Math.max(restoredMs, memory.dismissed()[`${database}.data-lost`] ?? 0),
    );
    return { ...state, outsiders, dismissedMs: memory.dismissed(), ...(losses && { losses }) };
  }

  /** Throws `not_found` unless the state has such a problem, and a person may dismiss it. */
  async dismiss({ problems, clock, losses = [] }: FleetState, id: string): Promise<void> {
    const [problem, { memory }] = [problems[id], this.#sources];
    if (!problem?.isDismissible || !memory) throw appError('not_found', 'fleet.not-dismissible', { id });
    if (problem.subject.server) await memory.dismissServer(problem.subject.server);
    else await memory.dismiss(id, isDataLoss(problem) ? losses[0]!.atMs : clock.atMs);
  }
}
