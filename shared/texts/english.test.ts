// Holds over every English word of the product: one thing has one name. The glossary is in docs/words.md.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../', import.meta.url);

/** Every text with its place in front, and every line of the runbooks. Values are left out. */
function englishWords(): readonly string[] {
  const catalogues = globSync('{main,shared,renderer,electron}/**/*en.json', { cwd: root });
  const runbooks = globSync('assets/runbooks/*.yaml', { cwd: root });
  return [
    ...catalogues.flatMap((path) => Object.entries(JSON.parse(read(path)) as object).map(placedIn(path))),
    ...runbooks.flatMap((path) =>
      read(path)
        .split('\n')
        .map((line, index) => [String(index + 1), line])
        .map(placedIn(path)),
    ),
  ].map((words) => words.replaceAll(/\{\w+(:\w+)?\}/g, '…'));
}

const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const placedIn =
  (path: string) =>
  ([key, words]: readonly string[]): string =>
    `${path}:${key} ${words}`;

/** What a thing was called before, and its name. */
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [/^(?!.*\bAWS\b)\S+ .*(?<![-\w])[Pp]rofiles?(?!\w|\.\w)/s, 'connection'],
  [/^\S+ .*\b(backup|newest|newer|older|unfinished|complete|damaged|encrypted|verified) sets?\b/is, 'backup'],
  [/^\S*(backup|damage)\S* .*\b(the|a|this|that|another|each|its|of|no|all) sets?\b/is, 'backup, replica set'],
  [/I see to it/, 'Acknowledge'],
  [/\bCopy (.* )?anew\b/, 'Resync'],
  [/slowest (hundredth|twentieth)/i, 'p99, p95'],
  [/^\S+ .*\b(restore drill|proven backup|Make it live)/is, 'restore test, tested backup, Cut over'],
  [/\bin vain\b/, 'cache miss'],
];

test('no English text uses a word that the glossary has replaced', () => {
  const found = englishWords().flatMap((words) =>
    REFUSED.filter(([refused]) => refused.test(words)).map(([, better]) => `${better} ← ${words}`),
  );
  assert.deepEqual(found, []);
});
