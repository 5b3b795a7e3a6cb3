// Reads JSON that people may have edited. `JSON.parse` quotes the text around an error, which may be a password, and keeps the last of
// two equal names in silence. So the text is scanned first, for the place and the cause of its first fault.

import { lineAndColumnAt, parseFailure, type ParseErrorKind, type ParseResult, type TextPosition } from './fault.ts';

const MAX_DEPTH = 100;

const SPACE = /[ \t\r\n]*/y;
const LITERAL = /(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)(?![\w.+-])/y;
// eslint-disable-next-line no-control-regex
const PLAIN_CHARACTERS = /[^"\\\u0000-\u001f]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;

/** Characters that explain an error better than what the grammar expected there. */
const TELLTALES: readonly (readonly [RegExp, ParseErrorKind])[] = [
  [/^$/, 'json.cut-off'],
  [/[/#]/, 'json.comment'],
  [/['`‘’“”„«»]/, 'json.quotes'],
  [/[\p{Cf}\p{Z}\p{Cc}]/u, 'invisible'],
  [/[٠-٩۰-۹،]/, 'json.arabic'],
];

type Path = readonly PropertyKey[];

export function parseJson(text: string): ParseResult<unknown> {
  if (text.trim() === '') return parseFailure('empty');
  if (text.startsWith('```')) return parseFailure('code-fence', {}, lineAndColumnAt(text, 0));
  try {
    scan(text);
    return { value: JSON.parse(text) as unknown };
  } catch (error) {
    if (!(error instanceof JsonFault)) throw error;
    const code = `U+${(text.codePointAt(error.offset) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
    return parseFailure(error.kind, { code, maxDepth: MAX_DEPTH }, lineAndColumnAt(text, error.offset));
  }
}

/** Where the entry at `wanted` begins in valid JSON, or else the nearest entry around it. */
export function positionInJson(text: string, wanted: Path): TextPosition {
  let found = 0;
  scan(text, (path, offset) => {
    if (path.every((part, index) => part === wanted[index])) found = offset;
  });
  return lineAndColumnAt(text, found);
}

class JsonFault extends Error {
  readonly kind: ParseErrorKind;
  readonly offset: number;

  constructor(kind: ParseErrorKind, offset: number) {
    super(kind);
    this.kind = kind;
    this.offset = offset;
  }
}

function scan(text: string, onEntry?: (path: Path, offset: number) => void): void {
  const path: PropertyKey[] = [];
  let at = 0;

  function skip(pattern: RegExp): boolean {
    pattern.lastIndex = at;
    if (!pattern.test(text)) return false;
    at = pattern.lastIndex;
    return true;
  }

  function take(character: string): boolean {
    skip(SPACE);
    if (text[at] !== character) return false;
    at += 1;
    return true;
  }

  function unexpected(expected: ParseErrorKind): JsonFault {
    return new JsonFault(TELLTALES.find(([sign]) => sign.test(text.charAt(at)))?.[1] ?? expected, at);
  }

  function restOfString(): void {
    const start = at - 1;
    for (skip(PLAIN_CHARACTERS); text[at] !== '"'; skip(PLAIN_CHARACTERS)) {
      if (skip(ESCAPE)) continue;
      if (text[at] === '\\') throw new JsonFault('json.backslash', at);
      throw /^[\r\n]?$/.test(text.charAt(at)) ? new JsonFault('unclosed-quote', start) : unexpected('invisible');
    }
    at += 1;
  }

  function name(seen: Set<string>): string {
    const start = at;
    if (!take('"')) throw unexpected('json.name');
    restOfString();
    const written = JSON.parse(text.slice(start, at)) as string;
    if (seen.has(written)) throw new JsonFault('duplicate-name', start);
    seen.add(written);
    if (!take(':')) throw unexpected('json.colon');
    return written;
  }

  function entries(close: '}' | ']'): void {
    if (path.length >= MAX_DEPTH) throw new JsonFault('too-deep', at - 1);
    const seen = new Set<string>();
    if (take(close)) return;
    for (let index = 0; ; index += 1) {
      const start = at;
      path.push(close === '}' ? name(seen) : index);
      onEntry?.(path, start);
      value();
      path.pop();
      if (take(close)) return;
      if (!take(',')) throw unexpected(/[}\]]/.test(text.charAt(at)) ? 'json.bracket' : 'json.comma');
      const comma = at - 1;
      if (take(close)) throw new JsonFault('json.trailing-comma', comma);
    }
  }

  function value(): void {
    if (take('{')) entries('}');
    else if (take('[')) entries(']');
    else if (take('"')) restOfString();
    else if (!skip(LITERAL)) throw unexpected('json.value');
  }

  value();
  skip(SPACE);
  if (at < text.length) throw unexpected('json.after-end');
}
