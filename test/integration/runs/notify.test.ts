// Results told for real: a mail server with TLS, a web server, and what is said when either fails.

import { test } from 'node:test';
import assert from 'node:assert/strict';
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../../shared/errors.ts';
import { Lifetime } from '../../../shared/lifetime.ts';
import { DEFAULT_NOTIFICATIONS, type NotificationSettings } from '../../../shared/model/alerting/notification.ts';
import type { ScheduleOutcome } from '../../../shared/model/schedule.ts';
import { text } from '../../../shared/text.ts';
import { sendEmail } from '../../../main/fleet/notifications/email.ts';
import { scheduleResultMessage, type ScheduleResult } from '../../../main/fleet/notifications/message.ts';
import {
  createNotificationSecrets,
  createNotificationStore,
} from '../../../main/fleet/notifications/notification-store.ts';
import { createNotifier, type Notifier, type NotifierOptions } from '../../../main/fleet/notifications/notifier.ts';
import { openNotificationDeliveryLog } from '../../../main/fleet/notifications/deliveries.ts';
import { openNotificationOutbox } from '../../../main/fleet/notifications/outbox.ts';
import { createUrlCredentialStore } from '../../../main/fleet/notifications/url-logins.ts';
import { memoryKeystore } from '../../../main/kit/settings/secret-scopes.ts';
import { postWebhook } from '../../../main/fleet/notifications/webhook.ts';
import { openHistoryFile } from '../../../main/features/recorder/history-file.ts';
import { createHistoryBatchWriter } from '../../../main/features/recorder/recording.ts';
import { lastReportPeriod } from '../../../main/features/reports/reports.ts';
import { appError } from '../../../main/kit/app-error.ts';
import { createNodeHost } from '../../../main/kit/node-host.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { clockAhead } from '../../fixtures/clocks/clock-ahead.ts';
import { startConsole } from '../../fixtures/console.ts';
import { manualClock } from '../../fixtures/manual-clock.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { sentence } from '../../fixtures/sentence.ts';
import {
  PASSWORD,
  folder,
  lifetime,
  certFile,
  mailServer,
  webServer,
} from '../../fixtures/network/notify-receivers.ts';

const outcome: ScheduleOutcome = {
  id: 'nightly@1',
  scheduleId: 'nightly',
  dueMs: 1_790_000_000_000,
  claimedMs: 1_790_000_001_000,
  endedMs: 1_790_000_062_000,
  kind: 'due',
  result: 'failed',
  skipped: null,
  runId: 'run-1',
  missedBefore: 2,
  error: { code: 'unreachable', message: 'redis-1:7000 does not answer.', hint: 'Start it.', retryable: true },
};
const result: ScheduleResult = {
  scheduleName: 'Nightly\r\nBcc: everybody@example.org',
  runbookId: 'backup.take',
  runbookTitle: text('title'),
  texts: { en: { title: 'Take a backup' }, ar: { title: 'أخذ نسخة احتياطية' } },
  profileId: 'shop',
  profileName: 'The shop',
  timeZone: 'UTC',
  outcome,
};

const email = (port: number, part: object = {}) => ({
  host: 'localhost',
  port,
  security: 'starttls' as const,
  caFile: certFile,
  username: 'marsad',
  from: 'marsad@example.org',
  to: ['dba@example.org', 'night@example.org'],
  ...part,
});

for (const security of ['starttls', 'tls'] as const) {
  test(`a mail by ${security} arrives, with every fact and no line of its own making`, async () => {
    const server = await mailServer(security === 'tls');
    await sendEmail(scheduleResultMessage(result, 'en'), {
      settings: email(server.port, { security }),
      password: PASSWORD,
    });
    const [mail] = server.mails;
    assert.match(mail!, /^Subject: .*Failed: Take a backup|^Subject: =\?UTF-8/m);
    for (const fact of [/redis-1:7000 does not answer/, /Start it/, /run-1/, /1 min 1 s/, /Missed before it: 2/])
      assert.match(mail!, fact);
    assert.doesNotMatch(mail!, /^Bcc:/m);
    assert.doesNotMatch(mail!, new RegExp(PASSWORD));
  });
}

