// Notices what is over before anybody looks: deleted data, lost writes and cursors, restarts and failovers. A new process compares with the tally that the last one stored.

import type { TallyEvent } from '../../../../shared/model/health.ts';
import type { MongoAccess } from '../../../servers/mongo/mongo-access.ts';
import type { BoardMemory } from '../../profiles/board-memory.ts';
import { LostWritesWatch } from './lost-writes.ts';
import {
  hasNewTimeouts,
  lostCursorsBetween,
  mongoLossBetween,
  newPrimaries,
  redisLossBetween,
  type TallySample,
  wasChangedByRun,
} from './tally-events.ts';

/** A loop of small deletions adds up over this time. The stored tally is renewed as often. */
const WINDOW_MS = 60_000;
const SAMPLE_MS = 5000;
/** Over a longer time, ordinary work adds up to a bulk change. */
const MAX_AGE_MS = 3_600_000;

export class TallyWatch {
  readonly #area: TallyEvent['area'];
  readonly #memory: BoardMemory;
  readonly #mongo: Pick<MongoAccess, 'serverViews'> | null;
  #samples: readonly TallySample[];
  readonly #lostWrites = new LostWritesWatch();
  /** A client may come back to its cursor long after the timeout. */
  #beforeTimeouts: TallySample | undefined;
  #storedMs = -Infinity;

  constructor(area: TallyEvent['area'], memory: BoardMemory, mongo: Pick<MongoAccess, 'serverViews'> | null) {
    this.#area = area;
    this.#memory = memory;
    this.#mongo = mongo;
    this.#samples = [memory.tallyOf(area) ?? []].flat();
    this.#beforeTimeouts = this.#samples[0];
  }

  /** Returns a promise only where it has to ask the server about an event. */
  take(now: TallySample, isSplit = false): Promise<void> | undefined {
    // The reading of a run may arrive after a newer one of the board.
    const isOutdated = this.#samples.some(({ atMs }) => atMs > now.atMs && atMs - now.atMs < WINDOW_MS);
    if (now.tallies.length === 0 || isOutdated) return undefined;
    // The keys of two sides do not add up, but this is when the losing side takes its writes.
    this.#lostWrites.note(now);
    if (isSplit) return undefined;
    const samples = this.#samples.filter(({ atMs }) => atMs <= now.atMs && now.atMs - atMs < MAX_AGE_MS);
    const events = [...this.#lostWrites.settle(now), ...this.#eventsSince(samples, now), ...this.#lostCursors(now)];
    const recent = events.length > 0 ? [] : samples.filter(({ atMs }) => now.atMs - atMs < WINDOW_MS);
    const isDense = recent.length > 1 && recent.at(-1)!.atMs - recent.at(-2)!.atMs < SAMPLE_MS;
    this.#samples = [...(isDense ? recent.slice(0, -1) : recent), now];
    if (events.length === 0 && Math.abs(now.atMs - this.#storedMs) < WINDOW_MS) return undefined;
    this.#storedMs = now.atMs;
    const note = (found: readonly TallyEvent[]): void => this.#memory.noteTally(this.#area, now, found);
    return events[0]?.kind === 'dropped'
      ? this.#withNames(events[0]).then((named) => note([...named, ...events.slice(1)]))
      : void note(events);
  }

  #lostCursors(now: TallySample): readonly TallyEvent[] {
    const before = this.#beforeTimeouts ?? now;
    const isComparable = now.atMs - before.atMs < MAX_AGE_MS && newPrimaries(before, now).length === 0;
    const lost = isComparable && lostCursorsBetween(before, now);
    this.#beforeTimeouts = isComparable && !lost && hasNewTimeouts(before, now) ? before : now;
    return lost ? [{ ...lost, area: this.#area, fromMs: before.atMs, atMs: now.atMs }] : [];
  }

  #eventsSince(samples: readonly TallySample[], now: TallySample): readonly TallyEvent[] {
    const [area, last] = [this.#area, samples.at(-1)];
    if (last === undefined) return [];
    const fresh = newPrimaries(last, now);
    const losses = (fresh.length > 0 ? [last] : samples).flatMap((before) => {
      const loss = (area === 'redis' ? redisLossBetween : mongoLossBetween)(before, now);
      return loss && (loss.kind === 'restarted' || !wasChangedByRun(before, now))
        ? { ...loss, area, fromMs: before.atMs, atMs: now.atMs }
        : [];
    });
    const changes = fresh.map(({ server, life }): TallyEvent => ({
      kind: 'new-primary',
      area,
      life,
      servers: [server],
      count: 1,
      fromMs: last.atMs,
      atMs: now.atMs,
    }));
    return [...losses.slice(-1), ...changes.slice(0, 1)];
  }

  /** The server also counts the drop of a collection that did not exist. Its log has only the real ones. */
  async #withNames(event: TallyEvent): Promise<readonly TallyEvent[]> {
    const askedMs = performance.now();
    const [view] = (await this.#mongo?.serverViews(event.servers)) ?? [];
    const { drops = [], reachMs = 0, isWhole } = view?.log ?? {};
    const periodMs = event.atMs - event.fromMs + performance.now() - askedMs + SAMPLE_MS;
    const names = [...new Set(drops.filter(({ ageMs }) => ageMs <= periodMs).map(({ namespace }) => namespace))];
    if (names.length > 0) return [{ ...event, names }];
    return isWhole || reachMs > periodMs ? [] : [event];
  }
}
