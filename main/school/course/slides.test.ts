import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fillAddressPlaceholders } from '../../../shared/model/school/lesson.ts';
import { presentationOf } from '../../../shared/model/school/presentation.ts';
import { LessonSectionFile } from './format.ts';
import { buildCourseHandout } from './handouts.ts';
import { readCourseSessions } from './sessions.ts';
import { lessonSlides } from './slides.ts';

const sessions = await readCourseSessions();
const LANGUAGES = ['en', 'ar'] as const;
/** Of the title, the idea and the caption together. */
const MAX_WORDS = 45;

test('every slide says one idea in few words, with the same code in both languages', () => {
  const code = (text = ''): string[] => (text.match(/`[^`]+`/g) ?? []).toSorted();
  const wrong = sessions.flatMap((session) =>
    presentationOf(session).flatMap((slide) => {
      const place = `${session.session}/${slide.section}`;
      assert.ok(slide.say, `${place} has no slides of its own`);
      assert.deepEqual(code(slide.say.ar), code(slide.say.en), place);
      const beside =
        slide.kind === 'idea'
          ? [slide.title, 'picture' in slide.figure ? slide.figure.picture.caption : undefined]
          : [];
      return LANGUAGES.flatMap((language) => {
        const text = [slide.say, ...beside].map((words) => words?.[language] ?? '').join(' ');
        const count = text.split(/\s+/).filter((word) => /[\p{L}\d]/u.test(word)).length;
        return count > MAX_WORDS ? [`${place}, ${count} words: ${text}`] : [];
      });
    }),
  );
  assert.deepEqual(wrong, []);
});

test('every picture and example of the main text is on a slide', () => {
  for (const { id, parts, slides } of sessions.flatMap(({ sections }) => sections)) {
    const shown = slides.map(({ figure }) => JSON.stringify(figure));
    for (const part of parts) assert.ok('text' in part || shown.includes(JSON.stringify(part)), id);
  }
});

test('every part of a section is in the notes of each of its slides, and in the handout', () => {
  for (const session of sessions)
    for (const language of LANGUAGES) {
      const { markdown, pictures } = buildCourseHandout([session], { language, withNotes: false, exercises: [] });
      const captions = [...pictures!.values()].map(({ caption }) => caption[language]);
      const handout = [markdown, ...captions].join('\n').replaceAll(/^> /gm, '');
      for (const slide of presentationOf(session)) {
        if (slide.kind !== 'idea') continue;
        const { id, parts, mistake, notes: advice } = session.sections[slide.section - 1]!;
        const notes = slide.notes[language].replaceAll(/^> /gm, '');
        const pieces = parts.map((part) =>
          'text' in part
            ? part.text[language]
            : 'picture' in part
              ? part.picture.caption[language]
              : fillAddressPlaceholders(part.example.recorded ?? part.example.code, part.example.addresses).replaceAll(
                  /^> /gm,
                  '',
                ),
        );
        for (const piece of [...pieces, mistake?.[language].trim() ?? ''])
          assert.ok(notes.includes(piece) && handout.includes(piece), `${session.session}/${id}: ${piece}`);
        assert.ok(notes.includes(advice[language].trim()), id);
      }
    }
});

const said = (text: string) => ({ en: text, ar: text });
const written = { minutes: 5, title: said('Title'), text: said('Prose.'), notes: said('Advice.') };

test('a section without slides shows its pictures and examples, or else the lab', () => {
  const file = LessonSectionFile.parse(written);
  const { parts } = sessions[0]!.sections[0]!;
  const figures = (of: typeof parts) => lessonSlides(file, of).map(({ figure }) => Object.keys(figure).join());
  assert.deepEqual(figures(parts), ['picture', 'example']);
  assert.deepEqual(figures([{ text: file.text }]), ['lab']);
});

test('a slide cannot name a picture or an example that its section lacks', () => {
  const isRead = (figure: object): boolean =>
    LessonSectionFile.safeParse({ ...written, slides: [{ ...figure, say: said('Idea.') }] }).success;
  assert.deepEqual([{ lab: 'slots' }, { picture: 'none' }, { example: 'none' }].map(isRead), [true, false, false]);
});
