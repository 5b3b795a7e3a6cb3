// Worker threads between two pieces of work. To start one takes a tenth of a second of processor time, and work comes in a row: what a
// backup wrote is read back at once. They keep no process from ending.

import { Worker } from 'node:worker_threads';
import type { ThreadPriority } from './thread-priority.ts';

const WORKER = new URL('./worker.ts', import.meta.url);
const KEPT_MS = 10_000;

/** Each with the timer that ends it. */
const spare = new Map<Worker, { readonly timer: NodeJS.Timeout; readonly priority: ThreadPriority }>();

/** Not all listeners: some are its own. */
function forget(worker: Worker): void {
  for (const event of ['message', 'error', 'exit']) worker.removeAllListeners(event);
}

function end(worker: Worker): Promise<number> {
  clearTimeout(spare.get(worker)?.timer);
  spare.delete(worker);
  return worker.terminate();
}

export const idleWorkerThreads = {
  take(priority: ThreadPriority): Worker {
    // A thread keeps its priority for good, so the others would only hold memory.
    for (const [worker, kept] of spare) if (kept.priority !== priority) void end(worker);
    const [found] = spare.entries();
    if (found === undefined) return new Worker(WORKER, { workerData: priority });
    const [worker, { timer }] = found;
    clearTimeout(timer);
    spare.delete(worker);
    forget(worker);
    worker.ref();
    return worker;
  },

  /** Takes over a thread that has nothing to do. */
  give(worker: Worker, priority: ThreadPriority): void {
    const drop = (): void => void end(worker);
    forget(worker);
    worker.once('error', drop).once('exit', drop);
    worker.unref();
    spare.set(worker, { timer: setTimeout(drop, KEPT_MS).unref(), priority });
  },
};
