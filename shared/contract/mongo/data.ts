// What the collections of MongoDB hold: documents, page by page, and the fields of a collection, as a sample tells.

import { z } from 'zod';
import type { ErrorData } from '../../errors.ts';
import { defineRpcCall, ProfileIdInput, ReadPreferenceRole } from '../define.ts';
import type { OtherCollationIndex, SuggestedIndex } from './insight.ts';
import type { MultiServerList } from '../redis/insight.ts';

export interface CollectionRow {
  /** `<database>.<collection>` */
  readonly namespace: string;
  readonly documents: number;
  readonly dataBytes: number;
  /** Null: there is no document. */
  readonly meanBytes: number | null;
  /** The file takes so much, and so much of it is free for new documents. Null: the server does not tell. */
  readonly storageBytes: number;
  readonly reusableBytes: number | null;
  readonly indexBytes: number;
  readonly indexes: number;
  /** Documents more than in the backup of `grownSinceMs`. Null: it had no such collection, or there is no backup. */
  readonly grown: number | null;
}

export interface ViewRow {
  readonly namespace: string;
  readonly type: 'view' | 'timeseries';
  /** Null for a time series. */
  readonly viewOn: string | null;
}

export interface DroppedRow {
  /** The name under which it is kept. */
  readonly namespace: string;
  readonly was: string;
  /** Both are null for a view. */
  readonly documents: number | null;
  readonly diskBytes: number | null;
}

/** Each collection and view is in one of `rows`, `views` and `dropped`. */
export interface CollectionList extends MultiServerList<CollectionRow> {
  readonly views: readonly ViewRow[];
  readonly dropped: readonly DroppedRow[];
  /** The oldest backup of the last month that can be read is of this time. */
  readonly grownSinceMs: number | null;
}

export interface DocumentFieldNode {
  readonly name: string;
  /** As `$type` names it. */
  readonly type: string;
  /** In mongosh notation. The text of a document or array is shortened. */
  readonly text: string;
  readonly children?: readonly DocumentFieldNode[];
}

export interface FoundDocument {
  /** Extended JSON, as the runbook `mongo.edit-document` takes it. */
  readonly id: string;
  /** Extended JSON with the fields in their order. Null: it is too large to show. */
  readonly text: string | null;
  /** The same two in mongosh notation, which also keeps the type of each number. */
  readonly shellId: string;
  readonly shellText: string | null;
  /** For the parameter `expected` of the runbooks. It fits only a document that was read with all of its fields. */
  readonly version: string;
  readonly tree?: readonly DocumentFieldNode[];
  readonly bytes: number;
}

/** The documents in which a field has another type than the value that a filter compares it with. */
export interface FilterTypeMismatches {
  /** The filter does not select them, although they meet its other conditions. */
  readonly passedOver: number;
  /** The filter selects them, because its exception (`$ne`, `$nin`, `$not`, `$nor`) cannot apply to them. */
  readonly notExcepted: number;
  readonly fields: readonly {
    readonly path: string;
    readonly expected: string;
    readonly found: string;
    readonly count: number;
    readonly isException: boolean;
  }[];
  /** Counting stopped at its limit. */
  readonly isLowerBound: boolean;
}

export interface DocumentPage {
  readonly atMs: number;
  readonly documents: readonly FoundDocument[];
  /** Others follow behind these. */
  readonly hasMore: boolean;
  /** So many match in all. Null: they were not counted, or that takes too long. */
  readonly count: number | null;
  /** The server finds them like this. `index` null: it reads the whole collection. Null: it does not tell. */
  readonly plan: { readonly index: string | null; readonly sortsInMemory: boolean } | null;
  readonly tookMs: number;
  /** Counted only when nothing matches. Null: it was not counted, or that took too long. */
  readonly otherTypes: FilterTypeMismatches | null;
  /** Only when nothing matches a `UUID(…)`. `filter` does match, with a legacy encoding. Null in it: that search did not finish. */
  readonly legacyUuid: { readonly filter: string | null } | null;
}

/** Tells how a cluster would fare that parts its documents by this field. */
export type ShardKeyVerdict = 'good' | 'hashed' | 'missing' | 'few-values' | 'one-value' | 'array';

export interface SampledFieldStats {
  /** `items[].price`: of the documents in a list. */
  readonly path: string;
  /** The commonest type comes first. `share`: of its values, 0–1. */
  readonly types: readonly { readonly name: string; readonly share: number }[];
  /** So many of the documents have it, 0–1. */
  readonly present: number;
  /** The sample has so many different values. Null: they are not compared. */
  readonly distinct: number | null;
  /** Its commonest value takes this share of the values, 0–1. */
  readonly commonest: number | null;
  /** Null: the sample cannot tell. */
  readonly shardKey: ShardKeyVerdict | null;
}

export interface CollectionSample {
  readonly atMs: number;
  /** The fields are those of so many documents, chosen at random. */
  readonly sampled: number;
  readonly fields: readonly SampledFieldStats[];
  /** There are so many more fields than a table can hold. */
  readonly leftOut: number;
  readonly largest: readonly Pick<FoundDocument, 'id' | 'shellId' | 'bytes'>[];
  /** False: they are the largest of the sample only. */
  readonly isLargestOfAll: boolean;
}

