import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { lexer } from 'marked';
import {
  allLessonSections,
  courseSessionTimetable,
  type CourseSession,
  type StudySection,
} from '../../../shared/model/school/course.ts';
import { ADDRESS_PLACEHOLDER_PATTERN, fillAddressPlaceholders } from '../../../shared/model/school/lesson.ts';
import {
  layOutLessonPicture,
  layOutSlidePicture,
  PICTURE_FONT_SIZE,
  LESSON_PICTURE_WIDTH,
} from '../../../shared/model/school/picture-layout.ts';
import type { ExamQuestion } from '../../../shared/model/school/questions.ts';
import { inBothLanguages } from '../../../shared/text.ts';
import { loadFontFaces } from '../../kit/documents/fonts.ts';
import { unwrappedTextWidth } from '../../kit/documents/lines.ts';
import { readExamQuestions } from '../exam/questions.ts';
import { listExercises } from '../exercises/library.ts';
import { unmetExampleExpectations } from './examples/example.ts';
import { buildLessonExample } from './examples/example.ts';
import { LessonExampleFile } from './format.ts';
import { examPaper, buildCourseHandout, missedQuestionsHandout } from './handouts.ts';
import {
  EMPTY_COURSE_PROGRESS,
  toCourseProgress,
  quizRoundQuestions,
  recordQuizAnswer,
  type CourseProgressRecord,
  type QuizRoundRef,
} from './rounds.ts';
import { readLesson, readCourseSessions } from './sessions.ts';

const sessions = await readCourseSessions();

test('nine sessions fill three days of eight hours', () => {
  assert.deepEqual(
    sessions.map(({ session }) => session),
    [1, 2, 3, 4, 5, 6, 7, 8, 9],
  );
  const days = Object.values(Object.groupBy(sessions, ({ day }) => day));
  assert.deepEqual(
    days.map((ofDay = []) => ofDay.reduce((sum, { minutes }) => sum + minutes, 0)),
    [480, 480, 480],
  );
});

test('warm-up, lesson, each exercise once, review and breaks fill the hours of a session', async () => {
  const { exercises } = await listExercises(join(import.meta.dirname, 'no-settings'));
  const wrong = sessions.flatMap((one) => {
    const timetable = courseSessionTimetable(one, exercises);
    const spare = timetable.reduce((left, { minutes }) => left - minutes, one.minutes);
    assert.ok(one.later.every((later) => exercises.some(({ id, session }) => id === later && session === one.session)));
    return spare >= 0 && spare <= 10 ? [] : [`session ${one.session}: ${spare} left of ${JSON.stringify(timetable)}`];
  });
  assert.deepEqual(wrong, []);
});

