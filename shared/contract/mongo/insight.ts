// What MongoDB is busy with, and what it is prepared for: slow queries, running operations, connections, indexes, and what the members wrote
// down of elections. All of it only reads. No value that somebody searched for is sent.

import { z } from 'zod';
import type { Wording } from '../../text.ts';
import { defineRpcCall, ProfileIdInput } from '../define.ts';
import type { MultiServerList } from '../redis/insight.ts';

/** An index that has the fields of a query, and another collation. */
export interface OtherCollationIndex {
  readonly index: string;
  /** As a query takes it: `{ locale: 'en', strength: 2 }`. */
  readonly collation: string;
}

/** The index worth trying for a slow query. */
export interface SuggestedIndex {
  /** `{user: 1, created: -1}`, as the runbook `mongo.create-index` takes it. */
  readonly keys: string;
  /** Where the query names a collation, the index needs the same one. */
  readonly collation?: string;
  readonly otherCollation?: OtherCollationIndex;
  /** Nobody needs these indexes beside it. */
  readonly replaces: readonly string[];
  readonly why: 'scan' | 'sort';
  /** The query wants this share of the documents, 0–1, as a sample tells. */
  readonly matching: number | null;
  /** It would take about so much, as a sample tells. Null: the collection is empty. */
  readonly bytes: number | null;
  /** Every new document is then written to so many indexes. */
  readonly indexes: number;
}

/** How the server finds what such a query looks for now. The values came from one document of the collection. */
export interface ExplainedQuery {
  readonly atMs: number;
  /** `IXSCAN { a: 1 }`, `COLLSCAN`, as the slow queries have it. */
  readonly plan: string;
  readonly sortsInMemory: boolean;
  /** Stages of a pipeline that are not in these figures: `$lookup $group`. */
  readonly untried: string | null;
  readonly keysRead: number;
  readonly documentsRead: number;
  readonly returned: number;
  readonly tookMs: number;
}

/** Slow queries that differ only in their values, of all members together. */
export interface SlowQuery {
  readonly id: string;
  readonly namespace: string;
  readonly operation: string;
  /** `{status: ?} sort {created: -1}` */
  readonly shape: string;
  readonly count: number;
  /** So many of them have not ended yet. They count with the time that they have taken so far. */
  readonly running: number;
  readonly totalMs: number;
  readonly meanMs: number;
  readonly worstMs: number;
  /** In the mean, one of them reads so many documents, and gives back or changes so many. Null: none has ended yet. */
  readonly examined: number | null;
  readonly returned: number | null;
  readonly sortsInMemory: boolean;
  /** `IXSCAN { a: 1 }`, `COLLSCAN` */
  readonly plans: readonly string[];
  readonly applications: readonly string[];
  readonly servers: readonly string[];
  readonly lastMs: number;
  readonly index: SuggestedIndex | null;
  /** The name of an index for it that is there now, and without which some of them ran. */
  readonly indexNow: string | null;
}

export interface SlowQueryList extends MultiServerList<SlowQuery> {
  /** Since when the members' logs still have all lines; null where that is not known. */
  readonly sinceMs: number | null;
  /** Operations are written down from this time on, on the member that waits longest. */
  readonly slowMs: number | null;
  /** The member that waits least writes them down from this time on. */
  readonly leastSlowMs: number | null;
}

export interface RunningOperationRow {
  readonly id: string;
  /** As the runbook `mongo.kill-operation` takes it. */
  readonly opid: string;
  readonly server: string;
  readonly isPrimary: boolean;
  readonly kind: string;
  readonly namespace: string;
  readonly shape: string | null;
  readonly runningMs: number;
  readonly plan: string | null;
  readonly application: string;
  readonly client: string;
  readonly isWaiting: boolean;
  /** Why somebody might end it. Null: it only runs. */
  readonly reason: 'blocks' | 'scans' | 'long' | null;
}

/** One application has these connections through one driver. */
export interface ConnectionPoolRow {
  readonly id: string;
  readonly application: string;
  readonly driver: string;
  /** They come from so many machines. */
  readonly hosts: number;
  /** Each has a pool of its own. */
  readonly clients: number;
  readonly connections: number;
  /** Those of them that are there for work. A driver has others, through which it watches the member. */
  readonly pooled: number;
  readonly active: number;
  /** Active in two looks, and not only waiting for changes. */
  readonly busy: number;
  /** Opened and closed again within the last minute, as far as the log tells. */
  readonly closed: number;
  /** One of its clients is older than all of those. */
  readonly keepsClient: boolean;
  /** The largest pool that all clients can have on every member. Null: a member does not tell its limit. */
  readonly poolRoom: number | null;
  readonly server: string;
}

export type IndexFinding = 'missing' | 'differs' | 'redundant' | 'unused' | 'expires-nothing' | 'expiry-stopped';

