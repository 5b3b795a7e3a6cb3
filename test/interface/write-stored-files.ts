// Lets a release write its files: `node test/interface/write-stored-files.ts <checkout> <folder>`. The checkout's own engine works on real
// servers until it has written every format, and then answers the questions of stored-answers.ts about them.

import { cp, mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Clock } from '../../shared/clock.ts';
import { PROFILE_ID as profileId, questions, stateOf } from './stored-answers.ts';
import { waitFor } from '../fixtures/wait-for.ts';
import type { App } from '../../main/terminal/app.ts';

const [checkout, out] = process.argv.slice(2).map((path) => resolve(path)) as [string, string];
const load = (path: string) => import(pathToFileURL(join(checkout, path)).href);

// Journals and the audit log hold paths and names, and cannot be edited afterwards. None of this machine may get into them.
const HOME = '/tmp/marsad-example';
const paths = { settings: join(HOME, 'settings'), data: join(HOME, 'data'), cache: join(HOME, 'cache') };
await mkdir(HOME);
process.env['TMPDIR'] = HOME;
os.hostname = () => 'console.example';
syncBuiltinESMExports();

const { createApp }: typeof import('../../main/app.ts') = await load('main/app.ts');
const { createNodeHost }: typeof import('../../main/kit/node-host.ts') = await load('main/kit/node-host.ts');
const { createFileLog }: typeof import('../../main/kit/log.ts') = await load('main/kit/log.ts');
const { systemClock }: typeof import('../../main/kit/system-clock.ts') = await load('main/kit/system-clock.ts');
const { openKnownRuns }: typeof import('../../main/runbooks/remote/console/known-runs.ts') = await load(
  'main/runbooks/remote/console/known-runs.ts',
);
const { Lifetime }: typeof import('../../shared/lifetime.ts') = await load('shared/lifetime.ts');
const { serversIn }: typeof import('../fixtures/servers.ts') = await load('test/fixtures/servers.ts');
const { runRunbook }: typeof import('../fixtures/console.ts') = await load('test/fixtures/console.ts');

function open(face: 'browser' | 'command-line', clock: Clock): Promise<App> {
  const host = { ...createNodeHost(face), paths, operator: 'dba' };
  return createApp({ host, clock, log: createFileLog({ folder: join(HOME, 'logs'), now: Date.now }) });
}

const PASSPHRASE = 'an example passphrase';
const onProfile = { profileId };
const lifetime = new Lifetime('stored files');

const servers = await serversIn(lifetime);
const [redis, set] = await Promise.all([servers.redisNode(), servers.mongoSet({ members: [{}] })]);

async function connect(app: App): Promise<void> {
  const site = createServer((_, response) => response.setHeader('content-type', 'text/html').end('<h1>Shop</h1>'));
  await new Promise<void>((listening) => site.listen(0, '127.0.0.1', listening));
  lifetime.add(() => void site.close().closeAllConnections());
  const url = `http://127.0.0.1:${(site.address() as AddressInfo).port}/`;
  const profile = {
    id: profileId,
    name: 'Shop',
    environment: 'staging' as const,
    colour: '#b3261e',
    redis: { seeds: [`127.0.0.1:${redis.port}`] },
    mongo: { seeds: [...set.seeds], replicaSet: set.name },
    stores: [{ kind: 'local' as const, id: 'local', folder: join(HOME, 'store') }],
    site: { addresses: [url] },
  };
  await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
  await app.call('profiles.connect', { profileId, secrets: {} });
  await app.call('settings.save', { operator: 'night shift', theme: 'dark', proofDays: 12 });
  const { settings } = await stateOf(app, 'notifications.watch', {});
  const webhook = { url, secretHeader: 'X-Secret' };
  await app.call('notifications.save', {
    settings: { ...settings, webhook, alerts: { ...settings.alerts, channels: ['webhook'] } },
    secrets: {},
  });
  await app.call('notifications.test', { channel: 'webhook' });
}

