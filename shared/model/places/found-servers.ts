// What a kubeconfig and a namespace offer to a new connection.

import type { MongoTarget, RedisTarget } from '../profile.ts';
import type { CredentialPlugin, PasswordSecretRefs } from './kubernetes.ts';

export interface KubernetesContext {
  readonly name: string;
  readonly isCurrent: boolean;
  readonly namespace: string;
  readonly plugin: CredentialPlugin | null;
}

/** One Redis or MongoDB deployment, as its pods and its servers describe it. */
export interface DiscoveredKubeDeployment {
  /** `redis/cache`, `mongo/shop-rs0` */
  readonly name: string;
  /** The names of its Sentinels' workloads, where those differ. */
  readonly aliases?: readonly string[];
  readonly redis?: RedisTarget;
  readonly mongo?: MongoTarget;
  readonly pods: number;
  readonly readyPods: number;
  /** Where its pods take their passwords from. */
  readonly passwords: PasswordSecretRefs;
}

/** `cache-redis/redis-password`, for the user to consent to. */
export function kubeSecretKeyPaths(passwords: PasswordSecretRefs): readonly string[] {
  return [...new Set(Object.values(passwords).map(({ secret, key }) => `${secret}/${key}`))];
}
