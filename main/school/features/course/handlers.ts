// Answers the contract of the course from the shipped files, and from one file that says how far the trainee has come.

import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { courseContract } from '../../../../shared/contract/school/course.ts';
import type { ExportedDocument } from '../../../../shared/model/run.ts';
import type { Language } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import type { Handlers } from '../../../kit/handlers.ts';
import { buildCourseHandout, examPaper, missedQuestionsHandout, type CourseHandout } from '../../course/handouts.ts';
import {
  CourseProgressRecord,
  missedQuizQuestions,
  EMPTY_COURSE_PROGRESS,
  toCourseProgress,
  quizRoundQuestions,
  recordQuizAnswer,
  type QuizMaterial,
} from '../../course/rounds.ts';
import { readLesson, readCourseSessions } from '../../course/sessions.ts';
import { readExamQuestions } from '../../exam/questions.ts';
import { createJsonFileStore } from '../../../kit/settings/stored-file.ts';
import type { SchoolServices } from '../school-engine.ts';

export type CourseServices = SchoolServices<'host' | 'clock' | 'reportFile' | 'classLab'>;

export function courseHandlers({ host, classLab, clock, reportFile }: CourseServices): Handlers<typeof courseContract> {
  const file = createJsonFileStore({
    path: join(host.paths.data, 'school', 'course.json'),
    schema: CourseProgressRecord,
    initial: EMPTY_COURSE_PROGRESS,
    report: reportFile,
  });
  const material = async (): Promise<QuizMaterial> => ({
    sessions: await readCourseSessions(),
    bank: await readExamQuestions(),
  });

  return {
    'course.sessions': readCourseSessions,
    async 'course.run'({ session, example: id }, { signal }) {
      const example = (await readLesson(session)).examples.find(({ shown }) => shown.id === id);
      if (!example) throw appError('not_found', 'course.no-example', { session, id });
      if (!example.shown.hasButton) throw appError('blocked', 'course.only-shown', { id });
      const { runLessonExample } = await import('../../course/examples/run-example.ts');
      const { unmet: _, ...run } = await runLessonExample(example, await classLab.look(), signal);
      return run;
    },
    'course.progress': async () => toCourseProgress(await file.read()),
    'course.visit': async (place) => toCourseProgress(await file.change((record) => ({ ...record, place }))),
    async 'course.finish'(done) {
      const isOther = ({ session, stage }: typeof done): boolean => session !== done.session || stage !== done.stage;
      return toCourseProgress(
        await file.change((record) => ({ ...record, finished: [...record.finished.filter(isOther), done] })),
      );
    },
    'course.questions': async (on) => quizRoundQuestions(await file.read(), on, await material()),
    async 'course.answer'(given) {
      const known = await material();
      const record = await file.change((before) => recordQuizAnswer(before, { ...given, atMs: clock.now() }, known));
      return quizRoundQuestions(record, given, known);
    },
    async 'course.handout'({ session, language, withNotes }) {
      const sessions = (await readCourseSessions()).filter((one) => session === undefined || one.session === session);
      const { listExercises } = await import('../../exercises/library.ts'); // it would slow down every command
      const { exercises } = await listExercises(host.paths.settings);
      const name = `${session === undefined ? 'course' : `session-${session}`}${withNotes ? '-notes' : ''}`;
      return pdfOf(buildCourseHandout(sessions, { language, withNotes, exercises }), name, language);
    },
    async 'course.exam'({ language }) {
      const seed = randomInt(1000, 10_000);
      return pdfOf(examPaper(await readExamQuestions(), seed, language), `exam-${seed}`, language);
    },
    async 'course.missed'({ language }) {
      const missed = new Set(missedQuizQuestions(await file.read()).map(({ questionId }) => questionId));
      const questions = (await material()).bank.filter(({ id }) => missed.has(id));
      if (questions.length === 0) throw appError('not_found', 'course.nothing-missed');
      return pdfOf(missedQuestionsHandout(questions, language), 'missed-questions', language);
    },
    'course.forget': async () => toCourseProgress(await file.change(() => EMPTY_COURSE_PROGRESS)),
  };
}

async function pdfOf(paper: CourseHandout, name: string, language: Language): Promise<ExportedDocument> {
  const workerData = { ...paper, language };
  const thread = new Worker(new URL('../../course/pdf-thread.ts', import.meta.url), { workerData });
  const [content] = await once(thread, 'message');
  return { fileName: `marsad-${name}-${language}.pdf`, mediaType: 'application/pdf', encoding: 'base64', content };
}
