// Shows the changelog of this version in the reader's language.

import english from '../../../CHANGELOG.md?raw';
import arabic from '../../../docs/changelog.ar.md?raw';
import { parseChangelog } from '../../../shared/manual/releases.ts';
import { Markdown } from '../../components/Markdown.tsx';
import { Disclosure, Fold, FoldList } from '../../components/Screen.tsx';
import { useUi } from '../../stores/ui-store.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

const RELEASES = { en: parseChangelog(english), ar: parseChangelog(arabic) };

export function ReleaseNotes() {
  const t = useWords(en);
  const releases = RELEASES[useUi((state) => state.language)];
  return (
    <div className="max-w-920">
      <FoldList>
        {releases.map(({ title, lead, sections }) => (
          <Fold key={title} title={t('notes', { version: title })}>
            <div className="stack gap-10">
              <Markdown>{lead}</Markdown>
              {sections.map((section, index) => (
                <Disclosure key={section.title} summary={section.title} isOpen={index === 0}>
                  <Markdown>{section.text}</Markdown>
                </Disclosure>
              ))}
            </div>
          </Fold>
        ))}
      </FoldList>
    </div>
  );
}
