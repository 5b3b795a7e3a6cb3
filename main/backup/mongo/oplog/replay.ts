// Replays entries of the oplog on collections that were restored beside: each once, and those of one document in order. Writes to
// side databases only. Returns the collections and indexes that result; indexes are built later. A collection that the server refuses is
// left out, and the rest goes on. On the way it notes points where another attempt can continue.

import { AppError } from '../../../../shared/errors.ts';
import { clusterTimeParts, type ClusterTime } from '../../../../shared/backups/moment.ts';
import { errorPart, type ErrorKey, appError } from '../../../kit/app-error.ts';
import type { InternalNamespaces } from '../../../servers/mongo/own-names.ts';
import { hasEmptyTimestamp, restoreEmptyTimestamps } from '../../../servers/mongo/raw/insert-raw.ts';
import { findStorageNamespace } from '../../../servers/mongo/collections/list-collections.ts';
import { isServerCollection, namespaceOf, parseNamespace } from '../../../servers/mongo/collections/names.ts';
import { isPerItemMongoError, mongoErrorReason } from '../../../servers/mongo/transient-errors.ts';
import type { OplogWriteTarget } from './apply/lanes.ts';
import { OplogApplyBatch } from './apply/operation-batch.ts';
import { StagedCollections, type StagedCollectionsOptions } from './apply/staged-collections.ts';
import { requireDocumentCounts } from './document-counts.ts';
import type { OplogPages } from './entries.ts';
import {
  applyCatalogueEdits,
  asAppliedByVersion,
  catalogueEdits,
  unknownCollection,
  type CatalogueEdit,
} from './model/catalogue.ts';
import {
  decodeOplogEntry,
  unknownOperationError,
  type CatalogueChange,
  type OplogOperation,
  type OplogWrite,
  type UnknownOperation,
} from '../../../servers/mongo/oplog/decode.ts';
import type { OplogEntry } from '../../../servers/mongo/oplog/oplog-entry.ts';
import { transactionPartOf } from '../../../servers/mongo/oplog/transactions.ts';
import {
  ReplayNotResumable,
  isReplayIdempotent,
  ReplayCheckpointer,
  type ReplayCheckpointUpdate,
  type ReplayCheckpoint,
  type ReplayCollectionState,
} from './replay-point.ts';
import type { OplogSurvey } from './survey.ts';

export interface OplogReplayOptions extends StagedCollectionsOptions {
  readonly pages: OplogPages;
  readonly survey: OplogSurvey;
  /** The set holds everything up to this moment. */
  readonly after: ClusterTime;
  /** The version of the server that wrote the entries. */
  readonly sourceVersion: string;
  /** As the set has them. */
  readonly collections: readonly ReplayCollectionState[];
  /** Collections that were read at another moment. What an entry changes may already be gone from them. */
  readonly apart: ReadonlySet<string>;
  /** False for a dump: any of its collections may hold any of the entries already, and its server may not log the deletes of a cap. */
  readonly isCountable: boolean;
  readonly isWanted: (database: string) => boolean;
  readonly own: InternalNamespaces;
  /** Only these collections, as `database.collection`. `needed`: followed on the way; `asked`: wanted in the end. Null for all. */
  readonly only: { readonly needed: ReadonlySet<string>; readonly asked: ReadonlySet<string> } | null;
  /** The names that the set excludes. None is wanted in the end, and only some are followed on the way. */
  readonly excluded?: { has(namespace: string): boolean; readonly followed: ReadonlySet<string> };
  /** Where an interrupted attempt stopped. Its collections count, not those of the set. */
  readonly from: ReplayCheckpoint | null;
  /** The replay waits until the point is noted. */
  readonly onPoint: (point: ReplayCheckpointUpdate) => Promise<void>;
  readonly onOperations: (count: number) => void;
}

export interface OplogReplayResult {
  /** Some may be left out. */
  readonly collections: readonly ReplayCollectionState[];
  /** The namespaces whose number of documents the oplog does not tell. The server has confirmed that of all others. */
  readonly uncounted: readonly string[];
}

