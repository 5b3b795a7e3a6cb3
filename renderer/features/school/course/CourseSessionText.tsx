// The text of a session, one section at a time, beside the diagram that it speaks of.

import type { ReactNode } from 'react';
import { allLessonSections, type CourseSession } from '../../../../shared/model/school/course.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { Tag } from '../../../components/Health.tsx';
import { sayWording, useWords } from '../../../words/words.ts';
import { courseSessionHref } from './addresses.ts';
import en from './en.json';
import { LessonSectionBody } from './LessonSectionBody.tsx';

export interface CourseSessionTextProps {
  readonly session: CourseSession;
  /** From 1. */
  readonly section: number;
  /** Stands behind the main text, and behind the last section for study. */
  readonly onward: ReactNode;
}

export function CourseSessionText({ session, section, onward }: CourseSessionTextProps) {
  const t = useWords(en);
  const sections = allLessonSections(session);
  const mainCount = session.sections.length;
  const shown = sections[section - 1]!;
  const to = (number: number): string => courseSessionHref(session.session, 'text', number);
  return (
    <article className="stack gap-14 min-h-440 p-20 border border-line rounded-panel bg-panel">
      <div className="stack flex-1 gap-12" aria-live="polite">
        <div className="row flex-wrap gap-10">
          <h2 className="text-[16px] font-title">{sayWording(shown.title)}</h2>
          {section > mainCount && <Tag>{t('study')}</Tag>}
        </div>
        <div className="text-[14px] leading-[1.65]">
          <LessonSectionBody session={session.session} section={shown} />
        </div>
      </div>
      <footer className="row flex-wrap gap-10 pt-14 border-t border-line">
        <nav className="flex-auto" aria-label={t('sections')}>
          <ol className="flex flex-wrap gap-2">
            {sections.map((one, index) => (
              <li key={one.id} className={index === mainCount ? 'ms-4 ps-6 border-s border-line' : undefined}>
                <a
                  className="row justify-center w-28 h-28 rounded-small font-medium text-muted hover:text-text aria-[current]:bg-hover aria-[current]:text-text"
                  href={to(index + 1)}
                  title={sayWording(one.title)}
                  aria-current={index + 1 === section ? 'step' : undefined}
                >
                  {index + 1}
                  <span className="sr-only"> {sayWording(one.title)}</span>
                </a>
              </li>
            ))}
          </ol>
        </nav>
        {section > 1 && <ButtonLink href={to(section - 1)}>{t('back')}</ButtonLink>}
        {section < sections.length && (
          <ButtonLink kind={section === mainCount ? 'plain' : 'primary'} href={to(section + 1)}>
            {t(section === mainCount ? 'study.open' : 'forward')}
          </ButtonLink>
        )}
        {(section === mainCount || section === sections.length) && onward}
      </footer>
    </article>
  );
}
