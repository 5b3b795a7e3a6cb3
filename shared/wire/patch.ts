// A stream's state and its changes as pure data. A state is an object whose fields are values or tables (`Record<id, row>`). A patch
// replaces whole fields, but of the rows of a table only what changed.

import {
  diffRowsByColumn,
  hasSameFields,
  applyColumnPatches,
  type ColumnPatches,
  type TableRowFields,
} from './columns.ts';
import { isJsonEqual } from './same.ts';
import {
  mutableTableCopy,
  hasSameIdOrder,
  tableIdsAndRows,
  putRow,
  rowsAlignedById,
  rowsOfTable,
  tableFromIdsAndRows,
  type RowsById,
} from './table.ts';

export type StreamTableRow = unknown;
export type StreamStateTable = Readonly<Record<string, StreamTableRow>>;

export interface StreamStatePatch {
  /** Top-level fields that changed, with their new value. */
  readonly set?: Readonly<Record<string, unknown>>;
  /** Rows added, or with other fields than before: table → id → row. */
  readonly put?: Readonly<Record<string, StreamStateTable>>;
  /** Other values in rows that were there, by table. A row's place is that among the ids before the patch, sorted. */
  readonly change?: Readonly<Record<string, ColumnPatches>>;
  /** Rows gone: table → ids. */
  readonly remove?: Readonly<Record<string, readonly string[]>>;
}

/**
 * What turns `before` into `after`; `undefined` when nothing changed.
 * `tables` names the fields that are tables; all other fields are compared and sent whole.
 */
export function diffStreamState<S extends object>(
  before: S,
  after: S,
  tables: readonly (keyof S & string)[],
): StreamStatePatch | undefined {
  const patch = { set: {}, put: {}, change: {}, remove: {} } as Record<keyof StreamStatePatch, Record<string, unknown>>;
  for (const field of Object.keys(after) as (keyof S & string)[]) {
    if (!tables.includes(field)) {
      if (!isJsonEqual(before[field], after[field])) patch.set[field] = after[field];
    } else if (before[field] !== after[field]) {
      const changes = diffTable(before[field] as StreamStateTable, after[field] as StreamStateTable);
      for (const [kind, change] of Object.entries(changes)) patch[kind as keyof typeof changes][field] = change;
    }
  }
  const reported = Object.entries(patch).filter(([, fields]) => Object.keys(fields).length > 0);
  return reported.length > 0 ? Object.fromEntries(reported) : undefined;
}

interface TableChange {
  readonly put?: StreamStateTable;
  readonly change?: ColumnPatches;
  readonly remove?: readonly string[];
}

/** To sort a thousand ids takes longer than to find what changed. So a table hands its order on to the next, while the ids stay the same. */
const orders = new WeakMap<readonly string[], readonly number[]>();

/** Says for each place among the sorted ids where the table lists that row. */
function orderOf(table: StreamStateTable): readonly number[] {
  const { ids } = tableIdsAndRows(table);
  const order = orders.get(ids) ?? [...ids.keys()].sort((a, b) => (ids[a]! < ids[b]! ? -1 : 1));
  orders.set(ids, order);
  return order;
}

function diffTable(before: StreamStateTable, after: StreamStateTable): TableChange {
  const put: Record<string, StreamTableRow> = {};
  const remove: string[] = [];
  const order = orderOf(before);
  const inOrder = <Item>(items: readonly Item[]): Item[] => order.map((index) => items[index]!);
  const ids = inOrder(tableIdsAndRows(before).ids);
  const old = inOrder(rowsOfTable(before));
  const now = inOrder(rowsAlignedById(after, before));
  /** Of rows that may have other values, in the same fields. */
  const places: number[] = [];
  for (let place = 0; place < ids.length; place += 1) {
    const id = ids[place]!;
    const was = old[place];
    const is = now[place];
    if (is === was && is !== undefined) continue;
    if (is === undefined && !Object.hasOwn(after, id)) remove.push(id);
    else if (hasSameFields(was, is)) places.push(place);
    else if (!isJsonEqual(was, is)) putRow(put, id, is);
  }
  const newIds = tableIdsAndRows(after).ids;
  if (hasSameIdOrder(after, before)) orders.set(newIds, order);
  else for (const id of newIds) if (!Object.hasOwn(before, id)) putRow(put, id, after[id]);

  const change = diffRowsByColumn(places, old, now);
  return {
    ...(Object.keys(put).length > 0 ? { put } : {}),
    ...(Object.keys(change).length > 0 ? { change } : {}),
    ...(remove.length > 0 ? { remove } : {}),
  };
}

/** The state after a patch. Rows and fields that the patch does not change keep their identity. */
export function applyStreamPatch<S extends object>(state: S, patch: StreamStatePatch): S {
  const next = { ...state, ...patch.set } as Record<string, unknown>;
  for (const [field, columns] of Object.entries(patch.change ?? {})) {
    const table = next[field] as RowsById<TableRowFields>;
    next[field] = tableFromIdsAndRows(
      tableIdsAndRows(table).ids,
      applyColumnPatches(rowsOfTable(table), orderOf(table), columns),
    );
  }
  for (const [field, rows] of Object.entries(patch.put ?? {})) {
    next[field] = withRows(next[field] as StreamStateTable, rows);
  }
  for (const [field, ids] of Object.entries(patch.remove ?? {})) {
    const table = mutableTableCopy(next[field] as StreamStateTable);
    for (const id of ids) delete table[id];
    next[field] = table;
  }
  return next as S;
}

function withRows(before: StreamStateTable, put: StreamStateTable): StreamStateTable {
  const { ids, rows } = tableIdsAndRows(before);
  const added = Object.keys(put).filter((id) => !Object.hasOwn(before, id));
  const kept = rows.map((row, place) => (Object.hasOwn(put, ids[place]!) ? put[ids[place]!] : row));
  return added.length === 0
    ? tableFromIdsAndRows(ids, kept)
    : tableFromIdsAndRows([...ids, ...added], [...kept, ...added.map((id) => put[id])]);
}
