// The rules for writing questions (Haladyna, Downing and Rodriguez 2002), as far as a program can check them. A trainee who knows
// nothing must not do better than chance by the length, the place or the wording of an option.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXAM_QUESTIONS_PER_TOPIC } from '../../../shared/model/school/exam.ts';
import { EXAM_TOPICS, type ExamQuestion } from '../../../shared/model/school/questions.ts';
import type { Wording } from '../../../shared/text.ts';
import { parseExamQuestions, readExamQuestions } from './questions.ts';
import { withShuffledOptions } from './shuffle.ts';

const questions = await readExamQuestions();
const idsWhere = (isWrong: (question: ExamQuestion) => boolean): string[] =>
  questions.filter(isWrong).map(({ id }) => id);
const wordsOf = ({ stem, options }: ExamQuestion): Wording[] => [
  stem,
  ...options.flatMap(({ words, why }) => [words, why]),
];
const withoutCode = (words: string): string => words.replaceAll(/`[^`]*`/g, '');

test('there are enough for three sittings without a repeat, and five for the review of each session', () => {
  assert.equal(new Set(questions.map(({ id }) => id)).size, questions.length);
  assert.equal(new Set(questions.map(({ stem }) => stem.en)).size, questions.length);
  for (const topic of EXAM_TOPICS)
    assert.ok(idsWhere((question) => question.topic === topic).length >= 3 * EXAM_QUESTIONS_PER_TOPIC[topic], topic);
  for (let session = 1; session <= 9; session += 1)
    assert.ok(idsWhere((question) => question.session === session).length >= 5, `session ${session}`);
});

for (const language of ['en', 'ar'] as const) {
  for (const [name, rank] of [
    ['longest', -1],
    ['second shortest', 1],
    ['shortest', 0],
  ] as const) {
    test(`choosing the ${name} option is little better than guessing (${language})`, () => {
      const gains = questions.map(({ options }) => {
        const lengths = options.map(({ words }) => words[language].length);
        const length = lengths.toSorted((one, other) => one - other).at(rank);
        const picked = options.filter(({ words }) => words[language].length === length);
        return picked.filter(({ isRight }) => isRight).length / picked.length;
      });
      const share = gains.reduce((sum, gain) => sum + gain) / gains.length;
      assert.ok(share > 0.22 && share < 0.42, `it gets ${Math.round(share * 100)} %`);
    });
  }

  test(`the options of a question differ (${language})`, () => {
    const hasTwins = ({ options }: ExamQuestion) =>
      new Set(options.map(({ words }) => words[language])).size < options.length;
    assert.deepEqual(idsWhere(hasTwins), []);
  });
}

test('no place is right much more often than another, also among figures, which are not shuffled', () => {
  const placeOf = (question: ExamQuestion, seed: number): number =>
    withShuffledOptions(question, seed).options.findIndex(({ isRight }) => isRight);
  const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
  const fixed = questions.filter(({ options }) => options.every(({ words }) => /^\d/.test(words.en)));
  assert.ok(fixed.every((question) => placeOf(question, 1) === placeOf(question, 2)));
  for (const [some, most] of [
    [questions, 0.38],
    [fixed, 0.5],
  ] as const) {
    const places = some.flatMap((question) => seeds.map((seed) => placeOf(question, seed)));
    for (const place of [0, 1, 2])
      assert.ok(places.filter((each) => each === place).length / places.length <= most, `place ${place}`);
  }
});

test('no option gives itself away by an absolute word, or points at the others', () => {
  const ENGLISH = /\b(always|never|all|none|every|impossible|guaranteed?|the above)\b/i;
  const ARABIC = /دائمًا|أبدًا|إطلاقًا|مستحيل|ما سبق/;
  const isTelling = ({ options }: ExamQuestion) =>
    options.some(({ words }) => ENGLISH.test(withoutCode(words.en)) || ARABIC.test(words.ar));
  assert.deepEqual(idsWhere(isTelling), []);
});

test('a stem ends with its question, which is not a negative one', () => {
  const isUnclear = ({ stem }: ExamQuestion) =>
    !stem.en.endsWith('?') || !stem.ar.endsWith('؟') || /\b(not|except)\b[^.]*\?$/i.test(stem.en);
  assert.deepEqual(idsWhere(isUnclear), []);
});

test('both languages have the same code, and Arabic is Arabic', () => {
  const codeOf = (words: string): string[] => words.match(/`[^`]*`/g) ?? [];
  const differs = ({ en, ar }: Wording): boolean =>
    codeOf(en).some((code) => !ar.includes(code)) ||
    /\p{Script=Arabic}/u.test(en) ||
    (/[a-z]{2}/.test(withoutCode(en)) && !/\p{Script=Arabic}/u.test(ar));
  assert.deepEqual(
    idsWhere((question) => wordsOf(question).some(differs)),
    [],
  );
});

test('a file with a missing reason is refused, with the place', () => {
  const yaml = '- { id: cdn-001, right: { en: a, ar: b } }';
  assert.throws(() => parseExamQuestions(yaml, 'own.yaml'), {
    code: 'bad_request',
    message: /own\.yaml.*0\.right\.why/,
  });
});
