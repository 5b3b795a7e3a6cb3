// Gives the target the collections of the source: copies those that it lacks, compares their documents, and repeats changes of their options
// and indexes. A collection that was dropped or renamed is copied anew.

import type { Document } from 'mongodb';
import type { Wording } from '../../../../shared/text.ts';
import { appError, errorPart } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';
import { buildIndexes, isAcceptedByServer } from '../../../servers/mongo/collections/build-indexes.ts';
import { dropCollection } from '../../../servers/mongo/collections/create-and-drop.ts';
import { listCollections, type ListedCollection } from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { MAJORITY_WRITE_CONCERN } from '../../../servers/mongo/majority.ts';
import { chooseCollections } from '../../mongo/choose-collections.ts';
import { definitionDifferences } from '../../mongo/compare-collections.ts';
import { findDifferentDocuments } from '../../mongo/compare-documents.ts';
import { copyCollectionFrom, copyPositionKey, forAnyVersion } from '../../mongo/copy-collection.ts';
import type { Side } from '../../side.ts';
import type { ChannelOptions } from '../channel.ts';
import { nameOfId } from './document-round.ts';

export interface MirroredCollection {
  /** The UUIDs on both sides. A view has none. */
  readonly source: string | null;
  readonly target: string | null;
  /** True if the sides are equal but for what the oplog names later. */
  readonly isEqual: boolean;
  readonly hasValidator: boolean;
  /** How long its copy took, if it can only be copied as a whole. Null for one whose documents are copied by their _ids. */
  readonly wholeMs: number | null;
}

export type CollectionsState = Readonly<Record<string, MirroredCollection>>;

const COLLECTIONS_AT_ONCE = 3;
const AGAIN_MS = 5000;

/** The order of a capped collection is part of it, and measurements have no unique _id. */
export const isCopiedWhole = ({ type, options }: ListedCollection): boolean =>
  type === 'timeseries' || options['capped'] === true;

