// Looks at the Jobs and pods of a backup as an administrator would, and disturbs them.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Job, V1Pod } from '@kubernetes/client-node';
import type { Rig } from '../kubernetes/rig.ts';
import { CORE, pathOf } from './chart.ts';

export const JOBS = pathOf({ apiVersion: 'batch/v1', kind: 'Job' });
export const PARTS = 4;
const PATIENCE_MS = 10 * 60_000;

export async function patiently<Found>(what: string, look: () => Promise<Found | undefined | false>): Promise<Found> {
  for (const untilMs = Date.now() + PATIENCE_MS; Date.now() < untilMs; await sleep(500)) {
    const found = await look();
    if (found) return found;
  }
  throw new Error(`waited in vain for ${what}`);
}

export async function podsOf({ api }: Rig, job: string): Promise<readonly V1Pod[]> {
  return (await api<{ items: V1Pod[] }>('GET', `${CORE}/pods?labelSelector=job-name%3D${job}`)).items;
}

export async function hasFailed(rig: Rig, job: string): Promise<boolean> {
  const { status } = await rig.api<V1Job>('GET', `${JOBS}/${job}`).catch((): V1Job => ({}));
  return status?.conditions?.some(({ type }) => type === 'Failed') ?? false;
}

/** A pod of the Job that copies MongoDB, once all of them run. */
export function copyingPart(rig: Rig, job: string): Promise<V1Pod> {
  return patiently('four parts', async () => {
    if (await hasFailed(rig, job)) assert.fail(await logsOf(rig));
    const { items } = await rig.api<{ items: V1Job[] }>('GET', JOBS);
    const parts = items.find(({ spec, status }) => spec!.completions === PARTS && status?.ready === PARTS);
    return parts && (await podsOf(rig, parts.metadata!.name!))[0];
  });
}

/** The same index once more, in a pod that no Job knows of. */
export async function runAgain(rig: Rig, { metadata, spec }: V1Pod, suffix: string): Promise<string> {
  const name = `${suffix}-${metadata!.name}`;
  const index = 'batch.kubernetes.io/job-completion-index';
  const marks = { [index]: metadata!.annotations![index] };
  await rig.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: marks, annotations: marks }, spec });
  return name;
}

/** Of the pods whose names begin like this. */
export async function logsOf({ folder }: Rig, start = ''): Promise<string> {
  const pods = (await readdir(join(folder, 'pods')).catch(() => [])).filter((name) => name.startsWith(start));
  const logOf = (pod: string) => readFile(join(folder, 'pods', pod, 'marsad.log'), 'utf8').catch(() => '');
  return (await Promise.all(pods.map(logOf))).join('\n');
}

/** One part is killed, another runs twice, and the API server is killed. */
export async function disturbParts(rig: Rig, part: V1Pod): Promise<void> {
  const others = await podsOf(rig, part.metadata!.labels!['job-name']!);
  rig.node.crash(others.find(({ metadata }) => metadata!.name !== part.metadata!.name)!.metadata!.name!);
  await runAgain(rig, part, 'twin');
  await sleep(2000);
  const startAgain = await rig.killApiServer();
  await sleep(3000);
  await startAgain();
}
