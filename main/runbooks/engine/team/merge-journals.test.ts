import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import fc from 'fast-check';
import { parsedOr } from '../../../../shared/errors/discard.ts';
import { say } from '../../../../shared/text.ts';
import { topologyChangesByRuns } from '../../../fleet/run-work.ts';
import { mergeJournals } from './merge-journals.ts';
import { parseSharedJournal } from './parse-journal.ts';
import { replaySharedJournal } from './shared-record.ts';

const FIXTURES = join(import.meta.dirname, '../../../../test/fixtures/releases');
const journals = globSync('**/runs/*/journal.jsonl', { cwd: FIXTURES }).map((file) =>
  readFileSync(join(FIXTURES, file), 'utf8').trim().split('\n'),
);
const NONE = { entries: [], isDamaged: false };
const logOf = (id: string, lines: readonly (string | object)[], isTrusted = true) => ({
  profileId: 'here',
  console: { id, operator: id, machine: id, isTrusted },
  name: 'run',
  lines: lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))),
  gapAt: null,
});
const [plan] = journals[0];
const resumed = (operator: string, turn: number, atMs: number) => ({
  type: 'resumed',
  operator,
  reason: '',
  position: [turn, 0],
  atMs,
});
const note = (text: string, atMs: number, position?: number[]) => ({ type: 'note', text, by: '', atMs, position });

test('the journals of every release are read whole when another console sends them', () => {
  assert.ok(journals.length > 20);
  for (const lines of journals) assert.equal(parseSharedJournal(logOf('a', lines)).entries.length, lines.length);
});

test('every console merges the turns into one order, whatever the clocks say', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(1e9), { minLength: 6, maxLength: 6 }), fc.nat(2), (times, ownIndex) => {
      const logs = [
        logOf('c', [plan, note('1', times[0]), resumed('c', 2, times[1]), note('4', times[2])]),
        logOf('b', [resumed('b', 1, times[3]), note('2', times[4])]),
        logOf('a', [note('3', times[5], [1, 3])]),
      ];
      const { entries } = mergeJournals(parseSharedJournal(logs[ownIndex]), logs.toSpliced(ownIndex, 1));
      assert.equal(entries.map(({ text = '' }) => text).join(''), '1234');
    }),
  );
});

test('a run that one console completed stays done, whatever another did without knowing that', () => {
  const end = (status: string) => ({ type: 'end', status, error: null, atMs: 9 });
  for (const [first, second, holder] of [
    [[plan, resumed('a', 1, 5), end('cancelled')], [resumed('b', 1, 2), end('done')], 'b'],
    [[plan, resumed('a', 1, 1), resumed('a', 2, 5), end('cancelled')], [resumed('b', 1, 2), end('done')], 'b'],
    [[plan, end('done')], [resumed('b', 1, 2), end('stopped')], 'a'],
  ]) {
    const { run } = replaySharedJournal(mergeJournals(NONE, [logOf('a', first), logOf('b', second)])).state;
    assert.deepEqual([run.status, run.console.id], ['done', holder]);
  }
});

test("a stranger's remark answers nothing, and a stranger's plan does not replace this console's", () => {
  const own = parseSharedJournal(logOf('own', [plan]));
  const answer = { type: 'answer', step: 'ask', value: 'done', atMs: 1, position: [0, 1] };
  const otherPlan = { ...JSON.parse(plan), data: 'forged', atMs: 0 };
  const merged = mergeJournals(own, [logOf('a', [answer], false), logOf('b', [otherPlan], false)]);
  assert.deepEqual([merged.entries, merged.takenFrom], [own.entries, []]);
});

test('no malformed field of a journal breaks the list of runs or the Overview', () => {
  const spoil = (value: unknown, path: readonly number[], junk: unknown): unknown => {
    const names = typeof value === 'object' && value !== null ? Object.keys(value) : [];
    if (path.length === 0 || names.length === 0) return junk;
    const name = names[path[0] % names.length];
    return Object.assign(structuredClone(value), { [name]: spoil(value[name], path.slice(1), junk) });
  };
  const paths = fc.array(fc.nat(), { minLength: 1, maxLength: 5 });
  fc.assert(
    fc.property(
      fc.constantFrom(...journals),
      fc.boolean(),
      paths,
      fc.jsonValue({ maxDepth: 1 }),
      (lines, isEnd, path, junk) => {
        const index = isEnd ? lines.length - 1 : 0;
        const merged = mergeJournals(NONE, [
          logOf('a', lines.with(index, JSON.stringify(spoil(JSON.parse(lines[index]), path, junk)))),
        ]);
        const state = merged && parsedOr(null, () => replaySharedJournal(merged).state);
        if (!state) return;
        say({}, state.run.title);
        topologyChangesByRuns({ runs: { run: state.run } }, () => state, 'here', 0);
      },
    ),
    { numRuns: 500 },
  );
});
