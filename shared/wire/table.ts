// Makes tables of rows by id, which nobody changes once they are made. With a thousand servers the usual ways cost too much: `{ ...table }` and
// `Object.fromEntries` take up to 9 ms, because JavaScript engines work out a class with a field for each id, and every `Object.values`
// takes 0.3 ms. So a table is made from lists, and the lists are kept beside it.

export type RowsById<Row> = Readonly<Record<string, Row>>;

/** The ids of a table and its rows stand in the same order. */
export interface TableIdsAndRows<Row> {
  readonly ids: readonly string[];
  readonly rows: readonly Row[];
}

const lists = new WeakMap<RowsById<unknown>, TableIdsAndRows<unknown>>();

export function tableIdsAndRows<Row>(table: RowsById<Row>): TableIdsAndRows<Row> {
  const known = lists.get(table) as TableIdsAndRows<Row> | undefined;
  if (known !== undefined) return known;
  const ids = Object.keys(table);
  const found = { ids, rows: ids.map((id) => table[id]!) };
  lists.set(table, found);
  return found;
}

export function rowsOfTable<Row>(table: RowsById<Row>): readonly Row[] {
  return tableIdsAndRows(table).rows;
}

/** No id may be there twice. */
export function tableFromIdsAndRows<Row>(ids: readonly string[], rows: readonly Row[]): RowsById<Row> {
  const table = filled({ ids, rows });
  lists.set(table, { ids, rows });
  return table;
}

/** An object that begins without a prototype is a plain hash table. `{}` may get a class for each id: 1.3 MB of garbage for a thousand. */
function filled<Row>({ ids, rows }: TableIdsAndRows<Row>): Record<string, Row> {
  const table = Object.create(null) as Record<string, Row>;
  for (let place = 0; place < ids.length; place += 1) table[ids[place]!] = rows[place]!;
  return Object.setPrototypeOf(table, Object.prototype) as Record<string, Row>;
}

/** Assignment that also works for ids like `__proto__`: servers name things as they like. */
export function putRow<Row>(table: Record<string, Row>, id: string, row: Row): void {
  if (id !== '__proto__') table[id] = row;
  else Object.defineProperty(table, id, { value: row, enumerable: true, configurable: true, writable: true });
}

export function indexById<Row extends { readonly id: string }>(rows: readonly Row[]): RowsById<Row> {
  return filled({ ids: rows.map(({ id }) => id), rows });
}

/** Another table with the same ids. */
export function mapTableRows<From, To>(table: RowsById<From>, change: (row: From, id: string) => To): RowsById<To> {
  const { ids, rows } = tableIdsAndRows(table);
  return tableFromIdsAndRows(
    ids,
    rows.map((row, place) => change(row, ids[place]!)),
  );
}

/** Returns a copy that the caller may still change. */
export function mutableTableCopy<Row>(table: RowsById<Row>): Record<string, Row> {
  return filled(tableIdsAndRows(table));
}

/** Returns for each id of `other` the row that `table` has. From tick to tick the ids mostly stand in the same order: then none is looked up. */
export function rowsAlignedById<Row>(table: RowsById<Row>, other: RowsById<unknown>): readonly (Row | undefined)[] {
  if (hasSameIdOrder(table, other)) return rowsOfTable(table);
  return tableIdsAndRows(other).ids.map((id) => (Object.hasOwn(table, id) ? table[id] : undefined));
}

/** True if both have the same ids in the same order. */
export function hasSameIdOrder(table: RowsById<unknown>, other: RowsById<unknown>): boolean {
  const [own, others] = [tableIdsAndRows(table).ids, tableIdsAndRows(other).ids];
  return own === others || (own.length === others.length && own.every((id, place) => id === others[place]));
}

/** Returns the ids of `after` whose rows are not the very ones of `before`. */
export function changedRowIds<Row>(after: RowsById<Row>, before: RowsById<Row>): readonly string[] {
  const { ids, rows } = tableIdsAndRows(after);
  const old = rowsAlignedById(before, after);
  return ids.filter((_, place) => rows[place] !== old[place]);
}
