// How long something took, what processor time it used and how much memory at most: of the engine in a process of its own, and of
// the tools it is held against. Memory and processor time are told on Linux only.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { waitForStreamState } from '../../main/kit/within-time.ts';
import type { MaskSuggestion } from '../../shared/contract/between/masks.ts';
import { NO_MASK_RULES } from '../../shared/model/data/mask-rules.ts';
import type { Comparison } from '../../shared/contract/compare.ts';
import type { RpcRequestOf } from '../../shared/contract/index.ts';
import { programsFolder } from '../../main/lab/programs/programs.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import { connectTestProfile, runRunbook, type TestProfileOptions } from '../fixtures/console.ts';
import { findTestServer } from '../fixtures/test-servers.ts';
import { median, type BenchRow, showProgress } from './bench.ts';
import { startDesktopEngine } from './desktop-engine.ts';

export interface Measured {
  readonly ms: number;
  readonly cpuSeconds: number | null;
  readonly peakBytes: number | null;
}

export interface MeasuredRun extends Measured {
  readonly outputs: Record<string, string>;
  readonly stepMs: Record<string, number>;
}

export const COMPILE_CACHE = fileURLToPath(new URL('../../node_modules/.cache/marsad', import.meta.url));
const LOOK_EVERY_MS = 10;
const TICKS_PER_SECOND = 100;

export interface BenchEngine {
  /** Has continuous backup run from now on. Its RPO, and what the engine has used. */
  saving(): Promise<{ readonly rpoMs: number | null } & Partial<Look>>;
  /** Makes these calls of the contract, one after the other. */
  ask(...calls: readonly string[]): Promise<Measured & { readonly answers: readonly unknown[] }>;
  /** Makes one call about its connection. */
  call<Answer>(name: string, input: object): Promise<Answer>;
  /** Connects a second deployment. */
  connect(options: TestProfileOptions): Promise<void>;
  compare(request: RpcRequestOf<'compare.watch'>): Promise<Measured & { readonly comparison: Comparison }>;
  /** Suggests and saves the masking rules of that connection. */
  suggestMasks(profileId: string): Promise<Measured & MaskSuggestion>;
  run(runbookId: string, parameters?: Readonly<Record<string, string>>): Promise<MeasuredRun>;
}

export async function openEngine(lifetime: Lifetime, options: TestProfileOptions, tree?: string): Promise<BenchEngine> {
  const homes = ['CONFIG', 'DATA', 'STATE', 'CACHE'].map((name) => [`XDG_${name}_HOME`, join(options.folder, name)]);
  const {
    pid,
    page: app,
    stop,
  } = startDesktopEngine(
    {
      ...process.env,
      ...Object.fromEntries(homes),
      MARSAD_PROGRAMS_DIR: programsFolder(),
      NODE_COMPILE_CACHE: COMPILE_CACHE,
    },
    tree,
  );
  lifetime.add(stop);
  const { profileId } = await connectTestProfile(app, options);
  const resultOf = async (stream: 'compare.watch' | 'masks.suggest', request: object) => {
    const patience = { late: 'late.servers', timeoutMs: 3_600_000, signal: new AbortController().signal } as const;
    return (await waitForStreamState(app, stream, request, { ...patience, holds: ({ result }) => result !== null }))
      .result!;
  };
  return {
    async saving() {
      const { enabled, sides } = await app.call('continuous.status', { profileId });
      if (!enabled) await app.call('continuous.set', { profileId, enabled: true });
      return { rpoMs: sides[0]!.rpoMs, ...(await look(pid)) };
    },
    async ask(...calls) {
      const measure = await beginMeasuring(pid);
      const answers = [];
      for (const name of calls) answers.push(await app.call(name, { profileId }));
      return { ...(await measure()), answers };
    },
    call: (name, input) => app.call(name, { profileId, ...input }),
    connect: async (other) => void (await connectTestProfile(app, other)),
    async compare(request) {
      const measure = await beginMeasuring(pid);
      const comparison = await resultOf('compare.watch', request);
      return { ...(await measure()), comparison };
    },
    async suggestMasks(onProfile) {
      const measure = await beginMeasuring(pid);
      const suggestion = await resultOf('masks.suggest', { profileId: onProfile, rules: NO_MASK_RULES });
      await app.call('masks.save', { onProfile, edit: { add: suggestion.rows } });
      return { ...(await measure()), ...suggestion };
    },
    async run(runbookId, parameters = {}) {
      const measure = await beginMeasuring(pid);
      const { outputs, steps } = await runRunbook({ app, profileId }, runbookId, parameters);
      const measured = await measure();
      const stepMs = Object.fromEntries(
        Object.values(steps).map(({ id, startedMs, endedMs }) => [id, endedMs! - startedMs!]),
      );
      return { ...measured, outputs, stepMs };
    },
  };
}

/** The returned function tells what that process has used since. */
export async function beginMeasuring(pid: number): Promise<() => Promise<Measured>> {
  await writeFile(`/proc/${pid}/clear_refs`, '5').catch(() => undefined); // resets the peak
  const [before, startMs] = [await look(pid), performance.now()];
  return async () => {
    const [ms, after] = [performance.now() - startMs, await look(pid)];
    const cpuSeconds = before && after && after.cpuSeconds - before.cpuSeconds;
    return { ms, cpuSeconds, peakBytes: after?.peakBytes ?? null };
  };
}

