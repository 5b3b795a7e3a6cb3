// What `--json` writes, said once: the same shape picks the fields of a view and explains them in the help.

import type { Wording } from '../../shared/text.ts';
import { terminalWords } from './words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** Each field with a word on it where its name does not tell, or with its own fields. A list has the shape of one of its rows. */
export type JsonOutputShape<View> = { readonly [Field in keyof View]?: string | ShapeOf<NonNullable<View[Field]>> };

type ShapeOf<Value> = Value extends readonly (infer Row)[]
  ? readonly [JsonOutputShape<Row>]
  : Value extends object
    ? JsonOutputShape<Value>
    : never;

export type AnyJsonOutputShape =
  | string
  | readonly [AnyJsonOutputShape]
  | { readonly [field: string]: AnyJsonOutputShape };

/** Fields whose names say everything. */
export function jsonOutputFields<Name extends string>(...names: readonly Name[]): Readonly<Record<Name, ''>> {
  return Object.fromEntries(names.map((name) => [name, ''])) as Record<Name, ''>;
}

export function pickJsonOutputFields(value: unknown, shape: AnyJsonOutputShape): unknown {
  if (isWording(value)) return value.en;
  if (Array.isArray(value) && value.length > 0 && value.every(isWording)) return value.map(({ en: words }) => words);
  if (typeof shape === 'string' || value === null || value === undefined) return value;
  if (isList(shape)) return (value as readonly unknown[]).map((row) => pickJsonOutputFields(row, shape[0]));
  return Object.fromEntries(
    Object.entries(shape).map(([name, part]) => [
      name,
      pickJsonOutputFields((value as Record<string, unknown>)[name], part),
    ]),
  );
}

/** Programs get the words of the engine in English. */
function isWording(value: unknown): value is Wording {
  return typeof value === 'object' && value !== null && 'en' in value && 'ar' in value;
}

const WIDTH = 110;

/** One line for each field of the document, and as many more as it needs. */
export function jsonOutputHelp(shape: AnyJsonOutputShape): string {
  const isRows = isList(shape);
  const lines = Object.entries(isRows ? shape[0] : shape).flatMap(([name, part]) => wrapped(described(name, part)));
  return ['', `JSON (--json)${isRows ? `, ${t('json.list')}` : ''}; ${t('json.null')}:`, ...lines].join('\n');
}

function described(name: string, shape: AnyJsonOutputShape): string {
  if (typeof shape === 'string') return shape === '' ? name : `${name} (${shape})`;
  const inside = isList(shape) ? shape[0] : shape;
  const parts = Object.entries(inside).map(([field, part]) => described(field, part));
  return `${name}${isList(shape) ? '[]' : ''}: {${parts.join(', ')}}`;
}

function isList(shape: AnyJsonOutputShape): shape is readonly [AnyJsonOutputShape] {
  return Array.isArray(shape);
}

function wrapped(text: string): readonly string[] {
  const lines: string[] = [];
  let line = ' ';
  // An isolated Arabic note stays on one line: its direction would end with the line.
  for (const word of text.match(/(?:\u2067.*?\u2069+|\S)+/g) ?? []) {
    if (line.length + word.length >= WIDTH) {
      lines.push(line);
      line = '     ';
    }
    line += ` ${word}`;
  }
  return [...lines, line];
}
