// The folders that each release left behind, with every stored format in them. They are never written again.

import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test, type TestContext } from 'node:test';
import { createApp } from '../../main/app.ts';
import { createAlertEpisodeStore } from '../../main/fleet/alerts/open-episodes.ts';
import { createDataDeclarations } from '../../main/inventory/declarations.ts';
import { auditAnchorPath } from '../../main/kit/audit/audit-log.ts';
import { writeBackupVerification } from '../../main/backup/stores/joined/verification-files.ts';
import { createFileLog } from '../../main/kit/log.ts';
import { createNodeHost } from '../../main/kit/node-host.ts';
import { systemClock } from '../../main/kit/system-clock.ts';
import packageInfo from '../../package.json' with { type: 'json' };
import { Lifetime } from '../../shared/lifetime.ts';
import { PROFILE_ID as profileId, questions, stateOf } from './stored-answers.ts';
import type { App } from '../../main/terminal/app.ts';

const RELEASES = globSync(join(import.meta.dirname, '../fixtures/releases/*/answers.json').replaceAll('\\', '/')).map(
  dirname,
);
const answersOf = (release: string) => JSON.parse(readFileSync(join(release, 'answers.json'), 'utf8'));
/** It has every format. */
const NEWEST = RELEASES.toSorted((a, b) => answersOf(a).nowMs - answersOf(b).nowMs).at(-1)!;

async function copyOf(release: string, context: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-release-'));
  const paths = { settings: join(folder, 'settings'), data: join(folder, 'data'), cache: join(folder, 'cache') };
  await cp(release, folder, { recursive: true });
  await rename(join(paths.settings, 'audit-anchor'), auditAnchorPath(join(paths.data, 'audit'), paths.settings));
  const { nowMs, answers } = answersOf(release);
  const files = globSync('{settings,data}/**', { cwd: folder })
    .map((file) => join(folder, file))
    .filter((file) => statSync(file).isFile());
  let app: App | undefined;
  context.after(async () => {
    await app?.dispose();
    await rm(folder, { recursive: true });
  });
  async function open(): Promise<App> {
    const host = { ...createNodeHost('command-line'), paths, operator: 'dba' };
    const log = createFileLog({ folder: join(folder, 'logs'), now: Date.now });
    return (app = await createApp({ host, clock: { ...systemClock, now: () => nowMs }, log }));
  }
  return { folder, files, nowMs: nowMs as number, answers: answers as Record<string, unknown>, open };
}

/** Where `now` lacks something of `before`. It may have more, and Marsad's own sentences may be worded anew. */
function losses(before: unknown, now: unknown, path: string, isOwnVersion: boolean): readonly string[] {
  // These are of the machine that runs the test, and no file stores them.
  if (path === 'class.addresses' || path === 'auditCheck.machine') return [];
  // Only the version that began a run resumes it.
  if (path.endsWith('.canResume') && !isOwnVersion) return now === false ? [] : [`${path}: is ${now}`];
  if (typeof before !== 'object' || before === null || typeof now !== 'object' || now === null)
    return before === now ? [] : [`${path}: ${JSON.stringify(before)} is now ${JSON.stringify(now)}`];
  if ('en' in before && 'ar' in before) return 'en' in now && 'ar' in now ? [] : [`${path}: no text`];
  return Object.entries(before).flatMap(([key, value]) =>
    key === 'message' || key === 'hint'
      ? []
      : losses(value, (now as Record<string, unknown>)[key], `${path}.${key}`, isOwnVersion),
  );
}

const contentsOf = (files: readonly string[]): Map<string, Buffer> =>
  new Map(files.map((file) => [file, readFileSync(file)]));
/** The copy of the team's history is set aside, and made again. */
const keptAt = (file: string): string => (existsSync(`${file}.damaged`) ? `${file}.damaged` : file);
const changedSince = (contents: ReadonlyMap<string, Buffer>): readonly string[] =>
  [...contents].filter(([file, content]) => !readFileSync(keptAt(file)).equals(content)).map(([file]) => file);

function setVersion(file: string, version: number): void {
  if (file.endsWith('.db')) {
    using database = new DatabaseSync(file);
    return database.exec(`PRAGMA user_version = ${version}`);
  }
  const text = readFileSync(file, 'utf8');
  const documents = file.endsWith('.jsonl') ? text.trimEnd().split('\n') : [text];
  writeFileSync(file, documents.map((each) => `${JSON.stringify({ ...JSON.parse(each), version })}\n`).join(''));
}

const SPOILED = {
  'of a newer version': (file: string) => setVersion(file, 99),
  'that cannot be read': (file: string) => writeFileSync(file, 'This was a file of Marsad once.\n'.repeat(40)),
};

/** Their errors show where they are used, or they are read only while a connection is open. */
const NOT_LISTED =
  /data.(?:runs|schedules|approvals|scorecard|history|known-servers|deployments|board-memory|deliveries|team)\b|(?:approval-key|alert-episodes|schedule-origins|checkpoint)\.json$/;

/** Each would write one of the formats. */
function saves(app: App): Readonly<Record<string, () => Promise<unknown>>> {
  const chart = { profileId, figure: 'redis.usedMemoryBytes' } as const;
  return {
    settings: () => app.call('settings.save', { proofDays: 3 }),
    notifications: async () =>
      app.call('notifications.save', {
        settings: (await stateOf(app, 'notifications.watch', {})).settings,
        secrets: {},
      }),
    alertRules: () =>
      app.call('alerts.saveRule', {
        rule: { ...chart, id: 'new', side: 'above', limit: 1, minutes: 0, level: 'page' },
      }),
    dashboards: () => app.call('recorder.placeChart', { chart, place: 0 }),
    continuous: () => app.call('continuous.set', { profileId, enabled: false }),
    backupKeys: () => app.call('backupKeys.create', { name: 'New' }),
    approvalKey: () => app.call('approvals.createKey', { passphrase: 'an example passphrase', replace: true }),
    roadmap: () => app.call('roadmap.change', { profileId, planId: 'production', change: { do: 'choose' } }),
    course: () => app.call('course.finish', { session: 2, stage: 'text' }),
    exam: () => app.call('exam.start', { seed: 2 }),
    exercises: () => app.call('school.freeze', { frozen: false }),
    recorder: () => app.call('recorder.events', { profileId, fromMs: 0, toMs: 1 }),
  };
}

