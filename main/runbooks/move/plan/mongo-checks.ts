// What would break a move of MongoDB, or the applications after it.

import { sum } from '../../../../shared/backups/rto/restore-time.ts';
import { isOlderVersion } from '../../../../shared/model/server-version.ts';
import { someOf } from '../../../../shared/text.ts';
import { findAdminCollections } from '../../../backup/take.ts';
import { readFound } from '../../../between/mongo/read-documents.ts';
import { isCopiedWhole, listAllCollections } from '../../../between/move/mongo/mirrored-collections.ts';
import { onMongoOf } from '../../../between/side.ts';
import { appError } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { isRefusal, unknownIf } from '../../../kit/evidence.ts';
import {
  storageNamespaceOf,
  storageStatsOf,
  type ListedCollection,
} from '../../../servers/mongo/collections/list-collections.ts';
import { namespaceOf } from '../../../servers/mongo/collections/names.ts';
import { mongoFeaturesNewerThan, readCompatibilityVersion } from '../../../servers/mongo/collections/needed-version.ts';
import { readSearchIndexSpecs } from '../../../servers/mongo/collections/search-indexes.ts';
import { unprovenCheck } from '../../../steps/make-steps.ts';
import { readOnce } from '../../../steps/shared-reading.ts';
import type { DraftWarning } from '../../../steps/step.ts';
import type { RunbookContext } from '../../engine/runbook.ts';
import { readWriteBlock } from '../fences/mongo-fence.ts';
import { text } from '../parts.ts';
import type { SideCheck, Size } from './side-check.ts';

const OLDEST = '6.0';
const AT_ONCE = 8;
const SAMPLE_MS = 200;

interface Sized {
  readonly collection: ListedCollection;
  readonly documents: number;
  readonly bytes: number;
  /** With its indexes. */
  readonly diskBytes: number;
}

const surveys = new WeakMap<object, Promise<readonly Sized[]>>();

/** `target` is the context of the plan, for which it is read once. */
function surveyOf(source: RunbookContext, target: RunbookContext): Promise<readonly Sized[]> {
  const sized = async (collection: ListedCollection): Promise<Sized> => {
    const stats =
      collection.type === 'view' ? {} : await storageStatsOf(source.mongo!.client(), storageNamespaceOf(collection));
    const [documents, bytes, stored, indexes, free] = [
      'count',
      'size',
      'storageSize',
      'totalIndexSize',
      'freeStorageSize',
    ].map((name) => Number(stats[name] ?? 0));
    return { collection, documents: documents!, bytes: bytes!, diskBytes: stored! + indexes! - free! };
  };
  return readOnce(surveys, target, () =>
    onMongoOf(source, async () =>
      mapConcurrently([...(await listAllCollections(source, target.signal)).values()], AT_ONCE, sized),
    ),
  );
}

/** Throws for servers that no move can follow. */
export async function requireReplicaSet(side: RunbookContext): Promise<void> {
  const [client, { name }] = [side.mongo!.client(), side.profile];
  const [hello, version] = await onMongoOf(side, () =>
    Promise.all([client.db('admin').command({ hello: 1 }), readCompatibilityVersion(client)]),
  );
  if (hello['msg'] === 'isdbgrid' || hello['configsvr'] || hello['$configServerState'])
    throw appError('blocked', 'move.sharded', { name });
  if (!hello['setName']) throw appError('blocked', 'move.standalone', { name });
  if (isOlderVersion(version, OLDEST)) throw appError('blocked', 'move.too-old', { name, version, oldest: OLDEST });
}

