// How each question did in a class: how many got it right, and whether those did who got the others right.

import type { ExamResult } from '../../../shared/model/school/progress.ts';

export interface QuestionStatistic {
  readonly id: string;
  readonly asked: number;
  readonly right: number;
  /** The correlation of this answer with the rest of the sitting, −1 to 1. Null with too few answers, or where all are alike. */
  readonly discrimination: number | null;
  /** Why a trainer should look at it. Null also where too few have answered to tell. */
  readonly flag: 'strong-miss' | 'too-hard' | 'too-easy' | null;
}

/** Below it, chance explains any pattern. */
export const MIN_ANSWERS_FOR_STATISTICS = 5;
/** Guessing alone gets a third. */
const HARD = 0.3;
const EASY = 0.95;
const MISLEADING = -0.3;

/** The question that fewest got right comes first. */
export function questionStatistics(results: readonly ExamResult[]): readonly QuestionStatistic[] {
  const answers = results.flatMap(({ answers: own, right, asked }) =>
    Object.entries(own).map(([id, isRight]) => ({
      id,
      here: Number(isRight),
      elsewhere: (right - Number(isRight)) / Math.max(1, asked - 1),
    })),
  );
  return [...Map.groupBy(answers, ({ id }) => id)]
    .map(([id, own]): QuestionStatistic => {
      const right = sum(own.map(({ here }) => here));
      if (own.length < MIN_ANSWERS_FOR_STATISTICS)
        return { id, asked: own.length, right, discrimination: null, flag: null };
      const discrimination = correlation(
        own.map(({ here }) => here),
        own.map(({ elsewhere }) => elsewhere),
      );
      return { id, asked: own.length, right, discrimination, flag: flagOf(right / own.length, discrimination) };
    })
    .toSorted((one, other) => one.right / one.asked - other.right / other.asked || (one.id < other.id ? -1 : 1));
}

function flagOf(share: number, discrimination: number | null): QuestionStatistic['flag'] {
  if (discrimination !== null && discrimination <= MISLEADING) return 'strong-miss';
  if (share <= HARD) return 'too-hard';
  return share >= EASY ? 'too-easy' : null;
}

const sum = (figures: readonly number[]): number => figures.reduce((all, figure) => all + figure, 0);

function correlation(ones: readonly number[], others: readonly number[]): number | null {
  if (new Set(ones).size < 2 || new Set(others).size < 2) return null;
  const centred = (figures: readonly number[]): number[] => figures.map((each) => each - sum(figures) / figures.length);
  const [xs, ys] = [centred(ones), centred(others)];
  return sum(xs.map((x, index) => x * ys[index]!)) / (Math.hypot(...xs) * Math.hypot(...ys));
}