export interface IndexRow {
  readonly id: string;
  readonly namespace: string;
  readonly name: string;
  readonly keys: string;
  readonly kinds: readonly ('unique' | 'sparse' | 'partial' | 'hidden' | 'ttl' | 'declared')[];
  readonly ttlSeconds: number | null;
  readonly sizeBytes: number | null;
  /** By clients, on all members that hold data. Null: not every one of them told. */
  readonly uses: number | null;
  /** All of them count since then. */
  readonly sinceMs: number | null;
  readonly finding: IndexFinding | null;
  /** The index that does its work, or what differs from what is declared. */
  readonly because: string | null;
  /** Of one that is missing, or has another expiry: what `mongo.create-index` takes to make it as it is declared. */
  readonly build?: Readonly<Record<string, string>>;
}

export interface IndexList extends MultiServerList<IndexRow> {
  /** Why the declared indexes cannot be compared: a fault in their text. */
  readonly declaredFault: string | null;
  /** The same in both languages. */
  readonly declaredFaultWords?: Wording;
  /** Collections whose indexes this user may not see. Nothing is said of them. */
  readonly refused: readonly string[];
  /** There are so many more collections than one list can hold. */
  readonly leftOut: number;
}

/** What a member wrote down of the set: who was elected and why, who lost the office, what was rolled back. */
export interface ReplicaSetEvent {
  readonly id: string;
  readonly atMs: number;
  readonly server: string;
  readonly kind: 'elected' | 'stepped-down' | 'rollback' | 'too-stale' | 'started' | 'copied' | 'copy-failed';
  /** The server's own words say it. */
  readonly reason: string;
}

export interface ReplicaSetEventList extends MultiServerList<ReplicaSetEvent> {
  /** Since when the members' logs still have all lines; null where that is not known. */
  readonly sinceMs: number | null;
}

/** One read preference, tried as an application would. */
export interface ReadPreferenceResult {
  readonly way: 'primary' | 'primaryPreferred' | 'secondary' | 'secondaryPreferred' | 'nearest';
  /** The member that answered most often comes first. */
  readonly servers: readonly string[];
  readonly medianMs: number | null;
  /** So far behind is the one of them that is furthest behind. Null: not known. */
  readonly lagMs: number | null;
  /** Nobody answers, for this reason. */
  readonly why: Wording | null;
}

/** What is left when this member fails next. */
export interface MemberFailureImpact {
  readonly server: string;
  readonly isPrimary: boolean;
  readonly keepsPrimary: boolean;
  readonly keepsMajorityWrites: boolean;
}

export interface ReadPreferenceTest {
  readonly atMs: number;
  readonly ways: readonly ReadPreferenceResult[];
  /** Empty where it is not known who votes. */
  readonly without: readonly MemberFailureImpact[];
}

/** One collection on one member. All figures are per second, and the times of concurrent operations add up. */
export interface BusyCollection {
  readonly namespace: string;
  readonly server: string;
  /** `PRIMARY`, `SECONDARY` */
  readonly state: string;
  /** Operations, each of which may read or write many documents. */
  readonly reads: number;
  readonly writes: number;
  readonly readMs: number;
  readonly writeMs: number;
  readonly totalMs: number;
}

export interface BusyCollectionList extends MultiServerList<BusyCollection> {
  readonly forMs: number;
}

export const mongoInsightContract = {
  /** Answers after `forMs`, which is the time that it measures. */
  'mongo.top': defineRpcCall<BusyCollectionList>()(
    'read',
    ProfileIdInput.extend({ forMs: z.number().int().min(100).max(60_000).default(2_000) }),
  ),
  'mongo.slowQueries': defineRpcCall<SlowQueryList>()('read', ProfileIdInput),
  'mongo.explain': defineRpcCall<ExplainedQuery>()(
    'read',
    ProfileIdInput.extend({
      namespace: z.string().min(3).max(400),
      /** As in {@link SlowQuery}. */
      shape: z.string().min(2).max(10_000),
    }),
  ),
  'mongo.operations': defineRpcCall<MultiServerList<RunningOperationRow>>()('read', ProfileIdInput),
  'mongo.pools': defineRpcCall<MultiServerList<ConnectionPoolRow>>()('read', ProfileIdInput),
  /** A first look has only a few collections, and says how many it leaves out. */
  'mongo.indexes': defineRpcCall<IndexList>()(
    'read',
    ProfileIdInput.extend({ isFirstLook: z.boolean().default(false) }),
  ),
  'mongo.readTest': defineRpcCall<ReadPreferenceTest>()('read', ProfileIdInput),
  'mongo.setEvents': defineRpcCall<ReplicaSetEventList>()('read', ProfileIdInput),
};
