// A request and its approval travel through the store, and a third console that writes there can neither approve nor hide them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitForStreamState } from '../../../main/kit/within-time.ts';
import { systemClock } from '../../../main/kit/system-clock.ts';
import type { TestConsole } from '../../fixtures/console.ts';
import { testServers } from '../../fixtures/servers.ts';
import { startTeam } from '../../fixtures/team.ts';
import { PATIENCE_MS } from '../../fixtures/wait-for.ts';

const passphrase = 'a passphrase of this test';
const DAY_MS = 86_400_000;

const servers = await testServers();
const redis = await servers.redisNode();
let aheadMs = 0;
const team = await startTeam(servers, { redisSeeds: [`127.0.0.1:${redis.port}`] });
const approver = await team.add('approver');
const { publicKey } = await approver.app.call('approvals.createKey', { passphrase });
const requester = await team.add('requester', {
  clock: { ...systemClock, now: () => systemClock.now() + aheadMs },
  profile: { approval: { asks: 'changes', approvers: [{ name: 'approver', publicKey: publicKey! }] } },
});
const { profileId } = requester;
const stranger = await team.add('stranger');
await stranger.app.call('approvals.createKey', { passphrase });

async function openAt({ app }: TestConsole) {
  for (const member of [requester, stranger, approver, requester, stranger]) await member.sync();
  const signal = AbortSignal.timeout(PATIENCE_MS);
  const first = { holds: () => true, late: 'late.servers', timeoutMs: PATIENCE_MS, signal } as const;
  return Object.values((await waitForStreamState(app, 'approvals.watch', {}, first)).requests);
}

async function send(value: string) {
  const plan = { profileId, runbookId: 'redis.configure', parameters: { setting: 'slowlog-max-len', value } };
  const choice = { ...plan, planHash: (await requester.app.call('runbooks.plan', plan)).hash, reason: 'a test' };
  const { id } = await requester.app.call('approvals.send', choice);
  return {
    id,
    start: (approval: string) => requester.app.call('runbooks.start', { ...choice, confirmation: '', approval }),
  };
}

async function sign({ app }: TestConsole, id: string) {
  const request = await app.call('approvals.read', { id });
  return app.call('approvals.sign', { request, hours: 1, reason: 'reviewed', passphrase });
}

test('a request that is withdrawn or a day old leaves the list', async () => {
  const { id, start } = await send('300');
  assert.equal((await send('300')).id, id);
  assert.equal((await openAt(approver)).length, 1);
  await assert.rejects(approver.app.call('approvals.withdraw', { id }), { id: 'approvals.request-of-other-console' });
  const { content } = await sign(approver, id);
  await requester.app.call('approvals.withdraw', { id });
  assert.deepEqual(await openAt(approver), []);
  await assert.rejects(start(content), { id: 'approvals.approval-used-already-good-one' });

  aheadMs = -DAY_MS - 60_000;
  await send('301').finally(() => (aheadMs = 0));
  assert.deepEqual(await openAt(approver), []);
});

test('only the signature of an approver lets the requester go on, whatever else is posted', async () => {
  const { id, start } = await send('200');
  const [seen] = await openAt(approver);
  assert.deepEqual([seen?.id, seen?.requester, seen?.console?.operator], [id, 'requester', 'requester']);

  const text = await stranger.app.call('approvals.read', { id });
  const request = JSON.parse(text) as { readonly id: string };
  const forged = { ...JSON.parse((await sign(stranger, id)).content), approver: 'approver', publicKey };
  for (const line of [forged, { end: 'withdrawn' }, null, { ...request, plan: 7 }])
    await stranger.engine.team.post('approval', stranger.profileId, request.id, JSON.stringify(line));
  for (const at of [requester, approver])
    assert.deepEqual(
      (await openAt(at)).map((each) => [each.id, each.approval]),
      [[id, null]],
    );

  assert.equal((await sign(approver, id)).isSent, true);
  assert.equal((await openAt(approver))[0]?.approval?.approvedBy, 'approver');
  const [signed] = await openAt(requester);
  const { runId } = await start(signed!.approval!.text);
  assert.equal(requester.engine.runbooks.summaryOf(runId)?.approvedBy, 'approver');
  for (const at of [requester, approver]) assert.deepEqual(await openAt(at), []);
});
