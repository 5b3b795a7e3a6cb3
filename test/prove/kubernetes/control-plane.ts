// The real etcd, API server, controller manager and scheduler on loopback, with RBAC on. Its requests share no code with the product's.

import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fetchCondaPackage, findCondaClient } from '../../../main/lab/programs/conda-forge.ts';
import { programsFolder } from '../../../main/lab/programs/programs.ts';
import { makeCertificates } from '../../../main/lab/servers/certificates.ts';
import { freePorts } from '../../../main/lab/servers/free-ports.ts';
import type { ServerTlsFiles } from '../../../main/lab/servers/redis-process.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { waitFor } from '../../fixtures/wait-for.ts';
import { Unavailable } from '../../runner/unavailable.ts';
import { needUserNamespaces } from '../../fixtures/systems/needs.ts';

export const KUBERNETES = { name: 'kubernetes-server', version: '1.34.3' };
const ETCD = { name: 'etcd', version: '3.4.16' };
const CONTROLLERS = [
  'job,cronjob,serviceaccount,statefulset,deployment,replicaset,disruption,garbagecollector',
  'persistentvolume-binder,pvc-protection',
].join();

export interface ControlPlane {
  readonly tls: ServerTlsFiles;
  /** The administrator's kubeconfig. Its context is called `rig`, like that of every other. */
  readonly kubeconfig: string;
  /** As the administrator. A PATCH is a merge patch. Rejects with the status and the answer. */
  api<Answer = unknown>(method: string, path: string, body?: object): Promise<Answer>;
  /** `user`: the fields of a kubeconfig's user. */
  writeKubeconfig(name: string, user: object): Promise<string>;
  /** Kills it; resolves with what starts it again. */
  killApiServer(): Promise<() => Promise<void>>;
}

/** A program that ends with `lifetime`, and with this process. Its output is appended to `log`. */
export function runProgram(
  lifetime: Lifetime,
  [program, ...args]: readonly string[],
  { log, ...options }: { readonly log: string; readonly cwd?: string; readonly env?: NodeJS.ProcessEnv },
): { readonly exit: Promise<number>; kill(signal: NodeJS.Signals): void } {
  const output = openSync(log, 'a');
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', program!, ...args], {
    ...options,
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  const exit = once(child, 'exit').then(([code]) => (code as number | null) ?? 137);
  lifetime.add(async () => {
    child.kill('SIGKILL');
    await exit;
  });
  return { exit, kill: (signal) => void child.kill(signal) };
}

export async function startControlPlane(lifetime: Lifetime, folder: string): Promise<ControlPlane> {
  await needUserNamespaces();
  const conda = await findCondaClient();
  if (conda === null)
    throw new Unavailable('Kubernetes comes from conda-forge: no micromamba, mamba or conda is on PATH');
  const kubernetes = await fetchCondaPackage(conda, KUBERNETES, programsFolder());
  const etcd = await fetchCondaPackage(conda, ETCD, programsFolder());
  const [etcdPort, peerPort, port] = await freePorts(3);
  const [etcdUrl, peerUrl] = [etcdPort, peerPort].map((each) => `http://127.0.0.1:${each}`);
  const server = `https://127.0.0.1:${port}`;
  const tls = await makeCertificates(join(folder, 'tls'));
  const ca = await readFile(tls.caFile);
  const token = randomUUID();
  const [tokens, key] = [join(folder, 'tokens.csv'), join(folder, 'accounts.key')];
  await writeFile(tokens, `${token},admin,admin,system:masters\n`);
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  await writeFile(key, privateKey.export({ type: 'pkcs1', format: 'pem' }));

  const run = (bin: string, name: string, flags: Readonly<Record<string, unknown>>) =>
    runProgram(lifetime, [join(bin, name), ...Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)], {
      log: join(folder, `${name}.log`),
      env: { PATH: process.env['PATH'] },
    });
  const send = async (method: string, path: string, body?: object): Promise<string> => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const sent = body ? JSON.stringify(body) : '';
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': type,
      'content-length': Buffer.byteLength(sent),
    };
    const asking = request(server + path, { method, ca, headers, signal: AbortSignal.timeout(30_000) }).end(sent);
    const [answer] = (await once(asking, 'response')) as [IncomingMessage];
    const said = await text(answer);
    if (answer.statusCode! >= 300) throw new Error(`${answer.statusCode} ${method} ${path}: ${said}`);
    return said;
  };
  const writeKubeconfig = async (name: string, user: object): Promise<string> => {
    const file = join(folder, `${name}.kubeconfig`);
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'rig',
      clusters: [{ name: 'rig', cluster: { server, 'certificate-authority': tls.caFile } }],
      users: [{ name, user }],
      contexts: [{ name: 'rig', context: { cluster: 'rig', user: name } }],
    };
    await writeFile(file, JSON.stringify(config));
    return file;
  };
  const startApiServer = async () => {
    const started = run(kubernetes, 'kube-apiserver', {
      'etcd-servers': etcdUrl,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'tls-cert-file': tls.certFile,
      'tls-private-key-file': tls.keyFile,
      'client-ca-file': tls.caFile,
      'endpoint-reconciler-type': 'none',
      'authorization-mode': 'RBAC',
      'token-auth-file': tokens,
      'service-account-issuer': server,
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      'service-cluster-ip-range': '10.96.0.0/16',
      'kubelet-preferred-address-types': 'InternalIP',
      // No controller here would take that taint off the node again.
      'disable-admission-plugins': 'TaintNodesByCondition',
    });
    await waitFor(() => send('GET', '/readyz'), { what: 'the API server', intervalMs: 250 });
    return started;
  };

  run(etcd, 'etcd', {
    'data-dir': join(folder, 'etcd'),
    'listen-client-urls': etcdUrl,
    'advertise-client-urls': etcdUrl,
    'listen-peer-urls': peerUrl,
  });
  let apiServer = await startApiServer();
  const kubeconfig = await writeKubeconfig('admin', { token });
  const common = { kubeconfig, 'secure-port': 0, 'leader-elect': false };
  run(kubernetes, 'kube-controller-manager', { ...common, controllers: CONTROLLERS });
  run(kubernetes, 'kube-scheduler', common);
  return {
    tls,
    kubeconfig,
    api: async (method, path, body) => JSON.parse(await send(method, path, body)),
    writeKubeconfig,
    async killApiServer() {
      apiServer.kill('SIGKILL');
      await apiServer.exit;
      return async () => void (apiServer = await startApiServer());
    },
  };
}
