// What a screen and a terminal show of the same thing. A view makes rows and facts out of the engine's state; a column says once how a
// figure is called and written. `renderer/views` draws them on a screen, `main/terminal/draw.ts` in a terminal.

import type { Health } from '../model/health.ts';
import { breachesThreshold, type ServerMetricDefinition } from '../readings/reading.ts';
import type { DisplayFormat, TranslationKeyOf, CountableNoun, Text } from '../text.ts';
import en from './en.json' with { type: 'json' };

export type ViewTextKey = TranslationKeyOf<typeof en>;
export type CellColourTone = 'healthy' | 'attention' | 'critical' | 'muted';

/** A figure, a name as servers have it, or words. Null: not known, or there is none. Several are told one after the other. */
export type CellDisplayValue = number | string | Text | null | readonly CellDisplayValue[];

export interface ViewCellData {
  readonly value: CellDisplayValue;
  /** How a figure is written. `tag`: a name as a small word. */
  readonly as?: DisplayFormat | 'tag' | undefined;
  readonly tone?: CellColourTone | undefined;
}

/** One thing by itself, with what it is. */
export interface LabelledValue extends ViewCellData {
  readonly title: Text;
  /** Why there is no value. */
  readonly missing?: Text;
}

export interface ViewColumn<Row> {
  readonly title: ViewTextKey;
  readonly as?: ViewCellData['as'];
  /** Where it is not the field itself. */
  readonly value?: (row: Row) => CellDisplayValue;
  readonly tone?: (row: Row) => CellColourTone | undefined;
}

/** By the field of the row, which has the name that `--json` gives it. */
export type ViewColumnsByField<Row> = { readonly [Field in keyof Row]?: ViewColumn<Row> };

export interface NamedColumn<Row> extends ViewColumn<Row> {
  readonly id: string;
}

export function healthToColourTone(health: Health): CellColourTone {
  return health === 'unknown' ? 'muted' : health;
}

export function viewText(key: ViewTextKey, values?: Text['values']): Text {
  return values === undefined ? { key } : { key, values };
}

/** `2,048 keys` */
export function countWithNounText(noun: CountableNoun, value: number): Text {
  return { key: `value.${noun}`, values: { value } };
}

/** Those of the columns that a table has, in its order. */
export function pickColumns<Row>(
  columns: ViewColumnsByField<Row>,
  ...fields: readonly (keyof Row & string)[]
): readonly NamedColumn<Row>[] {
  return fields.flatMap((id) => (columns[id] === undefined ? [] : [{ id, ...columns[id] }]));
}

/** The columns of a catalogue of readings. A figure past its limit stands out. */
export function columnsFromReadings<Row>(
  readings: Readonly<Record<string, ServerMetricDefinition<Row>>>,
): ViewColumnsByField<Row> {
  const columns = Object.entries(readings).flatMap(([field, { as, title, limit }]) => {
    if (title === undefined) return [];
    const tone = (row: Row): CellColourTone | undefined =>
      limit && breachesThreshold(limit, row[field as keyof Row] as number | null, row) ? 'attention' : undefined;
    return [[field, { title, as, tone }]];
  });
  return Object.fromEntries(columns) as ViewColumnsByField<Row>;
}

/** A figure of many servers together, by the reading that it is the sum of. */
export function readingToLabelledValue(
  { as, title, limit }: ServerMetricDefinition & { readonly title: ViewTextKey },
  value: number | null,
): LabelledValue {
  const isOver = value !== null && value > (limit?.above ?? Infinity);
  return { title: viewText(title), value, as, tone: isOver ? 'attention' : undefined };
}

export function cellForColumn<Row>({ id, as, value, tone }: NamedColumn<Row>, row: Row): ViewCellData {
  return { value: value ? value(row) : (row[id as keyof Row] as CellDisplayValue), as, tone: tone?.(row) };
}

/** Figures stand at the end of their column. */
export function isNumericCell({ as }: Pick<ViewCellData, 'as'>): boolean {
  return as !== undefined && as !== 'tag' && as !== 'when';
}

/** `say` knows the language, and what a screen writes differently from a terminal. */
export function formatCellValue({ value, as }: ViewCellData, say: (text: Text) => string): string {
  if (value === null) return '–';
  if (typeof value === 'number') return say({ key: `value.${as ?? 'number'}`, values: { value } });
  if (typeof value === 'string') return say({ key: 'value.name', values: { value } });
  if ('key' in value) return say(value);
  return value.map((part) => formatCellValue({ value: part, as }, say)).join(' · ');
}