for (const release of RELEASES) {
  test(`the files of ${basename(release)} return the same data as in that release, and reading changes none`, async (context) => {
    const { files, nowMs, answers, open } = await copyOf(release, context);
    const contents = contentsOf(files.filter((file) => !file.endsWith('.db'))); // the database gets its version
    const asked = questions(await open(), nowMs);
    const lost: string[] = [];
    for (const [name, answer] of Object.entries(answers))
      lost.push(...losses(answer, await asked[name]!(), name, basename(release) === packageInfo.version));
    assert.deepEqual(lost, []);
    assert.deepEqual(await asked['damage']!(), []);
    assert.deepEqual(changedSince(contents), []);
  });
}

const storeIn = (folder: string) => ({
  folder: join(folder, 'settings'),
  lifetime: new Lifetime('test'),
  report: assert.ifError,
});

test('the open alerts of each release are read, and survive a change', async (context) => {
  for (const release of RELEASES) {
    const { folder } = await copyOf(release, context);
    const { episodes } = JSON.parse(readFileSync(join(folder, 'settings/alert-episodes.json'), 'utf8'));
    const [{ id }] = [episodes[profileId]].flat(); // version 1 has one episode for each connection
    const log = { warn: assert.fail } as never;
    const open = () => createAlertEpisodeStore({ ...storeIn(folder), clock: systemClock, log, isOfLab: () => false });
    await open().change(profileId, (all) => [all.map((each) => ({ ...each, answeredBy: 'dba' })), null]);
    const kept = await open().change(profileId, (all) => [all, all.map((each) => [each.id, each.answeredBy])]);
    assert.deepEqual(kept, [[id, 'dba']], release);
  }
});

test('the caches that 0.5.0 stored survive a change, and can be taken back', async (context) => {
  const { folder } = await copyOf(NEWEST, context);
  const families = ['cart:*', 'page:*'].map((pattern) => ({ database: 0, pattern }));
  const stored = { version: 1, connections: { shop: families, other: families } };
  writeFileSync(join(folder, 'settings/caches.json'), JSON.stringify(stored));
  const declarations = createDataDeclarations(storeIn(folder));
  await declarations.set('shop', { system: 'redis', database: 0, members: ['cart:*'] }, null);
  const cachesOf = async (id: string) => (await declarations.of(id)).flatMap(({ members }) => members);
  assert.deepEqual([await cachesOf('shop'), await cachesOf('other')], [['page:*'], ['cart:*', 'page:*']]);
});

for (const [kind, spoil] of Object.entries(SPOILED)) {
  test(`files ${kind} are reported and stay as they are, whatever is read or saved`, async (context) => {
    const { files, nowMs, answers, open } = await copyOf(NEWEST, context);
    // Most files are reached through the connection, and most saves through the audit log. The next test spoils the log.
    // A damaged record of a known store is written again.
    const spoiled = files.filter(
      (file) => /\.(?:jsonl?|db)$/.test(file) && !/(?:profiles\.json|audit\.jsonl)$|known-stores/.test(file),
    );
    for (const file of spoiled) spoil(file);
    const contents = contentsOf(spoiled);
    const app = await open();
    for (const ask of Object.values(questions(app, nowMs)))
      await ask().catch((error) => assert.notEqual(error.code, 'internal', error.message));
    for (const [name, save] of Object.entries(saves(app))) await assert.rejects(save, { code: 'damaged' }, name);

    const { runs } = await stateOf(app, 'runs.watch', {});
    assert.deepEqual(Object.keys(runs).toSorted(), Object.keys(answers['runs']!).toSorted());
    for (const { id: runId, error } of Object.values(runs)) {
      assert.equal(error?.code, 'damaged');
      const { hash } = (await app.call('runs.ways', { runId })).ways.find(({ way }) => way === 'stop')!;
      await app.call('runs.stop', { profileId: '', runId, hash, reason: 'It cannot be read.' });
    }
    const reported = Object.values((await stateOf(app, 'settings.damage', {})).files).map(({ keptAs }) => keptAs);
    assert.deepEqual(
      spoiled.filter((file) => !reported.includes(file) && !NOT_LISTED.test(file)),
      [],
    );
    await app.dispose();
    assert.deepEqual(changedSince(contents), []);
  });
}

test('nothing is added to an audit log or a verification of a newer version', async (context) => {
  const { folder, open } = await copyOf(NEWEST, context);
  const spoiled = [join(folder, 'data/audit/audit.jsonl'), join(folder, 'verification.00000001-0123456789ab.json')];
  writeFileSync(spoiled[1]!, '{}');
  for (const file of spoiled) setVersion(file, 99);
  const contents = contentsOf(spoiled);
  const app = await open();
  const newer = { details: { cause: 'newer-version' } };
  await assert.rejects(app.call('backupKeys.create', { name: 'New' }), newer);
  await assert.rejects(app.call('audit.accept', { reason: 'It cannot be read.' }), newer);
  for (const rereadMs of [1, 2]) await writeBackupVerification(folder, { rereadMs });
  assert.deepEqual(changedSince(contents), []);
});
