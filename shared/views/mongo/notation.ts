// Splits a value in mongosh notation into parts, so that the page and the terminal colour it alike.

export type MongoshTokenKind = 'string' | 'number' | 'keyword' | 'regex' | 'type';

export interface MongoshToken {
  /** Null for field names and punctuation. */
  readonly kind: MongoshTokenKind | null;
  readonly text: string;
}

const STRING = /'(?:[^'\\]|\\.)*'/.source;
const TOKEN = new RegExp(
  [
    `(?:${STRING}|[\\w$]+):`,
    `(?<string>${STRING})`,
    /(?<regex>\/(?:\[(?:[^\]\\]|\\.)*\]|[^/\\[]|\\.)+\/[a-z]*)/.source,
    /(?<type>(?:new )?[A-Z][\w.]*(?=\())/.source,
    /(?<number>-?(?:\d[\d.e+-]*|Infinity)|NaN)/.source,
    /(?<keyword>true|false|null|undefined)/.source,
    /[\s,[\]{}()]+|./.source,
  ].join('|'),
  'gs',
);

/** Joined again, the tokens are the text. */
export function tokeniseMongosh(text: string): readonly MongoshToken[] {
  return Array.from(text.matchAll(TOKEN), ({ 0: part, groups }) => ({
    kind: (Object.keys(groups!) as MongoshTokenKind[]).find((kind) => groups![kind] !== undefined) ?? null,
    text: part,
  }));
}
