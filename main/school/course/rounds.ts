// Which questions a session asks. Being asked again after a pause is what makes things stay: so a session opens with questions of
// earlier ones, and what was missed comes back on a later day. Pure: the same record gives the same questions.

import { z } from 'zod';
import { CoursePositionInput } from '../../../shared/contract/school/course.ts';
import {
  QUIZ_ROUNDS,
  type AskedQuizQuestion,
  type CourseProgress,
  type CourseSession,
  type QuizRound,
} from '../../../shared/model/school/course.ts';
import type { ExamQuestion } from '../../../shared/model/school/questions.ts';
import { appError } from '../../kit/app-error.ts';
import { shuffled } from '../exam/shuffle.ts';

const ASKED = 3;

const Asked = z.object({
  session: z.int(),
  round: z.enum(QUIZ_ROUNDS),
  questionId: z.string(),
  returns: z.boolean(),
  answer: z.object({ option: z.int(), isRight: z.boolean(), atMs: z.number() }).nullable(),
});
type Asked = z.infer<typeof Asked>;

/** What is kept of a trainee. */
export const CourseProgressRecord = z.object({
  version: z.literal(1),
  place: CoursePositionInput.nullable(),
  finished: z.array(CoursePositionInput.pick({ session: true, stage: true })),
  asked: z.array(Asked),
});
export type CourseProgressRecord = z.infer<typeof CourseProgressRecord>;

export const EMPTY_COURSE_PROGRESS: CourseProgressRecord = { version: 1, place: null, finished: [], asked: [] };

export interface QuizMaterial {
  readonly bank: readonly ExamQuestion[];
  readonly sessions: readonly Pick<CourseSession, 'session' | 'day'>[];
}

export interface QuizRoundRef {
  readonly session: number;
  readonly round: QuizRound;
}

export function toCourseProgress(record: CourseProgressRecord): CourseProgress {
  return { place: record.place, finished: record.finished, missed: missedQuizQuestions(record).length };
}

/** Questions whose last answer was wrong; the one that has waited longest comes first. */
export function missedQuizQuestions({ asked }: CourseProgressRecord): readonly Asked[] {
  const answered = asked.filter(({ answer }) => answer).toSorted((a, b) => a.answer!.atMs - b.answer!.atMs);
  return answered.filter(
    (one) => !one.answer!.isRight && answered.findLast(({ questionId }) => questionId === one.questionId) === one,
  );
}

export function quizRoundQuestions(
  record: CourseProgressRecord,
  on: QuizRoundRef,
  material: QuizMaterial,
): readonly AskedQuizQuestion[] {
  return roundOf(record, on, material).flatMap(({ questionId, returns, answer }) => {
    const question = material.bank.find(({ id }) => id === questionId);
    if (!question) return []; // a later version has dropped it
    const { id, session, stem, options, source } = question;
    const verdict = answer && {
      chosen: answer.option,
      right: options.findIndex(({ isRight }) => isRight),
      reasons: options.map(({ why }) => why),
      source,
    };
    return [{ id, session, stem, options: options.map(({ words }) => words), returns, verdict }];
  });
}

export interface SubmittedQuizAnswer extends QuizRoundRef {
  readonly questionId: string;
  readonly option: number;
  readonly atMs: number;
}

/** A round is kept with its first answer, not before: a look into a later session must not decide what it will ask. */
export function recordQuizAnswer(
  record: CourseProgressRecord,
  given: SubmittedQuizAnswer,
  material: QuizMaterial,
): CourseProgressRecord {
  const { questionId, option, atMs } = given;
  const round = roundOf(record, given, material);
  const asked = round.find((one) => one.questionId === questionId);
  if (!asked) throw appError('not_found', 'course.not-asked', { questionId, session: given.session });
  const chosen = material.bank.find(({ id }) => id === questionId)?.options[option];
  if (!chosen) throw appError('bad_request', 'course.no-option', { questionId });
  const answer = asked.answer ?? { option, isRight: chosen.isRight, atMs };
  const others = record.asked.filter((one) => !isIn(one, given));
  return { ...record, asked: [...others, ...round.map((one) => (one === asked ? { ...one, answer } : one))] };
}

const isIn = (asked: Asked, { session, round }: QuizRoundRef): boolean =>
  asked.session === session && asked.round === round;

function roundOf(record: CourseProgressRecord, on: QuizRoundRef, { bank, sessions }: QuizMaterial): readonly Asked[] {
  const kept = record.asked.filter((one) => isIn(one, on));
  if (kept.length > 0) return kept;
  const { session, round } = on;
  const dayOf = (number: number): number => sessions.find((one) => one.session === number)?.day ?? 0;
  const fitting = bank.filter((one) => (round === 'review' ? one.session === session : one.session < session));
  const returning = missedQuizQuestions(record)
    .filter((missed) => round === 'recall' && dayOf(missed.session) < dayOf(session))
    .flatMap(({ questionId }) => fitting.filter(({ id }) => id === questionId));
  const unseen = fitting.filter(({ id }) => !record.asked.some(({ questionId }) => questionId === id));
  const fresh = shuffled(unseen, `${session} ${round}`, ({ id }) => id);
  // Questions with one goal hint at each other.
  const ofOwnGoal = fresh.filter(
    (question) => [...returning, ...fresh].find(({ goal }) => goal === question.goal) === question,
  );
  return [...new Set([...returning, ...ofOwnGoal, ...fresh])].slice(0, ASKED).map((question) => ({
    session,
    round,
    questionId: question.id,
    returns: returning.includes(question),
    answer: null,
  }));
}
