// What the Tab key offers, from the commands as they are; and that Bash takes it without evaluating anything.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { completeCommandLine, COMPLETION_SCRIPTS, type ShellCompletionSources } from './completion.ts';
import { manPage } from './man-page.ts';
import { createProgram, createCliProgramForArgs } from './program.ts';

const known: ShellCompletionSources = {
  runbooks: async () => [
    {
      id: 'backup.verify',
      fields: [
        { name: 'set', label: { key: '' }, kind: 'backup-set', required: true },
        { name: 'quick', label: { key: '' }, kind: 'boolean', required: false },
      ],
    },
    { id: 'redis.failover', fields: [] },
  ],
  profiles: async () => [
    ['shop', 'The shop'],
    ['$(id)', 'nothing a shell would take as it is'],
  ],
  sets: async () => [['2026-12-17T22-15-27Z-4ibl', '']],
  runs: async () => [['2026-12-17T22-33-50Z-3o23', '']],
};

for (const [line, offered] of [
  ['fl', ['fleet']],
  ['lab st', ['start', 'status', 'stop']],
  ['run b', ['backup.verify']],
  ['run backup.verify ', ['set=', 'quick=']],
  ['run backup.verify set=newest ', ['quick=']],
  ['run backup.verify set=', ['set=newest', 'set=2026-12-17T22-15-27Z-4ibl']],
  ['run --profile shop backup.verify quick=t', ['quick=true']],
  ['run backup.verify --plan', ['--plan-hash']],
  ['fleet --profile ', ['shop']],
  ['runs show ', ['2026-12-17T22-33-50Z-3o23']],
  ['completion ', ['bash', 'zsh', 'fish']],
] as const) {
  test(`marsad ${line}`, async () => {
    const found = await completeCommandLine(await createCliProgramForArgs(line.split(' ')), line.split(' '), known);
    assert.deepEqual(
      found.map(([value]) => value),
      offered,
    );
  });
}

test('Bash asks with the words as they were typed, and completes behind the equals sign', { skip: noBash() }, () => {
  const line = 'marsad run $(echo bad) set=new';
  const script = `${COMPLETION_SCRIPTS.bash}
exec 3>&1
marsad() { printf '%s|' "$@" >&3; printf 'set=newest\\t\\n'; }
COMP_LINE='${line}'; COMP_POINT=${line.length}
_marsad; printf '[%s]' "\${COMPREPLY[@]}"`;
  const { stdout } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
  assert.equal(stdout, 'complete|--|run|$(echo|bad)|set=new|[newest ]');
});

test('the man page has every command, and no text is taken for a request', async () => {
  const lines = manPage(await createProgram()).split('\n');
  for (const usage of ['marsad fleet [options]', 'marsad runs show [options] <run>'])
    assert.ok(lines.includes(`.SS ${usage}`), usage);
  const requests = new Set(lines.filter((line) => /^[.']/.test(line)).map((line) => line.split(' ')[0]));
  assert.deepEqual([...requests].toSorted(), ['.B', '.I', '.PP', '.SH', '.SS', '.TH', '.TP', '.fi', '.nf']);
});

function noBash(): string | false {
  return spawnSync('bash', ['--version']).status === 0 ? false : 'there is no Bash here';
}
