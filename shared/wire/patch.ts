// A stream's state and its changes as pure data. A state is an object whose fields are values or tables (`Record<id, row>`). A patch
// replaces whole fields, but of the rows of a table only what changed: column by column, so that names and ids are not said a thousand times.

import { copyOf, putRow } from './table.ts';

export type Row = unknown;
export type Table = Readonly<Record<string, Row>>;

export interface Patch {
  /** Top-level fields that changed, with their new value. */
  readonly set?: Readonly<Record<string, unknown>>;
  /** Rows added, or with other fields than before: table → id → row. */
  readonly put?: Readonly<Record<string, Table>>;
  /** Other values in rows that were there: table → field of the rows → values. */
  readonly change?: Readonly<Record<string, Readonly<Record<string, Column>>>>;
  /** Rows gone: table → ids. */
  readonly remove?: Readonly<Record<string, readonly string[]>>;
}

/** Rows are known by their places among the ids of the table before the patch, sorted. */
export interface Column {
  /** How many places each row is below the one told before it. Absent: all rows are told. */
  readonly steps?: readonly number[];
  readonly values: readonly unknown[];
}

type Fields = Readonly<Record<string, unknown>>;

/** Structural equality of JSON values. It is asked of every row in every tick. */
export function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (!isRecord(a) || !isRecord(b)) return Object.is(a, b);
  if (Array.isArray(a) || Array.isArray(b)) return isSameList(a, b);
  const fields = Object.keys(a);
  if (fields.length !== Object.keys(b).length) return false;
  for (const field of fields) {
    const one = a[field];
    const other = b[field];
    if (one === other ? one === undefined && !Object.hasOwn(b, field) : !isSame(one, other)) return false;
  }
  return true;
}

function isSameList(a: unknown, b: unknown): boolean {
  if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) if (!isSame(a[index], b[index])) return false;
  return true;
}

/**
 * What turns `before` into `after`; `undefined` when nothing changed.
 * `tables` names the fields that are tables; all other fields are compared and sent whole.
 */
export function diff<S extends object>(before: S, after: S, tables: readonly (keyof S & string)[]): Patch | undefined {
  const patch = { set: {}, put: {}, change: {}, remove: {} } as Record<keyof Patch, Record<string, unknown>>;
  for (const field of Object.keys(after) as (keyof S & string)[]) {
    if (!tables.includes(field)) {
      if (!isSame(before[field], after[field])) patch.set[field] = after[field];
    } else if (before[field] !== after[field]) {
      const changes = diffTable(before[field] as Table, after[field] as Table);
      for (const [kind, change] of Object.entries(changes)) patch[kind as keyof typeof changes][field] = change;
    }
  }
  const told = Object.entries(patch).filter(([, fields]) => Object.keys(fields).length > 0);
  return told.length > 0 ? Object.fromEntries(told) : undefined;
}

interface TableChange {
  readonly put?: Table;
  readonly change?: Readonly<Record<string, Column>>;
  readonly remove?: readonly string[];
}

/** To sort a thousand ids takes longer than to find what changed. So a table hands them on to the next, while they stay the same. */
const sortedIds = new WeakMap<Table, readonly string[]>();

function idsOf(table: Table): readonly string[] {
  return sortedIds.get(table) ?? Object.keys(table).sort();
}

function diffTable(before: Table, after: Table): TableChange {
  const put: Record<string, Row> = {};
  const remove: string[] = [];
  const ids = idsOf(before);
  const old = ids.map((id) => before[id]);
  const now = ids.map((id) => (Object.hasOwn(after, id) ? after[id] : undefined));
  /** Of rows that may have other values, in the same fields. */
  const places: number[] = [];
  for (let place = 0; place < ids.length; place += 1) {
    const id = ids[place]!;
    const was = old[place];
    const is = now[place];
    if (is === was && is !== undefined) continue;
    if (is === undefined && !Object.hasOwn(after, id)) remove.push(id);
    else if (isAlike(was, is)) places.push(place);
    else if (!isSame(was, is)) putRow(put, id, is);
  }
  const newIds = Object.keys(after);
  if (remove.length === 0 && newIds.length === ids.length) sortedIds.set(after, ids);
  else for (const id of newIds) if (!Object.hasOwn(before, id)) putRow(put, id, after[id]);

  const change = columnsOf(places, old as Fields[], now as Fields[]);
  return {
    ...(Object.keys(put).length > 0 ? { put } : {}),
    ...(Object.keys(change).length > 0 ? { change } : {}),
    ...(remove.length > 0 ? { remove } : {}),
  };
}