/** Throws `unsupported` for an unknown entry, `damaged` if the server counts other documents than the survey, and `ReplayNotResumable`. */
export async function replayOplog(options: OplogReplayOptions): Promise<OplogReplayResult> {
  const replaying = new Replaying(options);
  try {
    await replaying.begin();
    for await (const page of options.pages) {
      options.signal.throwIfAborted();
      await replaying.take(page);
    }
    const collections = await replaying.end();
    return { collections, uncounted: await checkResult(options, collections) };
  } finally {
    await replaying.idle();
  }
}

function isAsked({ isWanted, own, only, excluded }: OplogReplayOptions, namespace: string): boolean {
  if (excluded?.has(namespace)) return false;
  const { database, name } = parseNamespace(namespace);
  return (
    isWanted(database) && !own.hasDatabase(database) && !own.hasCollection(name) && (only?.asked.has(namespace) ?? true)
  );
}

async function checkResult(options: OplogReplayOptions, collections: readonly ReplayCollectionState[]) {
  const { client, survey, isCountable, placeOf, from, signal } = options;
  const restored = collections.filter(({ type, leftOut }) => type !== 'view' && leftOut === undefined);
  if (!isCountable) return restored.map(namespaceOf);
  const isExpected = (namespace: string): boolean =>
    isAsked(options, namespace) && !isServerCollection(parseNamespace(namespace).name);
  const expected = new Map([...survey.counts].filter(([namespace]) => isExpected(namespace)));
  // The run names these as missing.
  for (const each of collections) if (each.leftOut ?? each.refused) expected.set(namespaceOf(each), null);
  const placed = restored
    .filter(({ name }) => !isServerCollection(name))
    .map((each) => ({ ...each, at: placeOf(each) }));
  return requireDocumentCounts(client, placed, expected, signal).catch((error: unknown) => {
    throw from && isPerItemMongoError(error) ? new ReplayNotResumable(error) : error;
  });
}

/** Operations before them would otherwise meet nothing when they are repeated, or another collection of that name. */
const BARRIERS: ReadonlySet<CatalogueChange['kind']> = new Set(['drop', 'dropDatabase', 'rename']);

class Replaying {
  readonly #options: OplogReplayOptions;
  readonly #collections: Map<string, ReplayCollectionState>;
  readonly #targets = new WeakMap<ReplayCollectionState, OplogWriteTarget>();
  readonly #staged: StagedCollections;
  readonly #batch: OplogApplyBatch;
  readonly #points: ReplayCheckpointer;

