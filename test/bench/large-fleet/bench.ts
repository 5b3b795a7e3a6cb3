// A cluster of 1,000 nodes on the screens that show nodes: from the last answer of a server to the pixel, how evenly the page draws, and
// what a tick costs on the wire when every figure of every node has changed. The engine and its sockets are real, the cluster is generated.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ENGINE_FLAGS, ENGINE_MEMORY } from '../../../main/kit/engine-memory.mjs';
import { Lifetime } from '../../../shared/lifetime.ts';
import { openPageAt } from '../../fixtures/page/console-page.ts';
import { median, quantile, type BenchRow } from '../bench.ts';
import type { EngineTask, EngineWord, Marker, TickTimes } from './engine.ts';
import { countSocketBytes, type SocketBytes } from './socket-bytes.ts';
import { watchScreen, type WatchedScreen } from './watch-screen.ts';

const SHARDS = 500;
const WATCH_MS = Number(process.env['MARSAD_BENCH_SECONDS'] ?? '20') * 1000;
/** Of twenty updates the p95 would be the second worst. And the recorder does some of its work only once a minute. */
const UPDATES_MS = 3 * WATCH_MS;
const SETTLE_MS = 5_000;
const PIXEL_LIMIT_MS = 50;
const LATE_LIMIT_PERCENT = 1;
const CHANGE_LIMIT_BYTES = 64_000;
const COUNTED_TICKS = 20;
/** One and a half frames at 60 Hz: the clock of a frame trembles a little, so only one that missed its turn is late. */
const LATE_MS = 25;

/** Each with the place where it shows the figure that tells the tick. */
const SCREENS = [
  {
    screen: 'fleet',
    marker: 'largestLag',
    selector: '[aria-label="Redis Cluster"]',
    pattern: '([\\d.]+)\\s*m?s\\s*largest lag',
  },
  { screen: 'topology', marker: 'opsPerSecond', selector: '[data-card]', pattern: '(\\d{3}) ops' },
  { screen: 'slots', marker: 'keys', selector: 'tbody tr:has(button)', pattern: '500\\D(\\d{3})' },
  { screen: 'lag', marker: 'lagMs', selector: 'tbody tr', pattern: '(\\d{3}) ms' },
] as const;

export async function* bench(): AsyncGenerator<BenchRow> {
  const lifetime = new Lifetime('large fleet');
  try {
    const ticks: TickTimes[] = [];
    const paces: number[] = [];
    const engine = await startEngine(lifetime, (times) => {
      ticks.push(times);
      paces.push(timeSameWork());
    });
    const { page, browser, open } = await openPageAt(lifetime, engine.address);
    const idle = await browser.newPage();
    await idle.setContent('<div id="screen">Nothing happens here.</div>');

    for (const { screen, marker, ...place } of SCREENS) {
      await idle.bringToFront();
      const still = await idle.evaluate(watchScreen, { forMs: WATCH_MS / 2, place: null });
      await page.bringToFront();
      await open(screen);
      await rest(SETTLE_MS);
      const since = paces.length;
      const shown = await page.evaluate(watchScreen, { forMs: UPDATES_MS, place });
      const slowed = median(paces.slice(since)) / Math.min(...paces);
      const moving = await page.evaluate(watchScreen, { forMs: WATCH_MS, place: null });
      yield* [pixelRow(screen, delaysOf(shown, marker, ticks), slowed), lateRow(screen, moving, still)];
    }
    yield byteRow(await countSocketBytes(await engine.nextAddress(), COUNTED_TICKS));
  } finally {
    await lifetime.dispose();
  }
}

