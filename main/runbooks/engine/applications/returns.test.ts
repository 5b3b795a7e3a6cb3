import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findAbsences, type SeenClient } from './returns.ts';

/** `<application> <connection> <what it does>`, with `!` if it waits on the server. */
function reading(rows: string, isWhole = true) {
  const clients = rows.split(', ').flatMap((row): SeenClient[] => {
    const [application = '', connection = '', does] = row.replace('!', '').split(' ');
    const seen = {
      application,
      label: application,
      connection,
      isOnReplica: connection === 'replica',
      isWaiting: row.endsWith('!'),
    };
    return row === '' ? [] : [{ ...seen, does: does as SeenClient['does'] }];
  });
  return { clients, isWhole };
}

const shown = (before: string, ...after: ReturnType<typeof reading>[]): string =>
  findAbsences(reading(before), after)
    .map(({ label, kind, isCertain }) => `${label} ${kind}${isCertain ? '!' : ''}`)
    .join(', ');

const ROWS = [
  ['a worker that waits again is back', 'mail 1 pops!', ['', 'mail 2 pops!'], ''],
  ['a worker that has died is known to be absent', 'mail 1 pops!, web 2 works', ['web 3 works'], 'mail gone!'],
  ['a worker may connect and take no job', 'mail 1 pops!', ['mail 2 works'], 'mail pops!'],
  ['a busy worker whose connection stayed is not awaited', 'mail 1 pops!', ['mail 1 works'], ''],
  ['one of two workers is a doubt', 'mail 1 pops!, mail 2 pops!', ['mail 3 pops!'], 'mail fewer'],
  ['a scheduler shows beside clients of the same name', 'py 1 polls, py 2 works', ['py 3 works'], 'py polls'],
  ['a client with a fixed address stays on the former primary', 'mail 1 works', ['mail replica works'], 'mail replica'],
  ['a reader of a replica is as it was', 'report replica works', ['report replica works'], ''],
  ['a script may have ended by itself', 'script 1 works, pool 2 idles', [''], 'script gone, pool idle'],
] as const;

for (const [title, before, after, expected] of ROWS)
  test(title, () => assert.equal(shown(before, ...after.map((each) => reading(each))), expected));

test('nothing is certain while a server does not list its clients', () =>
  assert.equal(shown('mail 1 pops!', reading('', false)), 'mail gone'));
