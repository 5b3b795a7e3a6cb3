// From a context of a kubeconfig to the options of a request. A credential plugin is a program: it runs without a shell, only after the
// user has confirmed its command, and what it prints reaches no error and no log.

import { execFile } from 'node:child_process';
import { Agent } from 'node:https';
import { promisify } from 'node:util';
import { z } from 'zod';
import type { KubernetesPlace } from '../../shared/model/places/kubernetes.ts';
import { appError } from '../kit/app-error.ts';
import { readUserFile, valueOf } from '../kit/files/user-file.ts';
import { pluginOf, readContexts, type Cluster, type Exec } from './kubeconfig.ts';
import { requireConfirmed } from './trusted-plugins.ts';

export interface Login {
  readonly server: string;
  readonly options: { readonly agent?: Agent; readonly headers?: Readonly<Record<string, string | string[]>> };
  readonly renewAtMs: number;
}

export interface LoginOptions {
  /** Holds the confirmations of credential plugins. Absent: none is run. */
  readonly dataFolder?: string | undefined;
  /** Ends the requests and the credential plugin that are under way. */
  readonly signal?: AbortSignal | undefined;
}

const ExecCredential = z.object({
  status: z.object({
    token: z.string().optional(),
    clientCertificateData: z.string().optional(),
    clientKeyData: z.string().optional(),
    expirationTimestamp: z.iso.datetime({ offset: true }).nullish(),
  }),
});

/** A plugin may wait for its user to sign in with a browser. */
const PLUGIN_MS = 60_000;
/** Other programs renew the tokens in files. */
const REREAD_MS = 60_000;
const BEFORE_EXPIRY_MS = 10_000;
/** Well before a load balancer drops an unused connection. */
const IDLE_MS = 10_000;

export async function logIn(place: KubernetesPlace, { dataFolder, signal }: LoginOptions): Promise<Login> {
  const { context } = place;
  const contexts = await readContexts(place.kubeconfig);
  const { cluster, user, missing } = contexts.find(({ name }) => name === context) ?? {};
  if (missing !== undefined) throw appError('not_found', 'kubernetes.no-entry', { context, missing });
  if (!user || !cluster?.server || !/^https?:$/.test(URL.parse(cluster.server)?.protocol ?? ''))
    throw appError('not_found', 'kubernetes.no-context', {
      context,
      known: contexts.map(({ name }) => name).join(', '),
    });
  const { server, 'proxy-url': proxy } = cluster;
  const provider = user['auth-provider']?.name;
  if (provider) throw appError('unsupported', 'kubernetes.auth-provider', { context, provider });
  if (proxy && !/^https?:/.test(proxy)) throw appError('unsupported', 'kubernetes.proxy', { context });
  // Like kubectl, send no credential without TLS: such a server is `kubectl proxy`, which signs in itself.
  if (server.startsWith('http:')) return { server, options: {}, renewAtMs: Infinity };
  if (user.exec) await requireConfirmed(dataFolder, place, pluginOf(user.exec, cluster));

  const ca = await contentOf(cluster['certificate-authority-data'], cluster['certificate-authority']);
  const given = user.exec ? await runPlugin(user.exec, cluster, ca, signal) : undefined;
  const token = (given?.token ?? (await contentOf(null, user.tokenFile)) ?? user.token)?.trim();
  const agent = new Agent({
    // Each socket to a pod begins with a look-up, whose TLS connection then carries the port-forward.
    keepAlive: true,
    timeout: IDLE_MS,
    ca,
    cert:
      given?.clientCertificateData ?? (await contentOf(user['client-certificate-data'], user['client-certificate'])),
    key: given?.clientKeyData ?? (await contentOf(user['client-key-data'], user['client-key'])),
    rejectUnauthorized: cluster['insecure-skip-tls-verify'] !== true,
    ...(cluster['tls-server-name'] && { servername: cluster['tls-server-name'] }),
    ...(proxy && { proxyEnv: { HTTPS_PROXY: proxy } }),
  });
  const headers = {
    ...(token && { authorization: `Bearer ${token}` }),
    ...(user.as && { 'impersonate-user': user.as, 'impersonate-group': user['as-groups'] }),
  };
  const expiresAtMs = given?.expirationTimestamp ? Date.parse(given.expirationTimestamp) : Infinity;
  return {
    server,
    options: { agent, headers },
    renewAtMs: given ? expiresAtMs - BEFORE_EXPIRY_MS : Date.now() + REREAD_MS,
  };
}

async function runPlugin(
  exec: Exec,
  cluster: Cluster,
  ca: string | undefined,
  signal: AbortSignal | undefined,
): Promise<z.infer<typeof ExecCredential>['status']> {
  const about = { server: cluster.server, 'certificate-authority-data': ca && Buffer.from(ca).toString('base64') };
  const spec = { interactive: false, ...(exec.provideClusterInfo && { cluster: about }) };
  const env = {
    ...process.env,
    ...Object.fromEntries(exec.env.map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion: exec.apiVersion, kind: 'ExecCredential', spec }),
  };
  try {
    const limits = { timeout: PLUGIN_MS, killSignal: 'SIGKILL', signal } as const;
    const running = promisify(execFile)(exec.command, exec.args, { env, windowsHide: true, ...limits });
    running.child.stdin?.end();
    return ExecCredential.parse(JSON.parse((await running).stdout)).status;
  } catch (error) {
    const { code, killed } = error as { readonly code?: string | number; readonly killed?: boolean };
    const { command } = exec; // its arguments may hold a client secret, and this error goes into alerts
    if (signal?.aborted) throw appError('cancelled', 'kit.call-cancelled');
    if (code === 'ENOENT') throw appError('denied', 'kubernetes.no-plugin', { command });
    throw appError('denied', killed ? 'kubernetes.plugin-late' : 'kubernetes.plugin-failed', { command });
  }
}

async function contentOf(base64: string | null | undefined, path: string | undefined): Promise<string | undefined> {
  if (base64) return Buffer.from(base64, 'base64').toString();
  if (path === undefined) return undefined;
  const read = await readUserFile(path, 'kubeconfig').catch(({ code }: NodeJS.ErrnoException) => {
    throw appError('denied', 'kubernetes.unreadable', { path, reason: code });
  });
  return valueOf(read, path);
}
