// The conditional writes of a revert. Each matches only while the document has the values that were read. Pure.

import type { Document } from 'mongodb';
import { limits } from '../../../../shared/limits.ts';
import { BSONType, encodeDocument, rawBsonDocument, rawBsonValue } from '../../../servers/mongo/values/documents.ts';
import { hasEmptyTimestamp } from '../../../servers/mongo/raw/insert-raw.ts';
import { buildBsonDocument, type RawBsonField } from '../../../servers/mongo/raw/bson.ts';
import type { WriteCommand } from '../../../servers/mongo/raw/write-commands.ts';
import { allItems, splitList } from '../lazy-list.ts';
import type { RevertMergeResult } from '../merge.ts';
import { splitFieldPath, type FieldPath } from '../paths.ts';
import { fieldDifferences, unpackDocumentId, type FieldDifference } from './document-model.ts';

export type DocumentRevert = RevertMergeResult<Buffer>;

export interface WriteStatement {
  readonly command: WriteCommand;
  readonly edits: readonly DocumentRevert[];
  readonly bytes: Buffer;
  /** The condition and the new value are too large together, so a transaction has to compare the document first. */
  readonly isUnconditional?: true;
}

interface Compared {
  readonly edit: DocumentRevert;
  readonly changed: readonly FieldDifference[];
}

const MAX_STATEMENT_BYTES = 16 * 1024 * 1024;
/** After so many tries a busy document gets its missing fields at its end, which needs no condition on the others. */
const TRIES_IN_ORDER = 5;
const DIFF_OVERHEAD_BYTES = 40;

const dotted = (path: FieldPath): string => splitFieldPath(path).join('.');
const canBeNamed = ({ path, to }: FieldDifference): boolean =>
  /^(?:"[^$."][^."]*",)+$/.test(path) && to?.type !== BSONType.timestamp;
const sizeOf = (changed: readonly FieldDifference[]): number =>
  changed.reduce(
    (sum, { path, from, to }) => sum + 2 * path.length + (from?.bytes.length ?? 0) + (to?.bytes.length ?? 0),
    0,
  );

/** For edits of one collection. */
export function buildRevertStatements(
  edits: readonly DocumentRevert[],
  isCollated: boolean,
  tries: number,
): readonly WriteStatement[] {
  const { inserts = [], others = [] } = Object.groupBy(edits, ({ now, result }) =>
    now === null && !hasEmptyTimestamp(result!) ? 'inserts' : 'others',
  );
  const compared = others.map((edit) => ({ edit, changed: fieldDifferences(edit.now, edit.result) }));
  // A shared statement stops at the first document that is refused, so only the first try uses one.
  const groups = Map.groupBy(compared, (each) =>
    tries === 0 && !isCollated && canShare(each) ? each.changed.map(({ path }) => path).join(' ') : each,
  );
  return [
    ...inserts.map((edit): WriteStatement => ({ command: 'insert', edits: [edit], bytes: edit.result! })),
    ...[...groups.values()]
      .flatMap((group) => splitList(group, limits.revertSharedDocuments).map(allItems))
      .map((group) => (group.length > 1 ? sharedUpdate(group) : singleStatement(group[0]!, isCollated, tries))),
  ];
}

/** The server logs a pipeline update of a tiny document as a replacement, which a later revert would take for a write to every field. */
function canShare({ edit: { subject, result }, changed }: Compared): boolean {
  const bytes = sizeOf(changed);
  return (
    changed.every((each) => each.from && each.to && canBeNamed(each)) &&
    bytes + 3 * changed.length * subject.id.length <= limits.revertSharedStatementBytes &&
    bytes + DIFF_OVERHEAD_BYTES <= result!.length
  );
}

