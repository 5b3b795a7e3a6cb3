// Whether somebody has earned the certificate: the best sitting of the exam, and the four parts of the practical.

import {
  PASS_MARK,
  computeExamScore,
  PRACTICAL_EXAM_WEIGHTS,
  type ExamCandidate,
  type ExamMarks,
} from '../../../shared/model/school/exam.ts';
import { PRACTICAL_EXERCISE_ID } from '../../../shared/model/school/exercise.ts';
import type { ExerciseAttempt, ExamResult } from '../../../shared/model/school/progress.ts';
import { examWords } from './words.ts';

/** What a console knows of its own user, or a trainee's has reported. */
export interface ExamCandidateResults extends Pick<ExamCandidate, 'id' | 'name'> {
  readonly exams: readonly Pick<ExamResult, 'right' | 'asked'>[];
  readonly attempts: readonly Pick<ExerciseAttempt, 'exerciseId' | 'level' | 'endedMs' | 'points'>[];
}

export function gradeExamCandidate(
  { id, name, exams, attempts }: ExamCandidateResults,
  marks: ExamMarks | null,
): ExamCandidate {
  const [best] = exams.map(computeExamScore).toSorted((one, other) => other.percent - one.percent);
  const exam = best === undefined ? null : { ...best, sittings: exams.length };
  // A guided attempt shows what to do, so it does not count.
  const points = attempts
    .filter(
      ({ exerciseId, level, endedMs }) => exerciseId === PRACTICAL_EXERCISE_ID && level === 'alone' && endedMs !== null,
    )
    .map((attempt) => attempt.points);
  const functional =
    points.length === 0 ? null : Math.round((Math.max(...points) * PRACTICAL_EXAM_WEIGHTS.functional) / 100);
  const practical =
    functional === null || marks === null ? null : functional + marks.code + marks.documentation + marks.presentation;
  const [standing, key] = standingOf({ exam, functional, practical });
  return {
    id,
    name,
    exam,
    functional,
    marks,
    practical,
    standing,
    why: examWords(`standing.${key}`, { mark: PASS_MARK }),
  };
}

function standingOf({ exam, functional, practical }: Pick<ExamCandidate, 'exam' | 'functional' | 'practical'>) {
  if (exam === null) return ['incomplete', 'noExam'] as const;
  if (!exam.isPassed && !exam.isClose) return ['failed', 'examFailed'] as const;
  if (functional === null) return ['incomplete', 'noPractical'] as const;
  if (practical === null) return ['incomplete', 'noMarks'] as const;
  if (practical < PASS_MARK) return ['failed', 'practicalFailed'] as const;
  return exam.isPassed ? (['passed', 'passed'] as const) : (['close', 'close'] as const);
}