/** The fields in which some of the rows at these places have another value now. */
function columnsOf(places: readonly number[], old: readonly Fields[], now: readonly Fields[]): Record<string, Column> {
  const change: Record<string, Column> = {};
  const one = now[places[0] ?? 0];
  const isLikeOne = (row: Row): boolean => isAlike(row, one);
  const isEven = places.length > now.length / 2 && old.every(isLikeOne) && now.every(isLikeOne);
  const fields = isEven ? fieldsOf(one!) : new Set(places.flatMap((place) => fieldsOf(now[place]!)));
  for (const field of fields) {
    const changed = places.filter((place) => !isSame(old[place]![field], now[place]![field]));
    if (changed.length === 0) continue;
    // To name most of the rows takes longer than to say the rest of the column, where all have one.
    const column =
      isEven && changed.length > now.length / 2
        ? { values: now.map((row) => row[field]) }
        : {
            steps: changed.map((place, index) => place - (changed[index - 1] ?? 0)),
            values: changed.map((place) => now[place]![field]),
          };
    putRow(change, String(field), column);
  }
  return change;
}

function fieldsOf(row: Fields): (string | number)[] {
  return Array.isArray(row) ? [...row.keys()] : Object.keys(row);
}

/** True for rows with the same fields: then it is enough to say which values changed. What is undefined does not travel, so it is no value. */
function isAlike(a: Row, b: Row): b is Fields {
  if (!isRecord(a) || !isRecord(b)) return false;
  if (Array.isArray(a) || Array.isArray(b)) return Array.isArray(a) && Array.isArray(b) && a.length === b.length;
  const fields = Object.keys(b);
  const isIn = (row: Fields, field: string): boolean => Object.hasOwn(row, field) && row[field] !== undefined;
  return fields.length === Object.keys(a).length && fields.every((field) => isIn(a, field) && isIn(b, field));
}

function isRecord(row: Row): row is Fields {
  return typeof row === 'object' && row !== null;
}

/** The state after a patch. Rows and fields that the patch does not change keep their identity. */
export function apply<S extends object>(state: S, patch: Patch): S {
  const next = { ...state, ...patch.set } as Record<string, unknown>;
  for (const [field, columns] of Object.entries(patch.change ?? {})) {
    next[field] = withColumns(next[field] as Table, columns);
  }
  for (const [field, rows] of Object.entries(patch.put ?? {})) {
    const table = copyOf(next[field] as Table);
    for (const [id, row] of Object.entries(rows)) putRow(table, id, row);
    next[field] = table;
  }
  for (const [field, ids] of Object.entries(patch.remove ?? {})) {
    const table = copyOf(next[field] as Table);
    for (const id of ids) delete table[id];
    next[field] = table;
  }
  return next as S;
}

function withColumns(before: Table, columns: Readonly<Record<string, Column>>): Table {
  const ids = idsOf(before);
  const rows = ids.map((id) => before[id] as Fields);
  const changed = rows.slice() as Record<string, unknown>[];
  for (const [name, { steps, values }] of Object.entries(columns)) {
    // A list is read many times faster by a number than by the text of one.
    const field = /^(0|[1-9]\d{0,5})$/.test(name) ? Number(name) : name;
    let place = steps === undefined ? -1 : 0;
    for (let index = 0; index < values.length; index += 1) {
      place += steps?.[index] ?? 1;
      const row = rows[place]!;
      if (isSame(row[field], values[index])) continue;
      if (changed[place] === row)
        changed[place] = (Array.isArray(row) ? row.slice() : { ...row }) as Record<string, unknown>;
      changed[place]![field] = values[index];
    }
  }
  const table = copyOf(before);
  for (let place = 0; place < ids.length; place += 1)
    if (changed[place] !== rows[place]) putRow(table, ids[place]!, changed[place]);
  sortedIds.set(table, ids);
  return table;
}
