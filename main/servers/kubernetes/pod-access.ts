// What a connection needs to reach servers that are pods: a tunnel of port-forwards, and the passwords that its user allowed to be read.

import type { Duplex } from 'node:stream';
import { formatAddress, parseAddress } from '../../../shared/address.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { POD_PASSWORD_NAMES } from '../../../shared/model/places/kubernetes.ts';
import type { Profile, Secrets } from '../../../shared/model/profile.ts';
import type { Tunnel } from '../connect/tunnel.ts';
import { appError } from '../../kit/app-error.ts';
import { KubeClient, KUBE_PODS_RESOURCE } from './client.ts';
import { operatorOfPod, type PodOperator } from './operators.ts';
import { resolveAddressToPod } from './pod-addresses.ts';
import { isError } from '../../../shared/errors/kinds.ts';

/** Null: no operator manages those servers. Throws where that cannot be told. */
export type PodOperatorLookup = (part: 'redis' | 'mongo') => Promise<PodOperator | null>;

export interface PodAccess {
  readonly operatorOf: PodOperatorLookup;
  /** A password that was typed goes before that of a Secret. */
  withPasswords(typed: Secrets): Secrets;
  tunnel(lifetime: Lifetime): Tunnel;
}

/** Sooner than whoever reads through it gives up: then the reason is known. */
const REACH_MS = 4_000;
/** Pollers ask every second, and a credential plugin may open a browser each time. */
const REST_AFTER_REFUSAL_MS = 30_000;

export async function loadPodAccess(
  { kubernetes, ssh, ...targets }: Pick<Profile, 'kubernetes' | 'ssh' | 'redis' | 'mongo'>,
  dataFolder: string | undefined,
): Promise<PodAccess> {
  if (ssh !== undefined) throw appError('bad_request', 'kubernetes.with-ssh');
  const client = new KubeClient(kubernetes!, { dataFolder });
  const read: Secrets = {};
  for (const name of POD_PASSWORD_NAMES) {
    const key = kubernetes!.passwords?.[name];
    // `echo password | base64` leaves a line end, which the servers' start scripts drop.
    if (key !== undefined) read[name] = (await client.secretValue(key)).replace(/\r?\n$/, '');
  }
  // A plugin may take longer than a reading waits for a server.
  const refusal = await client.signIn().then(
    () => null,
    (error: AppError) => error,
  );
  return {
    async operatorOf(part) {
      if (targets[part] === undefined) return null;
      const { seeds, addressMap } = targets[part];
      for (const seed of seeds) {
        const { host, port } = parseAddress(addressMap?.[seed] ?? seed);
        const found = await resolveAddressToPod(client, host, port);
        if (found !== null) return operatorOfPod(client, found.pod.metadata!);
      }
      throw appError('unreachable', 'kubernetes.no-pod', { namespace: client.place.namespace, address: seeds[0] });
    },
    withPasswords(typed) {
      const secrets = { ...typed };
      for (const name of POD_PASSWORD_NAMES) if (name in read) secrets[name] ||= read[name];
      return secrets;
    },
    tunnel: (lifetime) => new PodTunnel(client, lifetime, refusal),
  };
}

class PodTunnel implements Tunnel {
  readonly #client: KubeClient;
  readonly #lifetime: Lifetime;
  #trouble: AppError | null = null;
  #restsUntilMs = 0;

  constructor(client: KubeClient, lifetime: Lifetime, refusal: AppError | null) {
    this.#client = client;
    this.#lifetime = lifetime;
    if (refusal !== null) this.#note(refusal);
  }

  get trouble(): AppError | null {
    return this.#trouble ?? (this.#client.isSigningIn ? appError('timeout', 'sign-in.waiting') : null);
  }

  async open(): Promise<void> {
    this.#requireRested();
    await this.#client.list(KUBE_PODS_RESOURCE, { query: { fieldSelector: 'metadata.name=none' } });
  }

  async reach(host: string, port: number): Promise<Duplex> {
    this.#requireRested();
    const stream = await this.#forward(host, port).catch((error: AppError) => {
      this.#note(error);
      throw error;
    });
    this.#trouble = null;
    if (this.#lifetime.ended) {
      stream.destroy();
      throw appError('cancelled', 'kit.call-cancelled');
    }
    const release = this.#lifetime.add(() => void stream.destroy());
    return stream.once('close', () => void release());
  }

  #requireRested(): void {
    if (this.#trouble !== null && performance.now() < this.#restsUntilMs) throw this.#trouble;
  }

  #note(error: AppError): void {
    // A pod that is gone, or whose node does not answer, says nothing about the way to the others.
    const isOfOnePod = isError(error, 'kubernetes.no-pod', 'kubernetes.not-found', 'kubernetes.refused');
    this.#trouble = isOfOnePod ? null : error;
    const isOfSignIn = error.code === 'denied' && error.details?.['status'] !== 403;
    if (isOfSignIn) this.#restsUntilMs = performance.now() + REST_AFTER_REFUSAL_MS;
  }

  async #forward(host: string, port: number): Promise<Duplex> {
    const found = await resolveAddressToPod(this.#client, host, port, { timeoutMs: REACH_MS });
    if (found !== null) return this.#client.forward(found.pod.metadata!.name!, found.port, REACH_MS);
    const { namespace } = this.#client.place;
    throw appError('unreachable', 'kubernetes.no-pod', { namespace, address: formatAddress({ host, port }) });
  }
}
