// Tells what changed in the rows of a table, column by column, so that names and ids are not said a thousand times. Rows are known by their places.

import { isRecord, isJsonEqual } from './same.ts';
import { putRow } from './table.ts';

export interface ColumnPatch {
  /** How many places each row is below the one told before it. Absent: all rows are told. */
  readonly steps?: readonly number[];
  readonly values: readonly unknown[];
  /** Where it is given, a number that takes the place of a number says by how many of these that one grew. */
  readonly unit?: number;
}

/** A column is named after its field of the rows. */
export type ColumnPatches = Readonly<Record<string, ColumnPatch>>;
export type TableRowFields = Readonly<Record<string, unknown>>;
type List = readonly unknown[];
type Places = readonly number[];

/** True for rows with the same fields: then it is enough to say which values changed. What is undefined does not travel, so it is no value. */
export function hasSameFields(a: unknown, b: unknown): b is TableRowFields {
  if (!isRecord(a) || !isRecord(b)) return false;
  if (Array.isArray(a) || Array.isArray(b)) return Array.isArray(a) && Array.isArray(b) && a.length === b.length;
  const fields = Object.keys(b);
  const isIn = (row: TableRowFields, field: string): boolean => Object.hasOwn(row, field) && row[field] !== undefined;
  return fields.length === Object.keys(a).length && fields.every((field) => isIn(a, field) && isIn(b, field));
}

/** `places` names the rows that may have other values now. Each is alike in `old` and `now`. */
export function diffRowsByColumn(
  places: readonly number[],
  old: readonly unknown[],
  now: readonly unknown[],
): ColumnPatches {
  const one = now[places[0] ?? -1];
  if (Array.isArray(one) && areLists(old, one.length) && areLists(now, one.length)) return figureColumns(old, now);
  const [was, is] = [old as readonly TableRowFields[], now as readonly TableRowFields[]];
  const columns: Record<string, ColumnPatch> = {};
  for (const field of new Set(places.flatMap((place) => Object.keys(is[place]!)))) {
    const changed = places.filter((place) => !isJsonEqual(was[place]![field], is[place]![field]));
    const values = changed.map((place) => is[place]![field]);
    if (changed.length > 0) putRow(columns, field, { ...stepsTo(changed, now.length), values });
  }
  return columns;
}

function areLists(rows: readonly unknown[], length: number): rows is readonly List[] {
  for (const row of rows) if (!Array.isArray(row) || row.length !== length) return false;
  return true;
}

function stepsTo(places: ArrayLike<number>, rows: number): Pick<ColumnPatch, 'steps'> {
  if (places.length === rows) return {};
  const steps: number[] = [];
  for (let index = 0; index < places.length; index += 1) steps.push(places[index]! - (index && places[index - 1]!));
  return { steps };
}

/** The figures of servers are lists, and nearly all of them change in every tick. So this makes no garbage beside what it tells. */
function figureColumns(old: readonly List[], now: readonly List[]): ColumnPatches {
  const columns: Record<string, ColumnPatch> = {};
  const all = new Int32Array(now.length).map((_, place) => place);
  const room = new Int32Array(now.length);
  for (let field = 0; field < now[0]!.length; field += 1) {
    const { changed, unit } = changesIn(old, now, field, room);
    if (changed.length === 0) continue;
    // To name most of the rows takes longer than to say the rest of the column.
    const reported = changed.length > now.length / 2 ? all : changed;
    const values = valuesOf(old, now, field, reported, unit);
    columns[field] = { ...stepsTo(reported, now.length), values, ...(unit > 0 && { unit }) };
  }
  return columns;
}

/** Sums of such numbers are exact. */
const MAX_WHOLE = 2 ** 51;

/** Finds the places at which a column changed, and the largest whole number that goes into all its changes: 0 where there is none. */
function changesIn(old: readonly List[], now: readonly List[], field: number, room: Int32Array) {
  let count = 0;
  let unit = 0;
  let isWhole = true;
  for (let place = 0; place < now.length; place += 1) {
    const was = old[place]![field];
    const is = now[place]![field];
    if (typeof was === 'number' && typeof is === 'number') {
      if (was === is || Object.is(was, is)) continue;
      isWhole &&= Number.isInteger(was) && Number.isInteger(is) && Math.abs(was) + Math.abs(is) <= MAX_WHOLE;
      if (isWhole && unit !== 1) unit = commonDivisor(Math.abs(is - was), unit);
    } else if (was === is || isJsonEqual(was, is)) continue;
    room[count] = place;
    count += 1;
  }
  return { changed: room.subarray(0, count), unit: isWhole ? unit : 0 };
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}

function valuesOf(old: readonly List[], now: readonly List[], field: number, reported: Int32Array, unit: number): List {
  const values: unknown[] = now.slice(0, reported.length); // the list need not grow then
  for (let index = 0; index < reported.length; index += 1) {
    const was = old[reported[index]!]![field];
    const is = now[reported[index]!]![field];
    values[index] = unit > 0 && typeof was === 'number' && typeof is === 'number' ? (is - was) / unit : is;
  }
  return values;
}

/** Returns the rows with these changes. `order` says for each place where `rows` has it. A row that did not change stays the very same. */
export function applyColumnPatches(
  rows: readonly TableRowFields[],
  order: readonly number[],
  columns: ColumnPatches,
): readonly TableRowFields[] {
  const changed = rows.slice() as Record<string, unknown>[];
  const areFigures = rows.every(Array.isArray);
  for (const [field, { steps, values, unit }] of Object.entries(columns)) {
    let place = 0;
    const at = steps?.map((step) => order[(place += step)]!) ?? order;
    if (areFigures)
      putFigures(changed as unknown as unknown[][], rows as unknown as List[], at, Number(field), values, unit);
    else putFields(changed, rows, at, field, values);
  }
  return changed;
}

function putFields(
  changed: Record<string, unknown>[],
  rows: readonly TableRowFields[],
  at: Places,
  field: string,
  values: List,
) {
  for (const [index, place] of at.entries()) {
    if (changed[place] === rows[place])
      changed[place] = (Array.isArray(rows[place]) ? [...rows[place]] : { ...rows[place] }) as Record<string, unknown>;
    putRow(changed[place]!, field, values[index]);
  }
}

/** Lists are read and written many times faster by a function that sees no other rows. */
function putFigures(
  changed: unknown[][],
  rows: readonly List[],
  at: Places,
  field: number,
  values: List,
  unit?: number,
) {
  for (let index = 0; index < values.length; index += 1) {
    const place = at[index]!;
    const row = rows[place]!;
    const was = row[field];
    const reported = values[index];
    const value =
      unit !== undefined && typeof was === 'number' && typeof reported === 'number' ? was + reported * unit : reported;
    if (was === value) continue;
    if (changed[place] === row) changed[place] = row.slice();
    changed[place]![field] = value;
  }
}
