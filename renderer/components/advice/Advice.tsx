// A sentence of the engine, with a link in place of each command and runbook id that has a screen.

import { useWords, sayText } from '../../words/words.ts';
import commonEn from '../../words/en.json';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { mayMentionCommand, splitAdvice } from './advice-links.ts';
import { findRunbook } from '../../../shared/runbook-id.ts';

export function Advice({ children: text = '' }: { readonly children: string | undefined }) {
  const t = useWords(commonEn);
  const { runbooks } = useRunbooks(mayMentionCommand(text));
  return splitAdvice(text, (id) => findRunbook(runbooks, id) !== undefined).map((part, position) =>
    typeof part === 'string' ? (
      part
    ) : (
      <a key={position} className="underline" href={part.href}>
        {'place' in part
          ? (part.command ?? t(`place.${part.place}`))
          : sayText({ key: 'title' }, findRunbook(runbooks, part.runbookId)?.texts)}
      </a>
    ),
  );
}
