// Which questions a sitting gets: so many of each topic, those first that the trainee has met least, and few that share a goal.

import { EXAM_QUESTIONS_PER_TOPIC } from '../../../shared/model/school/exam.ts';
import { EXAM_TOPICS, type ExamQuestion } from '../../../shared/model/school/questions.ts';
import { shuffled } from './shuffle.ts';

/** `askedBefore`: the ids of all earlier sittings, each as often as it was asked. */
export function pickExamQuestions(
  all: readonly ExamQuestion[],
  seed: number,
  askedBefore: readonly string[],
): ExamQuestion[] {
  const timesAsked = ({ id }: ExamQuestion): number => askedBefore.filter((each) => each === id).length;
  const drawn = EXAM_TOPICS.flatMap((topic) => {
    const pool = shuffled(
      all.filter((question) => question.topic === topic),
      `draw ${seed}`,
      ({ id }) => id,
    );
    return pool
      .map((question, place) => {
        const times = timesAsked(question);
        const kin = pool.filter((other) => other.goal === question.goal && timesAsked(other) === times);
        return { question, times, turn: kin.indexOf(question), place };
      })
      .toSorted((one, other) => one.times - other.times || one.turn - other.turn || one.place - other.place)
      .slice(0, EXAM_QUESTIONS_PER_TOPIC[topic])
      .map(({ question }) => question);
  });
  return shuffled(drawn, `order ${seed}`, ({ id }) => id);
}
