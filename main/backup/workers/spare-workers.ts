// Worker threads between two pieces of work. To start one takes a tenth of a second of processor time, and work comes in a row: what a
// backup wrote is read back at once. They keep no process from ending.

import { Worker } from 'node:worker_threads';

const WORKER = new URL('./worker.ts', import.meta.url);
/** Workers allocate little but buffers. With a small nursery their memory is freed sooner. */
const SMALL_NURSERY = { maxYoungGenerationSizeMb: 8 };
const KEPT_MS = 10_000;

/** Each with the timer that ends it. */
const spare = new Map<Worker, NodeJS.Timeout>();

/** Not all listeners: some are its own. */
function forget(worker: Worker): void {
  for (const event of ['message', 'error', 'exit']) worker.removeAllListeners(event);
}

export const idleWorkerThreads = {
  /** Frees their memory now, before long work that needs none of them. */
  async endAll(): Promise<void> {
    const workers = [...spare];
    spare.clear();
    for (const [, timer] of workers) clearTimeout(timer);
    await Promise.all(workers.map(([worker]) => worker.terminate()));
  },
  /** `isGentle`: a thread of the lowest priority, which it keeps for good. */
  take(isGentle: boolean): Worker {
    const [found] = isGentle ? [] : spare.entries();
    if (found === undefined) return new Worker(WORKER, { resourceLimits: SMALL_NURSERY, workerData: { isGentle } });
    const [worker, timer] = found;
    clearTimeout(timer);
    spare.delete(worker);
    forget(worker);
    worker.ref();
    return worker;
  },

  /** Takes over a thread that has nothing to do. */
  give(worker: Worker): void {
    const end = (): void => {
      clearTimeout(spare.get(worker));
      spare.delete(worker);
      void worker.terminate();
    };
    forget(worker);
    worker.once('error', end).once('exit', end);
    worker.unref();
    spare.set(worker, setTimeout(end, KEPT_MS).unref());
  },
};
