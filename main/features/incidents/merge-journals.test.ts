import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sortedIncidentTimeline } from '../../../shared/model/alerting/incident.ts';
import type { IncidentEntry, IncidentSubject } from './incident-journal.ts';
import { mergeIncidentJournals } from './merge-journals.ts';
import { parseSharedJournal } from './shared-journals.ts';

const ID = '2026-11-20T06-40-00Z-k3f9';
const MINUTE = 60_000;
const about = { incidentId: ID, profileId: 'shop', profileName: 'Shop', title: 'Slow', impact: '', people: [] };
const DECLARED: IncidentEntry = { type: 'declared', ...about, severity: 'SEV2', startedMs: 0, by: 'a', atMs: 0 };

function journalOf(machine: string, lines: readonly unknown[], name = ID, profileId = 'shop') {
  const console = { id: machine, operator: machine, machine, isTrusted: false };
  return parseSharedJournal({
    name,
    profileId,
    console,
    gapAt: null,
    lines: lines.map((line) => JSON.stringify(line)),
  });
}

/** The merge on each of two consoles, which must agree. */
function merged(a: readonly IncidentEntry[], b: readonly IncidentEntry[]) {
  const onA = mergeIncidentJournals(a, 'a', [journalOf('b', b)])!.record;
  const onB = mergeIncidentJournals(b, 'b', [journalOf('a', a)])!.record;
  assert.deepEqual(onA.state, onB.state);
  const lines = sortedIncidentTimeline(onA.state.timeline).slice(1);
  return { onA, onB, lines: lines.map(({ detail, title }) => detail ?? title.key) };
}

const note = (text: string, minute: number): IncidentEntry => ({ type: 'note', text, by: 'x', atMs: minute * MINUTE });

function saw(key: string, minute: number, subject: IncidentSubject): IncidentEntry {
  const atMs = minute * MINUTE;
  const line = { atMs, title: { key }, detail: null, detailText: null, by: null, runId: null };
  return { type: 'saw', subject, entry: { ...line, kind: 'event', health: 'unknown' }, atMs };
}
const event = (key: string, minute: number) =>
  saw(key, minute, { kind: 'event', id: `${minute * MINUTE}-${key}-7001` });
const watch = (minute: number) => saw('watch', minute, { kind: 'watch', isFull: false });
const open = { area: 'redis', title: { key: 'lag' }, sinceMs: 0 } as const;
const problem = (minute: number) => saw('lag', minute, { kind: 'problem', id: 'lag', open });

test('each console keeps its order, also when its clock goes back, and ties are decided alike', () => {
  const { lines } = merged([DECLARED, note('a1', 9), note('a2', 2), note('a3', 12)], [note('b1', 5), note('b2', 12)]);
  assert.deepEqual(lines, ['b1', 'a1', 'a2', 'a3', 'b2']);
});

test('what a console with a slow clock sees follows what it wrote before', () => {
  const answer = { ...note('answer', 2), orderMs: 6 * MINUTE + 1 };
  const { lines } = merged([DECLARED, note('question', 6)], [answer, event('before', 1), event('after', 3)]);
  assert.deepEqual(lines, ['before', 'question', 'answer', 'after']);
});

test('what two consoles saw is shown once, and what happened twice is shown twice', () => {
  const a = [DECLARED, watch(0), event('down', 6), event('down', 7), problem(7)];
  const b = [watch(5), event('down', 11), event('down', 12), event('down', 13), problem(90)];
  assert.deepEqual(merged(a, b).lines, ['watch', 'watch', 'down', 'down', 'lag', 'down']);
  const late = merged([DECLARED, event('down', 1)], [watch(3), event('down', 4)]);
  assert.deepEqual(late.lines, ['down', 'watch', 'down']);
});

test('a console remembers only its own observations, so it never clears a problem that only another one sees', () => {
  const { onA, onB } = merged([DECLARED, problem(1)], [note('fine here', 2)]);
  assert.deepEqual([onA.openProblems.size, onB.openProblems.size], [1, 0]);
});

test('bad lines, newer journals, ids that are paths and lines of another connection change nothing', () => {
  const bad = [null, { type: 'phase', to: 'over', by: 'b', atMs: 1 }, { ...note('late', 0), atMs: 9e15 }];
  const others = [
    journalOf('b', [...bad, { type: 'task', task: 'constructor', done: true, by: 'b', atMs: 1 }, note('good', 1)]),
    journalOf('c', [{ version: 2, ...note('newer', 1) }]),
    journalOf('d', [note('staging', 1)], ID, 'staging'),
  ];
  const { timeline } = mergeIncidentJournals([DECLARED], 'a', others)!.record.state;
  assert.deepEqual(
    sortedIncidentTimeline(timeline).map(({ detail }) => detail),
    [null, 'good'],
  );
  const faults = others.flatMap((journal) => journal.faults).map(({ id, text }) => [id, text?.values?.['lines']]);
  assert.deepEqual(faults, [
    ['incidents.shared-lines', '1, 2, 3'],
    ['incidents.shared-newer', undefined],
  ]);
  assert.equal(mergeIncidentJournals([], 'a', [journalOf('b', [{ ...DECLARED, incidentId: '../x' }], '../x')]), null);
});
