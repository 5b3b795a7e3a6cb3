// Has a temporary server apply updates of the oplog to single documents, and match them against a query. Marsad interprets neither.

import type { Document, MongoClient } from 'mongodb';
import { limits } from '../../../../shared/limits.ts';
import { BSONType, rawBsonDocument } from '../../../servers/mongo/values/documents.ts';
import {
  buildBsonDocument,
  eachBsonField,
  parseBsonFields,
  type RawBsonField,
} from '../../../servers/mongo/raw/bson.ts';
import { findDocumentId, requireDocumentId } from '../../../servers/mongo/raw/id-order.ts';
import { readRawCursorDocuments } from '../../../servers/mongo/raw/raw-batches.ts';
import { withoutIcuVersion } from '../../../servers/mongo/collections/metadata.ts';
import { PendingOplogWrites } from '../../mongo/restore/pending-writes.ts';
import { isPerItemMongoError } from '../../../servers/mongo/transient-errors.ts';
import type { IndexedWrite } from '../write-index.ts';
import { replayOnce } from './kept-replays.ts';

/**
 * Starts the server when it is first needed. Work that stores nothing may be given the live one instead, and is then repeated after
 * an election.
 */
export interface TemporaryMongo {
  <Result>(work: (client: MongoClient) => Promise<Result>, options?: { readonly stores: true }): Promise<Result>;
  /** A preview sets it, so that its run need not replay again. */
  keepsResults?: boolean;
}

export interface DocumentReplayJob {
  readonly document: Buffer | null;
  readonly writes: readonly IndexedWrite[];
}

interface Pending {
  document: Buffer | null | undefined;
  readonly updates: Buffer[];
}

const WORK = { database: 'revert', name: 'documents' } as const;

/** Each document after its writes. Undefined if the backup lacks one that is updated, or if the server cannot apply an update to it. */
export async function replayDocuments(
  server: TemporaryMongo,
  jobs: readonly DocumentReplayJob[],
): Promise<readonly (Buffer | null | undefined)[]> {
  const all = jobs.map(({ document, writes }): Pending => {
    const last = writes.findLastIndex(
      ({ operation, body }) => operation !== 'update' || findDocumentId(body!) !== undefined,
    );
    const pending = {
      document: last < 0 ? document : writes[last]!.body,
      updates: writes.slice(last + 1).map(({ body }) => body!),
    };
    return pending.document === null && pending.updates.length > 0 ? { document: undefined, updates: [] } : pending;
  });
  for (let open = all; (open = open.filter(({ updates }) => updates.length > 0)).length > 0;) {
    let bytes = 0;
    const fitting = open.filter(
      ({ document, updates }) =>
        (bytes += updates
          .slice(0, limits.revertPipelineStages)
          .reduce((sum, { length }) => sum + length, document!.length)) <= limits.revertCommandBytes,
    );
    await (fitting.length > 0 ? applyTogether(server, fitting) : applyAlone(server, open[0]!));
  }
  return all.map(({ document }) => document);
}

/** The documents become the fields of one, so a single stage applies an update to each of them, and nothing is stored. */
async function applyTogether(server: TemporaryMongo, group: readonly Pending[]): Promise<void> {
  const diffs: (readonly [string, RawBsonField])[][] = [];
  for (const [index, { updates }] of group.entries())
    for (const [stage, update] of updates.slice(0, limits.revertPipelineStages).entries())
      (diffs[stage] ??= []).push([`sd${index}`, parseBsonFields(update).get('diff')!]);
  const joined = buildBsonDocument(
    group.map(({ document }, index) => [`d${index}`, { type: BSONType.object, bytes: document! }]),
  );
  const stages = diffs.map((diff) => buildBsonDocument(diff));
  const pipeline = [
    { $documents: [{ $literal: rawBsonDocument(joined) }] },
    ...stages.map((diff) => ({
      $_internalApplyOplogUpdate: { oplogUpdate: { $v: 2, diff: rawBsonDocument(diff) } },
    })),
  ];
  const command = { aggregate: 1, pipeline };
  const [result] = await replayOnce([joined, ...stages], server.keepsResults, () =>
    server((client) => readRawCursorDocuments(client, WORK.database, command).catch(unlessRefused)),
  );
  if (result === undefined) {
    // One document must not stop the others.
    if (group.length === 1) return applyAlone(server, group[0]!);
    await applyTogether(server, group.slice(0, group.length / 2));
    return applyTogether(server, group.slice(group.length / 2));
  }
  for (const [name, { bytes }] of eachBsonField(result)) group[Number(name.slice(1))]!.document = bytes;
  for (const { updates } of group) updates.splice(0, limits.revertPipelineStages);
}

function unlessRefused(error: unknown): readonly Buffer[] {
  if (!isPerItemMongoError(error)) throw error;
  return [];
}

/** For a document that does not fit into one command together with its updates, or that a pipeline refuses. */
async function applyAlone(server: TemporaryMongo, pending: Pending): Promise<void> {
  const update = pending.updates.shift()!;
  const apply = async (client: MongoClient): Promise<Buffer | undefined> => {
    const [writes, id] = [new PendingOplogWrites(true), requireDocumentId(pending.document!)];
    writes.add({ op: 'i', id, o: pending.document! });
    writes.add({ op: 'u', id, o: update });
    await client.db(WORK.database).collection(WORK.name).deleteMany({});
    if ((await writes.send(client, WORK)) > 0) return undefined;
    return (await readRawCursorDocuments(client, WORK.database, { find: WORK.name }))[0]!;
  };
  pending.document = await server(apply, { stores: true });
  if (pending.document === undefined) pending.updates.length = 0;
}

/** Those of the documents that match. */
export async function matchingDocuments(
  server: TemporaryMongo,
  documents: readonly Buffer[],
  filter: Document,
  options: Document,
  database: string = WORK.database,
): Promise<ReadonlySet<Buffer>> {
  const { collation } = withoutIcuVersion(options);
  const found = new Set<string>();
  for (let from = 0; from < documents.length;) {
    let bytes = 0;
    const group = documents
      .slice(from)
      .filter(({ length }, index) => (bytes += length) <= limits.revertCommandBytes || index === 0);
    const pipeline = [{ $documents: { $literal: group.map(rawBsonDocument) } }, { $match: filter }];
    const command = { aggregate: 1, pipeline, ...(collation && { collation }) };
    for (const match of await server((client) => readRawCursorDocuments(client, database, command)))
      found.add(match.toString('latin1'));
    from += group.length;
  }
  return new Set(documents.filter((document) => found.has(document.toString('latin1'))));
}