/** Each document looks its own values up by its `_id`. The server then plans one query for the group, and not one for each document. */
function sharedUpdate(group: readonly Compared[]): WriteStatement {
  const listOf = (value: (each: Compared) => RawBsonField): unknown =>
    rawBsonValue({
      type: BSONType.array,
      bytes: buildBsonDocument(group.map((each, index) => [String(index), value(each)])),
    });
  const ids = listOf(({ edit }) => unpackDocumentId(edit.subject.id));
  const own = (field: number, side: 'from' | 'to'): Document => ({
    $arrayElemAt: [
      { $literal: listOf(({ changed }) => changed[field]![side]!) },
      { $indexOfArray: [{ $literal: ids }, '$_id'] },
    ],
  });
  const fields = group[0]!.changed.map(({ path }) => dotted(path));
  const q = {
    _id: { $in: ids },
    $expr: { $and: fields.map((name, index) => isStill(`$${name}`, own(index, 'from'), false)) },
  };
  const u = [{ $set: new Map(fields.map((name, index) => [name, own(index, 'to')])) }];
  return { command: 'update', edits: group.map(({ edit }) => edit), bytes: encodeDocument({ q, u, multi: true }) };
}

function singleStatement({ edit, changed }: Compared, isCollated: boolean, tries: number): WriteStatement {
  const { subject, now, result } = edit;
  const made = (statement: Document): WriteStatement => ({
    command: result ? 'update' : 'delete',
    edits: [edit],
    bytes: encodeDocument(statement),
  });
  const _id = { $eq: rawBsonValue(unpackDocumentId(subject.id)) };
  const replacement = result && [{ $replaceWith: { $literal: rawBsonDocument(result) } }];
  // An insert would replace an empty timestamp by the current time. This upsert matches nothing, so it fails where an insert would.
  if (now === null) return made({ q: { _id, $nor: [{ _id: { $exists: true } }] }, u: replacement, upsert: true });

  const unconditional = (): WriteStatement => ({
    ...made(replacement ? { q: { _id }, u: replacement } : { q: { _id }, limit: 1 }),
    isUnconditional: true,
  });
  const fitsWhole = now.length + (result?.length ?? 0) <= MAX_STATEMENT_BYTES;
  if (
    !changed.every(canBeNamed) ||
    (fitsWhole && tries < TRIES_IN_ORDER && changed.some(({ from }) => from === undefined))
  ) {
    const q = { _id, $expr: isStill('$$ROOT', { $literal: rawBsonDocument(now) }, isCollated) };
    return fitsWhole ? made(replacement ? { q, u: replacement } : { q, limit: 1 }) : unconditional();
  }
  if (sizeOf(changed) > MAX_STATEMENT_BYTES) return unconditional();
  const conditions = changed.flatMap(({ path, from }) => {
    if (from) return isStill(`$${dotted(path)}`, { $literal: rawBsonValue(from) }, isCollated);
    // `$set` would create the parent again if a client has just removed it.
    const parent = ['$$ROOT', ...splitFieldPath(path).slice(0, -1)].join('.');
    return {
      $eq: [
        [{ $type: `$${dotted(path)}` }, { $type: parent }],
        ['missing', 'object'],
      ],
    };
  });
  const $set = new Map(changed.flatMap(({ path, to }) => (to ? [[dotted(path), rawBsonValue(to)]] : [])));
  const $unset = new Map(changed.flatMap(({ path, to }) => (to ? [] : [[dotted(path), 1]])));
  return made({
    q: { _id, $expr: { $and: conditions } },
    u: { ...($set.size > 0 && { $set }), ...($unset.size > 0 && { $unset }) },
  });
}

/** `$eq` alone takes 1 for 1.0, and under a collation 'a' for 'A'. A hash ignores the collation. */
function isStill(field: string, seen: Document, isCollated: boolean): Document {
  const traits = (of: string): unknown[] => [
    of,
    { $type: of },
    { $bsonSize: { value: of } },
    ...(isCollated ? [{ $toHashedIndexKey: of }] : []),
  ];
  return { $let: { vars: { seen }, in: { $eq: [traits(field), traits('$$seen')] } } };
}
