// The console's end: starts `marsad worker` on a machine, and returns a client of its engine.

import { AppError } from '../../shared/errors.ts';
import type { Lifetime } from '../../shared/lifetime.ts';
import { createRpcClient, type RpcClient } from '../../shared/wire/rpc-client.ts';
import type { ProgramHost } from '../connect/programs.ts';
import { appError } from '../kit/app-error.ts';
import { systemClock } from '../kit/system-clock.ts';
import { withinTime } from '../kit/within-time.ts';
import { Hello, Ready, VERSION } from './greeting.ts';
import { lineWire, nextFrame } from './line-wire.ts';
import type { Setup } from './setup.ts';

export interface WorkerTarget {
  readonly machine: ProgramHost;
  /** The machine's name, for messages. */
  readonly place: string;
  /** The `marsad` of that machine. */
  readonly program: string;
}

const START_MS = 120_000;
const MAX_COMPLAINT_LENGTH = 500;

/** The end of `lifetime` only closes the worker's input: its runs go on. */
export async function reachWorker(
  { machine, place, program }: WorkerTarget,
  setup: Setup,
  { lifetime, signal }: { readonly lifetime: Lifetime; readonly signal: AbortSignal },
): Promise<RpcClient> {
  const { stdin, stdout, stderr, ended } = await machine.start([program, 'worker']);
  let complaint = '';
  stderr.on('data', (part: Buffer) => (complaint = (complaint + part.toString()).slice(-MAX_COMPLAINT_LENGTH)));
  const wire = lineWire(stdout, stdin);
  lifetime.add(() => {
    wire.close();
    stdin.end();
  });

  async function notStarted(): Promise<never> {
    const exit = await ended;
    const reason = complaint.trim() || `exit ${exit}`;
    throw appError('unreachable', 'worker.not-started', { program, place, reason });
  }

  async function greet(): Promise<void> {
    const hello = (await nextFrame(wire, (json) => Hello.safeParse(json).data)) ?? (await notStarted());
    if (hello.marsadWorker !== VERSION)
      throw appError('conflict', 'worker.other-version', { place, theirs: hello.marsadWorker, ours: VERSION });
    wire.send(JSON.stringify(setup));
    const { error } = (await nextFrame(wire, (json) => Ready.safeParse(json).data)) ?? (await notStarted());
    if (error) throw AppError.from(error);
  }

  const late = (): Error => appError('timeout', 'worker.no-answer', { place });
  await withinTime(greet(), { clock: systemClock, timeoutMs: START_MS, signal, late });
  return createRpcClient(wire);
}
