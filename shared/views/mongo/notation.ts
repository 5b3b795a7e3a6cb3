// Splits a value in mongosh notation into parts, so that the page and the terminal colour it alike.

export type TokenKind = 'string' | 'number' | 'keyword' | 'regex' | 'type';

export interface Token {
  /** Null for field names and punctuation. */
  readonly kind: TokenKind | null;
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
export function tokensOf(text: string): readonly Token[] {
  return Array.from(text.matchAll(TOKEN), ({ 0: part, groups }) => ({
    kind: (Object.keys(groups!) as TokenKind[]).find((kind) => groups![kind] !== undefined) ?? null,
    text: part,
  }));
}
