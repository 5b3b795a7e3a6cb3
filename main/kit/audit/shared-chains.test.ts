import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { auditEntryKey, type AuditEntry, type AuditFilter, type AuditPage } from '../../../shared/model/audit.ts';
import { actionsOf } from '../../../shared/views/audit/actions.ts';
import { systemClock } from '../system-clock.ts';
import { createAuditLog } from './audit-log.ts';
import { buildNextAuditLine } from './chain.ts';
import { findSharedChainFault, type SharedAuditChain } from './shared-chains.ts';

const START_MS = Date.UTC(2026, 10, 20);

/** One entry for each minute, in that order. */
function chainOf(who: string, minutes: readonly number[], change: Partial<AuditEntry> = {}): SharedAuditChain {
  const name = who.repeat(64);
  let last = { number: 0, hash: name };
  const lines = minutes.map((minute) => {
    const event = { who, action: 'profile.save', target: 'theirs', subject: '', why: '', result: 'done' };
    const next = buildNextAuditLine(
      last,
      { ...event, runId: null, planHash: null, ...change },
      START_MS + minute * 60_000,
    );
    last = next.link;
    return next.line;
  });
  return {
    profileId: 'shop',
    console: { id: who, operator: who, machine: `desk-${who}`, isTrusted: false },
    name,
    lines,
  };
}

async function searcher(t: TestContext, own: SharedAuditChain, others: readonly SharedAuditChain[]) {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-shared-'));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'audit.jsonl'), own.lines.map((line) => `${line}\n`).join(''));
  const log = createAuditLog({ folder, clock: systemClock });
  const team = {
    names: () => new Map(others.map(({ name }) => [name, 1])),
    logs: (_kind: string, wanted: string) => others.filter(({ name }) => name === wanted),
  };
  return async (filter: Partial<AuditFilter> = {}, limit = 100): Promise<AuditEntry[]> => {
    const entries: AuditEntry[] = [];
    for (let cursor: AuditPage['cursor'] = null; ;) {
      const page: AuditPage = await log.search(filter, { limit, cursor, team });
      entries.push(...page.entries);
      if (page.cursor === null) return entries;
      cursor = page.cursor;
    }
  };
}

const names = (entries: readonly AuditEntry[]): string => entries.map(({ who, number }) => who + number).join(' ');

test('chains are merged by time, and each keeps its order, on pages of any size', async (t) => {
  const search = await searcher(t, chainOf('a', [1, 9, 4]), [chainOf('b', [2, 7, 3, 12]), chainOf('c', [0, 5, 20])]);
  for (const limit of [1, 2, 3, 100]) assert.equal(names(await search({}, limit)), 'c3 b4 c2 a3 a2 b3 b2 b1 a1 c1');
  assert.equal(names(await search({ who: 'desk-c' }, 1)), 'c3 c2 c1');
  assert.equal(names(await search({ text: 'desk-b', fromMs: START_MS + 5 * 60_000 })), 'b4 b2');
  assert.equal(names(await search({ profileId: 'shop' })), 'c3 b4 c2 b3 b2 b1 c1');
  assert.equal(names(await search({ profileId: 'theirs' })), 'a3 a2 a1');
});

test('a line that comes twice is shown once, and one that is no entry is left out', async (t) => {
  const [own, other] = [chainOf('a', [1, 4]), chainOf('b', [2, 3])];
  const bad = ['null', other.lines[1]!.replace('"who":"b"', '"who":{}')];
  const search = await searcher(t, own, [
    { ...own, lines: own.lines.slice(0, 1) },
    { ...other, lines: [...other.lines, ...other.lines, ...bad] },
    { ...other, console: { ...other.console, id: 'new key' } },
  ]);
  assert.equal(names(await search()), 'a2 b2 b1 a1');
});

test('a changed entry is marked, and can be told from its original', async (t) => {
  const chain = chainOf('b', [1, 2]);
  const lines = [...chain.lines, chain.lines[0]!.replace('"why":""', '"why":"x"')];
  const entries = await (await searcher(t, chainOf('a', []), [{ ...chain, lines }]))();
  assert.deepEqual(
    entries.map(({ number, changedHash }) => [number, changedHash !== undefined]),
    [
      [2, false],
      [1, true],
      [1, false],
    ],
  );
  assert.equal(new Set(entries.map(auditEntryKey)).size, 3);
});

test('a run that ends on a console with a slow clock is one row', async (t) => {
  const start = chainOf('a', [5], { action: 'run.start', runId: 'r', result: 'started' });
  const search = await searcher(t, start, [chainOf('b', [1], { action: 'run.end', runId: 'r' })]);
  const rows = actionsOf(await search()).map(({ entry, result }) => [entry.who, result]);
  assert.deepEqual(rows, [['a', 'done']]);
});

test('numbers may skip, but a changed, replaced or unreadable entry is named', () => {
  const chain = chainOf('b', [1, 2, 3, 4]);
  const [first, second, third, fourth] = chain.lines as [string, string, string, string];
  const faultOf = (...lines: string[]) => {
    const fault = findSharedChainFault({ ...chain, lines });
    return fault && `${fault.kind} ${fault.number}`;
  };
  assert.equal(faultOf(second, fourth), null);
  assert.equal(faultOf(first, third.replace('"why":""', '"why":"x"')), 'changed 3');
  assert.equal(faultOf(first, chainOf('b', [1, 9]).lines[1]!, third), 'order 3');
  assert.equal(faultOf(first, '{"number":4,"who":1}'), 'unreadable 4');
});