/** Of Redis 8.8: the lab's own server comes without redis-benchmark. */
export async function toolOfRedis(name: 'cli' | 'benchmark'): Promise<string> {
  return join(dirname((await findTestServer('redis-8.8')).path), `redis-${name}`);
}

/** Runs a program to its end; it must succeed. */
export async function runTool(path: string, words: readonly string[], env = process.env): Promise<Measured> {
  const [startMs, cpuBefore] = [performance.now(), endedChildrenCpuSeconds()];
  const child = spawn(path, words, { stdio: ['ignore', 'ignore', 'pipe'], env });
  let said = '';
  child.stderr.on('data', (part) => (said = (said + part).slice(-2000)));
  let last: Look | null = null;
  const timer = setInterval(() => void look(child.pid!).then((seen) => (last = seen ?? last)), LOOK_EVERY_MS);
  try {
    const [code] = (await once(child, 'exit')) as [number | null];
    if (code !== 0) throw new Error(`${path} ended with ${code}\n${said}`);
  } finally {
    clearInterval(timer);
  }
  const ms = performance.now() - startMs;
  const seen = last as Look | null;
  const cpuSeconds = cpuBefore === null ? null : endedChildrenCpuSeconds()! - cpuBefore;
  return { ms, cpuSeconds, peakBytes: seen?.peakBytes ?? null };
}

/** Includes the children's own children, so it counts the programs of a pipeline and not only their shell. */
export function endedChildrenCpuSeconds(): number | null {
  if (!existsSync('/proc/self/stat')) return null;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

interface Look {
  readonly cpuSeconds: number;
  readonly peakBytes: number;
}

export async function look(pid: number): Promise<Look | null> {
  try {
    const [stat, status] = await Promise.all([
      readFile(`/proc/${pid}/stat`, 'utf8'),
      readFile(`/proc/${pid}/status`, 'utf8'),
    ]);
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const highWater = /^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1];
    if (highWater === undefined) return null;
    return {
      cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND,
      peakBytes: Number(highWater) * 1024,
    };
  } catch {
    return null; // not Linux, or it has ended
  }
}

/** Runs all in turn, A B C A B C …: a noisy machine is noisy for each of them. The first turn only warms up. */
export async function measureInTurn<Name extends string>(
  turns: number,
  actions: Readonly<Partial<Record<Name, () => Promise<Measured>>>>,
): Promise<Partial<Record<Name, readonly Measured[]>>> {
  const all = Object.entries(actions) as [Name, () => Promise<Measured>][];
  const figures: Partial<Record<Name, Measured[]>> = {};
  for (let turn = 0; turn <= turns; turn += 1) {
    for (const [name, action] of all) {
      const measured = await action();
      showProgress(
        `${turn === 0 ? 'warm-up' : `turn ${turn} of ${turns}`}, ${name}: ${(measured.ms / 1000).toFixed(1)} s`,
      );
      if (turn > 0) (figures[name] ??= []).push(measured);
    }
  }
  return figures;
}

/** One row: megabytes per second of ours and the peer's, with the cost of both beside it. */
export function speedRow({
  name,
  tool,
  bytes,
  ours,
  peer,
  least,
}: {
  readonly name: string;
  readonly tool: string;
  readonly bytes: number;
  readonly ours: readonly Measured[];
  /** Undefined: the tool is not on this machine. */
  readonly peer: readonly Measured[] | undefined;
  /** How many times as fast as the peer it is to be. */
  readonly least: number;
}): BenchRow {
  const speed = (all: readonly Measured[]): number => bytes / 1e6 / (median(all.map(({ ms }) => ms)) / 1000);
  return {
    name,
    ours: speed(ours),
    peer: peer === undefined ? null : { name: tool, value: speed(peer) },
    unit: 'MB/s',
    bar: `≥ ${least}×`,
    note: [
      `${(bytes / 1e6).toFixed(0)} MB, ${ours.length} runs each`,
      `processor ${cost(ours)}${peer === undefined ? '' : ` against ${cost(peer)}`}`,
      `memory ${peak(ours)}${peer === undefined ? '' : ` against ${peak(peer)}`}`,
      ...(peer === undefined ? [`${tool} is not on this machine`] : []),
    ].join('; '),
  };
}

export const MAX_MEMORY_MB = 500;

/** The most memory of any of these runs. */
export function memoryRow(name: string, runs: readonly Measured[]): BenchRow {
  const most = Math.max(...runs.map(({ peakBytes }) => peakBytes ?? Number.NaN)) / 1e6;
  const bar = `≤ ${MAX_MEMORY_MB} MB`;
  return { name, ours: most, peer: null, unit: 'MB', bar, note: 'the whole engine' };
}

function cost(all: readonly Measured[]): string {
  const known = all.flatMap(({ cpuSeconds }) => cpuSeconds ?? []);
  return known.length === 0 ? '?' : `${median(known).toFixed(2)} s`;
}

function peak(all: readonly Measured[]): string {
  const known = all.flatMap(({ peakBytes }) => peakBytes ?? []);
  return known.length === 0 ? '?' : `${(Math.max(...known) / 1e6).toFixed(0)} MB`;
}
