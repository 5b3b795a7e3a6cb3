// People read the release notes in a hurry, so each point stays short.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

/** Code may hold any punctuation. A point inside a word, as in a version, ends no sentence. */
const sentencesIn = (point: string): number =>
  point.replaceAll(/`[^`]*`/g, 'code').split(/[.?!؟][*_)”»]*\s+(?=\S)/).length;

/** The items of all lists, with the lines that continue them. */
const pointsOf = (page: string): string[] =>
  readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8').match(/^- .*(?:\r?\n +\S.*)*/gm) ?? [];

for (const page of ['CHANGELOG.md', 'docs/changelog.ar.md'])
  test(`no point of ${page} has more than two sentences`, () => {
    const points = pointsOf(page);
    assert.ok(points.length > 50, `only ${points.length} points were read`);
    assert.deepEqual(
      points.filter((point) => sentencesIn(point) > 2),
      [],
    );
  });

test('the release notes have as many points in Arabic', () => {
  assert.equal(pointsOf('docs/changelog.ar.md').length, pointsOf('CHANGELOG.md').length);
});
