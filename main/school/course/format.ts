// The files of a session, as assets/school/README.md describes them.

import { z } from 'zod';
import { LAB_TOPOLOGY_NAMES } from '../../../shared/model/school/class-lab.ts';
import { DIAGRAM_PARTS, COURSE_SESSION_COUNT } from '../../../shared/model/school/course.ts';
import {
  LAB_VIEWS,
  LESSON_EXAMPLE_KINDS,
  LESSON_PICTURE_TONES,
  type LessonPictureArrow,
} from '../../../shared/model/school/lesson.ts';
import { toBilingualWording } from '../../runbooks/files/wording.ts';

const words = z.strictObject({ en: z.string().min(1), ar: z.string().min(1) }).transform(toBilingualWording);
const minutes = z.int().min(1);
const id = z.string().regex(/^[a-z][a-z0-9-]*$/);
const code = z.string().trim().min(1);
/** Examples know no passwords. */
const shape = z.enum(LAB_TOPOLOGY_NAMES).exclude(['secure', 'single', 'sentinel-auth']);

const say = z.union([z.union([z.string(), z.number().transform(String)]).transform(toBilingualWording), words]);
const label = z.strictObject({ say: say.optional(), tone: z.enum(LESSON_PICTURE_TONES).optional() });
const arrow = label.extend({ from: z.string(), to: z.string(), dashed: z.boolean().optional() });
const joins = (names: readonly string[], { from, to }: LessonPictureArrow): boolean =>
  from !== to && names.includes(from) && names.includes(to);

const sequence = z
  .strictObject({
    actors: z.record(z.string(), say),
    steps: z.array(z.union([arrow, label.extend({ at: z.string() })])).min(1),
  })
  .refine(({ actors, steps }) =>
    steps.every((step) => ('at' in step ? step.at in actors : joins(Object.keys(actors), step))),
  );
const boxes = z
  .strictObject({
    rows: z.array(z.record(z.string(), z.union([say.transform((said) => ({ say: said })), label]))).min(1),
    arrows: z.array(arrow).default([]),
  })
  .refine(({ rows, arrows }) => arrows.every((one) => joins(rows.flatMap(Object.keys), one)));
const bar = z.strictObject({ label: say.optional(), parts: z.array(label.extend({ size: z.number().positive() })) });
const bars = z.array(bar).min(1);
const picture = z.union([
  z.strictObject({ caption: words, sequence }),
  z.strictObject({ caption: words, boxes }),
  z.strictObject({ caption: words, bars }),
]);

export const LessonExampleFile = z
  .strictObject({
    redis: code.optional(),
    mongosh: code.optional(),
    shell: code.optional(),
    nginx: code.optional(),
    js: code.optional(),
    file: code.optional(),
    on: z.string().optional(),
    follow: z.boolean().default(true),
    then: code.optional(),
    name: z.string().optional(),
    check: code.optional(),
    unchecked: z.string().optional(),
    expect: z.array(z.string().transform((pattern) => new RegExp(pattern, 'm'))).default([]),
    fails: z.boolean().default(false),
    tidy: code.optional(),
    patience: z.int().min(0).max(60).default(0),
    slow: z.boolean().default(false),
    button: z.boolean().default(true),
    lab: shape.optional(),
  })
  .refine((file) => LESSON_EXAMPLE_KINDS.filter((kind) => file[kind]).length === 1, LESSON_EXAMPLE_KINDS.join(' | '))
  .refine((file) => (file.file && file.unchecked) || file.expect.length > 0, { path: ['expect'] })
  .refine((file) => !file.file || (file.name && (file.check ?? file.unchecked)), 'name, check | unchecked');
export type LessonExampleFile = z.infer<typeof LessonExampleFile>;

/** Markdown at the even places, and `example ID` or `picture ID` between. */
export const splitLessonMarkdown = (text: string): string[] =>
  text.split(/^::((?:example|picture) \S+) *$/m).map((piece) => piece.trim());

const section = z.strictObject({
  lights: z.array(z.enum(DIAGRAM_PARTS)).default([]),
  title: words,
  text: words,
  mistake: words.optional(),
  pictures: z.record(id, picture).default({}),
  examples: z.record(id, LessonExampleFile).default({}),
});
export type StudySectionFile = z.infer<typeof section>;

/** Both languages place each example and picture once, and have their paragraphs at the same places. */
function checkPlaces({ text, examples, pictures }: StudySectionFile, context: z.RefinementCtx): void {
  const outline = (words: string) =>
    splitLessonMarkdown(words).map((piece, index) => (index % 2 ? piece : piece && '¶'));
  const placed = splitLessonMarkdown(text.en).filter((_, index) => index % 2 === 1);
  const written = [
    ...Object.keys(examples).map((name) => `example ${name}`),
    ...Object.keys(pictures).map((name) => `picture ${name}`),
  ];
  for (const [one, other] of [
    [placed.toSorted(), written.toSorted()],
    [outline(text.en), outline(text.ar)],
  ].map((pair) => pair.map(String)))
    if (one !== other) context.addIssue({ code: 'custom', path: ['text'], message: `${one} ≠ ${other}` });
}

const slideWords = z.strictObject({ title: words.optional(), say: words });
const slide = z.union([
  slideWords.extend({ picture: id }),
  slideWords.extend({ example: id }),
  slideWords.extend({ lab: z.enum(LAB_VIEWS) }),
  slideWords.extend({ sequence }),
  slideWords.extend({ boxes }),
  slideWords.extend({ bars }),
]);
const presented = section.extend({ minutes, notes: words, slides: z.array(slide).min(1).optional() });
export type LessonSectionFile = z.infer<typeof presented>;

function checkSlides({ slides = [], pictures, examples }: LessonSectionFile, context: z.RefinementCtx): void {
  for (const [index, one] of slides.entries()) {
    const [name, known] = 'picture' in one ? [one.picture, pictures] : 'example' in one ? [one.example, examples] : [];
    if (name !== undefined && !Object.hasOwn(known!, name))
      context.addIssue({ code: 'custom', path: ['slides', index], message: `${name} ∉ ${Object.keys(known!)}` });
  }
}

export const StudySectionFile = section.superRefine(checkPlaces);
export const LessonSectionFile = presented.superRefine(checkPlaces).superRefine(checkSlides);
export const ExampleOutputsFile = z.record(id, z.string());

export const CourseSessionFile = z.strictObject({
  session: z.int().min(1).max(COURSE_SESSION_COUNT),
  day: z.int().min(1).max(3),
  minutes,
  shape,
  timing: z.strictObject({ warmUp: z.int().min(0), review: minutes, breaks: z.int().min(0) }),
  later: z.array(z.string()).default([]),
  title: words,
  goal: words,
  sections: z.array(id).min(1),
  study: z.array(id).default([]),
  review: z.array(z.strictObject({ ask: words, answer: words })).min(1),
  sources: z.array(z.url({ protocol: /^https$/ })).min(1),
});
