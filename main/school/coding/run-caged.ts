// Starts the process for a trainee's code, with no rights, and kills it at its limits. It must never trust what comes back.
//
// Three walls: a context without objects of Node (cage.mjs); Node's permission model, which refuses files, processes, threads and addons;
// and, where Linux allows it, a network namespace with nothing in it. The permission model of Node 24 does not cover the network.

import { execFile, spawn } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { currentOs } from '../../kit/platform/system.ts';

export interface SandboxRequest {
  readonly code: string;
  readonly declares: string;
  readonly world: string;
  readonly driver: string;
  readonly inputs: readonly unknown[];
}

export interface SandboxResult {
  /** One for each case that came to an end. */
  readonly lines: readonly string[];
  readonly end: 'done' | 'time' | 'memory' | 'output' | 'crash';
  readonly hasNamespace: boolean;
}

export const SANDBOX_MEMORY_LIMIT_MB = 64;
const MAX_OUTPUT_BYTES = 500_000;
const CAGE = realpathSync(join(import.meta.dirname, 'cage.mjs'));
const NAMESPACE = ['/usr/bin/unshare', '--user', '--net'];
/** A process that runs out of memory aborts, and would leave a core file. */
const NO_CORE_FILE = ['/bin/sh', '-c', 'ulimit -c 0; exec "$@"', 'sh'];

let namespaceWorks: Promise<boolean> | undefined;

/** The command up to the name of the script. */
export async function sandboxCommand(): Promise<{ readonly words: readonly string[]; readonly hasNamespace: boolean }> {
  namespaceWorks ??= new Promise((resolve) => {
    if (!currentOs.isLinux) return resolve(false);
    execFile(NAMESPACE[0]!, [...NAMESPACE.slice(1), process.execPath, '--version'], { timeout: 20_000 }, (error) =>
      resolve(error === null),
    );
  });
  const hasNamespace = await namespaceWorks;
  const words = [
    ...(currentOs.isPosix ? NO_CORE_FILE : []),
    ...(hasNamespace ? NAMESPACE : []),
    process.execPath,
    '--permission',
    `--allow-fs-read=${CAGE}`,
    // Should an object of Node ever reach the context, it can neither make code nor be changed.
    '--disallow-code-generation-from-strings',
    '--frozen-intrinsics',
    // Without it Node does not ask cage.mjs what `import()` gives.
    '--experimental-vm-modules',
    '--no-warnings',
    `--max-old-space-size=${SANDBOX_MEMORY_LIMIT_MB}`,
    '--max-semi-space-size=2',
  ];
  return { words, hasNamespace };
}

/** Resolves when the process is gone. */
export async function runInSandbox(
  order: SandboxRequest,
  limitMs: number,
  signal?: AbortSignal,
): Promise<SandboxResult> {
  const { words, hasNamespace } = await sandboxCommand();
  signal?.throwIfAborted();
  const child = spawn(words[0]!, [...words.slice(1), CAGE], { env: {}, cwd: import.meta.dirname, windowsHide: true });
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  let complaint = '';
  let killedFor: SandboxResult['end'] | undefined;
  const kill = (reason: SandboxResult['end']): void => {
    killedFor ??= reason;
    child.kill('SIGKILL');
  };
  const timer = setTimeout(kill, limitMs, 'time');
  const cancel = (): void => kill('crash');
  signal?.addEventListener('abort', cancel);
  child.stdout.on('data', (chunk: Buffer) => {
    sizeBytes += chunk.length;
    if (sizeBytes > MAX_OUTPUT_BYTES) kill('output');
    else chunks.push(chunk);
  });
  child.stderr.on('data', (chunk: Buffer) => {
    if (complaint.length < 10_000) complaint += chunk.toString();
  });
  child.stdin.on('error', cancel);
  child.stdin.end(JSON.stringify({ ...order, limitMs: limitMs + 5_000 }));
  try {
    const exitCode = await new Promise((resolve, reject) => child.once('close', resolve).once('error', reject));
    signal?.throwIfAborted();
    const ownEnd =
      exitCode === 0 ? 'done' : /out of memory|invalid (size|array length)/i.test(complaint) ? 'memory' : 'crash';
    const lines = Buffer.concat(chunks).toString().split('\n').slice(0, -1);
    return { lines, end: killedFor ?? ownEnd, hasNamespace };
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', cancel);
  }
}
