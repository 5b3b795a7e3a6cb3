// Words of a question or of a mistake. What stands between backticks is code, and keeps its direction in Arabic.

import type { Wording } from '../../../../shared/text.ts';
import { Code } from '../../../components/Code.tsx';
import { sayWording } from '../../../words/words.ts';

export function TextWithInlineCode({ words }: { readonly words: Wording }) {
  return sayWording(words)
    .split('`')
    .map((part, index) => (index % 2 === 1 ? <Code key={index}>{part}</Code> : part));
}