test('what is wrong with a mail is said, without what was sent', async () => {
  const { port } = await mailServer(false);
  const send = (part: object, password: string | undefined = PASSWORD) =>
    sendEmail(scheduleResultMessage(result, 'en'), { settings: email(port, part), password });
  const refused = async (work: Promise<void>, code: string, message: RegExp): Promise<void> => {
    await assert.rejects(work, (error: AppError) => {
      assert.equal(error.code, code, error.message);
      assert.match(error.message, message);
      assert.doesNotMatch(JSON.stringify(error.toData()), /canary|wrong-one/);
      return true;
    });
  };
  await refused(send({}, 'wrong-one'), 'denied', sentence('notifications.mail-server-refused-name-or'));
  await refused(send({}, ''), 'denied', /rejected/);
  await refused(
    sendEmail(scheduleResultMessage(result, 'en'), { settings: email(port), password: undefined }),
    'denied',
    /not known here/,
  );
  await refused(
    send({ to: ['nobody@example.org'] }),
    'denied',
    sentence('notifications.mail-server-refused-sender-or'),
  );
  await refused(send({ caFile: undefined }), 'denied', /not trusted/);
  await refused(send({ caFile: join(folder, 'none.pem') }), 'bad_request', /cannot be read \(ENOENT\)/);
  await refused(send({ security: 'none', host: 'mail.example.org' }), 'denied', /without TLS/);
  await refused(send({ port: 1 }), 'unreachable', /localhost:1 did not accept/);
});

test('a mail counts as sent only when every recipient has it, and nobody gets it twice', async () => {
  const cases: [to: string[], reached: string[], named: string[]][] = [
    [['dba', 'nobody'], ['dba'], ['nobody']],
    [['dba', 'grey'], ['dba', 'grey'], []],
    [['grey', 'nobody'], ['grey'], ['nobody']],
    [
      ['dba', 'full', 'grey', 'nobody'],
      ['dba', 'grey'],
      ['full', 'nobody'],
    ],
    [['full', 'nobody'], [], ['full', 'nobody']],
  ];
  await Promise.all(
    cases.map(async ([to, reached, named]) => {
      const server = await mailServer(false);
      const settings = email(server.port, { to: to.map((name) => `${name}@example.org`) });
      const tries = { pausesMs: [0], clock: systemClock, signal: new AbortController().signal };
      const said = await sendEmail(scheduleResultMessage(result, 'en'), { settings, password: PASSWORD, tries }).then(
        () => '',
        ({ message }: AppError) => message,
      );
      const arrived = server.recipients.flat().map((address) => address.split('@')[0]);
      assert.deepEqual([to, arrived, to.filter((name) => said.includes(`${name}@`))], [to, reached, named]);
    }),
  );
});

const webhook = (url: string) => ({ url, secretHeader: 'X-Token' });
const never = new AbortController().signal;

test('a webhook gets the facts as JSON and the secret in its header; what fails for a moment is tried again', async () => {
  const server = await webServer((count, response) => response.writeHead(count < 3 ? 503 : 204).end());
  const clock = manualClock();
  const options = { settings: webhook(server.url), secret: 'hush', clock, signal: never };
  let isSent = false;
  const sent = postWebhook({ event: 'schedule.result' }, options).then(() => (isSent = true));
  await waitFor(async () => {
    await clock.advance(1_000);
    return isSent;
  });
  await sent;
  assert.equal(server.requests.length, 3);
  assert.equal(server.requests[2]?.headers['x-token'], 'hush');
  assert.deepEqual(JSON.parse(server.requests[2]!.body), { event: 'schedule.result' });
});

test('a refusal and a redirect are not tried again, and the secret goes nowhere else', async () => {
  const other = await webServer((_count, response) => response.end());
  const server = await webServer((_count, response) => response.writeHead(302, { location: other.url }).end());
  const options = { secret: 'hush', clock: manualClock(), signal: never };
  await assert.rejects(postWebhook({}, { ...options, settings: webhook(server.url) }), { message: /returned 302/ });
  assert.deepEqual([server.requests.length, other.requests.length], [1, 0]);
  await assert.rejects(postWebhook({}, { ...options, settings: webhook('http://hooks.example.org/') }), {
    code: 'denied',
    message: sentence('notifications.secret-not-sent-over-plain'),
  });
});

