// Deals test files out to a few processes, the lanes, in the order they are given.

import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Result } from './report.ts';
import type { Suite } from './suites.ts';

export interface RunOptions {
  readonly suite: Suite;
  /** How many files run at once. */
  readonly lanes: number;
  /** Up to so many while the processors have time left. Default: `lanes`. */
  readonly mostLanes?: number;
  readonly longestTestMs?: number;
  /** The same once a test of the file has failed, which may have left a client that reconnects for ever. */
  readonly afterFailureMs?: number;
  /** Kills the lanes, for a process that is about to end. */
  readonly signal?: AbortSignal;
  /** A file that hangs, ends its process or fails outside of its tests has one more failed test. */
  onFile(file: string, results: readonly Result[], tookMs: number): void;
}

/** It ends what hangs. On saturated processors, a proof of two minutes can take more than a quarter of an hour. */
const LONGEST_TEST_MS = 25 * 60_000;
const AFTER_FAILURE_MS = 150_000;
const NO_TEST = 'None of its tests belongs to this suite. If all are of the full suite, name the file *.full.test.ts.';

const PRELOAD = `--require=${JSON.stringify(join(import.meta.dirname, 'preload.cjs'))}`;

export async function runFiles(files: readonly string[], options: RunOptions): Promise<void> {
  const { lanes, mostLanes = lanes, signal, onFile } = options;
  const env = { ...process.env, NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${PRELOAD}`.trim() };
  const left = [...files];
  /** Lanes between two files. The last one is taken first: its code is the fastest by now. */
  const resting: ChildProcess[] = [];
  const ends: Promise<unknown>[] = [];
  const running = new Set<Promise<unknown>>();

  function newLane(): ChildProcess {
    const stdio = ['ignore', 'inherit', 'inherit', 'ipc'] as const;
    const lane = fork(join(import.meta.dirname, 'lane.ts'), {
      execArgv: [],
      env,
      stdio: [...stdio],
      signal,
      killSignal: 'SIGKILL',
    });
    ends.push(once(lane, 'exit'));
    return lane;
  }

  async function runNext(): Promise<void> {
    const [lane, file, fromMs] = [resting.pop() ?? newLane(), left.shift()!, performance.now()];
    const results = await runIn(lane, file, options);
    onFile(file, results, performance.now() - fromMs);
    // What a failed file left behind must not fail the next one.
    if (results.every(({ status }) => status !== 'failed')) resting.push(lane);
    else if (lane.connected) lane.disconnect();
  }

  const wasIdle = idleWatch();
  while (left.length > 0) {
    if (running.size < lanes || (running.size < mostLanes && wasIdle())) {
      const file: Promise<unknown> = runNext().then(() => running.delete(file));
      running.add(file);
    } else await Promise.race([...running, delay(IDLE_MS, null, { ref: false })]);
  }
  await Promise.all(running);
  for (const lane of resting) if (lane.connected) lane.disconnect();
  await Promise.all(ends);
}

const IDLE_MS = 1000;
const IDLE_SHARE = 0.1;

/** Many files wait for an election or a timeout. The returned function says whether the processors had time left since it last did. */
function idleWatch(): () => boolean {
  const read = () => ({
    atMs: performance.now(),
    idleMs: cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length,
  });
  let last = read();
  return () => {
    const [before, now] = [last, read()];
    if (now.atMs - before.atMs < IDLE_MS) return false;
    last = now;
    return (now.idleMs - before.idleMs) / (now.atMs - before.atMs) > IDLE_SHARE;
  };
}

function runIn(lane: ChildProcess, file: string, options: RunOptions): Promise<Result[]> {
  const { suite, longestTestMs = LONGEST_TEST_MS, afterFailureMs = AFTER_FAILURE_MS } = options;
  return new Promise((done) => {
    const results: Result[] = [];
    const killAfter = (ms: number) => setTimeout(() => lane.kill('SIGKILL'), ms);
    let patience = killAfter(longestTestMs);
    const add = (test: Omit<Result, 'file'>): void => {
      results.push({ ...test, file });
      clearTimeout(patience);
      patience = killAfter(results.some(({ status }) => status === 'failed') ? afterFailureMs : longestTestMs);
    };
    const end = (): void => {
      clearTimeout(patience);
      lane.off('message', onMessage).off('close', onClose);
      if (results.length === 0) results.push({ file, name: 'no test ran', status: 'failed', reason: NO_TEST });
      done(results);
    };
    const onMessage = ({ test }: { readonly test?: Omit<Result, 'file'> }): void => (test ? add(test) : end());
    const onClose = (code: number | null, signal: string | null): void => {
      const what = lane.killed
        ? 'It was ended, because it hung or had failed'
        : `Its process ended with ${signal ?? code}`;
      const when = results.length === 0 ? 'before its first test was over' : `after "${results.at(-1)!.name}"`;
      add({ name: 'the file did not come to its end', status: 'failed', reason: `${what} ${when}.` });
      end();
    };
    lane.on('message', onMessage).on('close', onClose);
    lane.send({ file: resolve(file), suite });
  });
}
