// A session as it is shown to a class: its goal, the slides of each section, and one slide for each question of the review.

import { inBothLanguages, type Wording } from '../../text.ts';
import type { CourseSession } from './course.ts';
import type { LessonSlide } from './lesson.ts';

/** `section` counts from 1. The goal has 0, and the review the number after the last section. `notes` is Markdown. */
export type PresentedSlide = { readonly section: number } & (
  | { readonly kind: 'goal'; readonly say: Wording }
  | (LessonSlide & { readonly kind: 'idea'; readonly notes: Wording })
  | { readonly kind: 'review'; readonly say: Wording; readonly notes: Wording }
);

export function presentationOf({ goal, sections, review }: CourseSession): readonly PresentedSlide[] {
  return [
    { kind: 'goal', section: 0, say: goal },
    ...sections.flatMap(({ slides, notes: advice, text }, index) => {
      const notes = inBothLanguages((language) => `${advice[language].trim()}\n\n---\n\n${text[language]}`);
      return slides.map((slide) => ({ ...slide, kind: 'idea', section: index + 1, notes }) as const);
    }),
    ...review.map(
      ({ ask, answer }) => ({ kind: 'review', section: sections.length + 1, say: ask, notes: answer }) as const,
    ),
  ];
}
