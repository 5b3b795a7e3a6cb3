// Requests to the API server, inside one namespace. Each has a time limit, and fails with an AppError that holds no credential.
// Only the types of @kubernetes/client-node are used; CONTRIBUTING.md says why.

import type { IncomingMessage } from 'node:http';
import { request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type * as k8s from '@kubernetes/client-node';
import { AppError } from '../../../shared/errors.ts';
import type { KubernetesTarget, KubeSecretKeyRef } from '../../../shared/model/places/kubernetes.ts';
import { appError } from '../../kit/app-error.ts';
import { kubeApiError, type RbacPermission } from './api-errors.ts';
import { logInToKubernetes, type KubeLogin, type KubeLoginOptions } from './login.ts';
import { isError } from '../../../shared/errors/kinds.ts';

/** `Item` is only there for the types of the answers. */
export interface KubeResource<Item> {
  /** `v1`, `apps/v1` */
  readonly apiVersion: string;
  readonly plural: string;
  /** It belongs to no namespace. */
  readonly isOfCluster?: true;
  readonly item?: Item;
}

export const KUBE_PODS_RESOURCE: KubeResource<k8s.V1Pod> = { apiVersion: 'v1', plural: 'pods' };
export const KUBE_SERVICES_RESOURCE: KubeResource<k8s.V1Service> = { apiVersion: 'v1', plural: 'services' };
export const KUBE_SECRETS_RESOURCE: KubeResource<k8s.V1Secret> = { apiVersion: 'v1', plural: 'secrets' };
export const KUBE_STATEFUL_SETS_RESOURCE: KubeResource<k8s.V1StatefulSet> = {
  apiVersion: 'apps/v1',
  plural: 'statefulsets',
};
export const KUBE_JOBS_RESOURCE: KubeResource<k8s.V1Job> = { apiVersion: 'batch/v1', plural: 'jobs' };

export interface KubeRequestOptions {
  /** `labelSelector`, `fieldSelector`, `dryRun`, `container`, `tailLines`, … */
  readonly query?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

interface Call extends KubeRequestOptions {
  readonly name?: string;
  readonly subresource?: string | undefined;
  readonly body?: unknown;
}

const METHODS = { get: 'GET', list: 'GET', create: 'POST', patch: 'PATCH', delete: 'DELETE' } as const;
const REQUEST_MS = 15_000;
const PAGE_ITEMS = '500';

/** Nothing is read or run before the first request. Times in answers are strings, although the library's types say Date. */
export class KubeClient {
  readonly place: KubernetesTarget;
  readonly #options: KubeLoginOptions;
  #login: KubeLogin | undefined;
  #signingIn: Promise<KubeLogin> | undefined;

  constructor(place: KubernetesTarget, options: KubeLoginOptions = {}) {
    this.place = place;
    this.#options = options;
  }

  async list<Item>(resource: KubeResource<Item>, options: KubeRequestOptions = {}): Promise<Item[]> {
    const items: Item[] = [];
    let next = '';
    do {
      const query = { limit: PAGE_ITEMS, ...options.query, ...(next && { continue: next }) };
      const page = await this.#json<k8s.KubernetesListObject<never>>('list', resource, { ...options, query });
      items.push(...page.items);
      next = (page.metadata as { readonly continue?: string } | undefined)?.continue ?? '';
    } while (next);
    return items;
  }

  /** Null: there is none of that name. */
  get<Item>(resource: KubeResource<Item>, name: string, options: KubeRequestOptions = {}): Promise<Item | null> {
    return this.#json<Item>('get', resource, { ...options, name }).catch(nullIfMissing);
  }

  /** With `name` and `subresource`, for example the `eviction` of a pod. */
  create<Item>(resource: KubeResource<Item>, body: object, options: Omit<Call, 'body'> = {}): Promise<Item> {
    return this.#json('create', resource, { ...options, body });
  }

  /** A JSON merge patch: lists are replaced whole. */
  patch<Item>(
    resource: KubeResource<Item>,
    name: string,
    body: object,
    options: Omit<Call, 'body'> = {},
  ): Promise<Item> {
    return this.#json('patch', resource, { ...options, name, body });
  }

  /** False: it was gone already. What it owns goes with it. */
  async delete(
    resource: KubeResource<unknown>,
    name: string,
    how: k8s.V1DeleteOptions = {},
    options: KubeRequestOptions = {},
  ): Promise<boolean> {
    const body = { propagationPolicy: 'Background', ...how };
    return (await this.#send('delete', resource, { ...options, name, body }).catch(nullIfMissing)) !== null;
  }

  logs(pod: string, options: KubeRequestOptions = {}): Promise<string> {
    return this.#send('get', KUBE_PODS_RESOURCE, { ...options, name: pod, subresource: 'log' });
  }

  async secretValue({ secret, key }: KubeSecretKeyRef): Promise<string> {
    const value = (await this.get(KUBE_SECRETS_RESOURCE, secret))?.data?.[key];
    if (typeof value !== 'string')
      throw appError('not_found', 'kubernetes.no-secret-key', { secret, key, namespace: this.place.namespace });
    return Buffer.from(value, 'base64').toString();
  }

  /** One connection to a port of a pod. */
  async forward(pod: string, port: number, timeoutMs = REQUEST_MS): Promise<Duplex> {
    const { openPortForward } = await import('./port-forward.ts');
    const { server, options } = await this.signIn();
    const call = { name: pod, subresource: 'portforward', query: { ports: String(port) } };
    // A WebSocket begins with GET, and since Kubernetes 1.35 needs `create` as well.
    const right = this.#rightFor(['get', 'create'], KUBE_PODS_RESOURCE, call);
    try {
      return await openPortForward(this.#urlOf(server, KUBE_PODS_RESOURCE, call), options, timeoutMs, (answer) =>
        this.#refusal(answer, right),
      );
    } catch (error) {
      throw this.#failure(error, server);
    }
  }

  async #json<Answer>(verb: keyof typeof METHODS, resource: KubeResource<unknown>, call: Call): Promise<Answer> {
    const body = await this.#send(verb, resource, call);
    try {
      return JSON.parse(body) as Answer;
    } catch {
      throw appError('unreachable', 'kubernetes.no-api', { context: this.place.context });
    }
  }

  async #send(verb: keyof typeof METHODS, resource: KubeResource<unknown>, call: Call): Promise<string> {
    const { server, options } = await this.signIn();
    const url = this.#urlOf(server, resource, call);
    const late = AbortSignal.timeout(call.timeoutMs ?? REQUEST_MS);
    const body = call.body === undefined ? '' : JSON.stringify(call.body);
    const headers = {
      ...options.headers,
      'content-type': verb === 'patch' ? 'application/merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(body),
    };
    const signal = AbortSignal.any([late, call.signal, this.#options.signal].flatMap((each) => each ?? []));
    try {
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        const request = url.protocol === 'http:' ? requestPlain : requestTls;
        request(url, { ...options, method: METHODS[verb], headers, signal }, resolve)
          .on('error', reject)
          .end(Buffer.from(body)); // with a string, Node would encode the headers as it does the body
      });
      if (answer.statusCode! >= 300) throw await this.#refusal(answer, this.#rightFor([verb], resource, call));
      return await text(answer);
    } catch (error) {
      if (signal.aborted && !late.aborted) throw appError('cancelled', 'kit.call-cancelled');
      throw late.aborted ? appError('timeout', 'kubernetes.late', { server }) : this.#failure(error, server);
    }
  }

  async #refusal(answer: IncomingMessage, right: RbacPermission): Promise<AppError> {
    // The next request reads the kubeconfig again, and asks its plugin for a new token.
    if (answer.statusCode === 401) this.#login = undefined;
    return kubeApiError(answer.statusCode!, await text(answer), right, this.place.context);
  }

  #failure(error: unknown, server: string): AppError {
    if (error instanceof AppError) return error;
    const { code, message } = error as NodeJS.ErrnoException;
    return appError('unreachable', 'kubernetes.unreachable', { server, reason: code ?? message });
  }

  get isSigningIn(): boolean {
    return this.#signingIn !== undefined;
  }

  /** Requests that begin together share one run of the plugin. */
  async signIn(): Promise<KubeLogin> {
    if (this.#login !== undefined && Date.now() < this.#login.renewAtMs) return this.#login;
    this.#signingIn ??= logInToKubernetes(this.place, this.#options).finally(() => (this.#signingIn = undefined));
    return (this.#login = await this.#signingIn);
  }

  #urlOf(
    server: string,
    { apiVersion, plural, isOfCluster }: KubeResource<unknown>,
    { name, subresource, query }: Call,
  ): URL {
    const scope = isOfCluster ? [] : ['namespaces', this.place.namespace];
    const steps = [...scope, plural, name, subresource].flatMap((step) => step ?? []);
    // URL would resolve these, and the request would be about something else.
    if (steps.some((step) => /^\.{0,2}$/.test(step)))
      throw appError('not_found', 'kubernetes.not-found', { what: plural, namespace: this.place.namespace });
    const root = `${server}/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;
    return new URL(`${root}/${steps.map(encodeURIComponent).join('/')}?${new URLSearchParams(query)}`);
  }

  #rightFor(
    verbs: readonly string[],
    { apiVersion, plural, isOfCluster }: KubeResource<unknown>,
    { name, subresource }: Call,
  ): RbacPermission {
    const group = apiVersion.includes('/') ? apiVersion.split('/')[0]! : '';
    const resource = subresource === undefined ? plural : `${plural}/${subresource}`;
    return { verbs, group, resource, namespace: this.place.namespace, isOfCluster, name };
  }
}

function nullIfMissing(error: AppError): null {
  if (isError(error, 'kubernetes.not-found')) return null;
  throw error;
}
