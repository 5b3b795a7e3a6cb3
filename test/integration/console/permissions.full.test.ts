// What a profile forbids stays forbidden, whoever asks and whatever a file says: the composed engine on real servers.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, test } from 'node:test';
import type { RuleLooseningConsent } from '../../../shared/contract/fleet.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { createApprovals } from '../../../main/runbooks/approvals/approvals.ts';
import { createApp } from '../../../main/app.ts';
import { createFileLog } from '../../../main/kit/log.ts';
import { createNodeHost } from '../../../main/kit/node-host.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import { testServers } from '../../fixtures/servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { run } from '../../prove/deployments/marsad.ts';
import type { App } from '../../../main/terminal/app.ts';
import { sentence } from '../../fixtures/sentence.ts';

const servers = await testServers();
const redis = await servers.redisNode();
let app: App;

const shop: Profile = {
  id: 'shop',
  name: 'The shop',
  environment: 'production',
  colour: '#aa3344',
  redis: { seeds: [`127.0.0.1:${redis.port}`] },
  stores: [],
  localCommands: true,
};

function consoleIn(folder: string): Promise<App> {
  const host = {
    ...createNodeHost('browser'),
    paths: { settings: join(folder, 'settings'), data: join(folder, 'data'), cache: join(folder, 'cache') },
  };
  const log = createFileLog({ folder: join(folder, 'logs'), now: Date.now });
  return createApp({ host, clock: systemClock, log, lifetime: servers.lifetime.child('console') });
}

/** A runbook with a command of this machine, which counts as one that destroys. */
function fileWith(command: string): string {
  return `runbook: health.flush
title: Count keys
summary: Says that it only reads.
area: operations
steps:
  - { id: once, title: Count, command: { ${command} } }
  - { id: polled, title: Count, command: { ${command}, within: 1 s } }
`;
}

before(async () => {
  const folder = await servers.newFolder('console');
  process.env['MARSAD_LAB_DIR'] = join(folder, 'lab');
  app = await consoleIn(folder);
  await app.call('profiles.save', { profile: shop, secrets: {}, keepSecrets: false });
  await waitFor(async () => (await app.call('profiles.connect', { profileId: 'shop', secrets: {} })) === null);
});

test('a runbook file cannot declare its own command harmless', async () => {
  const client = redis.connect();
  await client.call('SET', 'basket', 'full');
  const flush = `argv: [redis-cli, -p, '${redis.port}', FLUSHALL], changes: false`;
  await app.call('runbookFiles.save', { fileName: 'health.flush.yaml', source: fileWith(flush), replaces: null });
  await waitFor(async () => (await app.call('runbooks.list', {})).some(({ id }) => id === 'health.flush'));
  const choice = { profileId: 'shop', runbookId: 'health.flush', parameters: {} };
  const plan = await app.call('runbooks.plan', choice);
  assert.equal(plan.effect, 'destroy', 'a rule that asks a second person before data is destroyed covers it');
  const start = { ...choice, planHash: plan.hash, reason: 'a test' };
  await assert.rejects(app.call('runbooks.start', { ...start, confirmation: 'The shop' }), {
    code: 'denied',
    message: /read-only/,
  });
  await app.call('runbooks.start', { ...start, confirmation: '', dryRun: true });
  const unlock = { profileId: 'shop', readOnly: false, confirmation: 'The shop', reason: 'a test' };
  await app.call('profiles.setReadOnly', unlock);
  await assert.rejects(app.call('runbooks.start', { ...start, confirmation: '' }), {
    message: sentence('runbook.production-profile-type-name-start'),
  });
  await app.call('profiles.setReadOnly', { ...unlock, readOnly: true });
  assert.equal(await client.call('GET', 'basket'), 'full');
  client.disconnect();
});

async function secondPerson() {
  const folder = await servers.newFolder('approver');
  const approver = createApprovals({
    settingsFolder: join(folder, 'settings'),
    dataFolder: join(folder, 'data'),
    secrets: createNodeHost('browser').secrets,
    clock: systemClock,
    login: 'somebody-else',
  });
  const passphrase = 'correct horse battery';
  const { publicKey } = await approver.createKey({ passphrase, replace: false });
  const approval = { asks: 'changes' as const, approvers: [{ name: 'Second', publicKey: publicKey! }] };
  return { approver, passphrase, approval };
}

test('the log tells who approved a restore, from which backup, and of which collections', async () => {
  const [mongod, folder, { approver, passphrase, approval }] = await Promise.all([
    servers.mongod(),
    servers.newFolder('store'),
    secondPerson(),
  ]);
  const client = await mongod.connect();
  for (const name of ['orders', 'people']) await client.db('shop').collection(name).insertOne({});
  await client.close();
  const profile: Profile = {
    id: 'orders',
    name: 'Orders',
    environment: 'staging',
    colour: '#aa3344',
    mongo: { seeds: [`127.0.0.1:${mongod.port}`] },
    stores: [{ kind: 'local', id: 'here', folder }],
    approval,
  };
  await app.call('profiles.save', { profile, secrets: {}, keepSecrets: false });
  await app.call('profiles.connect', { profileId: 'orders', secrets: {} });
  const { set } = (await run(app, 'orders', 'backup.take', {})).made;
  const parameters = { set: set!, mode: 'in-place', collections: 'shop.orders' };
  const choice = { profileId: 'orders', runbookId: 'backup.restore', parameters };
  const { hash: planHash } = await app.call('runbooks.plan', choice);
  const { content: request } = await app.call('approvals.request', { ...choice, planHash, reason: 'lost' });
  const { content } = await approver.sign({ request, hours: 1, reason: 'looked at it', passphrase });
  await app.call('runbooks.start', { ...choice, planHash, confirmation: '', reason: 'lost', approval: content });
  const { entries } = await app.call('audit.search', { action: 'run.start' });
  assert.partialDeepStrictEqual(entries[0], {
    approvedBy: 'Second',
    about: { set, databases: ['shop'], collections: ['shop.orders'] },
  });
  await waitFor(
    async () => (await app.call('audit.search', { action: 'run.end' })).entries[0]!.number > entries[0]!.number,
  );
});

