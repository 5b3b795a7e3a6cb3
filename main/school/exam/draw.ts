// Which questions a sitting gets: so many of each topic, those first that the trainee has met least, and few that share a goal.

import { DRAWN } from '../../../shared/model/school/exam.ts';
import { TOPICS, type Question } from '../../../shared/model/school/questions.ts';
import { shuffled } from './shuffle.ts';

/** `askedBefore`: the ids of all earlier sittings, each as often as it was asked. */
export function pickExamQuestions(all: readonly Question[], seed: number, askedBefore: readonly string[]): Question[] {
  const timesAsked = ({ id }: Question): number => askedBefore.filter((each) => each === id).length;
  const drawn = TOPICS.flatMap((topic) => {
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
      .slice(0, DRAWN[topic])
      .map(({ question }) => question);
  });
  return shuffled(drawn, `order ${seed}`, ({ id }) => id);
}
