// A value in mongosh notation, coloured. It is only ever text.

import { tokeniseMongosh, type MongoshTokenKind } from '../../../shared/views/mongo/notation.ts';

/** Strings are isolated, so that Arabic text does not change places with what stands beside it. */
const COLOURS: Readonly<Record<MongoshTokenKind, string>> = {
  string: 'text-healthy [unicode-bidi:isolate]',
  number: 'text-attention',
  keyword: 'font-semibold',
  regex: 'text-critical',
  type: 'text-information',
};

export function HighlightedMongoshValue({ text }: { readonly text: string }) {
  return tokeniseMongosh(text).map(({ kind, text: part }, index) =>
    kind === null ? (
      part
    ) : (
      <span key={index} className={COLOURS[kind]}>
        {part}
      </span>
    ),
  );
}
