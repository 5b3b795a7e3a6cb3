// Who manages a pod. Marsad evicts only pods that a StatefulSet alone manages: an operator or a rolling update restarts pods in an order of
// its own, and two orders at once can stop a majority.

import type { V1ObjectMeta, V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { appError } from '../kit/app-error.ts';
import { STATEFUL_SETS, type KubeClient } from '../kubernetes/client.ts';
import type { Job } from './machine-control.ts';

/** By API group: the fields of an operator's resource whose change makes it restart or upgrade its pods. */
const OPERATOR_FIELDS: Readonly<Record<string, Readonly<Partial<Record<Job['kind'], string>>>>> = {
  'mongodbcommunity.mongodb.com': {
    restart: 'spec.statefulSet.spec.template.metadata.annotations',
    upgrade: 'spec.version',
  },
  'psmdb.percona.com': { restart: 'spec.replsets[].annotations', upgrade: 'spec.image' },
  'databases.spotahome.com': { restart: 'spec.redis.podAnnotations', upgrade: 'spec.redis.image' },
  'redis.redis.opstreelabs.in': { upgrade: 'spec.kubernetesConfig.image' },
};

const BUILT_IN = /^(?:v1|apps\/v1|batch\/v1)$/;

/** Throws `blocked` unless the pod is one of a StatefulSet that nobody else is working on. `job` only chooses the advice. */
export async function statefulSetOf(client: KubeClient, pod: V1Pod, job?: Job): Promise<V1StatefulSet> {
  const { name = '', ownerReferences, labels } = pod.metadata!;
  refuseOperator(name, pod.metadata!, job);
  const owner = ownerReferences?.find(({ controller }) => controller);
  const set = owner?.kind === 'StatefulSet' ? await client.get(STATEFUL_SETS, owner.name) : null;
  if (set === null || set.metadata!.uid !== owner?.uid) throw appError('blocked', 'machines.no-stateful-set', { name });
  refuseOperator(name, set.metadata!, job);
  refuseByLabel(name, set.metadata!);
  const { metadata, spec, status } = set;
  const isRolling =
    metadata!.generation !== status?.observedGeneration ||
    status?.updatedReplicas !== status?.replicas ||
    labels?.['controller-revision-hash'] !== status?.updateRevision;
  if (isRolling && spec?.updateStrategy?.type !== 'OnDelete')
    throw appError('blocked', 'machines.rolling-update', { name, set: metadata!.name });
  return set;
}

function refuseOperator(name: string, { ownerReferences }: V1ObjectMeta, job: Job | undefined): void {
  const resource = ownerReferences?.find(({ apiVersion }) => !BUILT_IN.test(apiVersion));
  if (resource === undefined) return;
  const owner = `${resource.kind}/${resource.name}`;
  const field = job && OPERATOR_FIELDS[resource.apiVersion.split('/')[0]!]?.[job.kind];
  if (field === undefined) throw appError('blocked', 'machines.operator', { name, owner });
  throw appError('blocked', 'machines.operator-field', { name, owner, field });
}

/** An owner reference cannot leave its namespace, so operators that span several mark their objects with a label. */
function refuseByLabel(name: string, { labels = {} }: V1ObjectMeta): void {
  const owner = [labels['app.kubernetes.io/managed-by'], labels['controller']].find((by) => /operator/i.test(by ?? ''));
  if (owner !== undefined) throw appError('blocked', 'machines.operator', { name, owner });
}
