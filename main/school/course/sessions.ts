// Reads the sessions in assets/school/sessions. Which exercises belong to a session, the files of the exercises say.

import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import type { z } from 'zod';
import type { ClassLabServerKind } from '../../../shared/model/school/class-lab.ts';
import {
  COURSE_SESSION_COUNT,
  type CourseSession,
  type PlannedLabServer,
  type StudySection,
} from '../../../shared/model/school/course.ts';
import type { LessonPart } from '../../../shared/model/school/lesson.ts';
import { inBothLanguages } from '../../../shared/text.ts';
import { labServerNames, CLASS_LAB_TOPOLOGIES, type ClassLabTopology } from '../class-lab/shapes.ts';
import { parseInput } from '../../kit/issue-wording.ts';
import { buildLessonExample, type LoadedLessonExample } from './examples/example.ts';
import {
  ExampleOutputsFile,
  splitLessonMarkdown,
  LessonSectionFile,
  CourseSessionFile,
  StudySectionFile,
} from './format.ts';
import { lessonSectionMarkdown } from './section-markdown.ts';
import { lessonSlides } from './slides.ts';

export const COURSE_SESSIONS_FOLDER = fileURLToPath(new URL('../../../assets/school/sessions', import.meta.url));

export interface Lesson {
  /** Its name in {@link COURSE_SESSIONS_FOLDER}. */
  readonly folder: string;
  readonly session: CourseSession;
  /** In the order of the text, with what only the runner needs. */
  readonly examples: readonly LoadedLessonExample[];
}

let shipped: Promise<readonly CourseSession[]> | undefined;

/** In the order of the course. They are read once. */
export function readCourseSessions(): Promise<readonly CourseSession[]> {
  return (shipped ??= Promise.all(
    Array.from({ length: COURSE_SESSION_COUNT }, async (_, at) => (await readLesson(at + 1)).session),
  ));
}

async function read<Value>(schema: z.ZodType<Value>, ...path: readonly string[]): Promise<Value> {
  const name = `${join(...path)}.yaml`;
  const written: unknown = parse(await readFile(join(COURSE_SESSIONS_FOLDER, name), 'utf8'));
  return parseInput(
    schema,
    written,
    inBothLanguages(() => name),
  );
}

export async function readLesson(number: number): Promise<Lesson> {
  const folder = (await readdir(COURSE_SESSIONS_FOLDER)).find((name) => name.startsWith(`${number}-`))!;
  const file = await read(CourseSessionFile, folder, 'session');
  const isRecorded = existsSync(join(COURSE_SESSIONS_FOLDER, folder, 'answers.yaml'));
  const answers = isRecorded ? await read(ExampleOutputsFile, folder, 'answers') : {};
  const examples: LoadedLessonExample[] = [];

  function sectionOf(id: string, { title, lights, text, mistake, pictures, ...rest }: StudySectionFile): StudySection {
    const arabic = splitLessonMarkdown(text.ar);
    const parts = splitLessonMarkdown(text.en).flatMap((piece, index): LessonPart[] => {
      if (index % 2 === 0) return piece === '' ? [] : [{ text: { en: piece, ar: arabic[index]! } }];
      const [kind, name = ''] = piece.split(' ');
      if (kind === 'picture') return [{ picture: pictures[name]! }];
      examples.push(buildLessonExample(name, rest.examples[name]!, file.shape, answers[name]));
      return [{ example: examples.at(-1)!.shown }];
    });
    const section = { id, title, lights, parts, mistake: mistake ?? null };
    return { ...section, text: inBothLanguages((language) => lessonSectionMarkdown(section, language)) };
  }

  const main = await Promise.all(file.sections.map((id) => read(LessonSectionFile, folder, id)));
  const study = await Promise.all(file.study.map((id) => read(StudySectionFile, folder, id)));
  const session = {
    ...file,
    sections: main.map((one, at) => {
      const section = sectionOf(file.sections[at]!, one);
      return { ...section, minutes: one.minutes, notes: one.notes, slides: lessonSlides(one, section.parts) };
    }),
    study: study.map((one, at) => sectionOf(file.study[at]!, one)),
    servers: plannedServers(CLASS_LAB_TOPOLOGIES[file.shape]),
  };
  return { folder, session, examples };
}

const SHARDS = 3;

/** What the diagram draws while no lab runs. */
function plannedServers(shape: ClassLabTopology): readonly PlannedLabServer[] {
  const kinds: readonly ClassLabServerKind[] = ['nginx', 'app', 'redis', 'mongod'];
  return kinds.flatMap((kind) =>
    labServerNames(shape, kind).map((name, index, names): PlannedLabServer => {
      const server = { name, kind, follows: null };
      if (kind === 'mongod') return { ...server, role: index === 0 ? 'primary' : 'secondary' };
      if (kind !== 'redis') return { ...server, role: null };
      if (index < SHARDS) return { ...server, role: 'primary' };
      if (index < 2 * SHARDS) return { ...server, role: 'replica', follows: names[index - SHARDS]! };
      return { ...server, role: 'outside' };
    }),
  );
}
