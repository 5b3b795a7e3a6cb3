// Decides where an interrupted replay continues. Behind a point, the interrupted attempt may already have applied entries: they are applied
// again, in order, up to the next point. That is right for inserts, updates and deletes of plain collections, which lead to the same
// documents in any case; the server itself relies on it when it fills a member while others write. It is wrong for capped collections,
// where the number of inserts decides which documents are left, and uncertain for time series, whose buckets are changed by bytes. While
// those are written there is no point, and an interrupted replay begins anew.

import type { ClusterTime } from '../../../../shared/backups/moment.ts';
import { limits } from '../../../../shared/limits.ts';
import type { Wording } from '../../../../shared/text.ts';
import type { CollectionDefinition } from './model/catalogue.ts';

export interface ReplayCollectionState extends CollectionDefinition {
  /** Why it is not on the server: it could not be loaded, or could not be replayed. Absent if it is there. */
  readonly leftOut?: string | Wording;
  /** It is there without these writes, which the server refused. */
  readonly refused?: { readonly writes: number; readonly reason: string | Wording };
}

export interface ReplayCheckpoint {
  /** All entries up to this one are applied. */
  readonly at: ClusterTime;
  readonly operations: number;
  readonly collections: readonly ReplayCollectionState[];
}

/** `collections` null: they are as at the last point. Null as a whole: from here on, an interrupted replay can only begin anew. */
export type ReplayCheckpointUpdate =
  | (Omit<ReplayCheckpoint, 'collections'> & { readonly collections: ReplayCheckpoint['collections'] | null })
  | null;

/** The server refuses an entry that an interrupted attempt may have applied before. Only beginning anew is left. */
export class ReplayNotResumable extends Error {
  constructor(cause: unknown) {
    super('the interrupted replay cannot be gone on with', { cause });
  }
}

/** True if applying a write twice leads to the same documents. */
export function isReplayIdempotent({ type, options }: ReplayCollectionState): boolean {
  return type !== 'timeseries' && options['capped'] === undefined;
}

const OPERATIONS_FOR_ONE = 10;

export interface ReplayCheckpointerOptions {
  /** Where this attempt begins; null for the beginning. */
  readonly from: ReplayCheckpoint | null;
  readonly collections: ReadonlyMap<string, ReplayCollectionState>;
  readonly onPoint: (point: ReplayCheckpointUpdate) => Promise<void>;
  /** Sends everything that was taken so far. */
  readonly flush: () => Promise<void>;
}

export class ReplayCheckpointer {
  readonly #options: ReplayCheckpointerOptions;
  #point: ClusterTime | null;
  /** The last entry that was taken. */
  #taken: { readonly at: ClusterTime };
  #operations: number;
  #sincePoint = 0;
  #toNote = limits.replayCheckpointCollections;
  #areCollectionsChanged: boolean;
  #isWanted = false;
  #isRepeated: boolean;

  constructor(options: ReplayCheckpointerOptions) {
    const { from } = options;
    this.#options = options;
    this.#point = from?.at ?? null;
    this.#taken = from ?? { at: '0.0' };
    this.#operations = from?.operations ?? 0;
    this.#areCollectionsChanged = from === null;
    this.#isRepeated = from !== null;
  }

  /** True if an interrupted attempt may already have applied this and what follows. */
  get isRepeated(): boolean {
    return this.#isRepeated;
  }

  count(): void {
    this.#operations += 1;
    this.#sincePoint += 1;
    this.#toNote += 1 / OPERATIONS_FOR_ONE;
  }

  collectionsChanged(): void {
    this.#areCollectionsChanged = true;
  }

  /** The whole entry was taken. True if a point must be noted now. */
  taken(entry: { readonly at: ClusterTime }): boolean {
    this.#taken = entry;
    // Every attempt must come to the same points, so only counts decide, never time.
    const least = limits.replayCheckpointOperations;
    const due = Math.min(16 * least, Math.max(least, 4 * (this.#operations - this.#sincePoint)));
    return this.#isWanted || this.#sincePoint >= due;
  }

  /** Notes that an attempt can continue here. Does nothing if no entry was taken since: what follows may still have been applied before. */
  async note(): Promise<void> {
    this.#isWanted = false;
    await this.#options.flush();
    const { at } = this.#taken;
    if (this.#point === at) return;
    const isListed = this.#areCollectionsChanged || this.#point === null;
    if (isListed && this.#options.collections.size > this.#toNote) return this.lose();
    const collections = isListed ? [...this.#options.collections.values()] : null;
    this.#toNote -= collections?.length ?? 0;
    await this.#options.onPoint({ at, operations: this.#operations, collections });
    [this.#point, this.#sincePoint] = [at, 0];
    [this.#areCollectionsChanged, this.#isRepeated] = [false, false];
  }

  /** Call this before an operation that must not be done twice. No attempt did it yet, or it would have lost the point, too. */
  async lose(): Promise<void> {
    if (this.#point === null) return;
    await this.#options.flush();
    await this.#options.onPoint(null);
    [this.#point, this.#sincePoint, this.#isRepeated] = [null, 0, false];
  }

  /**
   * Puts an operation between two points of its own, so that a later attempt finds it either done or not begun. `isInside`: it is part of
   * an entry with several.
   */
  async alone(isInside: boolean): Promise<void> {
    if (isInside || this.#options.collections.size > this.#toNote) await this.lose();
    else await this.note();
    this.#isWanted = true;
  }
}