async function startEngine(
  lifetime: Lifetime,
  onTick: (times: TickTimes) => void,
): Promise<{ readonly address: string; nextAddress(): Promise<string> }> {
  const folder = await mkdtemp(join(tmpdir(), 'marsad-large-fleet-'));
  lifetime.add(() => rm(folder, { recursive: true, force: true }));
  const child = fork(new URL('engine.ts', import.meta.url), {
    execArgv: [...ENGINE_FLAGS, '--no-warnings'], // as main/cli/marsad.mjs starts it
    env: { ...ENGINE_MEMORY, ...process.env },
  });
  lifetime.add(async () => {
    const gone = once(child, 'exit');
    child.disconnect();
    await gone;
  });
  let asked: PromiseWithResolvers<string>;
  const ask = (word: EngineTask | 'address'): Promise<string> => {
    asked = Promise.withResolvers();
    child.send(word);
    return asked.promise;
  };
  child.on('message', (word: EngineWord) => ('address' in word ? asked.resolve(word.address) : onTick(word)));
  child.once('exit', () => asked.reject(new Error('the engine ended')));
  return { address: await ask({ folder, shards: SHARDS }), nextAddress: () => ask('address') };
}

/** In ms. */
interface Delay {
  readonly sinceReply: number;
  readonly sinceReading: number;
}

/** For each figure that was painted, how long after the tick that read it. */
function delaysOf({ painted }: WatchedScreen, marker: Marker, ticks: readonly TickTimes[]): Delay[] {
  return painted.flatMap(({ figure, atMs }) => {
    const tick = ticks.findLast(({ repliedMs, markers }) => repliedMs < atMs && markers[marker] === Number(figure));
    return tick === undefined ? [] : [{ sinceReply: atMs - tick.repliedMs, sinceReading: atMs - tick.readMs }];
  });
}

const SAME_WORK = Array.from({ length: 3000 }, (_, index) => ({ index, name: `row ${index}`, list: [index, index] }));

/** In ms. A machine that is shared with others does not keep its pace, and the bar is no ratio. */
function timeSameWork(): number {
  const startMs = performance.now();
  JSON.parse(JSON.stringify(SAME_WORK));
  return performance.now() - startMs;
}

/** `slowed`: how much longer the same work took meanwhile than at its best. */
function pixelRow(screen: string, all: readonly Delay[], slowed: number): BenchRow {
  const delays = all.map(({ sinceReply }) => sinceReply);
  const sinceRead = quantile(
    all.map(({ sinceReading }) => sinceReading),
    0.95,
  );
  const p95 = quantile(delays, 0.95);
  return {
    name: `1,000 nodes, ${screen}: from the last reply to the pixel, p95`,
    ours: p95,
    peer: null,
    unit: 'ms',
    bar: `≤ ${PIXEL_LIMIT_MS} ms`,
    note: `median ${median(delays).toFixed(0)} ms of ${delays.length}; p95 from the finished reading ${sinceRead.toFixed(0)} ms; machine at ${slowed.toFixed(1)}× its best time`,
  };
}

function lateRow(screen: string, shown: WatchedScreen, still: WatchedScreen): BenchRow {
  const lateOf = ({ frameMs }: WatchedScreen): number =>
    (frameMs.filter((ms) => ms > LATE_MS).length / frameMs.length) * 100;
  const late = lateOf(shown);
  return {
    name: `1,000 nodes, ${screen}: frames over 25 ms`,
    ours: late,
    peer: { name: 'a still page', value: lateOf(still) },
    unit: '%',
    bar: `≤ ${LATE_LIMIT_PERCENT} %`,
    note: `longest ${Math.max(...shown.frameMs).toFixed(0)} ms of ${shown.frameMs.length} frames; no GPU`,
  };
}

function byteRow({ changes, whole }: SocketBytes): BenchRow {
  const most = Math.max(...changes);
  return {
    name: '1,000 nodes: bytes on the socket when every figure has changed',
    ours: most / 1000,
    peer: null,
    unit: 'kB',
    bar: `≤ ${CHANGE_LIMIT_BYTES / 1000} kB`,
    note: `the most of ${changes.length} ticks; the whole state, which is sent once, has ${(whole / 1000).toFixed(0)} kB`,
  };
}

/** A benchmark measures over time, so it has to let time pass. */
function rest(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
