// Holds over every runbook: nothing is said without words for it. Text keys are found in the sources, since most are only
// used when servers misbehave.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { PASSTHROUGH_TEXT_TEMPLATES, say } from '../../shared/text.ts';
import { placesOf } from '../../test/fixtures/places.ts';
import { failedCheckResult } from '../steps/make-steps.ts';
import { builtInRunbooks } from '../../test/fixtures/processes/built-in-runbooks.ts';

/** Keys written as `text('…')` in the files of a runbook: all of its folder. */
function literalKeys(runbookId: string): Set<string> {
  const [area = '', name] = runbookId.split('.');
  const web = `../web/runbooks/${area}`;
  const own = new URL(
    `${{ road: '../readiness/runbooks', apps: web, cdn: web }[area] ?? area}/${name}/`,
    import.meta.url,
  );
  const files = readdirSync(own, { recursive: true, encoding: 'utf8' }).filter((name) => /(?<!\.test)\.ts$/.test(name));
  return keysIn(files.map((name) => readFileSync(new URL(name, own), 'utf8')).join('\n'));
}

function keysIn(sources: string): Set<string> {
  const keys = new Set<string>();
  for (const [, argument] of sources.matchAll(/\btext\(([^()]*(?:\([^()]*\)[^()]*)*)\)/g)) {
    const first = argument!.split(/,\s*(?:\{|[a-z]\w*\s*,?\s*$)/)[0]!;
    for (const [, key] of first.matchAll(/(?:^|\? |: )'([\w.-]+)'/g)) keys.add(key!);
  }
  return keys;
}

test('ids are unique and named after their files', () => {
  const ids = builtInRunbooks.map(({ id }) => id);
  assert.equal(new Set(ids).size, ids.length);
  for (const id of ids) assert.match(id, /^[a-z]+\.[a-z-]+$/);
});

test('shared steps need no texts from the runbook that uses them', () => {
  assert.equal(say({}, failedCheckResult('nothing listens').text), 'nothing listens');
  const keys = keysIn(readFileSync(new URL('parts.ts', import.meta.url), 'utf8'));
  assert.deepEqual(
    [...keys].filter((key) => !Object.hasOwn(PASSTHROUGH_TEXT_TEMPLATES.en, key)),
    [],
  );
});

for (const runbook of builtInRunbooks) {
  test(`${runbook.id} has every text in Arabic, with the same placeholders`, () => {
    const { en, ar = {} } = runbook.texts;
    assert.deepEqual(Object.keys(ar).toSorted(), Object.keys(en).toSorted());
    for (const [key, words] of Object.entries(en)) assert.deepEqual(placesOf(ar[key]!), placesOf(words), key);
  });

  test(`${runbook.id} defines every text that it uses`, () => {
    const { en } = runbook.texts;
    const fields = runbook.fields.flatMap(({ label, help, choices }) => [
      label.key,
      ...(help ? [help.key] : []),
      ...(choices ?? []).map((choice) => choice.label.key),
    ]);
    const missing = ['title', 'summary', ...fields, ...literalKeys(runbook.id)].filter(
      (key) => !Object.hasOwn({ ...PASSTHROUGH_TEXT_TEMPLATES.en, ...en }, key),
    );
    assert.deepEqual(missing, []);
    assert.doesNotMatch(en['wayBack'] ?? '', /Cancel at any time/, 'it is still shown when the run is over');
    for (const [key, words] of Object.entries(en)) assert.ok(words.trim().length > 0, key);
  });
}
