// The three alerts on the application that the course teaches fire and end on the class lab's shop, and the one that escalates says whom to call.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { createApp } from '../../../main/app.ts';
import { HEALTH_TIMEOUT_MS } from '../../../main/fleet/areas/apps/read-apps.ts';
import { createLog } from '../../../main/kit/log.ts';
import { createNodeHost } from '../../../main/kit/node-host.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { pollUntil } from '../../../main/lab/servers/until.ts';
import { ALERT_PRESETS } from '../../../shared/model/alerting/alert.ts';
import type { IncidentState } from '../../../shared/model/alerting/incident.ts';
import { CLASS_LAB_PROFILE as profileId } from '../../../shared/model/places/class-lab-profile.ts';
import { boardOfClassLab, testClassLab, TINY_SAMPLE } from '../../fixtures/class-lab.ts';
import { startWebhook } from '../../fixtures/network/webhook.ts';
import { testServers } from '../../fixtures/servers.ts';
import { PATIENCE_MS } from '../../fixtures/wait-for.ts';

interface Sent {
  readonly text: string;
  readonly more: string;
  readonly alert: { readonly id: string; readonly level: string; readonly status: string; readonly contacts: string[] };
  readonly cause: { readonly id: string };
}

const { lifetime } = await testServers();
const contacts = ['On call: +000 100', 'Owner of the shop: +000 200'];
const ACTIONS = {
  response: { figure: 'app.responseMs', level: 'notify' },
  errors: { figure: 'app.errorShare', level: 'page' },
  up: { figure: 'app.availability', level: 'page', escalates: true },
} as const;

const { cache } = (await testClassLab(lifetime, 'minimal', { sample: TINY_SAMPLE })).paths;
const paths = { cache, settings: join(cache, 'settings'), data: join(cache, 'data') };
const app = await createApp({
  host: { ...createNodeHost('browser'), paths },
  clock: systemClock,
  log: createLog(paths),
});
lifetime.add(() => app.dispose());
const { url, told } = await startWebhook<Sent>(lifetime);
const alerts = { channels: ['webhook' as const], quiet: null, heartbeat: null, contacts };
const webhook = { url, secretHeader: 'Authorization' };
await app.call('notifications.save', { settings: { desktop: true, email: null, webhook, alerts }, secrets: {} });
let onDesktop: readonly string[] = [];
lifetime.add(
  app.watch(
    'notifications.watch',
    {},
    { onState: (state) => (onDesktop = Object.values(state.alerts).map(({ title }) => title.en)) },
  ),
);
await app.call('load.start', {});
// A problem of the first readings would wait for five minutes.
await boardOfClassLab(app, ({ appFigures, clock }) =>
  assert.ok(appFigures?.responseMs.source === 'log' && clock.tick > 25),
);

test('response time notifies, errors page, and availability escalates, each with its source and its end', async () => {
  const saveRule = (id: keyof typeof ACTIONS, change = {}) => {
    const preset = ALERT_PRESETS.find(({ figure }) => figure === ACTIONS[id].figure)!;
    return app.call('alerts.saveRule', { rule: { ...preset, ...ACTIONS[id], id, profileId, minutes: 0, ...change } });
  };
  for (const id of ['response', 'errors', 'up'] as const) await saveRule(id);
  const sent = (rule: keyof typeof ACTIONS, status: string): Promise<Sent> =>
    pollUntil(() => told.find(({ cause, alert }) => cause.id === `apps.own-rule/${rule}` && alert.status === status), {
      what: `${rule}: ${status}`,
      timeoutMs: PATIENCE_MS + 150_000, // a figure looks back for a minute, and an alert ends a minute and a half after it
    });

  for (const on of ['app-1', 'app-2']) await app.call('classLab.inject', { fault: 'slow-network', on });
  const slow = await sent('response', 'firing');
  assert.match(slow.more, /^The value is .+, and your rule allows at most 100 ms\. Source: .* access log\.$/);
  await app.call('classLab.undo', {});
  for (const on of ['app-1', 'app-2']) await app.call('classLab.inject', { fault: 'kill', on });
  const [errors, down] = [await sent('errors', 'firing'), await sent('up', 'firing')];
  assert.match(errors.more, /at most 1 %\. Source: .* access log\.$/);
  assert.match(down.more, /at least 99\.9 %\. Source: .* load balancer.*\nCall: On call.*\nCall: Owner/);
  assert.deepEqual(
    [slow, errors, down].map(({ alert }) => [alert.level, alert.contacts]),
    [
      ['notify', []],
      ['page', []],
      ['page', contacts],
    ],
  );
  const { incidentId } = await app.call('incidents.open', { profileId, title: 'Down', severity: 'SEV1' });
  const incident = await new Promise<IncidentState>((onState) =>
    lifetime.add(app.watch('incident.watch', { incidentId }, { onState })),
  );
  assert.deepEqual(incident.contacts, contacts);

  // On a busy machine even a health check may need 100 ms. Without visitors, no response time reaches the checks' timeout.
  await app.call('load.stop', {});
  await saveRule('response', { limit: 2 * HEALTH_TIMEOUT_MS });
  await app.call('classLab.undo', {});
  for (const [rule, began] of [
    ['response', slow],
    ['errors', errors],
    ['up', down],
  ] as const)
    assert.equal((await sent(rule, 'resolved')).alert.id, began.alert.id);
  assert.deepEqual(
    onDesktop.map(
      (title) => /(resolved after .*: )?Application: availability/.test(title) && title.includes('resolved'),
    ),
    [false, true],
  );
  assert.match(await readFile(join(paths.data, 'logs', 'marsad.log'), 'utf8'), /console\.started[^]*alert\.raised/);
});