/** The store gets a full backup in which both counters are 1, and slices that take them to 2 and then to 3. Returns a time at which they were 2. */
async function backUpContinuously(app: App): Promise<string> {
  const [keys, documents] = [redis.connect(), await set.connect()];
  lifetime.add(() => (keys.disconnect(), documents.close()));
  const counters = documents.db('released').collection('counters');
  const count = () =>
    Promise.all([keys.incr('released:counter'), counters.updateOne({}, { $inc: { n: 1 } }, { upsert: true })]);
  async function restorableTime(): Promise<string> {
    const until = new Date(Math.ceil(Date.now() / 1000 + 2) * 1000).toISOString();
    await waitFor(() => Date.now() > Date.parse(until) + 2000);
    await waitFor(() => app.call('runbooks.plan', { profileId, runbookId: 'backup.restore', parameters: { until } }));
    return until;
  }
  await count();
  await keys.set('released:deleted', 'in the undo log');
  await runRunbook({ app, profileId }, 'redis.delete-keys', { pattern: 'released:deleted' });
  await app.call('continuous.set', { profileId, enabled: true });
  await waitFor(async () =>
    (await app.call('continuous.status', onProfile)).sides.every(({ phase }) => phase === 'saving'),
  );
  await count();
  const until = await restorableTime();
  await count();
  await restorableTime();
  await app.call('team.sync', onProfile);
  await cp(join(HOME, 'store'), join(out, 'store'), { recursive: true });
  await app.call('continuous.set', { profileId, enabled: false });
  return until;
}

/** No worker is started: the release's own code notes one of the console's runs as that of a jump host. */
async function noteWorkerRun(app: App): Promise<void> {
  const [run] = Object.values((await stateOf(app, 'runs.watch', {})).runs);
  await openKnownRuns(paths.data, console.error).replace(profileId, [
    { ...run!, id: 'near-the-data', on: 'jump-host' },
  ]);
}

async function observe(app: App): Promise<void> {
  const figure = 'redis.usedMemoryBytes';
  await app.call('alerts.saveRule', {
    rule: { id: 'memory', profileId, figure, side: 'above', limit: 1, minutes: 0, level: 'page' },
  });
  await app.call('recorder.placeChart', { chart: { profileId, figure }, place: 0 });
  await app.call('security.probe', { profileId, only: 'databases' });
  await app.call('cdn.audit', onProfile);
  await app.call('vitals.measure', { profileId, loads: 1 });
  await app.call('scorecard.read', onProfile);
  const onPlan = { profileId, planId: 'production' };
  await app.call('roadmap.change', { ...onPlan, change: { do: 'start', startDay: '2026-12-27', weekend: 'fri-sat' } });
  await app.call('roadmap.change', {
    ...onPlan,
    change: { do: 'obstacle', taskId: null, note: 'No second machine yet' },
  });
  const { weeks } = await app.call('roadmap.check', onProfile);
  const byHand = weeks
    .flatMap(({ stages }) => stages)
    .flatMap(({ tasks }) => tasks)
    .find(({ kind }) => kind === 'hand')!;
  await app.call('roadmap.change', { ...onPlan, change: { do: 'tick', taskId: byHand.id, note: 'Agreed on Monday' } });
}

