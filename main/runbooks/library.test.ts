// Holds over every runbook: nothing is said without words for it. Text keys are found in the sources, since most are only
// used when servers misbehave.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { z } from 'zod';
import { PASSTHROUGH_TEXT_TEMPLATES, say, text, type Text } from '../../shared/text.ts';
import type { EndedRun } from '../steps/step.ts';
import type { Runbook } from './engine/runbook.ts';
import { placesOf } from '../../test/fixtures/places.ts';
import { failedCheckResult } from '../steps/make-steps.ts';
import { builtInRunbooks } from '../../test/fixtures/processes/built-in-runbooks.ts';
import { outcomeOfDraft } from './engine/plan/plan-outcome.ts';
import { AppError } from '../../shared/errors.ts';

function folderOf(runbookId: string): URL {
  const [area = '', name] = runbookId.split('.');
  const web = `../web/runbooks/${area}`;
  return new URL(`${{ road: '../readiness/runbooks', apps: web, cdn: web }[area] ?? area}/${name}/`, import.meta.url);
}

/** Keys written as `text('…')` in the files of a runbook: all of its folder. */
function literalKeys(runbookId: string): Set<string> {
  const own = folderOf(runbookId);
  const files = readdirSync(own, { recursive: true, encoding: 'utf8' }).filter((name) => /(?<!\.test)\.ts$/.test(name));
  return keysIn(files.map((name) => readFileSync(new URL(name, own), 'utf8')).join('\n'));
}

