import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import {
  EXAM_QUESTIONS_PER_TOPIC,
  EXAM_DURATION_MS,
  computeExamScore,
  type ExamSitting,
} from '../../../shared/model/school/exam.ts';
import { manualClock } from '../../../test/fixtures/manual-clock.ts';
import { pickExamQuestions } from './draw.ts';
import { readExamQuestions } from './questions.ts';
import { createExamSittings } from './sittings.ts';

const all = await readExamQuestions();
const folder = await mkdtemp(join(tmpdir(), 'marsad-exam-'));
after(() => rm(folder, { recursive: true }));

/** `open` is a console that starts anew. */
function desk(name: string) {
  const clock = manualClock();
  const path = join(folder, `${name}.json`);
  return { clock, path, open: () => createExamSittings({ path, clock, report: assert.ifError }) };
}

function rightPlace({ questions }: ExamSitting, number: number): number {
  const { stem, options } = questions[number - 1]!;
  const right = all.find((question) => question.stem.en === stem.en)!.options.find(({ isRight }) => isRight)!;
  return options.findIndex(({ en }) => en === right.words.en);
}

test('a draw follows its seed, has the shares of the topics, and no goal twice', () => {
  assert.deepEqual(pickExamQuestions(all, 7, []), pickExamQuestions(all, 7, []));
  assert.notDeepEqual(pickExamQuestions(all, 7, []), pickExamQuestions(all, 8, []));
  const drawn = pickExamQuestions(all, 7, []);
  for (const [topic, count] of Object.entries(EXAM_QUESTIONS_PER_TOPIC))
    assert.equal(new Set(drawn.filter((each) => each.topic === topic).map(({ goal }) => goal)).size, count, topic);
});

test('three sittings repeat no question, even with one seed, and the fourth says that it does', async () => {
  const sittings = desk('again').open();
  for (let round = 0; round < 4; round += 1) await sittings.start(7).then(() => sittings.finish());
  const ids = (await sittings.results()).slice(0, 3).flatMap(({ answers }) => Object.keys(answers));
  assert.equal(new Set(ids).size, 150);
  assert.doesNotMatch(JSON.stringify((await sittings.review(3)).remarks), /earlier sittings/);
  assert.match((await sittings.review()).remarks.at(-1)!.en, /in earlier sittings/);
  await assert.rejects(sittings.review(5), { code: 'not_found' });
});

test('nothing tells the right option before the end', async () => {
  const { open, path } = desk('secret');
  const sittings = open();
  await sittings.start(1).then(() => sittings.finish());
  await sittings.forget();
  await sittings.start(2);
  const state = await sittings.answer({ number: 1, chosen: 0 });
  assert.deepEqual(Object.keys(state.sitting!.questions[0]!), [
    'number',
    'topic',
    'stem',
    'options',
    'chosen',
    'isMarked',
  ]);
  assert.doesNotMatch(JSON.stringify(state) + (await readFile(path, 'utf8')), /"(isRight|why|source|answers)"/);
  await assert.rejects(sittings.review(), { code: 'blocked' });
  await assert.rejects(sittings.start(), { code: 'conflict' });
  await assert.rejects(sittings.answer({ number: 51, chosen: 0 }), { code: 'bad_request' });
  await assert.rejects(sittings.answer({ number: 1, chosen: 4 }), { code: 'bad_request' });
});

test('answers and the time outlive the console, and a late answer does not count', async () => {
  const { clock, open } = desk('time');
  const sitting = (await open().start(3)).sitting!;
  const endMs = clock.now() + EXAM_DURATION_MS;
  await open().answer({ number: 1, chosen: rightPlace(sitting, 1) });
  await open().answer({ number: 1, isMarked: true });
  await open().answer({ number: 2, chosen: (rightPlace(sitting, 2) + 1) % 3 });
  await clock.advance(EXAM_DURATION_MS - 1);
  const later = (await open().state()).sitting!;
  assert.equal(later.leftMs, 1);
  assert.deepEqual(later.questions[0], { ...sitting.questions[0], chosen: rightPlace(sitting, 1), isMarked: true });
  await clock.advance(5000);
  await assert.rejects(open().answer({ number: 3, chosen: rightPlace(sitting, 3) }), { code: 'blocked' });
  const { right, asked, endedMs, remarks, questions, topics } = await open().review();
  assert.deepEqual([right, asked, endedMs], [1, 50, endMs]);
  assert.deepEqual(
    questions.slice(0, 3).map(({ isRight, chosen }) => [isRight, chosen !== null]),
    [
      [true, true],
      [false, true],
      [false, false],
    ],
  );
  assert.deepEqual(Object.fromEntries(topics.map((each) => [each.topic, each.asked])), EXAM_QUESTIONS_PER_TOPIC);
  assert.match(remarks.at(-1)!.en, /time ran out/);
});

test('a clock that is set back does not return the time up to the last answer', async () => {
  const { clock, open } = desk('back');
  await open().start(4);
  await clock.advance(40 * 60_000);
  await open().answer({ number: 1, chosen: 0 });
  clock.turnBack(3 * EXAM_DURATION_MS);
  assert.equal((await open().state()).sitting?.leftMs, 20 * 60_000);
});

test('35 of 50 pass, and 32 to 38 are too close to be sure', () => {
  const verdicts = [31, 32, 34, 35, 38, 39].map((right) => computeExamScore({ right, asked: 50 }));
  assert.deepEqual(
    verdicts.map(({ isPassed }) => isPassed),
    [false, false, false, true, true, true],
  );
  assert.deepEqual(
    verdicts.map(({ isClose }) => isClose),
    [false, true, true, true, true, false],
  );
  const intervals = [0, 35, 50]
    .map((right) => computeExamScore({ right, asked: 50 }))
    .map(({ low, high }) => [low, high]);
  assert.deepEqual(intervals, [
    [0, 7],
    [56, 81],
    [93, 100],
  ]);
  assert.equal(verdicts[0]!.error, 6.5);
});
