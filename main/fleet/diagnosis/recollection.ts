// Adds to a poll what no server reports any more: the servers that have left the topology, the data that was deleted or overwritten,
// the symptoms that another console has had the time to see, and whose lookups a low hit rate counts.

import { isRestoredSince } from '../../../shared/timeline/restored-since.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { FleetState, LookupOwner } from '../../../shared/model/fleet.ts';
import { isHitRatioLow } from '../../../shared/readings/totals.ts';
import type { ServerContext } from '../../steps/step.ts';
import { isRevertibleLoss, type TallyEvent, type TrafficSymptom } from '../../../shared/model/health.ts';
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
import type { MongoAccess } from '../../servers/mongo/mongo-access.ts';
import type { PollTick } from '../areas/area.ts';
import { MoveWatch, type ReadMove } from '../move/move-watch.ts';
import { isByCommand, isUnclaimedEffect } from './symptoms/tally-events.ts';
import { TallyWatch, type BeyondRuns } from './symptoms/tally-watch.ts';

export interface RecollectionSources extends Pick<ServerContext, 'redis' | 'readDeclarations'> {
  readonly profile: Profile;
  readonly backups: BackupCatalogue;
  readonly mongo: MongoAccess | null;
  readonly clock: Clock;
  readonly lifetime: Lifetime;
  /** Absent in a session that only reads backup stores. */
  readonly memory?: BoardMemory;
  /** What runs are doing to the servers now. */
  readonly work?: () => RunTopologyChanges;
  readonly readMove?: ReadMove;
  readonly alertsOnDataLoss?: () => boolean;
  /** Hears of bugs: a tick that threw. */
  readonly report: (error: unknown) => void;
}

/** Each reading lists the slices, which costs money in a bucket. */
const LOSSES_EVERY_MS = { watched: 3000, forAlerts: 30_000 } as const;
const LOOKUPS_EVERY_MS = 300_000;
const EVENT_SHOWN_MS = 1_800_000;
/** A poll is dated by its end, so its counters may be this much older. */
const POLL_MS = 2500;
const SHARED_MS = { every: 5000, valid: 20_000 } as const;
/** Until then, a console knows no more than any other. */
const SHARES_FROM_TICK = 6;

export class Recollection {
  readonly #sources: RecollectionSources;
  readonly #ended = new AbortController();
  readonly #move = new MoveWatch();
  #timeline: BackupTimelineReader | undefined;
  #losses: readonly TimelineMark[] | undefined;
  #unreadEvents = 0;
  #reading: Promise<void> | undefined;
  #readMs = -Infinity;
  readonly #tallies: Partial<Record<TallyEvent['area'], TallyWatch>> = {};
  #openQuestions = 0;
  #lookups: { readonly owner: LookupOwner; readonly askedMs: number } = { owner: 'unknown', askedMs: -Infinity };
  #sharedMs: number | undefined;