/** The speed is that of reading the start of the largest collection. */
export async function readMongoSize(source: RunbookContext, target: RunbookContext): Promise<Size> {
  const all = await surveyOf(source, target);
  const [largest] = all.filter(({ bytes }) => bytes > 0).toSorted((a, b) => b.bytes - a.bytes);
  const beganMs = performance.now();
  let read = 0;
  for await (const { documents } of largest
    ? readFound(source.mongo!.client(), largest.collection, {}, target.signal)
    : []) {
    read += sum(documents.map(({ length }) => length));
    if (performance.now() - beganMs > SAMPLE_MS) break;
  }
  const msPerByte = (performance.now() - beganMs) / Math.max(1, read);
  const bytesOf = (some: readonly Sized[]): number => sum(some.map(({ bytes }) => bytes));
  const whole = all.filter(({ collection }) => isCopiedWhole(collection));
  return {
    items: sum(all.map(({ documents }) => documents)),
    bytes: bytesOf(all),
    readMs: bytesOf(all) * msPerByte,
    wholeMs: bytesOf(whole) * msPerByte,
  };
}

export const MONGO_CHECKS: Readonly<Record<string, SideCheck>> = {
  async 'mongo-empty'(_source, target) {
    const names = [...(await listAllCollections(target, target.signal)).keys()];
    if (names.length === 0) return { ok: true, text: text('empty.ok') };
    return { ok: false, text: text('empty.collections', { name: target.profile.name, names: someOf(names, 5) }) };
  },

  async 'mongo-room'(source, target) {
    const bytes = sum((await surveyOf(source, target)).map(({ diskBytes }) => diskBytes));
    const stats = await onMongoOf(target, () => target.mongo!.client().db('admin').command({ dbStats: 1 })).catch(
      unknownIf(isRefusal),
    );
    const freeBytes = Number(stats?.['fsTotalSize']) - Number(stats?.['fsUsedSize']);
    if (Number.isNaN(freeBytes)) return unprovenCheck(text('disk.unknown', { bytes }));
    return { ok: bytes < freeBytes, text: text('disk', { bytes, freeBytes }) };
  },

  async 'mongo-target'(source, target) {
    const [all, version, inAdmin, ...blocks] = await Promise.all([
      surveyOf(source, target),
      onMongoOf(target, () => readCompatibilityVersion(target.mongo!.client())),
      onMongoOf(source, () => findAdminCollections(source.mongo!.client())),
      ...[source, target].map(async (side) => ({ side, ...(await readWriteBlock(side).catch(unknownIf(isRefusal))) })),
    ]);
    const newer = all.flatMap(({ collection }) =>
      mongoFeaturesNewerThan(version, collection).map(({ what }) => `${namespaceOf(collection)} (${what})`),
    );
    const encrypted = all
      .filter(({ collection }) => collection.options['encryptedFields'])
      .map(({ collection }) => namespaceOf(collection));
    const blocked = blocks.find(({ isBlocked, isOfMove }) => isBlocked && !isOfMove);
    const problem =
      (newer.length > 0 && text('target.newer', { version, names: someOf(newer, 5) })) ||
      (encrypted.length > 0 && text('target.encrypted', { names: someOf(encrypted, 5) })) ||
      (inAdmin.length > 0 && text('target.admin', { names: someOf(inAdmin, 5) })) ||
      (blocked && text('target.blocked', { name: blocked.side.profile.name }));
    return { ok: !problem, text: problem || text('target.ok') };
  },
};

export async function mongoWarnings(source: RunbookContext, target: RunbookContext): Promise<readonly DraftWarning[]> {
  const all = (await surveyOf(source, target)).map(({ collection }) => collection);
  const whole = all.filter(isCopiedWhole).map(namespaceOf);
  const searching = async (found: ListedCollection) =>
    found.type === 'collection' && (await readSearchIndexSpecs(source.mongo!.client(), found)).length > 0
      ? [namespaceOf(found)]
      : [];
  const searched = (await onMongoOf(source, () => mapConcurrently(all, AT_ONCE, searching))).flat();
  return [
    ...(whole.length > 0 ? [text('warning.whole', { names: someOf(whole, 5) })] : []),
    ...(searched.length > 0 ? [text('warning.search', { names: someOf(searched, 5) })] : []),
  ];
}
