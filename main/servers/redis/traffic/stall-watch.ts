// A server that its machine pauses has no slow command and counts no error. Only the polls show it, because they wait as every client does.

import type { TrafficReport } from '../../../../shared/model/health.ts';
import { numericInfoField } from '../reading/parse-info.ts';
import type { NodePollResult } from '../reading/node-watch.ts';

export type TimedInfo = Pick<NodePollResult, 'info' | 'atMs'> & { readonly tookMs?: number | null };

const STALL_MS = 250;
const POLLS = { kept: 16, stalled: 5, toRecover: 7 } as const;
/** Runs poll much faster than the board, which must not push the stalls out. */
const SAMPLE_MS = 500;

export class StallWatch {
  #polls: { readonly sentMs: number; readonly tookMs: number; readonly arrivalMs: number }[] = [];
  #isStalling = false;

  take(server: string, { info, atMs, tookMs }: TimedInfo): TrafficReport {
    const serverMicros = numericInfoField(info, 'server_time_usec');
    if (typeof tookMs !== 'number' || serverMicros === null) return {};
    const sentMs = atMs - tookMs / 2;
    if (Math.abs(sentMs - (this.#polls.at(-1)?.sentMs ?? Infinity)) >= SAMPLE_MS)
      this.#polls = [...this.#polls, { sentMs, tookMs, arrivalMs: serverMicros / 1000 - sentMs }].slice(-POLLS.kept);
    const fastestMs = Math.min(...this.#polls.map((poll) => poll.tookMs));
    const earliestMs = Math.min(...this.#polls.map((poll) => poll.arrivalMs));
    // Both clocks must show the wait: a busy console only reads the reply late, and a clock that was set only moves the arrival.
    const waits = this.#polls.map((poll) => Math.min(poll.tookMs - fastestMs, poll.arrivalMs - earliestMs));
    this.#isStalling =
      (this.#isStalling || waits.filter((ms) => ms >= STALL_MS).length >= POLLS.stalled) &&
      waits.slice(-POLLS.toRecover).some((ms) => ms >= STALL_MS);
    return this.#isStalling
      ? { symptoms: [{ kind: 'redis.stalls', server, perSecond: 0, amount: Math.max(...waits) }] }
      : {};
  }
}
