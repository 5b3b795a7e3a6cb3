// Which writes are the mistake. A write is selected if it meets every condition of one rule.

import type { Document } from 'mongodb';
import type { WriteKind, WriteShape } from '../../../shared/model/revert.ts';
import type { RawBsonField } from '../../servers/mongo/raw/bson.ts';
import type { FieldPath } from './paths.ts';
import type { ClusterTime } from '../../../shared/backups/moment.ts';
import { shapeIdOf, shapeKeyOf } from './ledger/tally.ts';

export interface RevertRule {
  /** By the time of the write: `fromMs` is included, and `toMs` is not. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly kinds: readonly WriteKind[];
  /** Tells apart the writes of one time. Redis: where the command ends in the replication stream. MongoDB: its number in its commit. */
  readonly offset?: number | undefined;
  /** The id of the one shape that it selects, and the ids of the shapes that it leaves out. */
  readonly shape?: string | undefined;
  readonly keep?: readonly string[] | undefined;
  readonly sessions?: readonly string[] | undefined;
  readonly except?: RevertRule | undefined;
}

/** Selects one group of a ledger. For MongoDB it has cluster times too. It goes into the journal, so that a resumed run takes the same. */
export type GroupRule = RevertRule & Partial<Pick<MongoRevertRule, 'after' | 'upTo'>>;

export interface MongoRevertRule extends RevertRule {
  readonly after: ClusterTime;
  readonly upTo: ClusterTime;
}

export interface MongoRevertSelection {
  readonly rules: readonly MongoRevertRule[];
  readonly hasCollection: (namespace: string) => boolean;
  /** What the one `_id` that was typed may mean. */
  readonly ids?: readonly RawBsonField[] | undefined;
  readonly fields?: readonly FieldPath[] | undefined;
  /** A query that the document matches before or after the write. */
  readonly filter?: Document | undefined;
}

export interface RedisRevertSelection {
  readonly rules: readonly RevertRule[];
  /** Without `database`: in any of them. */
  readonly hasKey: (key: Buffer, database?: number) => boolean;
  readonly fields?: readonly FieldPath[] | undefined;
  /** Only the commands whose names match. */
  readonly commands?: RegExp;
}

export interface RevertCandidateWrite {
  readonly atMs: number;
  readonly offset: number;
  readonly kind: WriteKind;
  readonly session?: string | null;
  shape(): WriteShape | null;
}

export function matchesRevertRule(rule: RevertRule, write: RevertCandidateWrite): boolean {
  const { fromMs, toMs, kinds, offset, shape, keep, sessions, except } = rule;
  if (write.atMs < fromMs || write.atMs >= toMs || !kinds.includes(write.kind)) return false;
  if (offset !== undefined && write.offset !== offset) return false;
  if (sessions !== undefined && !sessions.includes(write.session ?? '')) return false;
  if (except !== undefined && matchesRevertRule(except, write)) return false;
  if (shape === undefined && keep === undefined) return true;
  const id = idOfShape(write.shape());
  return (shape ?? id) === id && !keep?.includes(id);
}

/** Like writes mostly follow each other, so one hash serves many. */
let last = { key: '', id: '' };

function idOfShape(shape: WriteShape | null): string {
  const key = shape === null ? '' : shapeKeyOf(shape);
  if (key !== last.key) last = { key, id: shapeIdOf(key) };
  return last.id;
}
