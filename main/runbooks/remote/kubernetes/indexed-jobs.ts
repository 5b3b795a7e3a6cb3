// Runs the parts of a backup as an Indexed Job. Kubernetes schedules and retries the pods and cleans up; this only creates the Job and waits.

import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Job } from '@kubernetes/client-node';
import { AppError } from '../../../../shared/errors.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import type { BackupPartRunner } from '../../../backup/context.ts';
import { appError } from '../../../kit/app-error.ts';
import { KUBE_JOBS_RESOURCE, KubeClient } from '../../../servers/kubernetes/client.ts';
import type { BackupPartJobSettings } from './job-settings.ts';
import { retry, isUnanswered } from '../../../../shared/errors/retry.ts';
import { monotonicClock } from '../../../kit/system-clock.ts';

type Work = Parameters<BackupPartRunner['run']>[0];

const POLL_MS = 1000;
/** Pods keep working while the API server is away. */
const MAX_OUTAGE_MS = 10 * 60_000;

export async function runJob(settings: BackupPartJobSettings, work: Work, signal: AbortSignal): Promise<void> {
  const client = new KubeClient(settings.place);
  const name = `${settings.namePrefix}-${work.name}`;
  let ending: Ending;
  try {
    // A request whose answer was lost may have created it.
    const create = async () =>
      (await client.get(KUBE_JOBS_RESOURCE, name, { signal })) ??
      client.create(KUBE_JOBS_RESOURCE, jobOf(settings, work, name), { signal });
    await throughOutages(create, signal);
    ending = await untilEnded(client, name, signal);
  } catch (error) {
    await client.delete(KUBE_JOBS_RESOURCE, name).catch(discardAs('clean-up')); // its pods also stop when they miss their order
    throw signal.aborted ? signal.reason : error;
  }
  // A Job that has ended stays for its logs, until `ttlSecondsAfterFinished`.
  if (ending.type === 'Failed')
    throw appError('unreachable', 'worker.job-failed', { name, reason: ending.message ?? ending.reason });
}

type Ending = NonNullable<NonNullable<V1Job['status']>['conditions']>[number];

export function finalJobCondition({ status }: V1Job): Ending | undefined {
  return status?.conditions?.find((each) => each.status === 'True' && /^(?:Complete|Failed)$/.test(each.type));
}

async function untilEnded(client: KubeClient, name: string, signal: AbortSignal): Promise<Ending> {
  for (;;) {
    const job = await throughOutages(() => client.get(KUBE_JOBS_RESOURCE, name, { signal }), signal);
    if (job === null) throw appError('conflict', 'worker.job-deleted', { name });
    const ending = finalJobCondition(job);
    if (ending) return ending;
    await sleep(POLL_MS, undefined, { signal });
  }
}

function jobOf({ count, job }: BackupPartJobSettings, { ticket, indexes }: Work, name: string): object {
  const spec = structuredClone(job);
  spec.template.spec.containers[0].args.push(Buffer.from(JSON.stringify(ticket)).toString('base64url'));
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name },
    spec: { ...spec, completionMode: 'Indexed', completions: indexes, parallelism: Math.min(count, indexes) },
  };
}

/** An API server that is starting denies requests until it has read its roles, so a refusal counts only before an outage. */
async function throughOutages<Answer>(ask: () => Promise<Answer>, signal: AbortSignal): Promise<Answer> {
  let isAway = false;
  // An API server that returns may refuse at first.
  const mayRepeat = (error: unknown): boolean => error instanceof AppError && (isAway ||= isUnanswered(error));
  return retry(ask, { clock: monotonicClock, signal, withinMs: MAX_OUTAGE_MS, pauseMs: POLL_MS, mayRepeat });
}