  constructor(sources: RecollectionSources) {
    this.#sources = sources;
    sources.lifetime.add(() => this.#ended.abort());
    sources.lifetime.add(() => void (this.#sharedMs !== undefined && sources.memory?.share(undefined)));
  }

  /** True until the first reading of the losses has ended, and while a server or the store is asked about one. */
  get isPending(): boolean {
    return (
      this.#openQuestions > 0 || this.#unreadEvents > 0 || (this.#reading !== undefined && this.#losses === undefined)
    );
  }

  /** Never rejects. */
  async readMove(): Promise<void> {
    this.#move.status = await this.#sources.readMove?.().catch((error: unknown) => void this.#sources.report(error));
  }

  /** Takes in a poll. */
  notice(poll: Pick<PollTick, 'redis' | 'mongo'>, state: FleetState): void {
    const [{ memory, mongo, lifetime, report }, { atMs }] = [this.#sources, state.clock];
    if (memory === undefined) return;
    this.#move.notice(state);
    for (const area of ['redis', 'mongo'] as const) {
      const outcome = poll[area];
      if (outcome.kind !== 'read') continue;
      const { tallies = [], summary } = outcome.reading;
      const asking = (this.#tallies[area] ??= new TallyWatch(area, memory, mongo, this.#beyondRuns)).take(
        { atMs, tallies },
        Boolean(summary.split),
      );
      if (asking) this.#openQuestions += 1;
      void asking?.catch((error: unknown) => lifetime.ended || report(error)).finally(() => (this.#openQuestions -= 1));
    }
    if (isHitRatioLow(state) && Math.abs(atMs - this.#lookups.askedMs) >= LOOKUPS_EVERY_MS)
      void this.#readLookups(atMs);
    const symptoms = [state.redis, state.mongo].flatMap((summary) => summary?.symptoms ?? []);
    const isDue =
      symptoms.length > 0 ? Math.abs(atMs - (this.#sharedMs ?? 0)) >= SHARED_MS.every : this.#sharedMs !== undefined;
    if (!isDue || state.clock.tick < SHARES_FROM_TICK) return;
    memory.share({ atMs, symptoms });
    this.#sharedMs = symptoms.length > 0 ? atMs : undefined;
  }

  readonly #beyondRuns: BeyondRuns = async (loss, sinceMs) => {
    const { backups, profile, clock } = this.#sources;
    if (isByCommand(loss) && this.#move.wasFenced(loss.area, loss.fromMs, loss.atMs)) return undefined;
    const { lossBeyondRuns, readRecentChangeNotes } = await import('../../backup/run-notes.ts');
    return lossBeyondRuns(
      await readRecentChangeNotes(backups, profile.id, { atMs: sinceMs, toMs: loss.atMs }, clock),
      loss,
    );
  };

  async #readLookups(askedMs: number): Promise<void> {
    const { lifetime, report } = this.#sources;
    this.#lookups = { ...this.#lookups, askedMs };
    this.#openQuestions += 1;
    try {
      const { readLookupOwner } = await import('../../inventory/lookups.ts');
      this.#lookups = { owner: await readLookupOwner({ ...this.#sources, signal: this.#ended.signal }), askedMs };
    } catch (error) {
      if (!lifetime.ended) report(error);
    } finally {
      this.#openQuestions -= 1;
    }
  }

  #sharedSymptoms(nowMs: number): readonly TrafficSymptom[] {
    const { atMs = 0, symptoms = [] } = this.#sources.memory?.shared() ?? {};
    return atMs !== this.#sharedMs && Math.abs(nowMs - atMs) < SHARED_MS.valid ? symptoms : [];
  }

  /** Reads the marks of continuous backup if that is due. Never rejects. */
  async readLosses(isWatched: boolean): Promise<void> {
    const { clock, memory, alertsOnDataLoss } = this.#sources;
    const isWanted = memory && (isWatched || alertsOnDataLoss?.() || this.#losses?.length || this.#unreadEvents > 0);
    if (isWanted && Math.abs(clock.now() - this.#readMs) >= LOSSES_EVERY_MS[isWatched ? 'watched' : 'forAlerts'])
      this.#reading ??= this.#read();
    await this.#reading;
  }

  async #read(): Promise<void> {
    const { backups, profile, clock, lifetime, memory, report } = this.#sources;
    try {
      const { createBackupTimelineReader, readRecentLosses } = await import('../../backup/timeline.ts');
      if (lifetime.ended) return;
      this.#timeline ??= createBackupTimelineReader({ clock, lifetime });
      const { losses, unread } = await readRecentLosses(
        backups,
        profile.id,
        this.#timeline,
        clock.now(),
        memory?.harmlessBursts,
      );
      [this.#losses, this.#unreadEvents] = [losses, unread];
    } catch (error) {
      this.#unreadEvents = 0;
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
    const { removed = [], restores = [], changing = [], labUndoneMs, isScratch } = work?.() ?? {};
    const outsiders = memory.outsidersOf(state, removed);
    const outside = views?.outside;
    for (const each of outsiders)
      if (outside && belongsToTopology(each, outside, state)) memory.dismissServer(each.address).catch(report);
    const losses = this.#losses?.filter(
      (loss) =>
        loss.atMs > (memory.dismissed()[`${loss.database}.data-lost`] ?? 0) &&
        !isRestoredSince(restores, loss) &&
        !this.#move.wasFenced(loss.database, loss.atMs),
    );
    const nowMs = state.clock.atMs;
    const tallyEvents = memory.events().filter((event) => {
      const { area, kind, names, fromMs, atMs } = event;
      return (
        atMs >
          Math.max(
            nowMs - EVENT_SHOWN_MS,
            memory.dismissed()[`${area}.${kind === 'cursors-lost' ? kind : 'data-deleted'}`] ?? 0,
          ) &&
        !isRestoredSince(restores, { database: area, atMs }) &&
        !(isByCommand(event) && this.#move.wasFenced(area, fromMs, atMs)) &&
        !(kind === 'new-primary' && labUndoneMs && labUndoneMs + POLL_MS >= fromMs) &&
        !(kind === 'dropped' && isScratch && names?.every(isScratch)) &&
        !changing.some(
          ({ runbookId, startedMs, endedMs }) =>
            startedMs <= atMs && (endedMs ?? nowMs) + POLL_MS >= fromMs && isUnclaimedEffect(runbookId, event),
        )
      );
    });
    const [{ move: _before, ...rest }, move] = [state, this.#move.ofBoard(nowMs)];
    return {
      ...rest,
      outsiders,
      tallyEvents,
      ...(move && { move }),
      lookupOwner: this.#lookups.owner,
      sharedSymptoms: this.#sharedSymptoms(nowMs),
      dismissedMs: memory.dismissed(),
      ...(losses && { losses, unreadEvents: this.#unreadEvents }),
    };
  }

  /** Throws `not_found` unless the state has such a problem, and a person may dismiss it. */
  async dismiss({ problems, clock, losses = [] }: FleetState, id: string): Promise<void> {
    const [problem, { memory }] = [problems[id], this.#sources];
    if (!problem?.isDismissible || !memory) throw appError('not_found', 'fleet.not-dismissible', { id });
    if (problem.subject.server) await memory.dismissServer(problem.subject.server);
    else await memory.dismiss(id, isRevertibleLoss(problem) ? losses[0]!.atMs : clock.atMs);
  }
}
