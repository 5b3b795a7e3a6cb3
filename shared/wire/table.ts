// Tables of rows by id, made row by row. For `{ ...table }` and `Object.fromEntries`, JavaScript engines work out a class with a field
// for each id: with a thousand servers that takes up to 9 ms a table, and a loop takes 0.2 ms.

export type Rows<Row> = Readonly<Record<string, Row>>;

/** Assignment that also works for ids like `__proto__`: servers name things as they like. */
export function putRow<Row>(table: Record<string, Row>, id: string, row: Row): void {
  if (id !== '__proto__') table[id] = row;
  else Object.defineProperty(table, id, { value: row, enumerable: true, configurable: true, writable: true });
}

export function byId<Row extends { readonly id: string }>(rows: Iterable<Row>): Record<string, Row> {
  const table: Record<string, Row> = {};
  for (const row of rows) putRow(table, row.id, row);
  return table;
}

/** Another table with the same ids. */
export function changeEach<From, To>(rows: Rows<From>, change: (row: From, id: string) => To): Record<string, To> {
  const table: Record<string, To> = {};
  for (const id of Object.keys(rows)) putRow(table, id, change(rows[id]!, id));
  return table;
}

export function copyOf<Row>(rows: Rows<Row>): Record<string, Row> {
  return changeEach(rows, (row) => row);
}
