// The course on paper, as Markdown: a handout of sessions, and the questions that a trainee missed.

import {
  courseSessionTimetable,
  type CourseSession,
  type PlannedLabServer,
} from '../../../shared/model/school/course.ts';
import { EXAM_DURATION_MS, PASS_MARK } from '../../../shared/model/school/exam.ts';
import type { ExerciseSummary } from '../../../shared/model/school/exercise.ts';
import type { LessonBoxDiagram, LessonPictureSpec } from '../../../shared/model/school/lesson.ts';
import type { ExamQuestion } from '../../../shared/model/school/questions.ts';
import { wordingsOf, type Language } from '../../../shared/text.ts';
import type { PdfCover } from '../../kit/documents/pdf-of-markdown.ts';
import { pickExamQuestions } from '../exam/draw.ts';
import { withShuffledOptions } from '../exam/shuffle.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import { lessonSectionMarkdown } from './section-markdown.ts';

const t = wordingsOf(en, ar);

export interface CourseHandout {
  readonly title: string;
  readonly markdown: string;
  readonly cover?: PdfCover;
  /** By the paragraph of the Markdown that stands for each. */
  readonly pictures?: ReadonlyMap<string, LessonPictureSpec>;
}

export interface HandoutOptions {
  readonly language: Language;
  /** The trainer's copy. */
  readonly withNotes: boolean;
  readonly exercises: readonly ExerciseSummary[];
}

export function buildCourseHandout(sessions: readonly CourseSession[], options: HandoutOptions): CourseHandout {
  const [only] = sessions.length === 1 ? sessions : [];
  const pictures = new Map<string, LessonPictureSpec>();
  const draw = (picture: LessonPictureSpec): string => {
    const place = `::picture ${pictures.size}`;
    pictures.set(place, picture);
    return place;
  };
  return {
    pictures,
    ...(!only && {
      cover: {
        subtitle: t(options.withNotes ? 'cover.notes' : 'cover')[options.language],
        contents: t('contents')[options.language],
      },
    }),
    title: (only ? t('session', { session: only.session, title: only.title }) : t('course'))[options.language],
    markdown: `${sessions.flatMap((session) => blocksOf(session, options, draw)).join('\n\n')}\n`,
  };
}

function blocksOf(
  one: CourseSession,
  { language, withNotes, exercises }: HandoutOptions,
  draw: (picture: LessonPictureSpec) => string,
): readonly string[] {
  const say: (...words: Parameters<typeof t>) => string = (key, values) => t(key, values)[language];
  const { session, day, minutes, title, goal, sections, study, review, sources } = one;
  const own = exercises.filter((exercise) => exercise.session === session);
  const time = (count: number) => t('minutes', { count });
  return [
    `# ${say('session', { session, title })}`,
    say('when', { day, minutes }),
    `**${say('goal')}** ${goal[language]}`,
    courseSessionTimetable(one, exercises)
      .map(({ part, minutes: count }) => `- ${say(`timetable.${part}`)}: ${time(count)[language]}`)
      .join('\n'),
    draw(labPicture(one)),
    ...sections.flatMap((section) => [
      `## ${section.title[language]}`,
      lessonSectionMarkdown(section, language, { draw }).trimEnd(),
      ...(withNotes
        ? [
            say('notes', { time: time(section.minutes), notes: section.notes })
              .trim()
              .replaceAll(/^/gm, '> '),
          ]
        : []),
    ]),
    ...study.flatMap((section) => [
      `## ${say('study', { title: section.title })}`,
      lessonSectionMarkdown(section, language, { draw }).trimEnd(),
    ]),
    ...(own.length > 0 ? [`## ${say('exercises')}`] : []),
    ...own.flatMap((exercise) => [
      `### ${say(one.later.includes(exercise.id) ? 'later' : 'exercise', { title: exercise.title, time: time(exercise.minutes) })}`,
      exercise.goal[language].trimEnd(),
    ]),
    `## ${say('review')}`,
    review.map(({ ask, answer }) => `- **${ask[language]}** ${answer[language]}`).join('\n'),
    `## ${say('sources')}`,
    sources.map((url) => `- \`${url}\``).join('\n'),
  ];
}