  constructor(options: OplogReplayOptions) {
    const { client, from, apart, onOperations, onPoint } = options;
    this.#options = options;
    const collections = from?.collections ?? options.collections;
    this.#collections = new Map(collections.map((each) => [namespaceOf(each), each]));
    this.#staged = new StagedCollections(options);
    this.#batch = new OplogApplyBatch({
      client,
      mayLack: (name) =>
        apart.has(name) || this.#points.isRepeated || this.#collections.get(name)?.refused !== undefined,
      onRefused: (namespace, error, writes) => this.#giveUp(namespace, error, writes),
      onOperations,
    });
    this.#points = new ReplayCheckpointer({
      from,
      collections: this.#collections,
      onPoint,
      flush: () => this.#batch.flush(),
    });
  }

  async begin(): Promise<void> {
    // A part of them may have been loaded before they were left out.
    if (this.#options.from === null)
      for (const each of this.#collections.values()) if (each.leftOut !== undefined) await this.#staged.drop(each);
    await this.#points.note();
  }

  async take(page: readonly OplogEntry[]): Promise<void> {
    const { after, survey, from } = this.#options;
    const [inSet, applied] = [clusterTimeParts(after), from && clusterTimeParts(from.at)];
    for (const entry of page) {
      if (applied && !entry.isAfter(applied)) continue;
      const part = transactionPartOf(entry);
      // The parts of a committed transaction are applied where they stand. Nobody else changes its documents in between.
      if (part ? !survey.committed.has(part.id) : !entry.isAfter(inSet)) continue;
      try {
        for (const operation of decodeOplogEntry(entry))
          if (operation.kind !== 'write' || !this.#tryWrite(operation)) await this.#apply(operation, entry);
        if (this.#points.taken(entry)) await this.#points.note();
      } catch (error) {
        if (!(error instanceof AppError)) throw error;
        const { code, message, hint = '' } = error;
        throw appError(code, 'backup.entry', { message, at: entry.at }, { hint, cause: error });
      }
    }
  }

  /** Removes what was only followed on the way, and the side collections of restores that were running then. */
  async end(): Promise<readonly ReplayCollectionState[]> {
    await this.#batch.flush();
    for (const [namespace, collection] of this.#collections) {
      if (!isAsked(this.#options, namespace)) await this.#edit([{ before: collection }]);
      else if (isOnServer(collection) && this.#options.isCountable)
        await this.#staged.changeCap(collection, 'reinstate');
    }
    return [...this.#collections.values()];
  }

  idle(): Promise<void> {
    return this.#batch.idle();
  }

  async #apply(operation: OplogOperation, entry: OplogEntry): Promise<void> {
    if (operation.kind === 'write') return this.#write(operation);
    if (!this.#isWanted(operation.namespace)) return;
    await (operation.kind === 'unknown' ? this.#refuse(operation) : this.#change(operation, operation.raw !== entry));
  }

  /** Takes a write for which `#write` would wait for nothing. Nearly all are such, and the awaits would cost more than the work. */
  #tryWrite(write: OplogWrite): boolean {
    const collection = this.#collections.get(write.namespace);
    const to = collection && isReplayIdempotent(collection) && this.#targets.get(collection);
    if (!to || hasEmptyTimestamp(write.o) || !this.#batch.tryAdd(write, to)) return false;
    this.#points.count();
    return true;
  }

  async #write(write: OplogWrite): Promise<void> {
    const { namespace, op, o } = write;
    const collection = this.#collections.get(namespace);
    if (!collection) {
      if (
        !this.#isWanted(namespace) ||
        !this.#isNeeded(namespace) ||
        isServerCollection(parseNamespace(namespace).name)
      )
        return;
      return this.#giveUp(namespace, unsupported('backup.cannot-replayed.write', { namespace }));
    }
    if (collection.leftOut !== undefined) return;
    if (!isReplayIdempotent(collection)) await this.#points.lose();
    this.#points.count();
    const to = this.#targets.get(collection) ?? (await this.#prepareTarget(collection));
    await this.#batch.add(write, to);
    // A change keeps empty timestamps, because its values are nested.
    if (op === 'd' || !hasEmptyTimestamp(o)) return;
    await this.#batch.flush();
    if (this.#collections.get(namespace)?.leftOut !== undefined) return;
    await restoreEmptyTimestamps(this.#options.client, to.place, [o]).catch((error: unknown) =>
      this.#giveUp(namespace, error),
    );
  }

  async #prepareTarget(collection: ReplayCollectionState): Promise<OplogWriteTarget> {
    const { client, placeOf, isCountable } = this.#options;
    if (isCountable) await this.#staged.changeCap(collection, 'lift');
    const target = { collection, place: await findStorageNamespace(client, placeOf(collection), collection.type) };
    this.#targets.set(collection, target);
    return target;
  }

  /**
   * Goes on without that many writes of a collection, or else without the collection: later writes to it are then passed over, whatever
   * it is called, until it is dropped. Throws again what is not about this collection alone.
   */
  async #giveUp(namespace: string, error: unknown, writes?: number): Promise<void> {
    if (!isPerItemMongoError(error)) throw error;
    // An interrupted attempt may be the reason.
    if (this.#points.isRepeated) throw new ReplayNotResumable(error);
    await this.#batch.flush();
    await this.#points.lose(); // an earlier point would still count on it
    const [known, reason] = [this.#collections.get(namespace) ?? unknownCollection(namespace), mongoErrorReason(error)];
    if (writes === undefined && known.type !== 'view') await this.#staged.drop(known);
    const { refused }: ReplayCollectionState = known;
    const fault = writes ? { refused: { writes: writes + Number(refused?.writes ?? 0), reason } } : { leftOut: reason };
    this.#collections.set(namespace, { ...known, ...fault });
  }

  /** An unknown command costs the collection that it names. If it names none, it may have changed any of its database. */
  async #refuse(operation: UnknownOperation): Promise<void> {
    const { namespace } = operation;
    if (this.#collections.has(namespace)) return this.#giveUp(namespace, unknownOperationError(operation));
    const { survey, excluded } = this.#options;
    if (this.#isNeeded(namespace) || !(survey.counts.has(namespace) || excluded?.has(namespace)))
      throw unknownOperationError(operation);
  }

  /** `isInside`: its entry has other operations, too. */
  async #change(change: CatalogueChange, isInside: boolean): Promise<void> {
    const { kind, namespace } = change;
    if (kind !== 'dropDatabase' && kind !== 'dropViews' && !this.#isNeeded(namespace)) return;
    // No write that waits may reach the server after a later change of its collection.
    await this.#batch.flush();
    if (BARRIERS.has(kind)) await this.#points.alone(isInside);
    this.#points.collectionsChanged();
    try {
      await this.#carryOut(asAppliedByVersion(change, this.#options.sourceVersion));
    } catch (error) {
      if (kind !== 'create' && !this.#collections.has(namespace)) throw error;
      await this.#giveUp(namespace, error);
    }
  }

  async #carryOut(change: CatalogueChange): Promise<void> {
    const known = this.#collections.get(change.namespace);
    if (change.kind === 'rename') return this.#rename(change, known);
    if (known && isOnServer(known)) {
      if (change.kind === 'collMod') await this.#staged.modify(known, change.options);
      if (change.kind === 'createIndexes' && known.type === 'timeseries') {
        const specs = [];
        for (const spec of change.specs) specs.push(await this.#staged.listedTimeSeriesIndex(known, spec));
        return this.#edit(catalogueEdits(this.#collections, { ...change, specs }));
      }
    }
    await this.#edit(catalogueEdits(this.#collections, change));
    if (change.kind !== 'dropDatabase') return;
    const { database } = parseNamespace(change.namespace);
    const isTwin = (other: string): boolean => other !== database && other.toLowerCase() === database.toLowerCase();
    if ([...this.#options.survey.databases].some(isTwin)) await this.#staged.releaseDatabaseName(database);
  }

  /** Creates and drops on the server what the edits create and drop. */
  async #edit(edits: readonly CatalogueEdit<ReplayCollectionState>[]): Promise<void> {
    for (const { before, after } of edits) {
      if (before && !after && isOnServer(before)) await this.#staged.drop(before);
      if (before || !after || !isOnServer(after)) continue;
      // Everything that an interrupted attempt put into it comes again.
      if (this.#points.isRepeated) await this.#staged.drop(after);
      await this.#staged.create(after);
    }
    applyCatalogueEdits(this.#collections, edits);
  }

  async #rename(change: CatalogueChange & { kind: 'rename' }, moved: ReplayCollectionState | undefined): Promise<void> {
    const { namespace: from, to } = change;
    if (!this.#isNeeded(to)) return this.#edit(moved ? [{ before: moved }] : []);
    if (!moved) return this.#giveUp(to, unsupported('backup.cannot-replayed.rename', { from }));
    if (moved.type === 'timeseries') await this.#points.lose(); // it takes several commands
    const isDone = this.#points.isRepeated && !(await this.#staged.exists(moved));
    if (isOnServer(moved) && !isDone)
      await this.#staged
        .rename(moved, { ...moved, ...parseNamespace(to) })
        .catch((error: unknown) => this.#giveUp(from, error));
    const edits = catalogueEdits(this.#collections, change);
    // The server's rename has dropped the collection that it replaced, unless there was nothing to rename.
    if (isOnServer(this.#collections.get(from)!)) applyCatalogueEdits(this.#collections, edits);
    else await this.#edit(edits);
  }

  #isWanted(namespace: string): boolean {
    const { database } = parseNamespace(namespace);
    return !this.#options.own.hasDatabase(database) && this.#options.isWanted(database);
  }

  #isNeeded(namespace: string): boolean {
    const { only, excluded } = this.#options;
    if (excluded?.has(namespace) && !excluded.followed.has(namespace)) return false;
    return only?.needed.has(namespace) ?? true;
  }
}

/** Views are made after the replay. */
function isOnServer({ type, leftOut }: ReplayCollectionState): boolean {
  return type !== 'view' && leftOut === undefined;
}

function unsupported(what: ErrorKey, values: Readonly<Record<string, string>>): AppError {
  return appError('unsupported', 'backup.cannot-replayed', { what: errorPart(what, values) });
}