const Typed = z.string().max(100_000).default('');
const OnCollection = ProfileIdInput.extend({ namespace: z.string().min(3).max(400) });

/** As it is typed in mongosh: `{status: open}`. A pipeline stands in place of the first three. */
const QUERY_TEXTS = { filter: Typed, sort: Typed, fields: Typed, pipeline: Typed, collation: Typed };

export const MongoQueryInput = OnCollection.extend({ ...QUERY_TEXTS, readFrom: ReadPreferenceRole.default('primary') });

const Skip = z.number().int().min(0).max(10_000_000).default(0);

const TimeLimitMs = z.number().int().min(1).max(3_600_000).default(20_000);

export const DocumentQuery = MongoQueryInput.extend({
  skip: Skip,
  limit: z.number().int().min(1).max(1_000).default(20),
  /** `quick`: only where that reads no more documents. Without a filter it is the count in the collection's metadata. */
  count: z.enum(['exact', 'quick']).default('exact'),
  /** Orders a query without filter and sort by `_id`. The natural order differs from member to member. */
  orderById: z.boolean().default(false),
  withTrees: z.boolean().default(false),
  timeLimitMs: TimeLimitMs,
});

export interface PipelineStageOutput {
  readonly name: string;
  readonly text: string;
  /** `$out` or `$merge`, which a preview never runs. */
  readonly writes: boolean;
  /** The first few, in mongosh notation. */
  readonly documents: readonly string[];
  readonly error: ErrorData | null;
}

export const ExplainQuery = MongoQueryInput.extend({
  skip: Skip,
  /** Null: all documents. */
  limit: z.number().int().min(1).nullable().default(null),
  /** Runs the query, without a stage that writes, and measures it. */
  execute: z.boolean().default(false),
  timeLimitMs: TimeLimitMs,
  /** Reads a sample of the collection, to suggest an index. */
  suggestIndexes: z.boolean().default(false),
});

/** A figure is null where the query was not executed, or the server does not report it for this stage. */
export interface PlanStage {
  /** `IXSCAN`, `$group`, or the name of a facet. */
  readonly name: string;
  /** The stages of a pipeline follow each other at one depth. Below a stage stand those that it reads from. */
  readonly depth: number;
  /** The collection, where the stage opens one. */
  readonly namespace: string | null;
  readonly indexes: readonly string[];
  readonly scansCollection: boolean;
  readonly usedDisk: boolean;
  /** Both count the stage alone. */
  readonly keysExamined: number | null;
  readonly documentsExamined: number | null;
  readonly returned: number | null;
  /** The server's estimate, which includes the stages that it reads from. */
  readonly tookMs: number | null;
}

export type PlanExecution = Readonly<Record<'keysExamined' | 'documentsExamined' | 'returned' | 'tookMs', number>>;

export interface PlanIndexAdvice {
  readonly suggested: readonly (SuggestedIndex & { readonly namespace: string })[];
  /** Only where no index is suggested, because a suggestion names it itself. */
  readonly otherCollation?: OtherCollationIndex;
  /** A hidden index that would serve the query. */
  readonly hidden: string | null;
  /** Why there may be a useful index that is not suggested. `unread`: the indexes or the sample could not be read. */
  readonly gap: 'view' | 'timeseries' | 'unread' | null;
}

export interface QueryPlanExplanation {
  /** In the order in which documents pass them: `IXSCAN at_1`, `FETCH`, `$group`. */
  readonly steps: readonly string[];
  readonly text: string;
  readonly stages: readonly PlanStage[];
  /** Null: the query was not executed, or was stopped before the server could report. */
  readonly execution: PlanExecution | null;
  /** The time limit, if it stopped the query. The figures then count the work until then. */
  readonly stoppedAfterMs: number | null;
  /** `$out` or `$merge`, which is neither planned nor executed. */
  readonly omittedStage: string | null;
  /** Null: it was not asked for. */
  readonly advice: PlanIndexAdvice | null;
}

/** One without a name is a recent query. */
export const SavedQuery = z.object({
  name: z.string().trim().max(100),
  namespace: z.string().max(400),
  ...QUERY_TEXTS,
});
export type SavedQuery = z.infer<typeof SavedQuery>;

export const ExportFormat = z.enum(['csv', 'jsonl']);
export type ExportFormat = z.infer<typeof ExportFormat>;

export const ExportQuery = MongoQueryInput.extend({
  skip: Skip,
  format: ExportFormat,
  /** Null: all documents. */
  limit: z.number().int().min(1).nullable().default(null),
});

/** A column of a CSV export whose types an import cannot tell from its cells. */
export interface InexactColumn {
  readonly name: string;
  /** The type that brings the column back. Null if none does. */
  readonly type: 'decimal' | 'long' | 'double' | null;
}

