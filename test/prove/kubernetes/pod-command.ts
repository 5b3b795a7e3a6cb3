// What a kubelet would hand to a container, as a local command: its variables, and its Secret and ConfigMap volumes as local folders.

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { V1Container, V1EnvVar, V1Pod } from '@kubernetes/client-node';
import { writeAtomically } from '../../../main/kit/platform/files.ts';

/** The decoded entries of a Secret or a ConfigMap. */
export type ReadEntries = (plural: 'secrets' | 'configmaps', name: string) => Promise<Record<string, string>>;

export async function commandOf(
  pod: V1Pod,
  container: V1Container,
  { ip, folder, read }: { readonly ip: string; readonly folder: string; readonly read: ReadEntries },
): Promise<{ readonly words: readonly string[]; readonly env: Record<string, string> }> {
  const mounts = new Map<string, string>();
  for (const { name, mountPath } of container.volumeMounts ?? []) {
    const { secret, configMap, persistentVolumeClaim } = pod.spec!.volumes!.find((volume) => volume.name === name)!;
    if (persistentVolumeClaim) continue; // the node mounts it
    const local = join(folder, 'volumes', name);
    await mkdir(local, { recursive: true });
    const entries = secret
      ? await read('secrets', secret.secretName!)
      : configMap
        ? await read('configmaps', configMap.name!)
        : {};
    // The pod's other container may be reading it.
    for (const [key, value] of Object.entries(entries)) await writeAtomically(join(local, key), value, { mode: 0o600 });
    mounts.set(mountPath, local);
  }
  const env: Record<string, string> = { HOSTNAME: pod.spec!.hostname ?? pod.metadata!.name! };
  const expand = (given: string): string =>
    [...mounts]
      .reduce((words, [inside, local]) => words.replaceAll(inside, local), given)
      .replaceAll(/\$\((\w+)\)/g, (whole, name: string) => env[name] ?? whole);
  const valueOf = async ({ value, valueFrom }: V1EnvVar): Promise<string | undefined> => {
    const { secretKeyRef, configMapKeyRef, fieldRef } = valueFrom ?? {};
    if (secretKeyRef) return (await read('secrets', secretKeyRef.name!))[secretKeyRef.key];
    if (configMapKeyRef) return (await read('configmaps', configMapKeyRef.name!))[configMapKeyRef.key];
    return fieldRef ? fieldOf(pod, ip, fieldRef.fieldPath) : expand(value ?? '');
  };
  for (const { secretRef, configMapRef } of container.envFrom ?? [])
    Object.assign(env, await (secretRef ? read('secrets', secretRef.name!) : read('configmaps', configMapRef!.name!)));
  for (const variable of container.env ?? []) env[variable.name] = (await valueOf(variable)) ?? '';
  return { words: [...(container.command ?? []), ...(container.args ?? [])].map(expand), env };
}

/** The downward API. The index of an Indexed Job comes this way, too. */
function fieldOf({ metadata }: V1Pod, ip: string, path: string): string | undefined {
  const [, map, key] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path) ?? [];
  if (key !== undefined) return metadata![map as 'labels' | 'annotations']?.[key];
  return {
    'status.podIP': ip,
    'metadata.name': metadata!.name,
    'metadata.namespace': metadata!.namespace,
    'metadata.uid': metadata!.uid,
  }[path];
}
