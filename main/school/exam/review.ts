// What a trainee reads after a sitting: the verdict, how sure it is, the topics, and every reason.

import { PASS_MARK, computeExamScore, type ExamReview } from '../../../shared/model/school/exam.ts';
import type { ExamResult } from '../../../shared/model/school/progress.ts';
import { EXAM_TOPICS } from '../../../shared/model/school/questions.ts';
import { examWords } from './words.ts';

interface Ended {
  readonly number: number;
  readonly seed: number;
  readonly result: ExamResult;
  readonly questions: readonly Omit<ExamReview['questions'][number], 'isRight'>[];
  readonly isOutOfTime: boolean;
  /** How many of its questions an earlier sitting had. */
  readonly repeated: number;
}

export function buildExamReview({ number, seed, result, questions: asked, isOutOfTime, repeated }: Ended): ExamReview {
  const score = computeExamScore(result);
  const { right, percent, error, low, high } = score;
  const figures = { right, asked: score.asked, percent: percent / 100, mark: PASS_MARK / 100 };
  const questions = asked.map((question) => ({ ...question, isRight: result.answers[question.id] === true }));
  return {
    ...score,
    number,
    seed,
    endedMs: result.endedMs,
    remarks: [
      examWords(score.isPassed ? 'passed' : 'failed', figures),
      examWords('interval', { low: low / 100, high: high / 100 }),
      examWords(score.isClose ? 'close' : 'clear', { error }),
      ...(isOutOfTime ? [examWords('outOfTime')] : []),
      ...(repeated > 0 ? [examWords('repeated', { repeated })] : []),
    ],
    topics: EXAM_TOPICS.map((topic) => {
      const own = questions.filter((question) => question.topic === topic);
      const name = examWords(`topic.${topic}`);
      return { topic, name, right: own.filter(({ isRight }) => isRight).length, asked: own.length };
    }),
    questions,
  };
}
