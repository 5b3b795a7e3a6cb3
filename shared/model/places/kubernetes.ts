// A namespace of a Kubernetes cluster as the place where a connection's servers run. It names files and Secrets, and never holds a credential.

import { z } from 'zod';

export const KubernetesNamespace = z.string().regex(/^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/, 'schema.namespace');

/** One key of a Secret in the connection's namespace. */
export const KubeSecretKeyRef = z.strictObject({ secret: z.string().min(1).max(253), key: z.string().min(1).max(253) });
export type KubeSecretKeyRef = z.infer<typeof KubeSecretKeyRef>;

export const POD_PASSWORD_NAMES = ['redisPassword', 'sentinelPassword', 'mongoPassword'] as const;
export type PodPasswordName = (typeof POD_PASSWORD_NAMES)[number];
export type PasswordSecretRefs = Partial<Record<PodPasswordName, KubeSecretKeyRef>>;

export const KubernetesTarget = z.strictObject({
  /** A file on this machine. Absent: the files of `KUBECONFIG`, or `~/.kube/config`. */
  kubeconfig: z.string().min(1).max(4096).optional(),
  /** Always named: `kubectl config use-context` must not move a connection to another cluster. */
  context: z.string().min(1).max(500),
  namespace: KubernetesNamespace,
  /** Passwords that the user allowed to be read from Secrets, whenever the connection opens. */
  passwords: z.partialRecord(z.enum(POD_PASSWORD_NAMES), KubeSecretKeyRef).optional(),
});
export type KubernetesTarget = z.infer<typeof KubernetesTarget>;

/** The program that a context runs to sign in. */
export interface CredentialPlugin {
  /** For people to read. The values of its variables may be secret, and are left out. */
  readonly command: string;
  /** The API server that gets its credentials. */
  readonly server: string;
  /** Changes with the program, its arguments and variables, and the way to that server. */
  readonly fingerprint: string;
}

/** What the credential plugins that are running have written to their standard error. */
export interface SignInPrompts {
  readonly prompts: Readonly<Record<string, { readonly program: string; readonly text: string }>>;
}
