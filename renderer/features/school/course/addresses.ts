// The addresses inside the tab Course.

import type { CoursePosition } from '../../../../shared/model/school/course.ts';
import type { ExerciseAttempt } from '../../../../shared/model/school/progress.ts';
import { href } from '../../../route.ts';

export const COURSE_HREF = href('school', undefined, { tab: 'course' });

/** `section` is its number or its id. */
export function courseSessionHref(
  session: number,
  stage: CoursePosition['stage'] = 'recall',
  section: number | string = 1,
): string {
  return href('school', undefined, {
    tab: 'course',
    session: String(session),
    stage,
    ...(stage === 'text' && { section: String(section) }),
  });
}

export function exerciseHref(exercise: string, level: ExerciseAttempt['level']): string {
  return href('school', undefined, { tab: 'course', exercise, level });
}
