// Runs the credential plugin of a kubeconfig, without a shell. Its standard error is a prompt for the user, as with kubectl. Nothing that it
// prints reaches an error or a log.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { isatty } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { appError } from '../../kit/app-error.ts';
import { openSignInPrompt } from '../../kit/process/sign-in-prompts.ts';
import type { KubeconfigCluster, KubeconfigExec } from './kubeconfig.ts';

const KubeExecCredential = z
  .object({
    token: z.string().optional(),
    clientCertificateData: z.string().optional(),
    clientKeyData: z.string().optional(),
    expirationTimestamp: z.iso.datetime({ offset: true }).nullish(),
  })
  // Otherwise the request would go out as an anonymous one.
  .refine(({ token, clientCertificateData: cert, clientKeyData: key }) => (token || cert) && !cert === !key);
export type KubeExecCredential = z.infer<typeof KubeExecCredential>;

/** It may have opened a browser. */
const SILENT_MS = 60_000;
/** As long as a device code is valid. */
const PROMPTED_MS = 15 * 60_000;
const MAX_OUTPUT_LENGTH = 1024 * 1024;

export async function runKubeCredentialPlugin(
  exec: KubeconfigExec,
  cluster: KubeconfigCluster,
  ca: string | undefined,
  signal?: AbortSignal,
): Promise<KubeExecCredential> {
  const { command } = exec; // its arguments may hold a client secret, and errors go into alerts
  const interactive = exec.interactiveMode !== 'Never' && isatty(0) && isatty(2);
  if (exec.interactiveMode === 'Always' && !interactive)
    throw appError('denied', 'kubernetes.plugin-terminal', { command });
  const { 'certificate-authority': _file, ...about } = cluster;
  const authority = { 'certificate-authority-data': ca && Buffer.from(ca).toString('base64') };
  const spec = { interactive, ...(exec.provideClusterInfo && { cluster: { ...about, ...authority } }) };
  const env = {
    ...process.env,
    ...Object.fromEntries(exec.env.map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion: exec.apiVersion, kind: 'ExecCredential', spec }),
  };
  const child = spawn(command, exec.args, {
    env,
    windowsHide: true,
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
  });
  const prompt = openSignInPrompt(command);
  const late = new AbortController();
  let timer = setTimeout(() => late.abort(), SILENT_MS);
  child.stderr.setEncoding('utf8').on('data', (text: string) => prompt.append(stripVTControlCharacters(text)));
  child.stderr.once('data', () => {
    clearTimeout(timer);
    timer = setTimeout(() => late.abort(), PROMPTED_MS);
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(0, MAX_OUTPUT_LENGTH)));
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  try {
    const until = { signal: AbortSignal.any([late.signal, ...(signal ? [signal] : [])]) };
    // Not `close`: a browser that it has started keeps its standard error open.
    const [[code]] = await Promise.all([once(child, 'exit', until), once(child.stdout, 'end', until)]);
    return KubeExecCredential.parse(code === 0 && JSON.parse(output).status);
  } catch (error) {
    if (signal?.aborted) throw appError('cancelled', 'kit.call-cancelled');
    if ((error as NodeJS.ErrnoException).code === 'ENOENT')
      throw appError('denied', 'kubernetes.no-plugin', { command });
    throw appError('denied', late.signal.aborted ? 'kubernetes.plugin-late' : 'kubernetes.plugin-failed', { command });
  } finally {
    clearTimeout(timer);
    process.off('exit', kill);
    kill();
    for (const stream of [child.stdout, child.stderr]) stream.destroy();
    prompt.close();
  }
}
