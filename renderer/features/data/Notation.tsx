// A value in mongosh notation, coloured. It is only ever text.

import { tokensOf, type TokenKind } from '../../../shared/views/mongo/notation.ts';

/** Strings are isolated, so that Arabic text does not change places with what stands beside it. */
const COLOURS: Readonly<Record<TokenKind, string>> = {
  string: 'text-healthy [unicode-bidi:isolate]',
  number: 'text-attention',
  keyword: 'font-semibold',
  regex: 'text-critical',
  type: 'text-information',
};

export function HighlightedMongoshValue({ text }: { readonly text: string }) {
  return tokensOf(text).map(({ kind, text: part }, index) =>
    kind === null ? (
      part
    ) : (
      <span key={index} className={COLOURS[kind]}>
        {part}
      </span>
    ),
  );
}
