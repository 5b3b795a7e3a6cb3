// Holds over all words of the product: each en.json has an ar.json beside it that says all of it, with the same values.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { placesOf } from '../../test/fixtures/places.ts';
import { DISPLAY_FORMATS, isCountableNoun, type Catalogue } from '../text.ts';

const root = new URL('../../', import.meta.url);
const scopes = globSync('{main,shared,renderer,electron}/**/{en,*.en}.json', { cwd: root });
const FORM = /_(?:zero|one|two|few|many|other)$/;

function read(path: string): Catalogue {
  return JSON.parse(readFileSync(new URL(path, root), 'utf8')) as Catalogue;
}

/** A text with its plural forms counts as one: Arabic has more of them. */
function textsOf(words: Catalogue): readonly string[] {
  return [...new Set(Object.keys(words).map((key) => key.replace(FORM, '')))].toSorted();
}

test('there are words', () => assert.ok(scopes.length > 40, `${scopes.length}`));

for (const path of scopes) {
  test(`${path}: Arabic says all of it, with the same values`, () => {
    const english = read(path);
    const arabic = read(path.replace(/en\.json$/, 'ar.json'));
    assert.deepEqual(textsOf(arabic), textsOf(english));
    for (const [key, words] of Object.entries(english)) {
      if (arabic[key] !== undefined) assert.equal(arabic[key] === '', words === '', key);
      for (const [, format] of words.matchAll(/\{\w+:(\w+)\}/g))
        assert.ok([...DISPLAY_FORMATS, 'words', 'dated'].includes(format!) || isCountableNoun(format), words);
      if (!FORM.test(key)) assert.deepEqual(placesOf(arabic[key]!), placesOf(words), key);
    }
    for (const [key, words] of Object.entries(arabic)) {
      const base = key.replace(FORM, '');
      const known = placesOf(english[key] ?? english[`${base}_other`] ?? '');
      for (const place of placesOf(words)) assert.ok(known.includes(place), `${key}: ${place}`);
    }
  });
}
