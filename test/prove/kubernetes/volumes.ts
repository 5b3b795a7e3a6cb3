// Stands in for a storage driver: each claim gets a PersistentVolume, which is a local folder. Kubernetes binds, protects and releases them.

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { V1Container, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import type { ControlPlane } from './control-plane.ts';

export const folderOfVolume = (folder: string, volume: string): string => join(folder, 'volumes', volume);

export async function provisionVolumes({ api }: ControlPlane): Promise<void> {
  const { items } = await api<{ items: V1PersistentVolumeClaim[] }>('GET', '/api/v1/persistentvolumeclaims');
  for (const { metadata, spec } of items.filter((claim) => claim.spec!.volumeName === undefined)) {
    const { name, namespace, uid } = metadata!;
    await api('POST', '/api/v1/persistentvolumes', {
      metadata: { name: `pvc-${uid}` },
      spec: {
        accessModes: spec!.accessModes,
        capacity: spec!.resources!.requests,
        claimRef: { name, namespace, uid },
        csi: { driver: 'stand-in', volumeHandle: uid },
        persistentVolumeReclaimPolicy: 'Delete',
      },
    }).catch((error: Error) => {
      if (!error.message.startsWith('409')) throw error;
    });
  }
}

/** Pairs of a volume's folder and the path at which the container sees it. That path must be one that the rig may create. */
export async function claimMounts(
  { api }: ControlPlane,
  folder: string,
  { metadata, spec }: V1Pod,
  { volumeMounts = [] }: V1Container,
): Promise<string[][]> {
  const mounts: string[][] = [];
  for (const { name, mountPath } of volumeMounts) {
    const claim = spec!.volumes!.find((volume) => volume.name === name)!.persistentVolumeClaim?.claimName;
    if (claim === undefined) continue;
    const path = `/api/v1/namespaces/${metadata!.namespace}/persistentvolumeclaims/${claim}`;
    const pair = [
      folderOfVolume(folder, (await api<V1PersistentVolumeClaim>('GET', path)).spec!.volumeName!),
      mountPath,
    ];
    for (const each of pair) await mkdir(each, { recursive: true });
    mounts.push(pair);
  }
  return mounts;
}
