// An app that the Finder or a desktop's menu starts has not been through the user's shell, and would find neither `aws` nor `docker`.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { signalProcessTree } from '../platform/process-tree.ts';

/** What decides which programs, cluster, cloud account and proxy the user's own tools take. No secret of the shell is taken over. */
const ADOPTED =
  /^(?:KUBECONFIG|AWS_(?:PROFILE|REGION|CONFIG_FILE|SHARED_CREDENTIALS_FILE)|DOCKER_(?:HOST|CONTEXT)|(?:https?|no)_proxy)$/i;
const SHELL_MS = 5000;

/** The variables to set. None where a terminal started the process, or where the shell fails or waits for input. */
export async function loginShellVariables(
  env: NodeJS.ProcessEnv,
  timeoutMs = SHELL_MS,
): Promise<Readonly<Record<string, string>>> {
  const { SHELL: shell, TERM: terminal, PATH: path = '' } = env;
  if (!shell?.startsWith('/') || terminal) return {};
  // Start-up files print greetings, so the answer stands between two marks.
  const mark = randomUUID();
  const child = spawn(shell, [/csh$/.test(shell) ? '-ic' : '-ilc', `echo ${mark}; /usr/bin/env; echo ${mark}`], {
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const { promise, resolve } = Promise.withResolvers<string>();
  const timer = setTimeout(() => (signalProcessTree(child, 'SIGKILL'), resolve('')), timeoutMs);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const [, between = '', after] = (output += text).split(mark);
    if (after !== undefined) resolve(between);
  });
  child.on('error', () => resolve('')).on('close', () => resolve(''));
  const printed = await promise;
  clearTimeout(timer);
  child.stdout.destroy();
  const variables = [...printed.matchAll(/^(\w+)=(.*)$/gm)].flatMap(([, name = '', value = '']) => {
    if (name === 'PATH') return [[name, [...new Set(`${value}:${path}`.split(':').filter(Boolean))].join(':')]];
    return ADOPTED.test(name) && env[name] === undefined ? [[name, value]] : [];
  });
  return Object.fromEntries(variables);
}
