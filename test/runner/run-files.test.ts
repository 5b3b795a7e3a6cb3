// Test files share processes. No failure may get lost by that, and no file may fail for what another one did.

import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { judged, type Result } from './report.ts';
import { runFiles, type RunOptions } from './run-files.ts';

const cwd = await mkdtemp(join(tmpdir(), 'marsad-lanes-'));
after(() => rm(cwd, { recursive: true }));

const HEAD = `import { after, test } from 'node:test'; const fail = () => { throw new Error('on purpose') };`;

let written = 0;

/** `file` of a result is the index of its source. */
async function run(sources: readonly string[], options: Partial<RunOptions> = {}, ending = '.mjs') {
  const files = sources.map(() => join(cwd, `${(written += 1)}${ending}`));
  await Promise.all(files.map((file, index) => writeFile(file, HEAD + sources[index])));
  const results: Result[] = [];
  await runFiles(files, { suite: 'quick', lanes: 1, onFile: (_, own) => results.push(...own), ...options });
  return results.map((result) => ({ ...result, file: files.indexOf(result.file) }));
}

test('however a file fails, it is told with its reason, and the next one runs', async () => {
  const failing = [
    `test('a', fail);`,
    `fail();`,
    `test('a', () => {}); fail();`,
    `test('a', () => {}); after(fail);`,
    `test('a', () => void setTimeout(fail, 20));`,
    `test('a', () => void Promise.resolve().then(fail));`,
    `test('a', () => process.exit(0));`,
    `let tries = 0; test('a', () => void ((tries += 1) === 1 && fail()));`,
  ];
  const results = await run([...failing, `test('last', () => {});`]);
  for (const [index, source] of failing.entries()) {
    const failed = results.find(({ file, status }) => file === index && status === 'failed');
    assert.match(failed?.reason ?? '', /on purpose|ended with 0/, source);
  }
  assert.partialDeepStrictEqual(results.at(-1), { name: 'last', status: 'passed' });
});

test('a file that never ends is ended', async () => {
  const results = await run([`test('a', () => void setInterval(() => {}, 1000));`], { longestTestMs: 3000 });
  assert.match(results.at(-1)!.reason!, /^It was ended/);
  const [first] = await run([`test('a', () => (setInterval(() => {}, 1000), fail()));`], { afterFailureMs: 0 });
  assert.match(first!.reason!, /on purpose/);
});

test('the next file has the same process, without the variables of the last', async () => {
  const results = await run([
    `test(String(process.pid), () => void (process.env.LEFT = globalThis.left = 'behind'));`,
    `test(String(process.pid), () => void ((process.env.LEFT ?? globalThis.left) && fail()));`,
  ]);
  assert.partialDeepStrictEqual(results, [{ status: 'passed' }, { status: 'passed', name: results[0]!.name }]);
});

test('the hooks of a `describe` apply to its tests alone', async () => {
  const results = await run([
    `import { before, describe } from 'node:test'; describe('a', () => { before(fail); test('inside', () => {}) }); test('outside', () => {});`,
  ]);
  assert.partialDeepStrictEqual(results, [
    { name: 'inside', status: 'failed' },
    { name: 'outside', status: 'passed' },
  ]);
});

test('every test belongs to exactly one suite', async () => {
  const long = ['long', 'full'].join(' @'); // written out, it would take this file to the full suite
  const source = `test('plain', () => {}); test('${long}', (t) => t.test('part', () => {}));`;
  const namesIn = async (...given: [Partial<RunOptions>, string?]) =>
    (await run([source], ...given)).map(({ name }) => name);
  assert.deepEqual(await namesIn({ suite: 'quick' }), ['plain']);
  assert.deepEqual(await namesIn({ suite: 'full' }), ['part', long]);
  assert.deepEqual(await namesIn({ suite: 'full' }, '.full.test.ts'), ['plain', 'part', long]);
});

test('what has not run never counts as passed, and fails in CI unless it is excused', async () => {
  const unavailable = `import { Unavailable } from '${new URL('./unavailable.ts', import.meta.url)}';`;
  const results = await run([
    `test('a', { skip: 'no tool' }, fail);`,
    `test('a', (t) => t.skip('no tool'));`,
    `test('a', { todo: 'no tool' }, () => {});`,
    `import { describe } from 'node:test'; describe('a', { skip: 'no tool' }, () => test('b', fail));`,
    `${unavailable} test('a', () => { throw new Unavailable('no tool') });`,
    `${unavailable} throw new Unavailable('no tool');`,
    `${unavailable} import { before } from 'node:test'; before(() => { throw new Unavailable('no tool') }); test('a', fail);`,
  ]);
  assert.equal(new Set(results.map(({ file }) => file)).size, 7);
  for (const result of results.map((each) => ({ ...each, file: `source ${each.file}` }))) {
    assert.partialDeepStrictEqual(judged(result, false), { file: result.file, status: 'skipped', reason: 'no tool' });
    assert.equal(judged(result, true).status, 'failed');
    assert.equal(judged({ ...result, reason: 'this machine has no IPv6' }, true).status, 'skipped');
  }
});
