// What is wrong with something that a person wrote, in both languages, so that the page and the command line say the same.

import { wordingsOf, type TranslationKeyOf, type Text, type Wording } from '../text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const words = wordingsOf(en, ar);

export type ParseErrorKind = TranslationKeyOf<typeof en>;

/** Lines and columns count from 1. */
export interface TextPosition {
  readonly line: number;
  readonly column: number;
}

export interface InputParseError {
  readonly kind: ParseErrorKind;
  /** Full sentences. They never quote a value from a file, because files hold passwords. */
  readonly cause: Wording;
  readonly place?: TextPosition;
}

export type ParseResult<Value> = { readonly value: Value; readonly fault?: undefined } | ParseFailure;

export interface ParseFailure {
  readonly value?: undefined;
  readonly fault: InputParseError;
}

export function parseFailure(kind: ParseErrorKind, values?: Text['values'], place?: TextPosition): ParseFailure {
  return { fault: { kind, cause: words(kind, values), ...(place && { place }) } };
}

export function lineAndColumnAt(text: string, offset: number): TextPosition {
  let line = 1;
  let lineStart = 0;
  for (let end = text.indexOf('\n'); end >= 0 && end < offset; end = text.indexOf('\n', lineStart)) {
    line += 1;
    lineStart = end + 1;
  }
  return { line, column: offset - lineStart + 1 };
}

/** The cause, after its line and column where it has a place. */
export function describeParseError({ cause, place }: InputParseError): Wording {
  return place === undefined ? cause : words('at', { ...place, cause });
}
