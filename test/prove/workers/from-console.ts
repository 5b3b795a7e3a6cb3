// A part of the proof `kubernetes`: a console that has only the rights of the chart's Role, and no way to the servers, runs a backup in four
// parts, a restore and a drill in the cluster, while pods, the console and the API server are killed.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1CronJob, V1Job } from '@kubernetes/client-node';
import { waitForStreamState } from '../../../main/kit/within-time.ts';
import { programsFolder } from '../../../main/lab/programs/programs.ts';
import { isRunFinished } from '../../../shared/model/run.ts';
import { nearConsole, screenOf } from '../../fixtures/backup/near-console.ts';
import { storeProfiles } from '../../fixtures/processes/command-line.ts';
import { NAMESPACE, type Manifest, type Part, type Rig } from '../kubernetes/rig.ts';
import { installChart, RELEASE, withoutClaims } from './chart.ts';
import { assertRefused, type Run } from './guards.ts';
import { copyingPart, disturbParts, JOBS, PARTS, patiently, podsOf } from './pods.ts';
import { openShop, RATE } from './shop.ts';

const ON = ['--on', 'kubernetes'];
const WORKER = `${RELEASE}-worker`;
const IN_PLACE = ['what=all', 'mode=in-place'];

export const proveFromConsole: Part = async (rig, held) => {
  const shop = await openShop(rig);
  const about = { ...shop.about, environment: 'production', kubernetes: await rig.placeFor('dba', []) } as const;
  const far = await nearConsole(shop.servers, { bucket: shop.bucket }, about);
  const { marsad, json } = far;
  assertRefused(await marsad(['runs', ...ON]), /"resources":\["cronjobs"\]/);

  await json('schedule', 'add', 'backup.take', '--cron', '30 3 * * *', '--name', 'Nightly');
  const subjects = [{ kind: 'ServiceAccount', name: 'dba', namespace: NAMESPACE }];
  const values = { ...(await json<object>('worker', 'values')), parts: { count: PARTS }, console: { subjects } };
  const manifests = await installChart(rig, values, shop.variables);
  const cronJobs = manifests.filter(({ kind }) => kind === 'CronJob') as V1CronJob[];
  assert.deepEqual(cronJobs.map(({ metadata, spec }) => `${metadata!.name} ${spec!.schedule}`).toSorted(), [
    'marsad-nightly 30 3 * * *',
    'marsad-worker @yearly',
  ]);
  assert.match((await marsad(['runs', ...ON])).stderr, /No Helm chart/);
  await rig.apply(
    forStandIn(
      rig,
      cronJobs.find(({ metadata }) => metadata!.name === WORKER)!,
    ),
  );
  held("helm template and a strict server-side dry run accept the chart; the console's schedule is a CronJob");

  const newestRun = async (): Promise<Run> => (await json<Run[]>('runs', ...ON))[0]!;
  const first = await shop.underTransfers(0, async () => {
    let kill: ((signal: NodeJS.Signals) => void) | undefined;
    const running = marsad(['run', 'backup.take', RATE, ...ON], (_text, given) => (kill = given));
    const ended = running.then(({ stderr }) => assert.fail(stderr));
    const part = await Promise.race([copyingPart(rig, WORKER), ended]);
    kill!('SIGKILL');
    assert.equal((await running).code, null);
    await disturbParts(rig, part);
    const { runId } = await patiently('the API server', () => newestRun().catch(() => undefined));
    return json<Run>('runs', 'follow', runId, ...ON);
  });
  assert.equal(first.taken.status, 'done');
  await shop.desk.json('run', 'backup.verify', `set=${first.taken.result.set}`);
  held(
    'a backup of four parts ends well, though the console, a part and the API server are killed, and a part runs twice',
  );

  await first.loseAll();
  const restore = ['run', 'backup.restore', `set=${first.taken.result.set}`, ...IN_PLACE, ...ON];
  assertRefused(await marsad(restore), /--confirm 'Shop'/);
  await json(...restore, '--confirm', 'Shop', '--reason', 'a lost bank');
  held(`the restore in the cluster asks for production's name, and is exact: ${await first.assertRestored()}`);
  assert.match(JSON.stringify(await json('audit', '--action', 'run.start', ...ON)), /a lost bank/);
  assert.match(JSON.stringify(await json('audit', '--action', 'worker.start')), /a lost bank/);
  await json('run', 'backup.drill', `set=${first.taken.result.set}`, '--yes', ...ON);
  held('both audit logs have the restore, and a drill passes in the cluster');

  const second = await shop.underTransfers(1, async () => {
    const { runId } = await json<Run>('run', 'backup.take', RATE, '--detach', ...ON);
    await copyingPart(rig, WORKER);
    await sleep(3000);
    for (const { metadata } of await podsOf(rig, WORKER)) rig.node.crash(metadata!.name!);
    assert.equal((await newestRun()).status, 'interrupted');
    return json<Run>('runs', 'resume', runId, '--take-over', 'its pod was killed', ...ON);
  });
  await shop.desk.json('run', 'backup.verify', `set=${second.taken.result.set}`);
  await second.loseAll();
  held("the worker's own pod is killed: a new Job shows the run as interrupted, and resumes it");

  const screen = await screenOf(far, rig.lifetime);
  const parameters = { set: second.taken.result.set, what: 'all', mode: 'in-place' };
  const asked = { profileId: 'shop', runbookId: 'backup.restore', parameters, on: 'kubernetes' } as const;
  const { hash: planHash } = await screen.call('runbooks.plan', asked);
  const confirmed = { confirmation: 'Shop', reason: 'from the screen' };
  await assert.rejects(screen.call('runbooks.start', { ...asked, ...confirmed, planHash }), /read-only/);
  await screen.call('profiles.setReadOnly', { profileId: 'shop', readOnly: false, ...confirmed });
  const { runId } = await screen.call('runbooks.start', { ...asked, ...confirmed, planHash });
  const limit = { late: 'late.servers', timeoutMs: 600_000, signal: new AbortController().signal } as const;
  const { run } = await waitForStreamState(
    screen,
    'run.watch',
    { runId },
    { ...limit, holds: (now) => isRunFinished(now.run.status) },
  );
  assert.deepEqual([run.status, run.on], ['done', 'kubernetes']);
  await screen.dispose();
  held(
    `a screen's restore of that backup waits for read-only to be lifted, and is exact: ${await second.assertRestored()}`,
  );

  await storeProfiles(far.folder, [{ ...far.profile, redis: { seeds: ['127.0.0.1:1'] } }]);
  assertRefused(await marsad(['plan', 'backup.take', ...ON]), /differs from this one in redis\.seeds/);
  await storeProfiles(far.folder, [{ ...far.profile, environment: 'staging' }]);
  assertRefused(await marsad([...restore, '--yes']), /differs from this one in environment/);
  await storeProfiles(far.folder, [far.profile]);
  await shop.assertNoSecretIn(manifests);
  held('a connection to other servers, or one that is not production, is refused, and no secret is shown');

  await patiently('its end', async () => (await rig.api<V1Job>('GET', `${JOBS}/${WORKER}`)).status?.succeeded === 1);
  assert.equal((await newestRun()).runId, runId);
  held('the idle worker ends by itself, and the next one has its runs');
};

/** The stand-in node has no claims, no loopback for each pod and no images: a folder, the pod's address and this machine's servers stand in. */
function forStandIn({ folder }: Rig, given: V1CronJob): Manifest {
  const cronJob = structuredClone(given);
  const spec = (cronJob.spec!.jobTemplate.spec = withoutClaims(cronJob.spec!.jobTemplate.spec!));
  const container = spec.template.spec!.containers[0]!;
  container.volumeMounts = container.volumeMounts!.filter(({ name }) => name !== 'scratch'); // or that folder would be moved into it
  container.args = container.args!.map((word) => word.replace('127.0.0.1', '$(POD_IP)'));
  container.env = [
    ...container.env!.map(({ name, value }) => ({
      name,
      value: value!.replace('/var/lib/marsad', join(folder, 'claim')),
    })),
    { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
    { name: 'MARSAD_PROGRAMS_DIR', value: programsFolder() },
  ];
  return cronJob as Manifest;
}
