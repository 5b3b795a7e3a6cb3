// How much travels at once. While keys travel both servers stand still, and every client waits. So it is as much as nobody feels, by what the last
// times took.

/** So long may both stand still at a time. */
const STANDSTILL_MS = 0.8;
/** Where each answer is long under way, more goes at once, or the way would take all the time. */
const MOST_STANDSTILL_MS = 4;
const SHARE_OF_WAY = 0.25;
/** Of the time that keys take, clients get so much for themselves, and all of it again where a server was slow. */
const REST_SHARE = 0.5;
const SLOW_MS = 8;
/** No timer is more exact. */
const SHORTEST_REST_MS = 2;
/** What a key and a command take beside the bytes, in bytes that take as long. */
const KEY_BYTES = 1000;
const COMMAND_BYTES = 10_000;
/** Ten small keys. With less, the commands take longer than the keys. */
const LEAST_BYTES = COMMAND_BYTES + 10 * KEY_BYTES;
const FIRST_BYTES_PER_MS = 60_000;
/** How much the last time counts, beside all before. */
const NEWEST_SHARE = 0.2;

export interface SizedKey {
  readonly key: Buffer;
  readonly bytes: number;
}

/** Keys of one slot, which is all that one command takes. */
export type Parcel = readonly SizedKey[];

export class Pace {
  readonly #wayMs: number;
  readonly #standstillMs: number;
  #bytesPerMs = FIRST_BYTES_PER_MS;
  #owedMs = 0;

  /** `wayMs`: until an answer is here that costs the server nothing. */
  constructor(wayMs: number) {
    this.#wayMs = wayMs;
    this.#standstillMs = Math.min(MOST_STANDSTILL_MS, Math.max(STANDSTILL_MS, wayMs * SHARE_OF_WAY));
  }

  /** Parcels that may go at once, of the first of these keys. A key that is larger than all of it goes alone. */
  *loadsOf(slots: Iterable<Parcel>): Generator<readonly Parcel[]> {
    let load: Parcel[] = [];
    let room = this.#room;
    for (const keys of slots)
      for (let from = 0; from < keys.length;) {
        let to = from;
        let left = room - COMMAND_BYTES;
        while (to < keys.length && left >= weightOf(keys[to]!)) left -= weightOf(keys[to++]!);
        if (to === from && load.length === 0) to += 1;
        if (to > from) load.push(keys.slice(from, to));
        from = to;
        room = left;
        if (from === keys.length) continue;
        yield load;
        load = [];
        room = this.#room;
      }
    if (load.length > 0) yield load;
  }

  /** Returns how long clients are to be left to themselves now. */
  took(ms: number, load: readonly Parcel[]): number {
    const ownMs = Math.max(0.01, ms - this.#wayMs);
    const bytes = load.reduce((sum, keys) => keys.reduce((all, key) => all + weightOf(key), sum + COMMAND_BYTES), 0);
    this.#bytesPerMs += (bytes / ownMs - this.#bytesPerMs) * NEWEST_SHARE;
    this.#owedMs = Math.max(0, this.#owedMs + ownMs * (ownMs > SLOW_MS ? 1 : REST_SHARE) - this.#wayMs);
    if (this.#owedMs < SHORTEST_REST_MS) return 0;
    const restMs = this.#owedMs;
    this.#owedMs = 0;
    return restMs;
  }

  get #room(): number {
    return Math.max(LEAST_BYTES, this.#bytesPerMs * this.#standstillMs);
  }
}

const weightOf = ({ bytes }: SizedKey): number => bytes + KEY_BYTES;
