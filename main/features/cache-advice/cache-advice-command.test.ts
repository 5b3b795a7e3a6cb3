import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { advisedRunbookCommandLine } from './cache-advice-command.ts';

test(
  'a shell passes on the name of a family, and runs nothing that stands in it',
  { skip: process.platform === 'win32' },
  () => {
    const pattern = '$(echo run)`echo run`\'"; echo run\\*:*';
    const command = advisedRunbookCommandLine({ id: 'redis.expire-keys', parameters: { pattern, after: '1 d' } });
    const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })
      .trimEnd()
      .split('\n');
    assert.deepEqual(words, ['run', 'redis.expire-keys', `pattern=${pattern}`, 'after=1 d']);
  },
);
