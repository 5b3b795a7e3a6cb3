// A program that runs beside the benchmark: Marsad's command line, or a peer.

import assert from 'node:assert/strict';
import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { pollUntil } from '../../../main/lab/servers/until.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import { look, type Measured } from '../measured.ts';

const PATIENCE_MS = 30 * 60_000;

export type Program = ReturnType<typeof startProgram>;

export function startProgram(lifetime: Lifetime, path: string, words: readonly string[], options: SpawnOptions) {
  const startMs = performance.now();
  const child = spawn(path, words, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const said = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name]!.on('data', (part) => (said[name] += part));
  let used: Omit<Measured, 'ms'> = { cpuSeconds: null, peakBytes: null };
  const timer = setInterval(async () => (used = (await look(child.pid!)) ?? used), 50);
  const measured = (): Measured => ({ ...used, ms: performance.now() - startMs });
  const failure = new AbortController();
  const ended = once(child, 'close')
    .then(([code, signal]) => {
      const output = said.stdout.slice(-3000) + said.stderr.slice(-3000);
      assert.ok(code === 0, `${[path, ...words].join(' ')} ended with ${code ?? signal}\n${output}`);
      return measured();
    })
    .finally(() => clearInterval(timer));
  const settled = ended.catch((error: unknown) => failure.abort(error));
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  const end = async (): Promise<void> => (kill(), process.off('exit', kill), void (await settled));
  lifetime.add(end);
  /** `ended` rejects, and `failed` aborts, unless the exit code is 0. */
  return { pid: child.pid!, startMs, said, ended, failed: failure.signal, measured, kill: end };
}

/** Returns the time at which it was seen. The failure of the program that should bring it about ends the wait. */
export async function timeOf(what: string, isSo: () => Promise<boolean> | boolean, failed?: AbortSignal) {
  const options = { what, timeoutMs: PATIENCE_MS, intervalMs: 20, ...(failed && { signal: failed }) };
  return pollUntil(async () => (await isSo()) && performance.now(), options);
}
