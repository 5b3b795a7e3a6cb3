// Only an example reaches servers, and only those of the class lab. What a trainee has done stays in the data folder of this console.

import { z } from 'zod';
import type { ExportedDocument } from '../../model/run.ts';
import {
  QUIZ_ROUNDS,
  COURSE_SESSION_COUNT,
  COURSE_STAGES,
  type AskedQuizQuestion,
  type CourseProgress,
  type CourseSession,
} from '../../model/school/course.ts';
import type { LessonExampleResult } from '../../model/school/lesson.ts';
import { defineRpcCall, EmptyInput } from '../define.ts';

const session = z.int().min(1).max(COURSE_SESSION_COUNT);
const language = z.enum(['en', 'ar']);
const OnRound = z.strictObject({ session, round: z.enum(QUIZ_ROUNDS) });

export const CoursePositionInput = z.strictObject({
  session,
  stage: z.enum(COURSE_STAGES),
  section: z.int().min(1).max(20).default(1),
});

export const courseContract = {
  'course.sessions': defineRpcCall<readonly CourseSession[]>()('read', EmptyInput),
  /** Runs an example of a lesson on the class lab. It takes neither code nor an address. */
  'course.run': defineRpcCall<LessonExampleResult>()(
    'write',
    z.strictObject({ session, example: z.string().min(1).max(60) }),
  ),
  'course.progress': defineRpcCall<CourseProgress>()('read', EmptyInput),
  /** Remembers where the trainee is. */
  'course.visit': defineRpcCall<CourseProgress>()('read', CoursePositionInput),
  'course.finish': defineRpcCall<CourseProgress>()('read', z.strictObject({ session, stage: z.enum(COURSE_STAGES) })),
  /** Three at most. They stay the same once one of them is answered. */
  'course.questions': defineRpcCall<readonly AskedQuizQuestion[]>()('read', OnRound),
  /** The first answer counts. */
  'course.answer': defineRpcCall<readonly AskedQuizQuestion[]>()(
    'read',
    OnRound.extend({ questionId: z.string().max(60), option: z.int().min(0).max(9) }),
  ),
  /** A PDF of one session, or of all. */
  'course.handout': defineRpcCall<ExportedDocument>()(
    'read',
    z.strictObject({ session: session.optional(), language, withNotes: z.boolean().default(false) }),
  ),
  /** A PDF of an exam for paper, with its answer key. Each call draws other questions. */
  'course.exam': defineRpcCall<ExportedDocument>()('read', z.strictObject({ language })),
  /** A PDF of the missed questions, to take home. */
  'course.missed': defineRpcCall<ExportedDocument>()('read', z.strictObject({ language })),
  /** Forgets the place, what was read and all answers. Attempts at exercises stay. */
  'course.forget': defineRpcCall<CourseProgress>()('read', EmptyInput),
};