async function operate(app: App): Promise<void> {
  const own = (id: string, step: string) =>
    app.call('runbookFiles.save', {
      fileName: `${id}.yaml`,
      source: `runbook: ${id}\ntitle: Ours\nsummary: Our own\narea: operations\nsteps:\n  - { id: one, title: One, ${step} }\n`,
      replaces: null,
    });
  await own('own.look', 'look: [mongo.primary]');
  await own('own.wait', 'manual: true');
  await app.call('backupKeys.create', { name: 'Offsite' });
  await runRunbook({ app, profileId }, 'backup.take');
  const notify = { on: 'never' as const, channels: [] };
  const times = { cron: '0 2 * * *', timeZone: 'Asia/Riyadh', missed: 'catch-up' as const };
  const schedule = {
    name: 'Nightly',
    profileId,
    runbookId: 'own.look',
    parameters: {},
    enabled: true,
    notify,
    ...times,
  };
  const { id } = await app.call('schedules.save', { id: null, schedule, confirmation: '' });
  await app.call('schedules.runNow', { id });
  await stateOf(app, 'schedules.watch', {}, ({ schedules }) => schedules[id]?.last?.result === 'done');
  const { incidentId } = await app.call('incidents.open', { profileId, title: 'Redis is slow', severity: 'SEV2' });
  await app.call('incidents.note', { incidentId, text: 'ملاحظة بالعربية' });
  await app.call('incidents.advance', { incidentId, to: 'assess' });
  await app.call('incidents.close', { incidentId }); // every console that starts adds to an open one

  const waiting = { profileId, runbookId: 'own.wait', parameters: {} };
  const order = { ...waiting, planHash: (await app.call('runbooks.plan', waiting)).hash, reason: 'before the upgrade' };
  await app.call('approvals.createKey', { passphrase: PASSPHRASE });
  await app.call('approvals.request', order);
  const { runId } = await app.call('runbooks.start', { ...order, confirmation: '' });
  await stateOf(app, 'run.watch', { runId }, ({ waitingFor }) => waitingFor !== null);
}

async function beginMove(app: App): Promise<void> {
  const row = { section: 'collections', subject: 'released.users', path: 'email', rule: 'email' } as const;
  await app.call('masks.save', { onProfile: profileId, edit: { add: [row] } });
  const seeds = [`127.0.0.1:${(await servers.redisNode()).port}`];
  const profile = {
    id: 'new',
    name: 'New',
    environment: 'staging' as const,
    colour: '#b3261e',
    redis: { seeds },
    stores: [],
  };
  await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
  await runRunbook({ app, profileId: 'new' }, 'move.start', { from: profileId, what: 'redis' });
}

/** The files of the class and the seat hold TLS keys. They were made for this class, and protect nothing. */
async function teach(app: App): Promise<void> {
  await app.call('course.visit', { session: 1, stage: 'text', section: 1 });
  await app.call('course.finish', { session: 1, stage: 'text' });
  await app.call('exam.start', { seed: 1 });
  await app.call('exam.answer', { number: 1, chosen: 0 });
  await app.call('exam.finish', {});
  await app.call('exam.grade', { code: 30, documentation: 20, presentation: 10 });
  const { classId, token } = await app.call('classroom.open', { name: 'Monday', address: '127.0.0.1' });
  await app.call('classroom.join', { token, name: 'trainee-1' });
  await app.call('classroom.close', { classId });
  await app.call('school.freeze', { frozen: true });
}

try {
  const app = await open('browser', systemClock);
  lifetime.add(() => app.dispose());
  await connect(app);
  const until = await backUpContinuously(app);
  for (const work of [beginMove, operate, noteWorkerRun, observe, teach]) await work(app);
  await waitFor(async () => (await readdir(paths.settings)).includes('alert-episodes.json'), {
    what: 'an open alert',
    timeoutMs: 300_000,
  });
  await app.dispose();

  await cp(paths.settings, join(out, 'settings'), { recursive: true });
  await cp(paths.data, join(out, 'data'), { recursive: true });
  const anchor = (await readdir(paths.settings)).find((name) => name.startsWith('audit-anchor'))!;
  await rename(join(out, 'settings', anchor), join(out, 'settings', 'audit-anchor')); // it is named after the path of its log
  await rm(join(out, 'settings', 'approval-key.pem')); // PKCS #8, which is no format of Marsad's
  const nowMs = Date.now();
  const reader = await open('command-line', { ...systemClock, now: () => nowMs });
  lifetime.add(() => reader.dispose());
  const answers: Record<string, unknown> = {};
  for (const [name, ask] of Object.entries(questions(reader, nowMs))) answers[name] = await ask();
  await writeFile(join(out, 'answers.json'), `${JSON.stringify({ nowMs, until, answers })}\n`);
} finally {
  await lifetime.dispose();
  await rm(HOME, { recursive: true });
}
