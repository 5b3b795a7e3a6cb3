// Makes tables of rows by id, which nobody changes once they are made. With a thousand servers the usual ways cost too much: `{ ...table }` and
// `Object.fromEntries` take up to 9 ms, because JavaScript engines work out a class with a field for each id, and every `Object.values`
// takes 0.3 ms. So a table is made from lists, and the lists are kept beside it.

export type Rows<Row> = Readonly<Record<string, Row>>;

/** The ids of a table and its rows stand in the same order. */
export interface Listed<Row> {
  readonly ids: readonly string[];
  readonly rows: readonly Row[];
}

const lists = new WeakMap<Rows<unknown>, Listed<unknown>>();

export function listed<Row>(table: Rows<Row>): Listed<Row> {
  const known = lists.get(table) as Listed<Row> | undefined;
  if (known !== undefined) return known;
  const ids = Object.keys(table);
  const found = { ids, rows: ids.map((id) => table[id]!) };
  lists.set(table, found);
  return found;
}

export function rowsIn<Row>(table: Rows<Row>): readonly Row[] {
  return listed(table).rows;
}

/** No id may be there twice. */
export function tableOf<Row>(ids: readonly string[], rows: readonly Row[]): Rows<Row> {
  const table = filled({ ids, rows });
  lists.set(table, { ids, rows });
  return table;
}

/** An object that begins without a prototype is a plain hash table. `{}` may get a class for each id: 1.3 MB of garbage for a thousand. */
function filled<Row>({ ids, rows }: Listed<Row>): Record<string, Row> {
  const table = Object.create(null) as Record<string, Row>;
  for (let place = 0; place < ids.length; place += 1) table[ids[place]!] = rows[place]!;
  return Object.setPrototypeOf(table, Object.prototype) as Record<string, Row>;
}

/** Assignment that also works for ids like `__proto__`: servers name things as they like. */
export function putRow<Row>(table: Record<string, Row>, id: string, row: Row): void {
  if (id !== '__proto__') table[id] = row;
  else Object.defineProperty(table, id, { value: row, enumerable: true, configurable: true, writable: true });
}

export function byId<Row extends { readonly id: string }>(rows: readonly Row[]): Rows<Row> {
  return filled({ ids: rows.map(({ id }) => id), rows });
}

/** Another table with the same ids. */
export function changeEach<From, To>(table: Rows<From>, change: (row: From, id: string) => To): Rows<To> {
  const { ids, rows } = listed(table);
  return tableOf(
    ids,
    rows.map((row, place) => change(row, ids[place]!)),
  );
}

/** Returns a copy that the caller may still change. */
export function copyOf<Row>(table: Rows<Row>): Record<string, Row> {
  return filled(listed(table));
}

/** Returns for each id of `other` the row that `table` has. From tick to tick the ids mostly stand in the same order: then none is looked up. */
export function rowsBeside<Row>(table: Rows<Row>, other: Rows<unknown>): readonly (Row | undefined)[] {
  if (isInOrderOf(table, other)) return rowsIn(table);
  return listed(other).ids.map((id) => (Object.hasOwn(table, id) ? table[id] : undefined));
}

/** True if both have the same ids in the same order. */
export function isInOrderOf(table: Rows<unknown>, other: Rows<unknown>): boolean {
  const [own, others] = [listed(table).ids, listed(other).ids];
  return own === others || (own.length === others.length && own.every((id, place) => id === others[place]));
}

/** Returns the ids of `after` whose rows are not the very ones of `before`. */
export function renewedIn<Row>(after: Rows<Row>, before: Rows<Row>): readonly string[] {
  const { ids, rows } = listed(after);
  const old = rowsBeside(before, after);
  return ids.filter((_, place) => rows[place] !== old[place]);
}
