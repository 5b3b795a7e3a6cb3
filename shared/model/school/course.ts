// The course: nine sessions in three days, and how far a trainee has come in them.

import type { Wording } from '../../text.ts';
import type { ClassLabServerKind, LabTopologyName } from './class-lab.ts';
import type { ExerciseSummary } from './exercise.ts';
import type { LessonPart, LessonSlide } from './lesson.ts';
import type { ExerciseAttempt } from './progress.ts';
import type { QuestionSource } from './questions.ts';

export const COURSE_SESSION_COUNT = 9;

/** What a section of the text can light up in the diagram. */
export const DIAGRAM_PARTS = [
  'visitor',
  'cdn',
  'nginx',
  'apps',
  'redis-primaries',
  'redis-replicas',
  /** Nodes that hold nothing yet. */
  'redis-new',
  'mongo-primary',
  'mongo-secondaries',
] as const;
export type DiagramPart = (typeof DIAGRAM_PARTS)[number];

export interface StudySection {
  /** Questions and addresses name it. */
  readonly id: string;
  readonly title: Wording;
  /** The whole section as Markdown, for where nothing is drawn or run. */
  readonly text: Wording;
  readonly parts: readonly LessonPart[];
  /** The usual one, in Markdown. */
  readonly mistake: Wording | null;
  readonly lights: readonly DiagramPart[];
}

/** Of the main text, which is also presented. */
export interface PresentedLessonSection extends StudySection {
  /** For the presenter. */
  readonly notes: Wording;
  /** At least one. */
  readonly slides: readonly LessonSlide[];
  readonly minutes: number;
}

/** A server as it is when its lab has just been built. */
export interface PlannedLabServer {
  readonly name: string;
  readonly kind: ClassLabServerKind;
  readonly role: 'primary' | 'replica' | 'secondary' | 'outside' | null;
  /** The name of the primary that a replica follows. */
  readonly follows: string | null;
}

export interface CourseSession {
  readonly session: number;
  readonly day: number;
  readonly minutes: number;
  /** Minutes beside the lesson and the exercises. */
  readonly timing: { readonly warmUp: number; readonly review: number; readonly breaks: number };
  /** Exercises that are left for after class. */
  readonly later: readonly string[];
  readonly title: Wording;
  readonly goal: Wording;
  /** The lab beside its text. */
  readonly shape: LabTopologyName;
  readonly servers: readonly PlannedLabServer[];
  readonly sections: readonly PresentedLessonSection[];
  /** What the exam asks beyond the main text. Trainees read it by themselves. */
  readonly study: readonly StudySection[];
  readonly review: readonly { readonly ask: Wording; readonly answer: Wording }[];
  readonly sources: readonly string[];
}

/** In the order in which they are read and numbered. */
export function allLessonSections({ sections, study }: CourseSession): readonly StudySection[] {
  return [...sections, ...study];
}

/** How the hours of a session are spent, in minutes and with each exercise done once. What takes no time is left out. */
export function courseSessionTimetable(
  { session, timing, sections, later }: CourseSession,
  exercises: readonly ExerciseSummary[],
) {
  const inClass = exercises.filter((exercise) => exercise.session === session && !later.includes(exercise.id));
  return (
    [
      ['warmUp', timing.warmUp],
      ['lesson', sections.reduce((sum, { minutes }) => sum + minutes, 0)],
      ['exercises', inClass.reduce((sum, { minutes }) => sum + minutes, 0)],
      ['review', timing.review],
      ['breaks', timing.breaks],
    ] as const
  ).flatMap(([part, minutes]) => (minutes > 0 ? [{ part, minutes }] : []));
}

/** Of every session, in this order. */
export const COURSE_STAGES = ['recall', 'text', 'guided', 'alone', 'review'] as const;
export type CourseStage = (typeof COURSE_STAGES)[number];

/** The stages that ask questions: about earlier sessions, and about this one. */
export const QUIZ_ROUNDS = ['recall', 'review'] as const satisfies readonly CourseStage[];
export type QuizRound = (typeof QUIZ_ROUNDS)[number];

export interface CoursePosition {
  readonly session: number;
  readonly stage: CourseStage;
  /** Of the text, from 1. */
  readonly section: number;
}

export interface CourseProgress {
  /** Where the trainee was last; null before the first session. */
  readonly place: CoursePosition | null;
  /** What the trainee has gone through. Whether exercises are done, only their attempts say. */
  readonly finished: readonly Pick<CoursePosition, 'session' | 'stage'>[];
  /** Questions whose last answer was wrong. */
  readonly missed: number;
}

export interface AskedQuizQuestion {
  readonly id: string;
  /** The session that teaches it. */
  readonly session: number;
  readonly stem: Wording;
  readonly options: readonly Wording[];
  /** It was missed on an earlier day. */
  readonly returns: boolean;
  /** Null until it is answered. `chosen` and `right` are places in `options`. */
  readonly verdict: {
    readonly chosen: number;
    readonly right: number;
    readonly reasons: readonly Wording[];
    readonly source: QuestionSource;
  } | null;
}

/** The passed attempt with the most points. */
export function bestExerciseAttempt(
  attempts: readonly ExerciseAttempt[],
  exerciseId: string,
  level: ExerciseAttempt['level'],
): ExerciseAttempt | undefined {
  return attempts
    .filter((attempt) => attempt.exerciseId === exerciseId && attempt.level === level && attempt.outcome === 'passed')
    .sort((one, other) => other.points - one.points)[0];
}

export interface TraineeLearningState {
  readonly progress: CourseProgress;
  readonly exercises: readonly ExerciseSummary[];
  readonly attempts: readonly ExerciseAttempt[];
}

/** Who passes an exercise alone does not have to do it guided. */
export function completedCourseStages(
  session: number,
  { progress, exercises, attempts }: TraineeLearningState,
): readonly CourseStage[] {
  const own = exercises.filter((exercise) => exercise.session === session);
  const passedAll = (...levels: readonly ExerciseAttempt['level'][]): boolean =>
    own.length > 0 && own.every(({ id }) => levels.some((level) => bestExerciseAttempt(attempts, id, level)));
  return COURSE_STAGES.filter((stage) => {
    if (stage === 'guided') return passedAll('guided', 'alone');
    if (stage === 'alone') return passedAll('alone');
    return progress.finished.some((done) => done.session === session && done.stage === stage);
  });
}
