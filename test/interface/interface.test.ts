// Whatever a script could rely on in a release is still there. The records in test/fixtures/releases are never written again: when this
// fails, bring back what went.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { NAMED_CHANGES, NEVER_PRINTED } from './named-changes.ts';
import { breaksOf, parseRecord, formatRecord } from './record.ts';
import { applyChanges, changesBetween, interfaceOf, RELEASES } from './releases.ts';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('nothing of a released interface has gone or changed, except what the changelog names', async () => {
  const reader = join(import.meta.dirname, 'read-interface.ts');
  const current = parseRecord((await promisify(execFile)(process.execPath, [reader], { maxBuffer: 2 ** 26 })).stdout);
  assert.deepEqual(readdirSync(join(root, 'test/fixtures/releases')).toSorted(), RELEASES.toSorted());
  const breaks = [...new Set(RELEASES.flatMap((release) => breaksOf(interfaceOf(release), current)))];
  const allowed = [NEVER_PRINTED, ...NAMED_CHANGES.map((change) => change.breaks)];
  assert.deepEqual(
    breaks.filter((line) => !allowed.some((pattern) => pattern.test(line))),
    [],
  );
  assert.deepEqual(
    allowed.filter((pattern) => !breaks.some((line) => pattern.test(line))),
    [],
    'these are no breaks any more',
  );
});

test('the upgrade notes of both languages name every allowed change', () => {
  for (const [file, earlier] of [
    ['CHANGELOG.md', 'docs/upgrading-from-0.1.md'],
    ['docs/changelog.ar.md', 'docs/upgrading-from-0.1.ar.md'],
  ] as const) {
    const notes = read(file) + read(earlier);
    assert.deepEqual(
      NAMED_CHANGES.map(({ namedBy }) => namedBy).filter((text) => !notes.includes(text)),
      [],
      file,
    );
  }
});

test('an addition is a breaking change only if it requires new input from existing scripts', () => {
  const released = parseRecord('call a\n  takes .x as object\n  requires .x\ncall b\n');
  const breaksIn = (text: string): readonly string[] => breaksOf(released, parseRecord(text));
  assert.deepEqual(
    breaksIn('call a\n  takes .x as object\n  takes .y as object\n  requires .y.z\ncall b\ncall c\n  requires .x\n'),
    [],
  );
  assert.deepEqual(breaksIn('call a\n  takes .x as object\n  requires .x.z\n  requires .y\n'), [
    'call a: now requires .x.z',
    'call a: now requires .y',
    'call b: gone',
  ]);
  assert.deepEqual(breaksIn('call a\n  takes .x as string\ncall b\n'), ['call a: no longer takes .x as object']);
});

test('the differences of two records lead from the first to the second', () => {
  const before = parseRecord('call a\n  x\n  y\ncall b\n  x\ncall same\n  x\n');
  const after = parseRecord('call a\n  y\n  z\ncall new\ncall same\n  x\n');
  const changes = formatRecord(changesBetween(before, after));
  assert.equal(changes, 'call a\n  + z\n  - x\ncall b\n  gone\ncall new\n');
  assert.deepEqual(applyChanges(before, parseRecord(changes)), after);
});
