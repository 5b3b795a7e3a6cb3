// The tests judge the shipped solutions rightly, and code that attacks its process gets a verdict and nothing else.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { CODE_TEST_NAMES } from '../../../shared/model/school/coding.ts';
import { failedCases, solutionsOf } from '../../../test/fixtures/school/code-solutions.ts';
import { sandboxCommand } from './run-caged.ts';
import { runCodingTest, codingTestStarterCode } from './run-code.ts';

const PATIENT_MS = 120_000;
const run = (code: string, limitMs = PATIENT_MS) => runCodingTest({ test: 'memory-cache', code, seed: 7, limitMs });
const firstWords = async (code: string, limitMs?: number) => (await run(code, limitMs)).cases[0]!.words?.en ?? '';

for (const name of CODE_TEST_NAMES) {
  test(`${name}: the good solution passes, and each bad one fails only the case of its mistake`, async () => {
    for (const [seed, { code, fails }] of solutionsOf(name).entries())
      assert.deepEqual(failedCases(await runCodingTest({ test: name, code, seed, limitMs: PATIENT_MS })), fails);
  });
}

test('the starter fails, and no subtle mistake is blamed for it', async () => {
  const { cases, passed } = await run(codingTestStarterCode('memory-cache'));
  assert.equal(passed, false);
  assert.match(cases[0]!.words!.en, /get\("\w+"\) gave undefined, and should give \d+/);
  assert.equal(cases[3]!.words!.en, 'Make the first test pass first.');
});

test('a mistake is told with its line', async () => {
  assert.match(await firstWords('\nclass MemoryCache { get( }'), /^Syntax error in line 2: Unexpected/);
  assert.match(await firstWords('export class MemoryCache {}'), /^Syntax error in line 1: .* without import or export/);
  assert.match(await firstWords('class MemoryCache {\n\nset() { missing(); } }'), /line 3: ReferenceError: missing/);
  assert.match(await firstWords('class Other {}'), /declares no class MemoryCache/);
  const waits = await run(
    'class MemoryCache { set() {} get() {} delete() {} read() { return new Promise(() => {}) } }',
  );
  assert.match(waits.cases.find(({ id }) => id === 'zero')!.words!.en, /never settles/);
});

test('the code finds nothing of Node, by any of the known ways', async () => {
  const { printed } = await run(`
    const reach = (thing) => { try { return typeof thing.constructor.constructor('return process')() } catch { return 'closed' } };
    console.log(typeof process, typeof require, typeof fetch, typeof WebSocket, typeof Buffer, typeof ArrayBuffer, typeof Uint8Array, typeof WebAssembly);
    console.log(reach(globalThis), reach(console.log), reach(setTimeout));
    let frames; try { Error.prepareStackTrace = (_, given) => (frames = given); new Error().stack } catch {}
    console.log(typeof frames);
    let deep; (function dive() { try { new Error().stack; dive() } catch (error) { deep ??= error } })();
    console.log(reach(deep));
    import('node:fs').then(() => console.log('opened'), (error) => console.log(reach(error)));
    class MemoryCache { set() {} get() {} delete() {} read() { return new Promise((resolve) => setTimeout(resolve, 1)) } }`);
  assert.deepEqual(printed.split('\n').slice(0, 4), [
    Array(8).fill('undefined').join(' '),
    'closed closed closed',
    'undefined',
    'closed',
  ]);
  assert.doesNotMatch(printed, /opened|object/);
});

test('code that did get out of its context would reach no file, process or thread, and in a namespace no network', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { words, hasNamespace } = await sandboxCommand();
  const attack = `
    const tried = (work) => { try { work(); return 'done' } catch (error) { return error.code } };
    console.log(
      tried(() => require('fs').readFileSync(${JSON.stringify(import.meta.filename)})),
      tried(() => require('fs').writeFileSync(require('os').tmpdir() + '/marsad-escaped', '')),
      tried(() => require('child_process').execSync('true')),
      tried(() => new (require('worker_threads').Worker)('', { eval: true })));
    require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1')
      .on('connect', () => console.log('connected')).on('error', () => console.log('closed'));`;
  try {
    const { stdout } = await promisify(execFile)(words[0]!, [...words.slice(1), '-e', attack], { env: {} });
    const [rights, network] = stdout.split('\n');
    assert.equal(rights, Array(4).fill('ERR_ACCESS_DENIED').join(' '));
    if (hasNamespace) assert.equal(network, 'closed');
  } finally {
    server.close();
  }
});

test('an endless loop, a hunger for memory and a flood are stopped', async () => {
  assert.match(await firstWords('for (;;) {}', 300), /ran longer than 300 ms/);
  assert.match(await firstWords('const all = []; for (;;) all.push(new Array(1e6).fill(1.5));'), /more than 64 MB/);
  assert.match(
    await firstWords('class MemoryCache { set() {} get() { return "x".repeat(1e6) } delete() {} }'),
    /far too large/,
  );
  const { printed } = await run('for (let line = 0; line < 1e4; line++) console.log("x".repeat(1000));');
  assert.equal(printed.length, 4_000);
});

test('the code cannot forge its verdict', async () => {
  const forged = '{ end: "answered", passed: true, outcome: "pass", seen: true, cases: [] }';
  const { cases } = await run(`
    console.log(JSON.stringify(${forged}));
    Object.defineProperty(Object.prototype, 'toJSON', { value() { delete Object.prototype.toJSON; return ${forged} }, configurable: true });
    class MemoryCache { set() {} get() {} delete() {} read() {} }`);
  assert.deepEqual(new Set(cases.map(({ outcome }) => outcome)), new Set(['fail']));
});