test('a webhook goes through the proxy of the environment, but not to loopback', async (context) => {
  const [proxy, local] = [
    await webServer((_, response) => response.end()),
    await webServer((_, response) => response.end()),
  ];
  const { env } = process;
  context.after(() => void (process.env = env));
  process.env = { http_proxy: proxy.url };
  const options = { secret: undefined, clock: manualClock(), signal: never, pausesMs: [] };
  await postWebhook({}, { ...options, settings: webhook('http://hooks.invalid/') });
  await postWebhook({}, { ...options, settings: webhook(local.url) });
  assert.deepEqual([proxy.requests.length, local.requests.length], [1, 1]);
});

async function notifierWith(
  settings: Partial<NotificationSettings>,
  failures: AppError[] = [],
  clock = systemClock,
  files: Pick<NotifierOptions, 'outbox' | 'deliveries'> = {},
): Promise<Notifier> {
  const own = lifetime.child('notifier');
  const settingsFolder = await mkdtemp(join(folder, 'settings-'));
  const store = createNotificationStore(
    { folder: settingsFolder, lifetime: own, report: assert.ifError },
    createUrlCredentialStore(memoryKeystore(), {}),
  );
  await store.save({ ...DEFAULT_NOTIFICATIONS, ...settings });
  return createNotifier({
    ...files,
    store,
    secrets: createNotificationSecrets(createNodeHost('browser').secrets, { MARSAD_SMTP_PASSWORD: PASSWORD }),
    host: { face: 'browser' },
    clock,
    lifetime: own,
    language: () => 'ar',
    toError: (thrown) => (thrown instanceof AppError ? thrown : new AppError('internal', String(thrown))),
    onFailure: (_channel, error) => failures.push(error),
  });
}

test('a rule says who hears what; a channel that fails is shown, and holds nobody up', async () => {
  const [mail, web] = [await mailServer(false), await webServer((_count, response) => response.writeHead(400).end())];
  const failures: AppError[] = [];
  const notifier = await notifierWith({ email: email(mail.port), webhook: webhook(web.url) }, failures);
  const done: ScheduleResult = { ...result, outcome: { ...outcome, result: 'done', error: null } };
  notifier.tell({ on: 'never', channels: ['email'] }, result);
  notifier.tell({ on: 'failure', channels: ['email'] }, done);
  await notifier.idle();
  assert.equal(mail.mails.length, 0);

  notifier.tell({ on: 'failure', channels: ['webhook', 'email', 'desktop'] }, result);
  await notifier.idle();
  assert.equal(mail.mails.length, 1);
  assert.equal(JSON.parse(web.requests[0]!.body).error.message, 'redis-1:7000 does not answer.');
  const { channels, notices } = notifier.state.get().state;
  assert.equal(channels['email']?.error, null);
  assert.match(channels['webhook']?.error?.message ?? '', /returned 400/);
  assert.deepEqual(
    failures.map(({ code }) => code),
    ['denied'],
  );
  assert.equal(notices['nightly@1']?.outcome.runId, 'run-1');
});

test('a receiver that fails is shown at once, also to the next process, and gets all within seconds of its return', async () => {
  let isDown = true;
  const web = await webServer((_count, response) => response.writeHead(isDown ? 500 : 200).end());
  const [data, clock, failures] = [await mkdtemp(join(folder, 'data-')), manualClock(), [] as AppError[]];
  const files = {
    outbox: openNotificationOutbox(data, assert.ifError),
    deliveries: openNotificationDeliveryLog(data, assert.ifError),
  };
  const notifier = await notifierWith({ webhook: webhook(web.url) }, failures, clock, files);
  const errorIn = (each: Notifier) => each.state.get().state.channels['webhook']!.error?.id;
  const names = ['first', 'second', 'third'];
  for (const scheduleName of names)
    notifier.tell({ on: 'failure', channels: ['webhook'] }, { ...result, scheduleName });
  await waitFor(() => errorIn(notifier) === 'notifications.webhook-at-answered');
  await notifier.idle();
  assert.equal(errorIn(await notifierWith({ webhook: webhook(web.url) }, [], clock, files)), errorIn(notifier));
  assert.equal(errorIn(await notifierWith({ webhook: webhook(`${web.url}/new`) }, [], clock, files)), undefined);

  const passFiveSeconds = async (): Promise<void> => {
    const before = web.requests.length;
    await clock.advance(5_000);
    await waitFor(() => web.requests.length > before);
    await notifier.idle();
  };
  for (let round = 0; round < 10; round += 1) await passFiveSeconds();
  const refused = web.requests.length;
  isDown = false;
  await passFiveSeconds();
  const sent = web.requests.slice(refused).map(({ body }) => names.find((name) => body.includes(`"${name}"`)));
  assert.deepEqual([sent, errorIn(notifier), failures.length], [names, undefined, 1]);
});

