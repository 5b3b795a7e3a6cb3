// An order that looks like chance and follows from a seed, the same on every machine.

import { hash } from 'node:crypto';
import type { ExamQuestion } from '../../../shared/model/school/questions.ts';

export function shuffled<Item>(items: readonly Item[], seed: string, nameOf: (item: Item) => string): Item[] {
  return items
    .map((item) => ({ item, rank: hash('sha256', `${seed}\n${nameOf(item)}`) }))
    .toSorted((one, other) => (one.rank < other.rank ? -1 : 1))
    .map(({ item }) => item);
}

/** Options that are all figures stand from small to large: that is how people compare them. */
export function withShuffledOptions(question: ExamQuestion, seed: string | number): ExamQuestion {
  const figureOf = ({ words }: ExamQuestion['options'][number]): number =>
    Number.parseFloat(words.en.replaceAll(',', ''));
  const options = question.options.every((option) => Number.isFinite(figureOf(option)))
    ? question.options.toSorted((one, other) => figureOf(one) - figureOf(other))
    : shuffled(question.options, `${seed} ${question.id}`, ({ words }) => words.en);
  return { ...question, options };
}