test('both languages of a section have the same blocks and the same code, and no mark of Markdown is left over', () => {
  const blocks = (text: string): string[] => lexer(text).map(({ type }) => type);
  const code = (text: string): string[] => (text.match(/```[^]+?```|`[^`]+`/g) ?? []).toSorted();
  for (const { title, text } of sessions.flatMap(allLessonSections)) {
    assert.deepEqual(blocks(text.ar), blocks(text.en), title.en);
    assert.deepEqual(code(text.ar), code(text.en), title.en);
    assert.doesNotMatch(
      JSON.stringify(lexer(text.ar)),
      /"type":"text","raw":"[^"]*","text":"[^"]*\*\*[^"]*","escaped"/,
    );
  }
});

test('an example has a name of its own, names only servers of its lab, and its recorded answer is one that it expects', async () => {
  const wrong: string[] = [];
  for (const { session } of sessions) {
    const { examples } = await readLesson(session);
    for (const { shown, file } of examples) {
      const lacks = (what: string): unknown => wrong.push(`${session}/${shown.id}: ${what}`);
      if (examples.filter((other) => other.shown.id === shown.id).length > 1) lacks('a name of its own');
      const run = [file.file ? file.check : shown.code, file.then, file.tidy].join('\n');
      for (const place of fillAddressPlaceholders([shown.heading, shown.code, run].join(), shown.addresses).match(
        ADDRESS_PLACEHOLDER_PATTERN,
      ) ?? [])
        lacks(place);
      // Either would reach whatever else runs on the machine.
      const elsewhere =
        /redis-cli (?!(?:[^\n|;]|\\\n)*(?:\{\{|\$|-s ))|(?:curl|fetch|proxy_pass).*\/\/(?!127\.0\.0\.1:[${])(?:localhost|\d|[\w-]+\.\w)/.exec(
          run,
        );
      if (elsewhere) lacks(`an address of the lab behind ${elsewhere[0]}`);
      if (!file.file)
        for (const unmet of shown.recorded === null
          ? ['a recorded answer']
          : unmetExampleExpectations(file, shown.recorded))
          lacks(unmet);
    }
  }
  assert.deepEqual(wrong, []);
});

test('in the widths of a real font, the words of every picture stay in it, in their boxes, and off each other', async () => {
  const faces = await loadFontFaces();
  const wrong = sessions.flatMap((one) =>
    [
      ...allLessonSections(one).map(({ id, parts }) => ({ id, parts, layOut: layOutLessonPicture })),
      ...one.sections.map(({ id, slides }) => ({
        id,
        parts: slides.map(({ figure }) => figure),
        layOut: layOutSlidePicture,
      })),
    ].flatMap(({ id, parts, layOut }) =>
      parts
        .flatMap((part) => ('picture' in part ? [layOut(part.picture, 'en'), layOut(part.picture, 'ar')] : []))
        .flatMap(({ marks }) => {
          const boxes = marks.filter((mark) => mark.type === 'box');
          const lines = marks
            .filter((mark) => mark.type === 'words')
            .map((mark) => ({
              ...mark,
              half: unwrappedTextWidth([{ text: mark.text, style: 'plain' }], faces, PICTURE_FONT_SIZE) / 2,
            }));
          return lines
            .filter((line) => {
              const { x, y, half } = line;
              const crosses = (edge: number): boolean => Math.abs(edge - x) < half - 1;
              return (
                [0, LESSON_PICTURE_WIDTH].some(crosses) ||
                boxes.some(
                  (box) =>
                    y > box.top &&
                    y < box.top + box.height &&
                    [box.x - box.width / 2, box.x + box.width / 2].some(crosses),
                ) ||
                lines.some(
                  (other) =>
                    other !== line &&
                    Math.abs(other.y - y) < PICTURE_FONT_SIZE &&
                    Math.abs(other.x - x) < half + other.half,
                )
              );
            })
            .map(({ text }) => `${one.session}/${id}: ${text}`);
        }),
    ),
  );
  assert.deepEqual(wrong, []);
});

test('a handout has the diagram of the lab, and every picture, example and usual mistake', () => {
  for (const session of sessions) {
    const { markdown, pictures } = buildCourseHandout([session], { language: 'ar', withNotes: false, exercises: [] });
    const parts = allLessonSections(session).flatMap((section) => section.parts);
    assert.equal(markdown.match(/^::picture \d+$/gm)?.length, pictures?.size);
    assert.equal(pictures?.size, 1 + parts.filter((part) => 'picture' in part).length);
    for (const part of parts)
      if ('example' in part)
        assert.ok(
          markdown.includes(
            part.example.recorded ?? fillAddressPlaceholders(part.example.code, part.example.addresses),
          ),
        );
    for (const { mistake } of allLessonSections(session))
      assert.ok(markdown.includes(mistake?.ar.split('\n')[0] ?? ''));
  }
});

test('an example runs on every shape that has the servers which it uses', () => {
  const shapesOf = (file: object) =>
    buildLessonExample('trial', LessonExampleFile.parse({ expect: ['.'], ...file }), 'platform').shown.shapes;
  assert.deepEqual(shapesOf({ mongosh: '1' }), ['platform', 'set']);
  assert.deepEqual(shapesOf({ redis: 'PING' }), ['platform', 'cluster']);
  for (const file of [{ js: 'redis.get(db.x)' }, { shell: 'curl {{nginx}}' }, { mongosh: '1', lab: 'platform' }])
    assert.deepEqual(shapesOf(file), ['platform']);
});

test('the key of a paper exam names the right option of each question as it was printed', async () => {
  const bank = await readExamQuestions();
  const [paper, key] = examPaper(bank, 7, 'en').markdown.split('# Answer key') as [string, string];
  const printed = paper.split(/^### .*\n\n/m).slice(1);
  const rows = [...key.matchAll(/^\| (\d+) \| (\d) \| `(.*)` /gm)];
  assert.ok(rows.length > 0 && rows.length === printed.length);
  for (const [, number, place, id] of rows) {
    const right = bank.find((question) => question.id === id)!.options.find(({ isRight }) => isRight)!;
    assert.ok(printed[Number(number) - 1]!.includes(`\n${place}. ${right.words.en}`), id);
  }
});

test('only the copy of the trainer holds the notes', () => {
  const { notes, title } = sessions[1]!.sections[0]!;
  const [noted = ''] = notes.ar.split('\n');
  const handout = (withNotes: boolean): string =>
    buildCourseHandout([sessions[1]!], { language: 'ar', withNotes, exercises: [] }).markdown;
  assert.ok(handout(false).includes(title.ar) && !handout(false).includes(noted));
  assert.ok(handout(true).includes(noted));
});

test('a handout has the sections for study behind the main text', () => {
  const { sections, study } = sessions[1]!;
  const { markdown } = buildCourseHandout([sessions[1]!], { language: 'en', withNotes: false, exercises: [] });
  const placeOf = ({ title }: StudySection): number => markdown.indexOf(`${title.en}\n`);
  assert.ok(study.length > 0 && study.every((one) => placeOf(one) > placeOf(sections.at(-1)!)));
});

test('every question of the exam names a section of its session, and every section for study has a question', async () => {
  const placesOf = (pick: (session: CourseSession) => readonly StudySection[]): string[] =>
    sessions.flatMap((one) => pick(one).map(({ id }) => `${one.session} ${id}`));
  const places = placesOf(allLessonSections);
  const named = (await readExamQuestions()).map(({ id, session, section }) => ({ id, place: `${session} ${section}` }));
  assert.equal(new Set(places).size, places.length);
  assert.deepEqual(
    named.filter(({ place }) => !places.includes(place)),
    [],
  );
  assert.deepEqual(
    placesOf(({ study }) => study).filter((one) => !named.some(({ place }) => place === one)),
    [],
  );
});

const said = (words: string) => inBothLanguages(() => words);
const bank = sessions.flatMap(({ session }) =>
  [1, 2, 3, 4, 5, 6, 7, 8].map((number): ExamQuestion => ({
    id: `redis-${session}0${number}`,
    topic: 'redis',
    session,
    section: 'any',
    goal: `goal-${session}-${number % 4}`,
    stem: said(`stem ${session} ${number}`),
    options: [true, false, false].map((isRight) => ({ words: said('option'), isRight, why: said('reason') })),
    source: { url: 'https://redis.io', version: '7', checked: null },
  })),
);
const material = { bank, sessions };
const RIGHT = 0;
const WRONG = 1;
const recall = (session: number): QuizRoundRef => ({ session, round: 'recall' });
const idsOf = (record: CourseProgressRecord, on: QuizRoundRef): string[] =>
  quizRoundQuestions(record, on, material).map(({ id }) => id);
let atMs = 0;
const answer = (
  record: CourseProgressRecord,
  on: QuizRoundRef,
  questionId: string,
  option: number,
): CourseProgressRecord => recordQuizAnswer(record, { ...on, questionId, option, atMs: (atMs += 1) }, material);

test('a session opens with three questions of earlier ones, each with a goal of its own, and gives no answer away', () => {
  assert.deepEqual(idsOf(EMPTY_COURSE_PROGRESS, recall(1)), []);
  for (const { session } of sessions.slice(1)) {
    const asked = quizRoundQuestions(EMPTY_COURSE_PROGRESS, recall(session), material);
    assert.equal(new Set(asked.map(({ id }) => bank.find((one) => one.id === id)!.goal)).size, 3);
    assert.ok(asked.every((question) => question.session < session));
    assert.doesNotMatch(JSON.stringify(asked), /isRight|reason/);
  }
});

test('a missed question returns on the next day, until it is answered right', () => {
  const [missed = ''] = idsOf(EMPTY_COURSE_PROGRESS, recall(2));
  let record = answer(EMPTY_COURSE_PROGRESS, recall(2), missed, WRONG);
  assert.ok(!idsOf(record, recall(3)).includes(missed));
  const [first] = quizRoundQuestions(record, recall(4), material);
  assert.deepEqual([first!.id, first!.returns, first!.verdict], [missed, true, null]);

  record = answer(record, recall(4), missed, WRONG);
  assert.ok(!idsOf(record, recall(5)).includes(missed));
  assert.equal(toCourseProgress(record).missed, 1);
  record = answer(record, recall(7), missed, RIGHT);
  assert.ok(!idsOf(record, recall(8)).includes(missed));
  assert.equal(toCourseProgress(record).missed, 0);
});

test('the first answer counts, and the round stays as it was', () => {
  const ids = idsOf(EMPTY_COURSE_PROGRESS, recall(2));
  const record = answer(answer(EMPTY_COURSE_PROGRESS, recall(2), ids[1]!, WRONG), recall(2), ids[1]!, RIGHT);
  assert.deepEqual(idsOf(record, recall(2)), ids);
  assert.equal(quizRoundQuestions(record, recall(2), material)[1]!.verdict?.chosen, WRONG);
  assert.throws(() => answer(record, recall(2), 'redis-901', RIGHT), { code: 'not_found' });
  assert.throws(() => answer(record, recall(2), ids[0]!, 3), { code: 'bad_request' });
});

test('the file to take home has its answers behind all questions', () => {
  const { markdown } = missedQuestionsHandout(bank.slice(0, 2), 'en');
  assert.ok(markdown.indexOf('stem 1 2') > 0 && markdown.indexOf('stem 1 2') < markdown.indexOf('reason'));
});
