// Each missing right is named with a rule, and the API server judges whether that rule is enough. A credential plugin waits for consent.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { quoteShellCommand } from '../../../shared/writers/shell-words.ts';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import type { KubernetesTarget } from '../../../shared/model/places/kubernetes.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import type { Part } from './rig.ts';
import { marsad } from './user.ts';

export const proveRights: Part = async (rig, held) => {
  // A Deployment behind a Service needs every right there is.
  const [port = 0] = await freePorts(1);
  const [metadata, labels] = [{ name: 'queue' }, { app: 'queue' }];
  const container = {
    name: 'redis',
    image: 'redis',
    command: `redis-server --bind $(IP) --port ${port} --requirepass $(PASS)`.split(' '),
    ports: [{ name: 'redis', containerPort: port }],
    env: [
      { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
      { name: 'PASS', valueFrom: { secretKeyRef: { name: 'queue', key: 'pass' } } },
    ],
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  await rig.apply(
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { pass: 'of-the-queue' } },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: labels, ports: [{ port: 6379, targetPort: 'redis' }] },
    },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { selector: { matchLabels: labels }, template } },
  );
  const { namespace } = rig.place;
  const firstPod = async () =>
    (await rig.api<{ items: { metadata: { name: string } }[] }>('GET', `/api/v1/namespaces/${namespace}/pods`))
      .items[0];
  await rig.readyPod((await waitFor(firstPod)).metadata.name);
  let added = 0;
  const add = (place: KubernetesTarget, ...more: string[]) =>
    marsad(
      rig,
      place,
      'connections',
      'add',
      `Queue ${(added += 1)}`,
      'redis/queue',
      '--namespace',
      namespace,
      '--environment',
      'staging',
      ...more,
    );

  const rules: { resources: string[]; verbs: string[] }[] = [];
  let place: KubernetesTarget = rig.place;
  for (const resource of ['pods', 'services', 'secrets', 'pods/portforward', undefined]) {
    place = await rig.placeFor(`user-${rules.length}`, rules);
    const { code, stderr } = await add(place, '--use-secrets');
    assert.equal(code === 0, resource === undefined, stderr);
    if (resource === undefined) break;
    const rule = /\{"apiGroups.*?\}/.exec(stderr)?.[0];
    assert.ok(rule, stderr);
    rules.push(JSON.parse(rule));
    assert.deepEqual(rules.at(-1)!.resources, [resource]);
    held(`without the right to ${resource}, the error names ${rule}`);
  }
  held('those four rules are enough');

  const unasked = await add(place);
  assert.ok(unasked.code !== 0 && /queue\/pass.*--use-secrets/.test(unasked.stderr), unasked.stderr);
  held('without --use-secrets, the password is not taken');

  const { token } = JSON.parse(await readFile(place.kubeconfig!, 'utf8')).users[0].user;
  const mark = join(rig.folder, 'plugin-ran');
  const script = `fs.writeFileSync(process.argv[1], ''); console.log(JSON.stringify({ status: { token: process.env.TOKEN } }))`;
  const exec = { command: process.execPath, args: ['-e', script, mark], env: [{ name: 'TOKEN', value: token }] };
  const byPlugin = { ...place, kubeconfig: await rig.writeKubeconfig('plugin', { exec }) };
  const { stderr } = await add(byPlugin, '--use-secrets');
  assert.ok(!existsSync(mark) && !stderr.includes(token));
  const trusted = await add(byPlugin, '--use-secrets', '--trust-plugin', /--trust-plugin (\w+)/.exec(stderr)![1]!);
  assert.ok(trusted.code === 0 && existsSync(mark), trusted.stderr);
  held('a credential plugin runs only once it is confirmed');

  // Longer than a first reading waits for servers, as when a person unlocks a password manager.
  const broken = join(rig.folder, 'signed-out');
  const slowly = (printed: string): string[] => [
    '-e',
    'setTimeout(() => { console.log(process.argv[1]); process.exit(+fs.existsSync(process.argv[2])) }, 8000)',
    printed,
    broken,
  ];
  const slowExec = { command: process.execPath, args: slowly(JSON.stringify({ status: { token } })) };
  const bySlowPlugin = { ...place, kubeconfig: await rig.writeKubeconfig('slow', { exec: slowExec }) };
  for (const [name, from, command] of [
    ['command', place, [process.execPath, ...slowly('of-the-queue')]],
    ['plugin', bySlowPlugin, ['echo', 'of-the-queue']],
  ] as const) {
    const words = ['redis://queue', '--namespace', namespace, '--redis-credentials', quoteShellCommand(command)];
    const addSlow = (as: string, ...more: string[]) => marsad(rig, from, 'connections', 'add', as, ...words, ...more);
    await addSlow(name, '--untested');
    await marsad(rig, from, 'connections', 'trust', '--profile', name, '--yes');
    const board = () => marsad(rig, from, 'fleet', '--profile', name);
    const waited = await board();
    assert.match(waited.stdout, /queue:6379/, waited.stdout + waited.stderr);
    assert.doesNotMatch(waited.stdout, /cannot (be read|sign in)/);
    await writeFile(broken, '');
    const [shown, tested] = await Promise.all([board(), addSlow(`${name} again`)]);
    for (const said of [shown, tested])
      assert.match(said.stdout + said.stderr, new RegExp(`credential ${name}.* failed`));
    assert.doesNotMatch(shown.stdout, /total-failure|setTimeout/);
    await rm(broken);
    held(`a slow credential ${name} is waited for, and one that fails is named as the cause`);
  }

  const certificate = { 'client-certificate': rig.tls.certFile, 'client-key': rig.tls.keyFile };
  const known = await add({ ...place, kubeconfig: await rig.writeKubeconfig('certificate', certificate) });
  const unknown = await add({ ...place, kubeconfig: await rig.writeKubeconfig('expired', { token: 'expired' }) });
  assert.match(known.stderr, /lacks the permission list on pods/);
  assert.match(unknown.stderr, /Signing in to Kubernetes with context rig failed/);
  held('a client certificate signs in, and a wrong token is told apart from a missing right');
};
