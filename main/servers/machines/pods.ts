// Servers that are pods of a StatefulSet. A restart is an eviction, so that PodDisruptionBudgets hold. Each request names its object's uid,
// so it can never hit the pod or the claim that follows.

import { isIP } from 'node:net';
import type { V1Pod, V1PodSpec } from '@kubernetes/client-node';
import { parseAddress } from '../../../shared/address.ts';
import { AppError } from '../../../shared/errors.ts';
import { appError } from '../../kit/app-error.ts';
import { KUBE_PODS_RESOURCE, type KubeClient } from '../kubernetes/client.ts';
import { resolveAddressToPod } from '../kubernetes/pod-addresses.ts';
import type { ServiceCandidate, ServiceCommand, ServiceManager } from './machine-control.ts';
import { statefulSetOf } from './pod-owners.ts';
import { VOLUME_CLAIM_RESOURCE, findDataVolumeClaim, requireReplaceablePvc, serverContainers } from './pod-volumes.ts';
import { waitUntil } from '../../../shared/errors/retry.ts';
import { monotonicClock } from '../../kit/system-clock.ts';

/** For a grace period, a volume that moves to another node, and an image that is pulled. */
const REPLACE_MS = 15 * 60_000;
/** The budget allowed the eviction a moment ago, and the other servers were well. */
const EVICT_MS = 30_000;
const PAUSE_MS = 500;
const TOO_MANY_REQUESTS = 429;
const DRY_RUN = { dryRun: 'All' };

export function podServiceManager(client: KubeClient): Required<ServiceManager> {
  const root = `/api/v1/namespaces/${client.place.namespace}`;
  const podNamed = async (name: string): Promise<V1Pod | undefined> =>
    (await client.list(KUBE_PODS_RESOURCE, { query: { fieldSelector: `metadata.name=${name}` } }))[0];

  /** False: a PodDisruptionBudget does not allow it now. */
  async function evict(name: string, uid: string, query: Readonly<Record<string, string>> = {}): Promise<boolean> {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    try {
      const body = { ...eviction, deleteOptions: { preconditions: { uid } } };
      await client.create(KUBE_PODS_RESOURCE, body, { name, subresource: 'eviction', query });
      return true;
    } catch (error) {
      if (error instanceof AppError && error.details?.['status'] === TOO_MANY_REQUESTS) return false;
      throw error;
    }
  }

  async function runsAgain(name: string, oldUid: string): Promise<boolean> {
    const pod = await podNamed(name).catch((error: AppError) => {
      if (error.code !== 'unreachable' && error.code !== 'timeout') throw error;
    });
    return pod?.status?.phase === 'Running' && pod.metadata!.uid !== oldUid;
  }

  return {
    // A server is the pod that the connection reaches at its address.
    async list(servers) {
      const found = new Map<string, ServiceCandidate & { readonly labels: string[] }>();
      for (const { label } of servers) {
        const { host, port } = parseAddress(label);
        const { name, uid } = (await resolveAddressToPod(client, host, port))?.pod.metadata ?? {};
        if (name === undefined || uid === undefined) continue;
        const labels = [...(found.get(name)?.labels ?? []), label];
        found.set(name, { name, uid, labels, is: (server) => labels.includes(server.label) });
      }
      return [...found.values()];
    },
    async commandsFor(name, server, job) {
      const pod = await podNamed(name);
      if (pod === undefined) throw appError('blocked', 'machines.no-service', { label: server.label });
      const set = await statefulSetOf(client, pod, job);
      const uid = pod.metadata!.uid!;
      const { host } = parseAddress(server.label);
      if (!job.mayMove && isIP(host) !== 0 && host === pod.status?.podIP && !pod.spec!.hostNetwork)
        throw appError('blocked', 'machines.known-by-ip', { name, label: server.label });
      const image = newImage(pod.spec!, set.spec!.template.spec!, server.port);
      const isOutdated = pod.metadata!.labels?.['controller-revision-hash'] !== set.status?.updateRevision;
      if (isOutdated && image !== undefined && job.kind !== 'upgrade')
        throw appError('blocked', 'machines.image-waits', { name, image });
      const claim = findDataVolumeClaim(pod, server.port, job.folder);
      if (!(await evict(name, uid, DRY_RUN))) throw appError('blocked', 'machines.budget', { name });
      const eviction: ServiceCommand = { argv: ['POST', `${root}/pods/${name}/eviction`, `uid=${uid}`] };
      if (job.kind !== 'resync') return [eviction];
      // Kubernetes keeps a deleted claim until its pod is gone. Then the StatefulSet creates both again.
      const { uid: claimUid, volume } = await requireReplaceablePvc(client, set, name, claim);
      await client.delete(VOLUME_CLAIM_RESOURCE, claim.name, { dryRun: ['All'] }); // a missing right must show now
      const path = `${root}/${VOLUME_CLAIM_RESOURCE.plural}/${claim.name}`;
      return [{ argv: ['DELETE', path, `uid=${claimUid}`], leavesVolume: volume }, eviction];
    },
    // The image's entry point and an init container may add options or replace the file, so the program is left out as unknown.
    async startCommandOf(name) {
      const containers = (await podNamed(name))?.spec?.containers ?? [];
      const lines = containers.map(({ command = [], args = [] }) => ['', ...command, ...args].join(' '));
      return lines.length === 1
        ? lines[0]!
        : (lines.find((line) => /(?:redis|valkey)-server(?!.*--sentinel)/.test(line)) ?? '');
    },
    async stateOf(name) {
      const { uid = '', deletionTimestamp } = (await podNamed(name))?.metadata ?? {};
      return { status: uid === '' || deletionTimestamp ? 'changing' : 'running', instance: uid };
    },
    async allowsStop(name) {
      const pod = await podNamed(name);
      if (pod === undefined) return false;
      await statefulSetOf(client, pod); // somebody may have begun a rolling update since the plan
      return evict(name, pod.metadata!.uid!, DRY_RUN);
    },
    async run(name, { argv: [method, path = '', precondition = ''] }) {
      const uid = precondition.replace('uid=', '');
      if (method === 'DELETE') {
        await client.delete(VOLUME_CLAIM_RESOURCE, path.split('/').at(-1)!, { preconditions: { uid } });
        return;
      }
      if (!(await eventually(EVICT_MS, () => evict(name, uid)))) throw appError('blocked', 'machines.budget', { name });
      if (!(await eventually(REPLACE_MS, () => runsAgain(name, uid))))
        throw appError('timeout', 'machines.pod-not-replaced', { name });
    },
  };
}

/** The image that the next pod's server would get, if it is another. A sidecar's is no upgrade of the server. */
function newImage(now: V1PodSpec, next: V1PodSpec, port: number): string | undefined {
  return serverContainers(next, port).find(
    ({ name, image }) => now.containers.find((each) => each.name === name)?.image !== image,
  )?.image;
}

async function eventually(withinMs: number, holds: () => Promise<boolean>): Promise<boolean> {
  return (await waitUntil(holds, { clock: monotonicClock, withinMs, pauseMs: PAUSE_MS })) ?? false;
}
