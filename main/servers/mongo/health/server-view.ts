// What one MongoDB server says about itself and the others. It is plain JSON, and holds no document and no value of a query.

import type { MongoHelloReply, ReplicaSetConfig, ReplicaSetStatus } from '../reading/set-status.ts';
import type { ErrorCode, ErrorId } from '../../../../shared/errors.ts';

/** An operation that has run for so long is a problem. */
export const LONG_WORK_MS = 10_000;
/** A query that is slow again and again matters from these times on. `each` applies unless it reads many documents. */
export const REPEATED_QUERY_MS = { each: 500, together: 2000 } as const;

export interface LoggedQuery {
  readonly namespace: string;
  /** Its shape, its plan and its error. */
  readonly query: string;
  readonly tookMs: number;
  readonly examined: number;
}

/** A part is absent where the server does not tell it. */
export interface MongoServerView {
  readonly address: string;
  /** The error, where a new connection gets no answer. */
  readonly failure?: ErrorId | ErrorCode;
  readonly hello?: MongoHelloReply;
  readonly status?: ReplicaSetStatus;
  /** It has a configuration, and finds none of its own addresses in it. */
  readonly isRemoved?: boolean;
  readonly isTooStale?: boolean;
  readonly isInMaintenance?: boolean;
  /** This secondary has no oplog entries that wait to be applied, and none that take long. */
  readonly hasAppliedAll?: boolean;
  readonly config?: ReplicaSetConfig & { readonly name: string };
  /** From its command line or configuration file. */
  readonly options?: { readonly replSet: string | null; readonly dbPath: string; readonly keyFile: string | null };
  readonly databases?: readonly string[];
  readonly operations?: readonly LongOperation[];
  /** The oldest query or write that a client has running. */
  readonly longestWork?: Omit<LongOperation, 'kind'> & { readonly isWrite: boolean };
  /** The machine and application with the most connections. */
  readonly topClient?: { readonly name: string; readonly count: number };
  /** The machines and applications that are connected, without the other members. */
  readonly senders?: readonly string[];
  readonly log?: MongoLogEvidence;
}

export interface LongOperation {
  readonly kind: 'awaits-quorum' | 'idle-transaction' | 'waits' | 'holds-lock';
  /** The opid, or the session of a transaction. */
  readonly id: string;
  readonly namespace: string;
  readonly client: string;
  readonly ageMs: number;
  /** Of one that waits: the ids of those that may block it. Absent where the server does not list its locks. */
  readonly blockers?: readonly string[];
}

export interface MongoLogEvidence {
  /** Its latest error. */
  readonly error?: string;
  /** Why it last declined to stand for election. */
  readonly notElectable?: string;
  readonly rollback?: { readonly folder: string; readonly namespaces: readonly string[] };
  /** Of the applications' recent operations. */
  readonly slowest?: LoggedQuery;
  /** The shape that keeps being slow, and has taken the most time. */
  readonly repeated?: LoggedQuery & { readonly times: number; readonly client: string };
  readonly drops?: readonly { readonly namespace: string; readonly ageMs: number }[];
  /** The age of its first line. */
  readonly reachMs?: number;
  /** It has every line since the server started. */
  readonly isWhole?: boolean;
  /** The names of the errors with which the applications' recent operations ended. A message may hold values, so it is left out. */
  readonly failures?: readonly string[];
  /** Slow queries that read a whole collection for few results. */
  readonly scans: readonly {
    readonly namespace: string;
    readonly tookMs: number;
    readonly examined: number;
    readonly fields: readonly string[];
    /** Those of them by which it sorts in descending order. */
    readonly descending?: readonly string[];
  }[];
}
