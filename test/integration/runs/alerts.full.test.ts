// Trouble of real servers reaches a webhook once, with its cause first. `npm run prove -- alarms` waits for its end, too.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AlertsState } from '../../../shared/model/alerting/alert.ts';
import { startConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { startWebhook } from '../../fixtures/network/webhook.ts';
import { waitFor } from '../../fixtures/wait-for.ts';

interface Told {
  readonly event: string;
  readonly cause?: { readonly id: string; readonly title: string };
  readonly problems?: readonly object[];
}

const servers = await testServers();

test('a shard that is down sends one alert with its cause, although it has several problems', async () => {
  const [cluster, { url, told }] = await Promise.all([
    servers.redisCluster({ replicasPerPrimary: 0 }),
    startWebhook<Told>(servers.lifetime),
  ]);
  const { app } = await startConsole({
    lifetime: servers.lifetime,
    folder: await servers.newFolder('alerts'),
    redisSeeds: cluster.seeds,
    face: 'browser',
  });
  await app.call('notifications.save', {
    settings: {
      desktop: false,
      email: null,
      webhook: { url, secretHeader: 'Authorization' },
      alerts: { channels: ['webhook'], quiet: null, heartbeat: { url, minutes: 1440 } },
    },
    secrets: {},
  });
  await waitFor(() => told.some(({ event }) => event === 'heartbeat'), { what: 'a heartbeat' });
  const alerts = (): readonly Told[] => told.filter(({ event }) => event !== 'heartbeat');
  const [victim] = cluster.nodes;
  await victim!.kill();
  await waitFor(() => alerts().length > 0, { what: 'the alert' });
  assert.equal(alerts()[0]!.event, 'alert.began');
  assert.match(alerts()[0]!.cause!.id, /^redis\.primary-down/);
  assert.ok(alerts()[0]!.problems!.length > 1);
  assert.equal(alerts().length, 1);
});

test('a user-defined alert rule is tested on recorded metrics, sends an alert, and is acknowledged', async () => {
  const [server, { url, told }] = await Promise.all([servers.redisNode(), startWebhook<Told>(servers.lifetime)]);
  const about = {
    lifetime: servers.lifetime,
    folder: await servers.newFolder('rules'),
    redisSeeds: [`127.0.0.1:${server.port}`],
    face: 'browser',
  } as const;
  const { app, profileId } = await startConsole(about);
  await app.call('notifications.save', {
    settings: {
      desktop: false,
      email: null,
      webhook: { url, secretHeader: 'Authorization' },
      alerts: { channels: ['webhook'], quiet: null, heartbeat: null },
    },
    secrets: {},
  });
  const rule = { figure: 'redis.keys', side: 'above', limit: 2, minutes: 0 } as const;
  const client = server.connect();
  servers.lifetime.add(() => client.disconnect());
  await client.mset('a', '1', 'b', '2', 'c', '3');
  await waitFor(async () => (await app.call('recorder.lookBack', { ...rule, profileId })).times > 0);
  await app.call('alerts.saveRule', { rule: { ...rule, id: 'keys', profileId, level: 'page' } });
  // A busy machine may bring alerts of its own.
  const ofRule = (): Told[] =>
    told.filter(({ cause }) => cause?.title === `Redis: keys: 3 on 127.0.0.1:${server.port}`);
  await waitFor(() => ofRule().length > 0, { what: 'the alert of the rule' });
  await app.call('alerts.answer', { profileId });
  const answeredBy = (console: typeof app): Promise<string> =>
    new Promise((resolve) => {
      const onState = ({ open }: AlertsState): void => {
        const name = open[profileId]?.answeredBy;
        if (name) resolve(name);
      };
      console.watch('alerts.watch', {}, { onState });
    });
  const name = await answeredBy(app);
  await assert.rejects(() => app.call('alerts.answer', { profileId: 'none' }), { code: 'not_found' });

  await app.dispose();
  const again = await startConsole(about);
  assert.equal(await answeredBy(again.app), name, 'the next console knows of the alert and its answer');
  assert.equal(ofRule().length, 1);
});
