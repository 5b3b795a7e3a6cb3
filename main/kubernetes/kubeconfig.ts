// Reads kubeconfig files as kubectl does. It runs nothing, and its errors never quote a file, which holds tokens.

import { createHash } from 'node:crypto';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parse, YAMLError } from 'yaml';
import { z } from 'zod';
import type { KubernetesContext } from '../../shared/model/places/found-servers.ts';
import type { CredentialPlugin } from '../../shared/model/places/kubernetes.ts';
import { appError } from '../kit/app-error.ts';
import { readUserFile, valueOf } from '../kit/files/user-file.ts';

/** Paths count from the folder of the file that names them. */
function schemaIn(folder: string) {
  const text = z.string().nullish();
  const path = text.transform((given) => (given ? resolve(folder, given) : undefined));
  const listOf = <Item extends z.ZodType>(item: Item) =>
    z
      .array(item)
      .nullish()
      .transform((items) => items ?? []);
  const name = z.string();
  const cluster = z.object({
    server: text,
    'certificate-authority': path,
    'certificate-authority-data': text,
    'insecure-skip-tls-verify': z.boolean().nullish(),
    'tls-server-name': text,
    'proxy-url': text,
  });
  const exec = z.object({
    apiVersion: text,
    // Without a folder it is looked up on PATH.
    command: z.string().transform((given) => (/[\\/]/.test(given) ? resolve(folder, given) : given)),
    args: listOf(z.coerce.string()),
    env: listOf(z.object({ name, value: z.coerce.string() })),
    provideClusterInfo: z.boolean().nullish(),
  });
  const user = z.object({
    token: text,
    tokenFile: path,
    'client-certificate': path,
    'client-certificate-data': text,
    'client-key': path,
    'client-key-data': text,
    as: text,
    'as-groups': listOf(z.string()),
    exec: exec.nullish(),
    'auth-provider': z.object({ name }).nullish(),
  });
  return z.object({
    'current-context': text,
    clusters: listOf(z.object({ name, cluster })),
    users: listOf(z.object({ name, user: user.nullish() })),
    contexts: listOf(z.object({ name, context: z.object({ cluster: text, user: text, namespace: text }) })),
  });
}

type File = z.infer<ReturnType<typeof schemaIn>>;
export type Cluster = File['clusters'][number]['cluster'];
export type User = NonNullable<File['users'][number]['user']>;
export type Exec = NonNullable<User['exec']>;

export interface Context {
  readonly name: string;
  readonly isCurrent: boolean;
  readonly namespace: string;
  readonly cluster: Cluster | undefined;
  readonly user: Partial<User>;
  /** The cluster or user that it names, and that no file defines. */
  readonly missing: string | undefined;
}

/** Of several files, the first that defines a name wins, and those that do not exist are skipped. */
export async function readContexts(file: string | undefined): Promise<readonly Context[]> {
  const listed = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter(Boolean);
  const paths = file !== undefined ? [file] : listed.length > 0 ? listed : [join(homedir(), '.kube', 'config')];
  const files = (await Promise.all(paths.map(readKubeconfig))).flatMap((each) => each ?? []);
  if (files.length === 0) throw appError('not_found', 'kubernetes.no-file', { paths: paths.join(', ') });
  if (files.every(({ contexts }) => contexts.length === 0))
    throw appError('not_found', 'kubernetes.no-contexts', { paths: paths.join(', ') });
  const current = files.map((each) => each['current-context']).find(Boolean);
  const clusters = files.flatMap((each) => each.clusters);
  const users = files.flatMap((each) => each.users);
  return files
    .flatMap((each) => each.contexts)
    .filter((one, _index, all) => all.find(({ name }) => name === one.name) === one)
    .map(({ name, context }) => ({
      name,
      isCurrent: name === current,
      namespace: context.namespace || 'default',
      cluster: clusters.find((each) => each.name === context.cluster)?.cluster,
      user: users.find((each) => each.name === context.user)?.user ?? {},
      missing: missingIn(clusters, context.cluster) ?? missingIn(users, context.user),
    }));
}

function missingIn(
  entries: readonly { readonly name: string }[],
  wanted: string | null | undefined,
): string | undefined {
  return wanted && !entries.some(({ name }) => name === wanted) ? wanted : undefined;
}

/** Without their credentials. */
export async function describeContexts(file: string | undefined): Promise<readonly KubernetesContext[]> {
  return (await readContexts(file)).map(({ name, isCurrent, namespace, cluster, user: { exec } }) => ({
    name,
    isCurrent,
    namespace,
    plugin: exec ? pluginOf(exec, cluster) : null,
  }));
}

export function pluginOf({ command, args, env }: Exec, cluster: Cluster | undefined): CredentialPlugin {
  const words = [command, ...args].map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : JSON.stringify(word)));
  const hash = createHash('sha256').update(JSON.stringify([command, args, env, cluster]));
  return {
    command: [...env.map(({ name }) => `${name}=…`), ...words].join(' '),
    server: cluster?.server ?? '',
    fingerprint: hash.digest('hex').slice(0, 32),
  };
}

async function readKubeconfig(path: string): Promise<File | undefined> {
  const read = await readUserFile(path, 'kubeconfig').catch(({ code }: NodeJS.ErrnoException) => {
    if (code !== 'ENOENT') throw appError('bad_request', 'kubernetes.unreadable', { path, reason: code });
  });
  if (read === undefined) return undefined;
  const text = valueOf(read, path);
  try {
    return schemaIn(dirname(resolve(path))).parse(parse(text, { logLevel: 'error', uniqueKeys: false }) ?? {});
  } catch (error) {
    const line = error instanceof YAMLError ? error.linePos?.[0].line : undefined;
    const field = error instanceof z.ZodError ? error.issues[0]!.path.join('.') : '';
    if (line !== undefined) throw appError('bad_request', 'kubernetes.no-yaml', { path, line: String(line) });
    throw appError('bad_request', field ? 'kubernetes.wrong-field' : 'kubernetes.no-kubeconfig', { path, field });
  }
}