/** What stands beside the text on the screen. */
function labPicture({ servers }: CourseSession): LessonPictureSpec {
  const box = (
    key: 'apps' | 'redis' | 'replicas' | 'mongo' | 'secondaries',
    kind: PlannedLabServer['kind'],
    role: PlannedLabServer['role'],
  ) => {
    const names = servers.filter((server) => server.kind === kind && server.role === role).map(({ name }) => name);
    return { say: t(`diagram.${key}`, { names: [...new Set([names[0], names.at(-1)])].join('\u00A0…\u00A0') }) };
  };
  const rows: LessonBoxDiagram['rows'] = [
    { visitor: { say: t('diagram.visitor') } },
    { cdn: { say: t('diagram.cdn'), tone: 'muted' } },
    { nginx: { say: t('diagram.nginx') } },
    { apps: box('apps', 'app', null) },
    { redis: box('redis', 'redis', 'primary'), mongo: box('mongo', 'mongod', 'primary') },
    { replicas: box('replicas', 'redis', 'replica'), secondaries: box('secondaries', 'mongod', 'secondary') },
  ];
  const ways = [
    ['visitor', 'cdn'],
    ['cdn', 'nginx'],
    ['nginx', 'apps'],
    ['apps', 'redis'],
    ['apps', 'mongo'],
    ['redis', 'replicas'],
    ['mongo', 'secondaries'],
  ] as const;
  return { caption: t('diagram'), boxes: { rows, arrows: ways.map(([from, to]) => ({ from, to })) } };
}

/** The answers stand apart from the questions, so that the reader can try first. */
export function missedQuestionsHandout(questions: readonly ExamQuestion[], language: Language): CourseHandout {
  const say: (...words: Parameters<typeof t>) => string = (key, values) => t(key, values)[language];
  const heading = ({ session }: ExamQuestion, index: number): string =>
    `### ${say('question', { number: index + 1, session })}`;
  const blocks = [
    `# ${say('missed')}`,
    say('missed.how'),
    ...questions.flatMap((question, index) => [
      heading(question, index),
      question.stem[language],
      question.options.map(({ words }, place) => `${place + 1}. ${words[language]}`).join('\n'),
    ]),
    '---',
    `## ${say('answers')}`,
    ...questions.flatMap((question, index) => [
      heading(question, index),
      question.options
        .map(({ isRight, why }, place) => `${place + 1}. **${say(isRight ? 'right' : 'wrong')}** ${why[language]}`)
        .join('\n'),
      `\`${question.source.url}\``,
    ]),
  ];
  return { title: say('missed'), markdown: `${blocks.join('\n\n')}\n` };
}

/** Drawn as a sitting is. The key is a chapter of its own, so that it can be kept back. */
export function examPaper(bank: readonly ExamQuestion[], seed: number, language: Language): CourseHandout {
  const say: (...words: Parameters<typeof t>) => string = (key, values) => t(key, values)[language];
  const asked = pickExamQuestions(bank, seed, []).map((question) => withShuffledOptions(question, seed));
  const title = say('exam', { paper: String(seed) });
  const blocks = [
    `# ${title}`,
    say('exam.name'),
    say('exam.how', { time: t('minutes', { count: EXAM_DURATION_MS / 60_000 }), mark: PASS_MARK }),
    ...asked.flatMap(({ stem, options }, index) => [
      `### ${say('exam.question', { number: index + 1 })}`,
      stem[language],
      options.map(({ words }, place) => `${place + 1}. ${words[language]}`).join('\n'),
    ]),
    `# ${say('exam.key')}`,
    [
      say('exam.columns'),
      '|---|---|---|---|',
      ...asked.map(
        ({ id, session, options }, index) =>
          `| ${index + 1} | ${options.findIndex(({ isRight }) => isRight) + 1} | \`${id}\` | ${session} |`,
      ),
    ].join('\n'),
  ];
  return { title, markdown: `${blocks.join('\n\n')}\n` };
}
