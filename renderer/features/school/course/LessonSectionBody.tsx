// What a section says: paragraphs, pictures and examples, then the usual mistake.

import type { StudySection } from '../../../../shared/model/school/course.ts';
import { Markdown } from '../../../components/Markdown.tsx';
import { sayWording, useWords } from '../../../words/words.ts';
import en from './en.json';
import { LessonExample } from './LessonExample.tsx';
import { LessonPicture } from './LessonPicture.tsx';

export interface LessonSectionBodyProps {
  readonly session: number;
  readonly section: StudySection;
}

export function LessonSectionBody({ session, section: { id, parts, mistake } }: LessonSectionBodyProps) {
  const t = useWords(en);
  return (
    <div key={id} className="stack gap-[1em]">
      {parts.map((part, index) =>
        'example' in part ? (
          <LessonExample key={index} session={session} example={part.example} isPresented={false} />
        ) : 'picture' in part ? (
          <LessonPicture key={index} picture={part.picture} />
        ) : (
          <div key={index} className="max-w-[80ch] *:gap-[0.8em]! [&_ol]:ps-[1.5em]!">
            <Markdown>{sayWording(part.text)}</Markdown>
          </div>
        ),
      )}
      {mistake && (
        <div className="px-[0.9em] py-[0.6em] border-s-3 border-attention bg-raised">
          <p className="font-semibold">{t('mistake')}</p>
          <Markdown>{sayWording(mistake)}</Markdown>
        </div>
      )}
    </div>
  );
}