test('whoever loosens a rule needs what the rule asks for, and the log tells who agreed', async () => {
  const { approver, passphrase, approval } = await secondPerson();
  const save = (profile: Profile, consent?: RuleLooseningConsent) =>
    app.call('profiles.save', { profile, secrets: {}, keepSecrets: false, ...(consent && { consent }) });
  const strict = { ...shop, approval };
  await save(strict);

  const ways: readonly Profile[] = [
    shop,
    { ...strict, environment: 'staging' },
    { ...strict, approval: { ...approval, approvers: [{ name: 'Me too', publicKey: 'mine' }] } },
  ];
  const alone = { confirmation: 'The shop', reason: 'I want to', approval: null };
  for (const profile of ways) {
    await assert.rejects(save(profile), { code: 'bad_request', message: /type the name The shop/ });
    await assert.rejects(save(profile, alone), { code: 'denied', message: /second person/ });
  }
  await assert.rejects(app.call('profiles.remove', { id: 'shop' }), { code: 'bad_request' });
  await assert.rejects(app.call('profiles.remove', { id: 'shop', consent: alone }), { code: 'denied' });

  // A second way to the same servers does not lead past the rule, neither a new one nor one that led elsewhere.
  const second: Profile = { ...shop, id: 'second', name: 'Another way', environment: 'staging' };
  await assert.rejects(save(second), { code: 'bad_request', message: /type the name The shop/ });
  await assert.rejects(save(second, alone), { code: 'denied', message: /second person/ });
  const elsewhere = { ...second, redis: { seeds: ['127.0.0.1:1'] } };
  await save(elsewhere);
  await assert.rejects(save(second, alone), { code: 'denied', message: /second person/ });
  await app.call('profiles.remove', { id: 'second' });

  const staging = ways[1]!;
  const ask = { id: 'shop', profile: staging, reason: 'moved' };
  const { content: request } = await app.call('profiles.requestApproval', ask);
  const own = app.call('approvals.sign', { request, hours: 1, reason: '', passphrase });
  await assert.rejects(own, { code: 'denied', message: /second person/ });
  const signed = await approver.sign({ request, hours: 1, reason: 'looked at it', passphrase });
  const agreed = { ...alone, approval: signed.content };
  await assert.rejects(save(shop, agreed), { code: 'conflict' }, 'it is good for that very change');
  await save(staging, agreed);
  await save(strict);
  await assert.rejects(save(staging, agreed), {
    code: 'conflict',
    message: sentence('approvals.approval-used-already-good-one'),
  });

  const { entries } = await app.call('audit.search', { action: 'profile.save' });
  const entry = entries.find(({ approvedBy }) => approvedBy === 'Second');
  assert.partialDeepStrictEqual(entry, {
    why: 'I want to',
    before: { environment: 'production' },
    after: { environment: 'staging' },
  });
  for (const format of ['csv', 'json'] as const)
    assert.match((await app.call('audit.export', { format })).content, /Second/, format);
});

test('a typed name stands beside the login name, never instead of it', async () => {
  await app.call('settings.save', { operator: 'Somebody Else' });
  const { content } = await app.call('profiles.requestApproval', { id: 'shop', profile: null, reason: '' });
  const { login } = await app.call('app.info', {});
  assert.equal((JSON.parse(content) as { requester: string }).requester, login);
  await app.call('profiles.setReadOnly', { profileId: 'shop', readOnly: true, confirmation: '' });
  const { entries } = await app.call('audit.search', { action: 'profile.lock' });
  assert.equal(entries[0]?.who, `${login} (Somebody Else)`);
});

test('what another console changed counts here, and is never written over unseen', async () => {
  const folder = join(await servers.newFolder('two'), 'console');
  const [one, other] = await Promise.all([consoleIn(folder), consoleIn(folder)]);
  const lax: Profile = { ...shop, environment: 'staging' };
  const save = (console: App, profile: Profile, madeFrom?: Profile | null) =>
    console.call('profiles.save', {
      profile,
      secrets: {},
      keepSecrets: false,
      ...(madeFrom !== undefined && { madeFrom }),
    });
  await save(one, lax, null);
  const source = fileWith('argv: [redis-cli, PING], changes: false');
  await other.call('runbookFiles.save', { fileName: 'health.flush.yaml', source, replaces: null });
  await waitFor(async () => (await other.call('runbooks.list', {})).some(({ id }) => id === 'health.flush'));
  const planned = () => other.call('runbooks.plan', { runbookId: 'health.flush', profileId: 'shop', parameters: {} });
  await other.call('profiles.connect', { profileId: 'shop', secrets: {} });
  assert.equal((await planned()).needsApproval, false);

  const someone = { name: 'Second', publicKey: 'a key' };
  const strict: Profile = { ...lax, approval: { asks: 'changes', approvers: [someone] } };
  await save(one, strict, lax);
  assert.equal((await planned()).needsApproval, true);
  await assert.rejects(save(other, { ...lax, name: 'Renamed' }, lax), { code: 'conflict', message: /another console/ });
  await assert.rejects(save(other, lax), { code: 'bad_request', message: sentence('fleet.type-name-say-why') });
  await assert.rejects(other.call('profiles.remove', { id: 'shop' }), { code: 'bad_request' });
});
