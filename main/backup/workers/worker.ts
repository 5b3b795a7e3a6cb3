// Runs in a worker thread: takes tasks and answers with results. It keeps nothing between tasks.

import { parentPort, workerData } from 'node:worker_threads';
import { AppError } from '../../../shared/errors.ts';
import { freeChunk } from '../../kit/garbage.ts';
import { validateAndHashDocuments } from './validate-documents.ts';
import { receiveChunksInWorker } from './piece-port.ts';
import { encodeBackupChunk } from './encode-chunk.ts';
import type {
  MessageFromWorkerThread,
  DocumentValidationResult,
  WorkerThreadTask,
  WorkerThreadResult,
  MessageToWorkerThread,
} from './tasks.ts';
import { appError } from '../../kit/app-error.ts';
import { lowerThreadPriority, type ThreadPriority } from './thread-priority.ts';

const port = parentPort!;

lowerThreadPriority(workerData as ThreadPriority);

port.on('message', (message: MessageToWorkerThread) => {
  if (message === 'end') return port.close();
  const { id, task } = message;
  const answer = (said: MessageFromWorkerThread, transfer: ArrayBuffer[] = []): void =>
    port.postMessage(said, transfer);
  run(task).then(
    (result) => answer({ id, result }, 'slab' in result ? [result.slab.buffer] : []),
    (error: unknown) => {
      const known =
        error instanceof AppError
          ? error
          : appError('internal', 'backup.worker-backup-failed', { error: String(error) });
      answer({ id, error: known.toData() });
    },
  );
});

async function run(task: WorkerThreadTask): Promise<WorkerThreadResult> {
  switch (task.kind) {
    case 'inspect':
      return inspect(task);
    case 'pack':
      return encodeBackupChunk(task);
    case 'check': {
      // Its modules would double the time that a thread takes to start, and most threads never need them.
      const { verifyBackupChunks } = await import('./check-file.ts');
      return verifyBackupChunks(task, receiveChunksInWorker(task.port), null);
    }
  }
}

function inspect({
  slab,
  from,
  to,
  hash: kind,
}: Extract<WorkerThreadTask, { kind: 'inspect' }>): DocumentValidationResult {
  const inspected = validateAndHashDocuments(Buffer.from(slab.buffer, slab.byteOffset, slab.length), from, to, kind);
  freeChunk(slab);
  return inspected;
}
