// The slides of a section, with the pictures and examples that its file names.

import type { LessonPart, LessonSlide, SlideFigure } from '../../../shared/model/school/lesson.ts';
import type { LessonSectionFile } from './format.ts';

export function lessonSlides(file: LessonSectionFile, parts: readonly LessonPart[]): readonly LessonSlide[] {
  if (file.slides === undefined) {
    // A file without slides shows each picture and example under its title.
    const figures: readonly SlideFigure[] = parts.flatMap((part) => ('text' in part ? [] : [part]));
    return (figures.length > 0 ? figures : [{ lab: 'platform' } as const]).map((figure) => ({
      title: file.title,
      say: null,
      figure,
    }));
  }
  const examples = parts.filter((part) => 'example' in part);
  return file.slides.map(({ title = file.title, say, ...shown }): LessonSlide => {
    if ('lab' in shown) return { title, say, figure: shown };
    if ('example' in shown)
      return { title, say, figure: examples.find(({ example }) => example.id === shown.example)! };
    return { title, say, figure: { picture: 'picture' in shown ? file.pictures[shown.picture]! : shown } };
  });
}
