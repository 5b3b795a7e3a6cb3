import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { exerciseJsonSchemaText } from './format.ts';
import type { ExerciseEnvironment } from './grounds.ts';
import { exerciseRunbookParameters } from './lab-runbooks.ts';
import { readExercise, shippedExercises } from './library.ts';
import { LAB_BUILD_TIME_PLACEHOLDER } from './placeholders.ts';
import { cleanUpAfterExercise } from './prepare.ts';
import type { CurrentExerciseAttempt } from './record.ts';

test('every shipped exercise is without fault, has its Arabic, and is named as its file', async () => {
  const all = await shippedExercises();
  const faults = all.flatMap(({ fileName, problems }) =>
    problems.map((one) => `${fileName}:${one.line} ${one.message}`),
  );
  assert.deepEqual(faults, []);
  assert.deepEqual(new Set(all.map(({ file }) => file!.session)), new Set([1, 2, 3, 4, 5, 6, 7, 8, 9, undefined]));
  for (const { fileName, file } of all) {
    assert.equal(fileName, `${file!.exercise}.yaml`);
    JSON.stringify(file, (key, value: { en?: string; ar?: string }) => {
      if (['title', 'goal', 'how', 'say', 'label'].includes(key) && typeof value === 'object')
        assert.match(value.ar ?? '', /\p{Script=Arabic}/u, `${fileName}: ${value.en}`);
      return value;
    });
  }
});

test('the buttons, runbooks and figures that an exercise quotes are called so in the product', async () => {
  const root = join(import.meta.dirname, '../../..');
  const plain = (text: string): string => text.replaceAll(/[\u2066-\u2069]|\\u206[6-9]/g, '');
  const files = globSync(['{main,shared,renderer}/**/*{en,ar}.json', 'assets/runbooks/*.yaml'], { cwd: root });
  const product = plain(files.map((file) => readFileSync(join(root, file), 'utf8')).join('\n'));
  for (const { fileName, file } of await shippedExercises()) {
    JSON.stringify(file, (key, value: unknown) => {
      const prose = key === 'en' || key === 'ar' ? plain(String(value)).replaceAll(/`[^`]*`/g, '') : '';
      for (const [, quoted] of prose.matchAll(/(?:"|«|\*\*)(.+?)(?:"|»|\*\*)/g))
        assert.ok(product.includes(quoted!), `${fileName}: ${quoted}`);
      return value;
    });
  }
});

test('the published schema is that of the format', async () => {
  const published = await readFile(new URL('../../../assets/exercise.schema.json', import.meta.url), 'utf8');
  assert.equal(
    published,
    exerciseJsonSchemaText(),
    'write it again: marsad school schema > assets/exercise.schema.json',
  );
});

const GOOD = `exercise: mine
title: Mine
minutes: 5
lab: { shape: cluster }
goal: Stop {old}.
faults: [{ pick: { old: redis-primary } }]
steps:
  - { id: down, title: Down, check: { reading: lab.stopped, is: 1 } }
solutions:
  - { name: good, passes: true, do: [{ fault: kill, on: '{old}' }] }
  - { name: bad, passes: false, stops-at: down, do: [{ wait: 1 s }] }
`;

test('a fault is told with its line, and nothing that could leave the lab is accepted', () => {
  assert.deepEqual(readExercise(GOOD).problems, []);
  for (const [before, after, line, told] of [
    ['lab.stopped', 'lab.stoped', 8, /no reading `lab.stoped`/],
    ['lab.stopped', 'machine.load', 8, /no reading `machine.load`/],
    ['Stop {old}', 'Stop {new}', 5, /`\{new\}` is not known/],
    ['stops-at: down', 'stops-at: up', 11, /`up` is not known/],
    ['passes: false, stops-at: down', 'passes: true', 10, /No solution fails/],
    ['lab: { shape: cluster }', '', 1, /`lab` is missing/],
    ['{ wait: 1 s }', '{ runbook: redis.command, with: { command: MIGRATE } }', 11, /`redis.command` is not known/],
    ['{ wait: 1 s }', '{ command: { argv: [rm] } }', 11, /./],
    ['{ wait: 1 s }', "{ act: shop.cache-rules, with: { /a/: '1h; root /' } }", 11, /cannot be/],
    ["on: '{old}'", "on: 'db.example:6379'", 10, /is not known/],
  ] as const) {
    const { file, problems } = readExercise(GOOD.replace(before, after));
    assert.equal(file, null, after);
    assert.match(problems[0]!.message, told);
    assert.equal(problems[0]!.line, line, after);
  }
});

test('a runbook of a file gets only servers of the lab, and no setting that writes a file', () => {
  const servers = [{ name: 'redis-7', kind: 'redis', address: '127.0.0.1:7006', pid: 1, process: 'running' }] as const;
  assert.deepEqual(exerciseRunbookParameters('redis.add-node', { server: 'redis-7' }, servers), {
    server: '127.0.0.1:7006',
  });
  assert.throws(() => exerciseRunbookParameters('redis.add-node', { server: 'db.example:6379' }, servers), {
    code: 'not_found',
  });
  assert.throws(() => exerciseRunbookParameters('redis.configure', { setting: 'dir', value: '/' }, servers), {
    code: 'denied',
  });
});

test('whoever leaves the first exercise gets the cache back that it switched off', async () => {
  const { file } = (await shippedExercises()).find((one) => one.file?.exercise === 'platform.parts')!;
  const switches = { ...file!.lab!.switches };
  const lab = {
    state: async () => ({ status: 'ready', builtMs: 1 }),
    stopLoad: async () => undefined,
    undo: async () => undefined,
    setSwitches: async (changes: object) => void Object.assign(switches, changes),
  };
  const before = switches['cache'];
  await cleanUpAfterExercise(
    { file, places: { [LAB_BUILD_TIME_PLACEHOLDER]: '1' } } as unknown as CurrentExerciseAttempt,
    { lab, continuous: { turnOff: lab.undo } } as unknown as ExerciseEnvironment,
  );
  assert.deepEqual([before, switches['cache']], [false, true]);
});