/** What an export has written so far. */
export interface ExportSummary {
  readonly documents: number;
  /** The limit left out documents that match. */
  readonly hasMore: boolean;
  /** Documents that extended JSON cannot express exactly. */
  readonly inexactDocuments: number;
  readonly inexactColumns: readonly InexactColumn[];
  /** Fields that first appeared after the header of the CSV was written. */
  readonly omittedFields: readonly string[];
}

export interface ExportChunk extends ExportSummary {
  readonly text: string;
}

const OnExport = z.strictObject({ exportId: z.string().max(100) });

export const MongoCommandInput = ProfileIdInput.extend({
  command: z.string().min(1).max(100_000),
  /** Empty: `admin` for a command about the server, and otherwise the only database. */
  database: z.string().max(64).default(''),
  /** Its key or `host:port`. Empty: the primary, or another member while there is none. */
  member: z.string().max(300).default(''),
  pageSize: z.number().int().min(1).max(1_000).default(20),
});

export interface MongoCommandPage {
  /** Empty if nothing was sent, as after `use`. */
  readonly server: string;
  readonly database: string;
  /** The database for the next command, which `use` changes. */
  readonly selected: string;
  readonly tookMs: number;
  /** In mongosh notation. */
  readonly text: string;
  /** Null: the reply is no cursor. */
  readonly documents: number | null;
  readonly hasMore: boolean;
}

export interface MongoStatements {
  /** For the first statement. */
  readonly database: string;
  /** A text that holds a change stays whole, because it gets one plan. */
  readonly statements: readonly string[];
}

/** What a command line completes. */
export interface MongoshVocabulary {
  readonly collections: readonly string[];
  /** Of `show`. */
  readonly topics: readonly string[];
  readonly methods: Readonly<Record<'database' | 'collection' | 'cursor' | 'replicaSet', readonly string[]>>;
}

const OnCursor = z.strictObject({ cursorId: z.string().max(100) });

export const mongoDataContract = {
  /** Throws `denied` for what may change a server. While a page `hasMore`, its cursor is open. */
  'mongo.ask': defineRpcCall<z.infer<typeof OnCursor> & { readonly page: MongoCommandPage }>()(
    'read',
    MongoCommandInput,
  ),
  /** Splits a text into what `mongo.ask` takes one by one. It asks no server. */
  'mongo.statements': defineRpcCall<MongoStatements>()(
    'read',
    z.strictObject({ command: MongoCommandInput.shape.command, database: MongoCommandInput.shape.database }),
  ),
  'mongo.vocabulary': defineRpcCall<MongoshVocabulary>()(
    'read',
    ProfileIdInput.extend({ database: z.string().min(1).max(64) }),
  ),
  'mongo.askMore': defineRpcCall<MongoCommandPage>()('read', OnCursor),
  'mongo.askClose': defineRpcCall<null>()('read', OnCursor),
  /** A first look has the sizes that were measured last. */
  'mongo.collections': defineRpcCall<CollectionList>()(
    'read',
    ProfileIdInput.extend({ isFirstLook: z.boolean().default(false) }),
  ),
  'mongo.documents': defineRpcCall<DocumentPage>()('read', DocumentQuery),
  'mongo.export': defineRpcCall<z.infer<typeof OnExport>>()('read', ExportQuery),
  /** Null after the last chunk. */
  'mongo.exportNext': defineRpcCall<ExportChunk | null>()('read', OnExport),
  'mongo.exportClose': defineRpcCall<null>()('read', OnExport),
  'mongo.sample': defineRpcCall<CollectionSample>()('read', OnCollection),
  /** Dotted paths from a small sample, for completion. */
  'mongo.fieldNames': defineRpcCall<readonly Pick<DocumentFieldNode, 'name' | 'type'>[]>()('read', OnCollection),
  'mongo.stages': defineRpcCall<readonly PipelineStageOutput[]>()('read', MongoQueryInput),
  'mongo.queryPlan': defineRpcCall<QueryPlanExplanation>()('read', ExplainQuery),
  // These change only files of the console, so they work on a read-only connection.
  'mongo.savedQueries': defineRpcCall<readonly SavedQuery[]>()('read', ProfileIdInput),
  'mongo.saveQuery': defineRpcCall<null>()('read', ProfileIdInput.extend(SavedQuery.shape)),
  'mongo.removeQuery': defineRpcCall<null>()('read', OnCollection.extend({ name: SavedQuery.shape.name })),
  /** Appends to an uploaded file, or begins one. The result is the parameter `file` of the runbook `mongo.import`. */
  'mongo.upload': defineRpcCall<string>()(
    'read',
    z.strictObject({ file: z.string().max(100).nullable(), base64: z.string().max(2_000_000) }),
  ),
  'mongo.removeUpload': defineRpcCall<null>()('read', z.strictObject({ file: z.string().max(100) })),
  /** The rejected rows of an import from that byte on, in base64. Empty at the end. */
  'mongo.rejectedRows': defineRpcCall<string>()(
    'read',
    z.strictObject({ runId: z.string().regex(/^[\w-]{1,100}$/), offset: z.number().int().min(0) }),
  ),
};
