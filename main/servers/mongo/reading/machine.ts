// The machine a member runs on, as its own server sees it: processor, memory, and the disk its data lie on. No agent, and no other right than
// watching asks for. An answer costs the server a little more than 1 ms, so it is asked every ten seconds. Where it does not tell, nothing is known.

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Document } from 'mongodb';
import { isCooldownOver, type Clock } from '../../../../shared/clock.ts';
import { ratioOrNull } from '../../../../shared/readings/reading.ts';
import { toMongoError } from '../errors.ts';
import { bsonToNumber, subdocumentOf } from './set-status.ts';

export interface HostMetrics {
  /** Shares, 0–1. */
  readonly processorShare: number | null;
  readonly machineMemoryShare: number | null;
  readonly diskShare: number | null;
  readonly diskFreeBytes: number | null;
  readonly diskBusyShare: number | null;
}

export const EMPTY_HOST_METRICS: HostMetrics = {
  processorShare: null,
  machineMemoryShare: null,
  diskShare: null,
  diskFreeBytes: null,
  diskBusyShare: null,
};

const EVERY_MS = 10_000;
const REFUSED_MS = 600_000;
const IDLE = ['idle_ms', 'iowait_ms'];
/** `guest` is counted in `user` as well. */
const TIMES = ['user_ms', 'nice_ms', 'system_ms', 'irq_ms', 'softirq_ms', 'steal_ms', ...IDLE];

export class HostMetricsPoller {
  readonly #run: (command: Document) => Promise<Document>;
  readonly #clock: Clock;
  #askedMs = Number.NEGATIVE_INFINITY;
  readonly #processor = new CpuUsageMeter();
  readonly #disks = new DiskMeter();
  readonly #refusedMs = new Map<string, number>();
  #known = EMPTY_HOST_METRICS;

  /** `run`: on the database `admin` of the member. */
  constructor(run: (command: Document) => Promise<Document>, clock: Clock) {
    this.#run = run;
    this.#clock = clock;
  }

  /** What was answered last. Never waits: a new answer is for the next tick. */
  read(): HostMetrics {
    const nowMs = this.#clock.now();
    if (Math.abs(nowMs - this.#askedMs) >= EVERY_MS) {
      this.#askedMs = nowMs;
      void this.#ask();
    }
    return this.#known;
  }

  /** Servers count each refusal as an error, so a user who may not ask does not ask each time. */
  async #tell(command: Document): Promise<Document> {
    const name = Object.keys(command)[0]!;
    if (!isCooldownOver((this.#refusedMs.get(name) ?? 0) + REFUSED_MS, REFUSED_MS, this.#clock.now())) return {};
    return this.#run(command).catch((error: unknown): Document => {
      if (toMongoError(error, '').code === 'denied') this.#refusedMs.set(name, this.#clock.now());
      return {};
    });
  }

  async #ask(): Promise<void> {
    // The commands for which the reading waits get the idle connections first.
    await nextTurn();
    const [diagnostics, disk] = await Promise.all(
      [{ getDiagnosticData: 1 }, { dbStats: 1 }].map((command) => this.#tell(command)),
    );
    const metrics = subdocumentOf(subdocumentOf(diagnostics!, 'data'), 'systemMetrics');
    const [diskTotal, diskUsed] = [bsonToNumber(disk!['fsTotalSize']), bsonToNumber(disk!['fsUsedSize'])];
    this.#known = {
      processorShare: this.#processor.share(metrics),
      machineMemoryShare: hostMemoryUsageRatio(metrics),
      diskShare: ratioOrNull(diskUsed, diskTotal),
      diskBusyShare: this.#disks.share(metrics, this.#clock.now()),
      diskFreeBytes: diskTotal === null || diskUsed === null ? null : diskTotal - diskUsed,
    };
  }
}

/** `metrics`: the section `systemMetrics` of the server's diagnostics. */
export function hostMemoryUsageRatio(metrics: Document): number | null {
  const memory = subdocumentOf(metrics, 'memory');
  const [total, available] = [bsonToNumber(memory['MemTotal_kb']), bsonToNumber(memory['MemAvailable_kb'])];
  return available === null || total === null ? null : ratioOrNull(total - available, total);
}

/** How much of the time the busiest disk was at work: one that is full of work is no less slow because others rest. */
class DiskMeter {
  #before: { readonly atMs: number; readonly busyMs: ReadonlyMap<string, number> } | null = null;

  /** Since the answer before. `metrics`: as above. */
  share(metrics: Document, atMs: number): number | null {
    const disks = Object.entries(subdocumentOf(metrics, 'disks') as Readonly<Record<string, Document>>);
    const busyMs = new Map(
      disks.flatMap(([name, disk]) => {
        const ms = bsonToNumber(disk['io_time_ms']);
        return ms === null ? [] : [[name, ms] as const];
      }),
    );
    const before = this.#before;
    this.#before = { atMs, busyMs };
    if (before === null || atMs <= before.atMs) return null;
    const shares = [...busyMs].flatMap(([name, ms]) => {
      const was = before.busyMs.get(name);
      return was === undefined || ms < was ? [] : [(ms - was) / (atMs - before.atMs)];
    });
    return shares.length === 0 ? null : Math.min(1, Math.max(...shares));
  }
}

export class CpuUsageMeter {
  #times: readonly number[] | null = null;

  /** Since the answer before. `metrics`: as above. */
  share(metrics: Document): number | null {
    const cpu = subdocumentOf(metrics, 'cpu');
    const before = this.#times;
    const now = TIMES.map((name) => bsonToNumber(cpu[name]));
    this.#times = now.every((time) => time !== null) ? now : null;
    if (before === null || this.#times === null) return null;
    const spent = this.#times.map((time, place) => time - before[place]!);
    const whole = spent.reduce((sum, time) => sum + time, 0);
    const idle = spent.slice(-IDLE.length).reduce((sum, time) => sum + time, 0);
    return whole <= 0 ? null : Math.min(1, Math.max(0, 1 - idle / whole));
  }
}