/** By namespace. Throws if the user does not see all of them. */
export async function listAllCollections(
  side: Side,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ListedCollection>> {
  const { databases, unlisted, collectionsOf } = await chooseCollections(side, ['*.*'], signal);
  if (unlisted) throw appError('denied', 'move.not-all-listed', { reason: unlisted });
  const all = await mapConcurrently(databases, COLLECTIONS_AT_ONCE, collectionsOf);
  return new Map(all.flat().map((each) => [namespaceOf(each), each]));
}

interface Options extends Omit<ChannelOptions<unknown>, 'saved' | 'hasLog' | 'isResync'> {
  /** Waits until a majority has all that the source's primary has now, and returns the term of that primary. */
  untilCommitted(): Promise<number>;
}

export class MirroredCollections {
  phase: 'copying' | 'verifying' | 'following' = 'verifying';
  done = 0;
  obstacles: readonly Wording[] = [];
  readonly #options: Options;
  /** An entry is replaced at every change, so whoever holds one can tell whether it is still true. */
  readonly #known: Map<string, MirroredCollection>;
  /** The namespaces that were dropped, renamed or written while they were being copied. */
  readonly #disturbed = new Map<string, 'replaced' | 'written'>();
  readonly #copying = new Set<string>();
  #dueMs = 0;
  #isFinal = false;

  constructor(options: Options, saved: CollectionsState) {
    this.#options = options;
    this.#known = new Map(Object.entries(saved));
    if (this.#known.size === 0) this.phase = 'copying';
  }

  get state(): CollectionsState {
    return Object.fromEntries(this.#known);
  }

  get needsUpkeep(): boolean {
    return monotonicClock.now() >= this.#dueMs;
  }

  get finalWorkMs(): number {
    return [...this.#known.values()].reduce((sum, { isEqual, wholeMs }) => sum + (isEqual ? 0 : (wholeMs ?? 0)), 0);
  }

  /** Undefined unless its documents are copied by their _ids now. */
  followed(namespace: string): MirroredCollection | undefined {
    const known = this.#known.get(namespace);
    return known?.wholeMs === null ? known : undefined;
  }

  /** For a write to a collection that is not followed. */
  written(namespace: string): void {
    const known = this.#known.get(namespace);
    if (known?.isEqual) this.#known.set(namespace, { ...known, isEqual: false });
    else if (this.#copying.has(namespace) && !this.#disturbed.has(namespace)) this.#disturbed.set(namespace, 'written');
  }

  definitionsChanged(): void {
    this.#dueMs = 0;
  }

  replaced(namespace: string): void {
    this.#known.delete(namespace);
    this.#disturbed.set(namespace, 'replaced');
    this.#dueMs = 0;
  }

  doubt(): void {
    for (const [namespace, known] of this.#known) this.#known.set(namespace, { ...known, isEqual: false });
    for (const namespace of this.#copying) this.written(namespace);
    this.#dueMs = 0;
  }

  /** The source is fenced, so the collections that can only be copied as a whole are due. */
  beginFinalWork(): void {
    this.#isFinal = true;
    if ([...this.#known.values()].some(({ isEqual }) => !isEqual)) this.#dueMs = 0;
  }

  async upkeep(): Promise<void> {
    const { source, target, changes } = this.#options;
    this.#dueMs = Infinity;
    this.#disturbed.clear();
    this.#copying.clear();
    const [wanted, present] = await Promise.all(
      [source, target].map((side) => listAllCollections(side, target.signal)),
    );
    const stale = [...wanted!].filter(([namespace, found]) => this.#needsCopy(found, present!.get(namespace)));
    const gone = [...new Set([...present!.keys(), ...this.#known.keys()])].filter(
      (namespace) => !wanted!.has(namespace),
    );
    // It throws if the source has lost its collections, and not dropped them.
    if (gone.length + stale.length > 0) await this.#options.untilCommitted();
    for (const namespace of [...gone, ...stale.map(([each]) => each)]) this.#known.delete(namespace);
    // A round that is under way may still write to them.
    if (gone.length + stale.length > 0) await changes.untilCopied();
    for (const namespace of gone) await dropCollection(target.mongo!.client(), parseNamespace(namespace));
    const obstacles: Wording[] = [];
    const each = (
      all: readonly ListedCollection[],
      work: (found: ListedCollection) => Promise<readonly Wording[] | void>,
    ) =>
      mapConcurrently(
        all,
        COLLECTIONS_AT_ONCE,
        async (found) => obstacles.push(...((await this.#unlessGone(found, work)) ?? [])),
        target.signal,
      );
    const unequal = () => [...wanted!.values()].filter((found) => this.followed(namespaceOf(found))?.isEqual === false);
    if (stale.length > 0) [this.phase, this.done] = ['copying', 0];
    await each(
      stale.map(([, found]) => found),
      (found) => this.#copy(found),
    );
    if (unequal().length > 0) [this.phase, this.done] = ['verifying', 0];
    await each(unequal(), (found) => this.#compare(found));
    const copied = new Set(stale.map(([namespace]) => namespace));
    const differs = (found: ListedCollection): boolean =>
      copied.has(namespaceOf(found)) || definitionDifferences([found, present!.get(namespaceOf(found))!]).length > 0;
    await each([...wanted!.values()].filter(differs), (found) => this.#redefine(found));
    this.obstacles = obstacles;
    const isUnfinished = [...this.#known.values()].some(
      ({ isEqual, wholeMs }) => !isEqual && (wholeMs === null || this.#isFinal),
    );
    if (isUnfinished && obstacles.length === 0) this.#dueMs = 0;
    else if (obstacles.length > 0) this.#dueMs = Math.min(this.#dueMs, monotonicClock.now() + AGAIN_MS);
    if (unequal().length === 0) this.phase = 'following';
  }

  #needsCopy(found: ListedCollection, present: ListedCollection | undefined): boolean {
    const known = this.#known.get(namespaceOf(found));
    if (!known || !present || known.source !== found.storedUuid || known.target !== present.storedUuid) return true;
    if (found.type === 'view') return definitionDifferences([found, present]).length > 0;
    return known.wholeMs !== null && !known.isEqual && this.#isFinal;
  }

  /** Applications make and drop collections all the time. The log has then asked for another upkeep. */
  async #unlessGone<Result>(
    found: ListedCollection,
    work: (found: ListedCollection) => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await work(found);
    } catch (error) {
      if ((await listOne(this.#options.source, found))?.storedUuid === found.storedUuid) throw error;
      return void this.replaced(namespaceOf(found));
    }
  }

  async #copy(found: ListedCollection): Promise<readonly Wording[]> {
    const { source, target: context } = this.#options;
    const [namespace, beganMs, { signal }] = [namespaceOf(found), monotonicClock.now(), context];
    const at = { database: found.database, name: found.name };
    this.#copying.add(namespace);
    const term = await this.#options.untilCommitted();
    this.#disturbed.delete(namespace);
    const { refused, reason } = await copyCollectionFrom({
      context,
      source,
      from: at,
      to: at,
      filter: undefined,
      signal,
      onDocuments: (documents) => void (this.done += documents),
      onLeftOutOptions: async () => undefined, // `#redefine` names them
    });
    await context.record(copyPositionKey(at), null);
    const wholeMs = isCopiedWhole(found) ? Math.round(monotonicClock.now() - beganMs) : null;
    const [copy, termNow] = await Promise.all([listOne(context, found), this.#options.untilCommitted()]);
    this.#copying.delete(namespace);
    if (this.#disturbed.get(namespace) === 'replaced' || !copy) return (this.definitionsChanged(), []);
    const isWhole = refused === 0 && term === termNow && !this.#disturbed.has(namespace);
    const isEqual = found.type === 'view' || (wholeMs !== null && isWhole);
    this.#known.set(namespace, {
      source: found.storedUuid,
      target: copy.storedUuid,
      isEqual,
      hasValidator: hasValidator(found),
      wholeMs,
    });
    return wholeMs !== null && refused > 0 ? [errorPart('move.document-refused', { name: namespace, reason })] : [];
  }

  async #compare(found: ListedCollection): Promise<void> {
    const { source, target, changes, untilCommitted } = this.#options;
    const namespace = namespaceOf(found);
    const [known, term] = [this.#known.get(namespace), await untilCommitted()];
    let counted = 0;
    const repairs = {
      add: (id: Parameters<typeof nameOfId>[0]) => changes.differs(namespace, nameOfId(id)),
      makeRoom: async () => void (await changes.untilRoom()),
      onCompared: (documents: number) => void ([this.done, counted] = [this.done + documents - counted, documents]),
    };
    const pair = [
      { side: source, collection: found },
      { side: target, collection: found },
    ] as const;
    if (found.type !== 'view') await findDifferentDocuments(pair, repairs, target.signal);
    // The comparison has read writes that an election could still roll back, and no oplog would name those.
    const isCommitted = (await untilCommitted()) === term;
    await changes.untilCopied();
    if (known && isCommitted && this.#known.get(namespace) === known)
      this.#known.set(namespace, { ...known, isEqual: true });
  }

  /** Returns what still differs. A unique index that the first copy could not build is built here, now that the documents agree. */
  async #redefine(found: ListedCollection): Promise<readonly Wording[]> {
    const { target } = this.#options;
    const [client, namespace] = [target.mongo!.client(), namespaceOf(found)];
    const differences = async () => {
      const copy = await listOne(target, found);
      return copy && this.#known.has(namespace)
        ? definitionDifferences([found, copy]).filter((each) => !isDefaultSeriesIndex(found, each))
        : [];
    };
    const before = await differences();
    const known = this.#known.get(namespace);
    if (before.length === 0 || !known) return [];
    this.#known.set(namespace, { ...known, hasValidator: known.hasValidator || hasValidator(found) });
    const send = (command: Document) =>
      isAcceptedByServer(client.db(found.database).command({ ...command, ...MAJORITY_WRITE_CONCERN }));
    for (const { what, name, other, fields = [] } of before)
      if (what === 'index' && other !== null) await send({ dropIndexes: found.name, index: name });
      else if (what === 'options')
        for (const change of collModsOf(found.options, fields)) await send({ collMod: found.name, ...change });
    await buildIndexes(client, found, { ...found, indexes: found.indexes.map(forAnyVersion) }, target.signal);
    return (await differences()).map(({ name, fields = [] }) =>
      errorPart('move.definition-differs', { namespace, what: name ?? fields.join(', ') }),
    );
  }
}

const hasValidator = ({ options }: ListedCollection): boolean => options['validator'] !== undefined;

/** From MongoDB 6.3 a time series gets an index by itself. */
const isDefaultSeriesIndex = (
  { options: { timeseries } }: ListedCollection,
  { name }: { readonly name: string | null },
): boolean => timeseries !== undefined && name === `${timeseries.metaField}_1_${timeseries.timeField}_1`;

async function listOne(
  { mongo }: Pick<Side, 'mongo'>,
  { database, name }: ListedCollection,
): Promise<ListedCollection | undefined> {
  return (await listCollections(mongo!.client(), database, (entry) => entry['name'] === name))[0];
}

/** The changes that give a collection these options. `fields` are the paths that differ. */
function collModsOf(options: Document, fields: readonly string[]): readonly Document[] {
  const { granularity, bucketMaxSpanSeconds, bucketRoundingSeconds } = options['timeseries'] ?? {};
  const changes: Readonly<Record<string, Document>> = {
    validator: { validator: options['validator'] ?? {} },
    validationLevel: { validationLevel: options['validationLevel'] ?? 'strict' },
    validationAction: { validationAction: options['validationAction'] ?? 'error' },
    changeStreamPreAndPostImages: {
      changeStreamPreAndPostImages: options['changeStreamPreAndPostImages'] ?? { enabled: false },
    },
    expireAfterSeconds: { expireAfterSeconds: options['expireAfterSeconds'] ?? 'off' },
    size: { cappedSize: options['size'] },
    max: { cappedMax: options['max'] ?? 0 },
    timeseries: { timeseries: granularity ? { granularity } : { bucketMaxSpanSeconds, bucketRoundingSeconds } },
  };
  return [...new Set(fields.map((path) => path.split('.')[0]!))].flatMap((name) => changes[name] ?? []);
}
