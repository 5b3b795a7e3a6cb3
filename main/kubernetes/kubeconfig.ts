// Reads kubeconfig files as kubectl does. A credential plugin is a program: none may run before the user has confirmed its command.

import { createHash } from 'node:crypto';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { KubeConfig, User } from '@kubernetes/client-node';
import type { KubernetesPlace } from '../../shared/model/places/kubernetes.ts';
import { appError } from '../kit/app-error.ts';
import { readUserFile, valueOf } from '../kit/files/user-file.ts';

export interface CredentialPlugin {
  /** For people to read. The values of its variables may be secret, and are left out. */
  readonly command: string;
  /** Changes with the program, its arguments and its variables. */
  readonly fingerprint: string;
}

interface Exec {
  command: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
}

/** Of several files, the first that defines a name wins, and those that do not exist are skipped. */
export async function readKubeconfig(file: string | undefined): Promise<KubeConfig> {
  // Not the package's index, which takes twice as long to load.
  const { KubeConfig } = await import('@kubernetes/client-node/dist/config.js');
  const listed = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter(Boolean);
  const paths = file !== undefined ? [file] : listed.length > 0 ? listed : [join(homedir(), '.kube', 'config')];
  const parts: KubeConfig[] = [];
  for (const path of paths) {
    const read = await readUserFile(path, 'kubeconfig').catch(({ code }: NodeJS.ErrnoException) => {
      if (code !== 'ENOENT') throw appError('bad_request', 'kubernetes.unreadable', { path, reason: code });
    });
    if (read === undefined) continue;
    const text = valueOf(read, path);
    if (text.trim() === '') continue;
    const part = new KubeConfig();
    try {
      part.loadFromString(text);
      resolvePaths(part, dirname(resolve(path)));
    } catch {
      // The parser's own message quotes the file, tokens included.
      throw appError('bad_request', 'kubernetes.no-kubeconfig', { path });
    }
    parts.push(part);
  }
  if (parts.length === 0) throw appError('not_found', 'kubernetes.no-file', { paths: paths.join(', ') });
  const merged = new KubeConfig();
  merged.loadFromOptions({
    clusters: firstOfEachName(parts.flatMap(({ clusters }) => clusters)),
    users: firstOfEachName(parts.flatMap(({ users }) => users)),
    contexts: firstOfEachName(parts.flatMap(({ contexts }) => contexts)),
    currentContext: parts.find(({ currentContext }) => currentContext)?.currentContext ?? '',
  });
  return merged;
}

/** The kubeconfig with the place's context chosen. Rejects where signing in would run a program that is not confirmed. */
export async function openContext({ kubeconfig, context, trustedPlugin }: KubernetesPlace): Promise<KubeConfig> {
  const config = await readKubeconfig(kubeconfig);
  config.setCurrentContext(context);
  if (!URL.canParse(config.getCurrentCluster()?.server ?? '')) {
    const known = config.contexts.map(({ name }) => name).join(', ');
    throw appError('not_found', 'kubernetes.no-context', { context, known });
  }
  const user = config.getCurrentUser();
  // kubectl has dropped the other providers, which run a command line through a shell.
  const provider: { name?: string; config?: { exec?: unknown } } | undefined = user?.authProvider;
  if (provider && (provider.name !== 'oidc' || provider.config?.exec))
    throw appError('unsupported', 'kubernetes.auth-provider', { context, provider: provider.name });
  const plugin = pluginOf(user);
  if (plugin !== null && plugin.fingerprint !== trustedPlugin)
    throw appError('denied', 'kubernetes.plugin-unconfirmed', { context, ...plugin }, { details: { ...plugin } });
  return config;
}

export function pluginOf(user: User | null): CredentialPlugin | null {
  const exec: Exec | undefined = user?.exec;
  if (!exec) return null;
  const words = [exec.command, ...(exec.args ?? [])].map(String);
  const variables = exec.env ?? [];
  return {
    command: [
      ...variables.map(({ name }) => `${name}=…`),
      ...words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : JSON.stringify(word))),
    ].join(' '),
    fingerprint: createHash('sha256')
      .update(JSON.stringify([words, variables]))
      .digest('hex')
      .slice(0, 32),
  };
}

/** Paths count from the file that names them; a plugin without a folder is looked up on PATH. */
function resolvePaths(config: KubeConfig, folder: string): void {
  config.makePathsAbsolute(folder);
  for (const user of config.users) {
    const exec: Exec | undefined = user.exec;
    if (exec && /[\\/]/.test(exec.command)) exec.command = resolve(folder, exec.command);
  }
}

function firstOfEachName<Named extends { readonly name: string }>(all: readonly Named[]): Named[] {
  return all.filter((one) => all.find(({ name }) => name === one.name) === one);
}
