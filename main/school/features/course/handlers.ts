// Answers the contract of the course from the shipped files, and from one file that says how far the trainee has come.

import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { courseContract } from '../../../../shared/contract/school/course.ts';
import type { ExportedDocument } from '../../../../shared/model/run.ts';
import type { Language } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import type { Handlers } from '../../../kit/handlers.ts';
import { handoutOf, missedPaperOf, type Paper } from '../../course/handouts.ts';
import {
  CourseRecord,
  missedIn,
  NO_RECORD,
  progressOf,
  questionsOf,
  withAnswer,
  type RoundMaterial,
} from '../../course/rounds.ts';
import { readLesson, readSessions } from '../../course/sessions.ts';
import { readQuestions } from '../../exam/questions.ts';
import { storedFile } from '../../../settings/stored-file.ts';
import type { SchoolEngine } from '../school-engine.ts';

export function courseHandlers({ host, classLab, clock, reportFile }: SchoolEngine): Handlers<typeof courseContract> {
  const file = storedFile({
    path: join(host.paths.data, 'school', 'course.json'),
    schema: CourseRecord,
    initial: NO_RECORD,
    report: reportFile,
  });
  const material = async (): Promise<RoundMaterial> => ({
    sessions: await readSessions(),
    bank: await readQuestions(),
  });

  return {
    'course.sessions': readSessions,
    async 'course.run'({ session, example: id }, { signal }) {
      const example = (await readLesson(session)).examples.find(({ shown }) => shown.id === id);
      if (!example) throw appError('not_found', 'course.no-example', { session, id });
      if (!example.shown.hasButton) throw appError('blocked', 'course.only-shown', { id });
      const { runExample } = await import('../../course/examples/run-example.ts');
      const { unmet: _, ...run } = await runExample(example, await classLab.look(), signal);
      return run;
    },
    'course.progress': async () => progressOf(await file.read()),
    'course.visit': async (place) => progressOf(await file.change((record) => ({ ...record, place }))),
    async 'course.finish'(done) {
      const isOther = ({ session, stage }: typeof done): boolean => session !== done.session || stage !== done.stage;
      return progressOf(
        await file.change((record) => ({ ...record, finished: [...record.finished.filter(isOther), done] })),
      );
    },
    'course.questions': async (on) => questionsOf(await file.read(), on, await material()),
    async 'course.answer'(given) {
      const known = await material();
      const record = await file.change((before) => withAnswer(before, { ...given, atMs: clock.now() }, known));
      return questionsOf(record, given, known);
    },
    async 'course.handout'({ session, language, withNotes }) {
      const sessions = (await readSessions()).filter((one) => session === undefined || one.session === session);
      const { listExercises } = await import('../../exercises/library.ts'); // it would slow down every command
      const { exercises } = await listExercises(host.paths.settings);
      const name = `${session === undefined ? 'course' : `session-${session}`}${withNotes ? '-notes' : ''}`;
      return pdfOf(handoutOf(sessions, { language, withNotes, exercises }), name, language);
    },
    async 'course.missed'({ language }) {
      const missed = new Set(missedIn(await file.read()).map(({ questionId }) => questionId));
      const questions = (await material()).bank.filter(({ id }) => missed.has(id));
      if (questions.length === 0) throw appError('not_found', 'course.nothing-missed');
      return pdfOf(missedPaperOf(questions, language), 'missed-questions', language);
    },
    'course.forget': async () => progressOf(await file.change(() => NO_RECORD)),
  };
}

async function pdfOf(paper: Paper, name: string, language: Language): Promise<ExportedDocument> {
  const workerData = { ...paper, language };
  const thread = new Worker(new URL('../../course/pdf-thread.ts', import.meta.url), { workerData });
  const [content] = await once(thread, 'message');
  return { fileName: `marsad-${name}-${language}.pdf`, mediaType: 'application/pdf', encoding: 'base64', content };
}
