// "1 keys" cannot be written: a count and its noun are one place, `{restored:keys}`, or one call of `formatCountWithNoun`.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import nouns from './nouns.en.json' with { type: 'json' };
import { formatCountWithNoun, say, text } from '../text.ts';

const root = new URL('../../', import.meta.url);
const plurals = Object.entries(nouns).flatMap(([key, words]) =>
  key.endsWith('_other') ? [words.replace('{count:number} ', '')] : [],
);
/** A place whose value may be one: no constant in capitals, and no name of something. */
const PLACE = String.raw`(?<!\$)\{(?!server\})\w+(?::number)?\}|\$\{(?!where\}|(?:count\()?[A-Z_]+\)?\})[^{}]*\}`;
/** Also behind one more word, `{kept} old collections`, unless that is a verb. */
const COUNTED = new RegExp(
  `(?:${PLACE}) (?!(?:names|has|changes|expires|serves) |steps down)(?:[a-z]+ )?(?:${plurals.join('|')}|sets)\\b`,
  'g',
);
/** Plural forms: the key says for which counts its words are. */
const HAS_FORMS = /^\s*"[\w.]+_(?:zero|one|other)":/;

test('no text writes a plural behind a count by itself', () => {
  const files = globSync(['main/**/*.ts', 'shared/**/*.ts', 'electron/**/*.ts', '{main,shared,renderer}/**/en.json'], {
    cwd: root,
    exclude: (path) => path.endsWith('.test.ts'),
  });
  assert.ok(files.length > 300, `${files.length}`);
  const found = files.flatMap((file) =>
    readFileSync(new URL(file, root), 'utf8')
      .split('\n')
      .filter((line) => !HAS_FORMS.test(line) && !/^\s*(\/\/|\*|\/\*)|[\u0600-\u06ff]/.test(line))
      .flatMap((line) => (line.match(COUNTED) ?? []).map((words) => `${file}: ${words}`)),
  );
  assert.deepEqual(found, [], `Write a count as {count:keys}, or reword if it is no count:\n${found.join('\n')}`);
});

test('a count and its noun agree, in English and in Arabic', () => {
  const said = (language: 'en' | 'ar') => (count: number) =>
    say({ left: '{count:keys}' }, text('left', { count }), language).replaceAll(/[\u2068\u2069]/g, '');
  assert.deepEqual([0, 1, 2, 2048].map(said('en')), ['0 keys', '1 key', '2 keys', '2,048 keys']);
  assert.deepEqual([0, 1, 2, 3, 11, 100].map(said('ar')), [
    '0 مفتاح',
    'مفتاح واحد',
    'مفتاحان',
    '3 مفاتيح',
    '11 مفتاحًا',
    '100 مفتاح',
  ]);
  assert.equal(formatCountWithNoun(1, 'entries'), '1 entry');
});
