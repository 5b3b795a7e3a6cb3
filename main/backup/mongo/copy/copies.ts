// Copies collections, a few at a time, and knows what became of each. One that is refused or gone never stops the others.

import type { Moment } from '../../../../shared/backups/moment.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { atOnce } from '../../../kit/at-once.ts';
import { isUnauthorized, toMongoError } from '../../../mongo/errors.ts';
import type { MongoMissing } from '../../set/manifest.ts';
import { FREE_PACE } from '../../workers/pace.ts';
import type { FoundCollection } from '../collections/list-collections.ts';
import { namespaceOf } from '../collections/names.ts';
import { isRefusal, reasonOf, repeatWhenBrokenOff } from '../server-errors.ts';
import {
  type CopiedCollection,
  type CopyOptions,
  dumpCollection,
  type KeptCollection,
  keyOf,
} from './dump-collection.ts';
import { ALL_IDS } from './read-segments.ts';
import { CollectionGone } from './snapshots.ts';
import { NO_DOCUMENTS } from './write-documents.ts';

export interface CopiesOptions
  extends
    Pick<CopyOptions, 'source' | 'snapshots' | 'format' | 'onNote'>,
    Partial<Pick<CopyOptions, 'pace' | 'bytesPerSecond' | 'isGentle' | 'rangeBytes'>> {
  /** By {@link keyOf}. */
  readonly kept: ReadonlyMap<string, KeptCollection>;
  /** A collection begins, or begins again. `sizeBytes`: about how large it is. */
  readonly onBegin?: (namespace: string, sizeBytes: number) => void;
  readonly onBatch: (batch: { readonly namespace: string; readonly documents: number; readonly bytes: number }) => void;
  readonly onEnd?: (namespace: string) => void;
}

type Turn = Pick<CopyOptions, 'ownsName' | 'signal'>;

const COLLECTIONS_AT_ONCE = 2;
/** To read by _id costs a server twice as much as in storage order. It pays where several cursors read, or reading again would take long. */
const RANGE_BYTES = 256 * 1024 * 1024;

export class CollectionCopies {
  readonly #options: CopiesOptions;
  readonly #kept: Map<string, KeptCollection>;
  readonly #copied = new Map<string, CopiedCollection>();
  readonly #refusals = new Map<string, unknown>();

  constructor(options: CopiesOptions) {
    this.#options = options;
    this.#kept = new Map(options.kept);
  }

  /** Undefined if it was not copied, was gone, or was refused. */
  of(found: FoundCollection): CopiedCollection | undefined {
    return this.#copied.get(keyOf(found));
  }

  /** The error with which the server refused it, if it did. */
  refusalOf(found: FoundCollection): unknown {
    return this.#refusals.get(keyOf(found));
  }

  /** Throws the first refusal if every one of them was refused. */
  requireSome(all: readonly FoundCollection[]): void {
    if (all.length > 0 && all.every((each) => this.#refusals.has(keyOf(each)))) throw this.refusalOf(all[0]!);
  }

  async copy(all: readonly FoundCollection[], { ownsName, signal }: Turn): Promise<void> {
    const lanes = this.#options.isGentle ? 1 : COLLECTIONS_AT_ONCE;
    await atOnce(all, lanes, (found, stopped) => this.#copyOne(found, { ownsName, signal: stopped }), signal);
  }

  /** Continues what another process has read, as if an earlier run had. */
  async adopt(key: string, kept: KeptCollection): Promise<void> {
    const { onNote } = this.#options;
    this.#kept.set(key, kept);
    await onNote({ kind: 'ranges', key, bounds: kept.bounds ?? [] });
    for (const segment of kept.segments) await onNote({ kind: 'segment', key, segment });
  }

  /** Takes the place of earlier copies of them. */
  async copyAgain(all: readonly FoundCollection[], signal: AbortSignal): Promise<void> {
    for (const found of all) {
      for (const { file } of this.of(found)?.segments ?? [])
        if (file) await this.#options.format.files.remove(file.path);
      this.#copied.delete(keyOf(found));
    }
    await this.copy(all, { ownsName: true, signal });
  }

  /** For a collection that did not exist yet at `clusterTime`. */
  addEmpty(found: FoundCollection, clusterTime: Moment): void {
    const segment = { ...ALL_IDS, readConcern: 'snapshot', clusterTime, file: null, ...NO_DOCUMENTS } as const;
    this.#copied.set(keyOf(found), { segments: [segment], counted: { clusterTime, documents: 0 } });
  }

  async #copyOne(found: FoundCollection, turn: Turn): Promise<void> {
    const { pace = FREE_PACE, bytesPerSecond = null, isGentle = false, rangeBytes = RANGE_BYTES } = this.#options;
    const { onBegin, onBatch, onEnd } = this.#options;
    const [key, namespace] = [keyOf(found), namespaceOf(found)];
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    try {
      const copied = await dumpCollection(found, {
        ...this.#options,
        ...turn,
        pace,
        bytesPerSecond,
        isGentle,
        rangeBytes,
        kept,
        onBegin: (sizeBytes) => onBegin?.(namespace, sizeBytes),
        onBatch: (batch) => onBatch({ namespace, ...batch }),
      });
      if (!(await this.#isEmptyBecauseGone(found, copied, turn.signal))) this.#copied.set(key, copied);
    } catch (error) {
      if (isRefusal(error) || isUnauthorized(error)) this.#refusals.set(key, error);
      else if (!(error instanceof CollectionGone)) throw error;
    }
    onEnd?.(namespace);
  }

  /** Asked by name, a server answers for a collection that does not exist as for an empty one. */
  async #isEmptyBecauseGone(found: FoundCollection, { segments }: CopiedCollection, signal: AbortSignal) {
    if (found.type === 'view' || found.storedUuid !== null || segments.some(({ documents }) => documents > 0))
      return false;
    const { source } = this.#options;
    const isListed = () =>
      source.client().db(found.database).listCollections({ name: found.name }, { nameOnly: true }).toArray();
    return (await repeatWhenBrokenOff(isListed, source, signal)).length === 0;
  }
}

/** A missing right is said together with the role that grants it. */
export function missingFor(namespace: string, error: unknown): MongoMissing {
  const reason = isRefusal(error) ? reasonOf(error) : errorWording(toMongoError(error, namespace));
  return { namespace, reason: typeof reason === 'string' ? { en: reason, ar: reason } : { ...reason } };
}
