// A Kubernetes cluster on this machine with one namespace: the real control plane, and a stand-in for the node.

import { dirname } from 'node:path';
import type { V1Pod, V1PolicyRule } from '@kubernetes/client-node';
import { findProgram } from '../../../main/lab/programs/programs.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { KubernetesTarget } from '../../../shared/model/places/kubernetes.ts';
import { serversIn } from '../../fixtures/servers.ts';
import { defaultMongod } from '../../fixtures/test-servers.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';
import { StandInNode } from './node.ts';

export const NAMESPACE = 'shop';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

export interface Rig extends ControlPlane {
  readonly lifetime: Lifetime;
  readonly folder: string;
  readonly node: StandInNode;
  /** The namespace, as its administrator reaches it. */
  readonly place: KubernetesTarget;
  /** Creates them in the namespace. */
  apply(...manifests: readonly Manifest[]): Promise<void>;
  /** The namespace, as a new service account with only these rules reaches it. */
  placeFor(name: string, rules: readonly V1PolicyRule[]): Promise<KubernetesTarget & { readonly kubeconfig: string }>;
  /** Waits until it is ready. */
  readyPod(name: string): Promise<V1Pod>;
  /** Deletes a pod of a StatefulSet, and waits for its successor, which has another address. */
  replacePod(name: string): Promise<V1Pod>;
}

const RBAC = 'rbac.authorization.k8s.io';
const CORE = `/api/v1/namespaces/${NAMESPACE}`;

export async function startRig(lifetime: Lifetime): Promise<Rig> {
  const { folder } = await serversIn(lifetime);
  const plane = await startControlPlane(lifetime, folder);
  const { api } = plane;
  const node = new StandInNode(lifetime.child('node'), plane, folder);
  node.images.set('redis', dirname((await findProgram('redis-server')).path));
  node.images.set('mongo', dirname(await defaultMongod()));
  await node.start();
  await api('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE } });
  await waitFor(() => api('GET', `${CORE}/serviceaccounts/default`), { what: 'the controllers', intervalMs: 250 });
  const place = { kubeconfig: plane.kubeconfig, context: 'rig', namespace: NAMESPACE };

  const apply: Rig['apply'] = async (...manifests) => {
    for (const manifest of manifests) {
      const root = manifest.apiVersion === 'v1' ? CORE : `/apis/${manifest.apiVersion}/namespaces/${NAMESPACE}`;
      await api('POST', `${root}/${manifest.kind.toLowerCase()}s`, manifest);
    }
  };
  const readyPod = (name: string, notUid?: string): Promise<V1Pod> =>
    waitFor(
      async () => {
        const pod = await api<V1Pod>('GET', `${CORE}/pods/${name}`);
        const isReady = pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
        if (isReady && pod.metadata!.uid !== notUid) return pod;
        throw new Error(`${JSON.stringify(pod.status)}; the node's last trouble: ${String(node.trouble)}`);
      },
      { what: `pod ${name}`, intervalMs: 200 },
    );
  return {
    ...plane,
    lifetime,
    folder,
    node,
    place,
    apply,
    readyPod: (name) => readyPod(name),
    replacePod: async (name) => readyPod(name, (await api<V1Pod>('DELETE', `${CORE}/pods/${name}`)).metadata!.uid),
    async placeFor(name, rules) {
      const metadata = { name };
      const subjects = [{ kind: 'ServiceAccount', name, namespace: NAMESPACE }];
      await apply(
        { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
        { apiVersion: `${RBAC}/v1`, kind: 'Role', metadata, rules },
        {
          apiVersion: `${RBAC}/v1`,
          kind: 'RoleBinding',
          metadata,
          subjects,
          roleRef: { apiGroup: RBAC, kind: 'Role', name },
        },
      );
      const path = `${CORE}/serviceaccounts/${name}/token`;
      const { status } = await api<{ status: { token: string } }>('POST', path, { spec: {} });
      return { ...place, kubeconfig: await plane.writeKubeconfig(name, { token: status.token }) };
    },
  };
}

/** A part of the proof. It throws where something does not hold, and calls `held` after each thing that does. */
export type Part = (rig: Rig, held: (what: string) => void) => Promise<void>;
