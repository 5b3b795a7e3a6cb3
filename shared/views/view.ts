// What a screen and a terminal show of the same thing. A view makes rows and facts out of the engine's state; a column says once how a
// figure is called and written. `renderer/views` draws them on a screen, `main/terminal/draw.ts` in a terminal.

import type { Health } from '../model/health.ts';
import { breachesThreshold, type ServerMetricDefinition } from '../readings/reading.ts';
import type { DisplayFormat, TranslationKeyOf, CountableNoun, Text } from '../text.ts';
import en from './en.json' with { type: 'json' };

export type ViewKey = TranslationKeyOf<typeof en>;
export type Tone = 'healthy' | 'attention' | 'critical' | 'muted';

/** A figure, a name as servers have it, or words. Null: not known, or there is none. Several are told one after the other. */
export type Shown = number | string | Text | null | readonly Shown[];

export interface Cell {
  readonly value: Shown;
  /** How a figure is written. `tag`: a name as a small word. */
  readonly as?: DisplayFormat | 'tag' | undefined;
  readonly tone?: Tone | undefined;
}

/** One thing by itself, with what it is. */
export interface Fact extends Cell {
  readonly title: Text;
  /** Why there is no value. */
  readonly missing?: Text;
}

export interface Column<Row> {
  readonly title: ViewKey;
  readonly as?: Cell['as'];
  /** Where it is not the field itself. */
  readonly value?: (row: Row) => Shown;
  readonly tone?: (row: Row) => Tone | undefined;
}

/** By the field of the row, which has the name that `--json` gives it. */
export type Columns<Row> = { readonly [Field in keyof Row]?: Column<Row> };

export interface NamedColumn<Row> extends Column<Row> {
  readonly id: string;
}

export function toneOf(health: Health): Tone {
  return health === 'unknown' ? 'muted' : health;
}

export function viewText(key: ViewKey, values?: Text['values']): Text {
  return values === undefined ? { key } : { key, values };
}

/** `2,048 keys` */
export function counted(noun: CountableNoun, value: number): Text {
  return { key: `value.${noun}`, values: { value } };
}

/** Those of the columns that a table has, in its order. */
export function pick<Row>(
  columns: Columns<Row>,
  ...fields: readonly (keyof Row & string)[]
): readonly NamedColumn<Row>[] {
  return fields.flatMap((id) => (columns[id] === undefined ? [] : [{ id, ...columns[id] }]));
}

/** The columns of a catalogue of readings. A figure past its limit stands out. */
export function columnsOf<Row>(readings: Readonly<Record<string, ServerMetricDefinition<Row>>>): Columns<Row> {
  const columns = Object.entries(readings).flatMap(([field, { as, title, limit }]) => {
    if (title === undefined) return [];
    const tone = (row: Row): Tone | undefined =>
      limit && breachesThreshold(limit, row[field as keyof Row] as number | null, row) ? 'attention' : undefined;
    return [[field, { title, as, tone }]];
  });
  return Object.fromEntries(columns) as Columns<Row>;
}

/** A figure of many servers together, by the reading that it is the sum of. */
export function factOf(
  { as, title, limit }: ServerMetricDefinition & { readonly title: ViewKey },
  value: number | null,
): Fact {
  const isOver = value !== null && value > (limit?.above ?? Infinity);
  return { title: viewText(title), value, as, tone: isOver ? 'attention' : undefined };
}

export function cellOf<Row>({ id, as, value, tone }: NamedColumn<Row>, row: Row): Cell {
  return { value: value ? value(row) : (row[id as keyof Row] as Shown), as, tone: tone?.(row) };
}

/** Figures stand at the end of their column. */
export function isFigure({ as }: Pick<Cell, 'as'>): boolean {
  return as !== undefined && as !== 'tag' && as !== 'when';
}

/** `say` knows the language, and what a screen writes differently from a terminal. */
export function wordsOf({ value, as }: Cell, say: (text: Text) => string): string {
  if (value === null) return '–';
  if (typeof value === 'number') return say({ key: `value.${as ?? 'number'}`, values: { value } });
  if (typeof value === 'string') return say({ key: 'value.name', values: { value } });
  if ('key' in value) return say(value);
  return value.map((part) => wordsOf({ value: part, as }, say)).join(' · ');
}
