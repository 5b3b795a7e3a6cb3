// What keeps Marsad from evicting a pod: missing rights, read-only, budgets, rolling updates and operators. The operators' resources are
// real custom resources, behind which no operator runs.

import assert from 'node:assert/strict';
import type { AppError } from '../../../shared/errors.ts';
import { runRunbook } from '../../fixtures/console.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { addBudget, BUDGETS, CORE, refused, SETS, uidsOf } from './restarts.ts';
import { NAMESPACE, type Part, type Rig } from './rig.ts';
import { addAndOpen, live, RESTART_RULES, rulesFor } from './user.ts';
import { redisCluster } from './workloads.ts';

const RESTART = 'redis.restart-nodes';

/** Group, kind, and the field that the advice for an upgrade names. */
const OPERATORS = [
  ['mongodbcommunity.mongodb.com', 'MongoDBCommunity', 'spec.version'],
  ['psmdb.percona.com', 'PerconaServerMongoDB', 'spec.image'],
  ['databases.spotahome.com', 'RedisFailover', 'spec.redis.image'],
  ['redis.redis.opstreelabs.in', 'RedisCluster', 'spec.kubernetesConfig.image'],
  ['unknown.example', 'Database', undefined],
] as const;

async function customResource({ api }: Rig, group: string, kind: string): Promise<object> {
  const plural = `${kind.toLowerCase()}s`;
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  await api('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  });
  const type = { apiVersion: `${group}/v1`, kind };
  const path = `/apis/${group}/v1/namespaces/${NAMESPACE}/${plural}`;
  const { metadata } = await waitFor(() =>
    api<{ metadata: { uid: string } }>('POST', path, { ...type, metadata: { name: 'shop' } }),
  );
  return { ...type, name: 'shop', uid: metadata.uid };
}

export const proveRefusals: Part = async (rig, held) => {
  const { api } = rig;
  const { pods } = await redisCluster(rig, 'cache');
  const rules: object[] = rulesFor('cache');
  const console = await addAndOpen(rig, await rig.placeFor('dba', rulesFor('cache')), 'redis/cache');
  const { app, profileId } = console;
  await console.shows('six nodes', ({ redisNodes }) => live(redisNodes).length === 6);
  const before = await uidsOf(rig, pods);
  const changeSet = (change: object) => api('PATCH', `${SETS}/cache`, change);

  await refused(console, 'kubernetes.forbidden', 'redis.rebalance'); // nobody can tell whether there is an operator
  for (const rule of RESTART_RULES.toReversed()) {
    await waitFor(async () =>
      (await refused(console, 'kubernetes.forbidden', RESTART)).hint!.includes(JSON.stringify(rule)),
    );
    rules.push(rule);
    await api('PATCH', `/apis/rbac.authorization.k8s.io/v1/namespaces/${NAMESPACE}/roles/dba`, { rules });
  }
  held('the plan names each missing rule');

  for (const [group, kind, field] of OPERATORS) {
    await changeSet({
      metadata: { ownerReferences: [{ ...(await customResource(rig, group, kind)), controller: true }] },
    });
    const key = field ? 'machines.operator-field' : 'machines.operator';
    const { message, hint = '' } = await refused(console, key, RESTART, { version: '8.8' });
    assert.ok(message.includes(`${kind}/shop`) && hint.includes(field ?? 'its manual'), `${message} ${hint}`);
    assert.ok((await refused(console, 'runbook.operator-undoes', 'redis.rebalance')).hint!.includes(`${kind}/shop`));
  }
  await changeSet({ metadata: { ownerReferences: null, labels: { 'app.kubernetes.io/managed-by': 'some-operator' } } });
  assert.match((await refused(console, 'machines.operator', RESTART)).message, /some-operator/);
  const setting = { setting: 'slowlog-max-len', value: '200' };
  assert.match(
    (await refused(console, 'runbook.operator-undoes', 'redis.configure', setting)).message,
    /some-operator/,
  );
  const unavailable = Object.keys(await app.call('runbooks.unavailable', { profileId }));
  assert.ok(unavailable.includes('redis.remove-node') && !unavailable.includes('redis.failover'), unavailable.join());
  await runRunbook(console, 'backup.take');
  await changeSet({ metadata: { labels: { 'app.kubernetes.io/managed-by': 'Helm' } } });
  held('the pods of four known operators, of an unknown one, and of one that only sets a label');
  await runRunbook(console, 'redis.configure', setting);
  held('a change of settings is refused under an operator, and runs under Helm; a backup runs under an operator');

  // The partition keeps Kubernetes from going on with it.
  const updateStrategy = { rollingUpdate: { partition: pods.length } };
  await changeSet({ spec: { updateStrategy, template: { metadata: { annotations: { changed: 'yes' } } } } });
  await refused(console, 'machines.rolling-update', RESTART);
  await changeSet({ spec: { template: { metadata: { annotations: null } } } });
  held('a rolling update that is not finished');

  await addBudget(rig, 'cache', 0);
  await refused(console, 'machines.budget', RESTART);
  const allow = (maxUnavailable: number) => api('PATCH', `${BUDGETS}/cache`, { spec: { maxUnavailable } });
  await allow(1);
  await waitFor(() => app.call('runbooks.plan', { profileId, runbookId: RESTART, parameters: {} }), {
    intervalMs: 500,
  });
  held('a budget that allows no eviction');

  await app.call('profiles.setReadOnly', { profileId, readOnly: true, confirmation: '' });
  await assert.rejects(runRunbook(console, RESTART), ({ message }: AppError) => /read-only/i.test(message));
  await app.call('profiles.setReadOnly', { profileId, readOnly: false, confirmation: 'Test' });
  assert.deepEqual(await uidsOf(rig, pods), before);
  held('a read-only connection; and no pod was touched so far');

  // Once the first pod has gone, the budget closes. The run waits, until an operator adopts the pods.
  const replaced = async () => {
    const { items } = await api<{ items: { metadata: { uid: string } }[] }>('GET', `${CORE}/pods`);
    return before.filter((uid) => !items.some(({ metadata }) => metadata.uid === uid)).length;
  };
  const notes: string[] = [];
  const ended = runRunbook(console, RESTART, {}, ({ steps }) => notes.push(JSON.stringify(steps))).then(
    () => 'done',
    String,
  );
  await Promise.race([waitFor(async () => (await replaced()) > 0), ended.then(assert.fail)]);
  await allow(0);
  await waitFor(() => notes.at(-1)?.includes('own.budget'), { what: 'the run to wait for the budget' });
  await changeSet({ metadata: { labels: { controller: 'late-operator' } } });
  assert.match(await ended, /managed by an operator/);
  assert.equal(await replaced(), 1);
  held('a run waits for a budget that closes, and stops when an operator takes over');
};