function keysIn(sources: string): Set<string> {
  const keys = new Set<string>();
  for (const [, argument] of sources.matchAll(/\btext\(([^()]*(?:\([^()]*\)[^()]*)*)\)/g)) {
    const first = argument!.split(/,\s*(?:\{|[a-z]\w*\s*,?\s*$)/)[0]!;
    for (const [, key] of first.matchAll(/(?:^|\? |: )'([\w.-]+)'/g)) keys.add(key!);
  }
  return keys;
}

test('ids are unique and named after their files', () => {
  const ids = builtInRunbooks.map(({ id }) => id);
  assert.equal(new Set(ids).size, ids.length);
  for (const id of ids) assert.match(id, /^[a-z]+\.[a-z-]+$/);
});

test('every runbook names its button in at most three words', () => {
  for (const { id, texts } of builtInRunbooks) {
    const buttons = Object.entries(texts.en).filter(([key]) => /^button\b/.test(key));
    assert.ok('button' in texts.en && buttons.every(([, words]) => words.split(' ').length <= 3), id);
  }
});

test('shared steps need no texts from the runbook that uses them', () => {
  assert.equal(say({}, failedCheckResult('nothing listens').text), 'nothing listens');
  const keys = keysIn(readFileSync(new URL('parts.ts', import.meta.url), 'utf8'));
  assert.deepEqual(
    [...keys].filter((key) => !Object.hasOwn(PASSTHROUGH_TEXT_TEMPLATES.en, key)),
    [],
  );
});

/** A run of one act that has reported 7 of whatever it counts. */
function endedRun(title: Text, changed: Partial<EndedRun> = {}): EndedRun {
  return {
    plan: { title, parameters: {}, steps: [{ id: 'act', kind: 'act' }] },
    steps: { act: { status: 'done', facts: { count: 7, documents: 7 } } },
    missing: {},
    measures: {},
    outputs: {},
    recorded: () => undefined,
    ...changed,
  } as unknown as EndedRun;
}

test('a sentence has the count that the run recorded, and a run that fell short has no sentence', () => {
  const { conclude, texts } = builtInRunbooks.find(({ id }) => id === 'redis.delete-keys')!;
  const title = text('plan.title', { pattern: 'cart:*' });
  assert.equal(
    say(texts.en, conclude!({ expected: 9 }, endedRun(title))!.sentence),
    'Marsad deleted 7 keys matching cart:*.',
  );
  assert.equal(conclude!({}, endedRun(title, { missing: { goal: text('left') } })), undefined);
  assert.equal(conclude!({}, endedRun(title, { steps: {} })), undefined);
});

/** These build their sentence from their own records, and their stories check it. */
const OWN_CONCLUSION =
  /^backup\.(?:take|restore|revert|drill|cut-over|cut-back)$|\.(?:failover|reindex)$|^move\.(?:switch|back)$/;

/** These write their headline in their plan, from what they read. `plan-headlines.full.test.ts` plans on real servers. */
const OWN_HEADLINE =
  /^backup\.(?:take|restore|revert|cut-over|claim)$|\.(?:failover|reindex|copy-from|move-slots|rebalance|spread-slots|configure|\w+-keys|set-validator|aggregate|rename-collection|rotate-password)$|^(?:mongo|redis)\.import$|^redis\.command$|^move\./;
/** These titles are only in old journals, or belong to a plan that changes nothing or writes its own headline. */
const OWN_TITLES = [
  'redis.watch-misses plan.title',
  'backup.retain plan.none',
  'backup.retain plan.held',
  'mongo.drop-collection plan.delete',
];

function titlesOf({ id, texts: { en } }: Runbook): string[] {
  const own = JSON.parse(readFileSync(new URL('en.json', folderOf(id)), 'utf8')) as object;
  return Object.keys(en).filter(
    (key) => (/^(?:plan\b|drill\..*plan$)/.test(key) && key in own) || `result.${key}` in own,
  );
}

const REFUSED = Symbol('refused');

function parsedOrRefused(schema: z.ZodType, value: string | undefined): unknown {
  try {
    return schema.parse(value);
  } catch (error) {
    if (error instanceof z.ZodError || error instanceof AppError) return REFUSED;
    throw error;
  }
}

const placeholdersOf = (template: string): string[] => [...template.matchAll(/\{(\w+)/g)].map(([, name]) => name!);

for (const runbook of builtInRunbooks) {
  const { id, texts, fields } = runbook;
  const row = {
    where: 'db-1:1',
    now: text('value.name', { value: 'old' }),
    after: text('value.name', { value: 'new' }),
  };

  test(`${id} has a headline with the names of its run for each title of its plan`, () => {
    if (OWN_HEADLINE.test(id)) return;
    const titles = titlesOf(runbook).filter((key) => !OWN_TITLES.includes(`${id} ${key}`));
    if (id === 'redis.benchmark') titles.splice(0, titles.length, 'title');
    assert.notDeepEqual(titles, []);
    for (const key of titles) {
      const values = Object.fromEntries(placeholdersOf(texts.en[key]!).map((name) => [name, 2]));
      const parameters = Object.fromEntries(fields.map(({ name }) => [name, 'typed']));
      const { sentence } = outcomeOfDraft(runbook, { title: text(key, values), changes: [row] }, parameters);
      assert.equal(sentence.key, `outcome.${key}`);
      assert.notDeepEqual(sentence.values, {}, key);
      assert.match(say(texts.en, sentence), /^[^{]+\.$/);
    }
  });

  test(`${runbook.id} has an outcome for each title of its plan`, () => {
    assert.ok(runbook.conclude);
    if (OWN_CONCLUSION.test(runbook.id)) return;
    const { en } = runbook.texts;
    const own = JSON.parse(readFileSync(new URL('en.json', folderOf(runbook.id)), 'utf8')) as object;
    const titles = Object.keys(en).filter((key) => (/^plan\b/.test(key) && key in own) || `result.${key}` in en);
    assert.notDeepEqual(titles, []);
    for (const key of titles) {
      const values = Object.fromEntries([...en[key]!.matchAll(/\{(\w+)/g)].map(([, name]) => [name, 2]));
      const { sentence } = runbook.conclude({ accounts: [], next: {}, app: {} }, endedRun(text(key, values)))!;
      assert.match(say(en, sentence), /^[^{]+\.$/);
    }
  });

  test(`${id} refuses input that it cannot read, and never takes it for no input`, () => {
    const { shape } = runbook.parameters as z.ZodObject;
    for (const { name, kind } of fields)
      for (const junk of ['x!', '12 parsecs', '-1', '1,2']) {
        const [typed, absent] = [junk, undefined].map((value) => parsedOrRefused(shape[name]!, value));
        if (typed === REFUSED) continue;
        assert.notDeepEqual(typed, absent, `${name}=${junk}`);
        assert.ok(!Number.isNaN(typed), `${name}=${junk}`);
        if (/[a-z]/.test(junk))
          assert.ok(!['number', 'boolean', 'choice', 'password-hash'].includes(kind), `${name}=${junk}`);
      }
  });

  test(`${runbook.id} has every text in Arabic, with the same placeholders`, () => {
    const { en, ar = {} } = runbook.texts;
    assert.deepEqual(Object.keys(ar).toSorted(), Object.keys(en).toSorted());
    for (const [key, words] of Object.entries(en)) assert.deepEqual(placesOf(ar[key]!), placesOf(words), key);
  });

  test(`${runbook.id} defines every text that it uses`, () => {
    const { en } = runbook.texts;
    const fields = runbook.fields.flatMap(({ label, help, choices }) => [
      label.key,
      ...(help ? [help.key] : []),
      ...(choices ?? []).map((choice) => choice.label.key),
    ]);
    const missing = ['title', 'summary', ...fields, ...literalKeys(runbook.id)].filter(
      (key) => !Object.hasOwn({ ...PASSTHROUGH_TEXT_TEMPLATES.en, ...en }, key),
    );
    assert.deepEqual(missing, []);
    assert.doesNotMatch(en['wayBack'] ?? '', /Cancel at any time/, 'it is still shown when the run is over');
    for (const [key, words] of Object.entries(en)) assert.ok(words.trim().length > 0, key);
  });
}

test('a runbook that changes something has an undo, or says why it has none', async () => {
  const changing = builtInRunbooks.filter(({ origin, effect }) => origin === 'code' && effect !== 'read');
  const { en } = changing.find(({ id }) => id === 'runs.undo').texts;
  const isSilent = ({ undo }) => (typeof undo === 'string' ? !en[`none.${undo}`] : undo === undefined);
  assert.deepEqual(
    changing.filter(isSilent).map(({ id }) => id),
    [],
  );
});
