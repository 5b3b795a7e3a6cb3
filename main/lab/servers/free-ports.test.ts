import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { freePorts, isPortFree } from './free-ports.ts';

const ASK = `
  const { freePorts } = await import(${JSON.stringify(new URL('free-ports.ts', import.meta.url).href)});
  console.log(JSON.stringify(await freePorts(60)));
  process.stdin.resume();
`;

test('processes that ask at the same time get different ports', async () => {
  const children = Array.from({ length: 4 }, () => spawn(process.execPath, ['--input-type=module', '-e', ASK]));
  const answers = await Promise.all(children.map(({ stdout }) => once(stdout, 'data')));
  for (const { stdin } of children) stdin.end();
  const ports = answers.flatMap(([line]) => JSON.parse(String(line)) as number[]);
  assert.equal(ports.length, 240);
  assert.equal(new Set(ports).size, 240);
});

test('the port of a stopped server stays reserved while its process starts twenty more clusters', async () => {
  const [port] = await freePorts(1);
  await freePorts(20 * 12);
  assert.equal(await isPortFree(port - (port % 50)), false);
});