test('one full mailbox does not hold up the next mail to the others', async () => {
  const server = await mailServer(false);
  const to = ['dba@example.org', 'full@example.org'];
  const notifier = await notifierWith({ email: email(server.port, { to }) }, [], manualClock());
  for (const each of [result, result]) notifier.tell({ on: 'failure', channels: ['email'] }, each);
  await waitFor(() => server.mails.length === 2);
});

test('a test says what is wrong; settings hold no secret', async () => {
  const server = await mailServer(false);
  const notifier = await notifierWith({});
  await assert.rejects(notifier.test('email', result), {
    code: 'bad_request',
    message: sentence('notifications.channel-not-set-up'),
  });
  await notifier.save({ ...DEFAULT_NOTIFICATIONS, email: email(server.port) }, { smtpPassword: 'wrong-one' });
  await assert.rejects(notifier.test('email', result), { code: 'denied' });
  await notifier.save({ ...DEFAULT_NOTIFICATIONS, email: email(server.port) }, { smtpPassword: PASSWORD });
  await notifier.test('email', result);
  assert.equal(server.mails.length, 1);
  assert.doesNotMatch(JSON.stringify(notifier.state.get().state), /canary|wrong-one/);
});

test('what is told is bounded', () => {
  const long = { ...outcome, error: { code: 'internal', message: 'x'.repeat(50_000), retryable: false } as const };
  const { subject, body } = scheduleResultMessage({ ...result, scheduleName: 'n'.repeat(80), outcome: long }, 'ar');
  assert.ok(subject.length <= 150 && body.length < 2_000, `${subject.length} ${body.length}`);
  assert.match(subject, /فشل: أخذ نسخة احتياطية/);
  const failed = { ...outcome, error: appError('not_found', 'lab.no-lab-running').toData() };
  assert.match(scheduleResultMessage({ ...result, outcome: failed }, 'ar').body, /لا يوجد مختبر يعمل/);
});

test('the report of the week that is over is mailed once, as a PDF in each language', async () => {
  const { port, mails } = await mailServer(false);
  const [home, clock] = [join(folder, 'reporting'), clockAhead()];
  const open = async () => {
    const own = new Lifetime('reporting');
    lifetime.add(() => own.dispose());
    return { own, console: await startConsole({ lifetime: own, folder: home, face: 'browser', clock }) };
  };
  const first = await open();
  await first.console.app.call('notifications.save', {
    settings: {
      ...DEFAULT_NOTIFICATIONS,
      email: { ...email(port), to: ['dba@example.org'] },
      alerts: { ...DEFAULT_NOTIFICATIONS.alerts, channels: ['email'] },
      reports: 'week',
      reportsIn: 'both',
    },
    secrets: {},
  });
  await first.own.dispose();
  const file = openHistoryFile(join(home, 'data', 'history', 'history.db'));
  const recording = createHistoryBatchWriter(file, first.console.profileId);
  const { fromMs } = lastReportPeriod('week', Date.now());
  for (let second = 0; second < 120; second += 1)
    recording.add(fromMs + second * 1000, 1000, [['console.tookMs', [['console', 5]]]]);
  recording.end();
  file.close();

  process.env['MARSAD_SMTP_PASSWORD'] = PASSWORD; // as a service gives it
  const second = await open();
  await waitFor(() => clock.endSleepOf(60_000), { what: 'the minute in which connections are opened' });
  const [mail] = await waitFor(() => mails.length > 0 && mails, { what: 'the report' });
  const names = [...mail!.matchAll(/filename=(\S+)/g)].map(([, name]) => name);
  assert.equal(names.length, 2, mail!.slice(0, 2000));
  assert.match(names.join(' '), /-en\.pdf.*-ar\.pdf/);
  await second.own.dispose();
  assert.equal(mails.length, 1);
});
