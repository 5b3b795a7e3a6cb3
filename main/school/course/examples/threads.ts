// Examples in JavaScript run in a thread, which can be ended whatever they have left open.

import { MessageChannel, Worker, type WorkerOptions } from 'node:worker_threads';
import { BSON, MongoClient, type Document } from 'mongodb';
import type { JsExampleWorkerData } from './node-thread.ts';
import type { MongoDriverCall, MongoshWorkerData } from './mongosh-thread.ts';
import type { ProgramOutput } from './programs.ts';

/** The thread posts each line that it prints, and then null. */
async function inThread(file: URL, options: WorkerOptions, signal: AbortSignal): Promise<ProgramOutput> {
  signal.throwIfAborted();
  const lines: string[] = [];
  const ended = Promise.withResolvers<boolean>();
  const fail = (): void => ended.resolve(true);
  const thread = new Worker(file, options)
    .on('message', (line: string | null) => (line === null ? ended.resolve(false) : lines.push(line)))
    .on('error', (error) => lines.push(`Uncaught ${String(error)}`))
    .on('exit', fail);
  signal.addEventListener('abort', fail);
  const hasFailed = await ended.promise;
  signal.removeEventListener('abort', fail);
  await thread.terminate();
  return { text: lines.join('\n'), hasFailed };
}

export function runJsExample(workerData: JsExampleWorkerData, signal: AbortSignal): Promise<ProgramOutput> {
  return inThread(new URL('node-thread.ts', import.meta.url), { workerData }, signal);
}

/** In mongosh nobody writes `await`. So the thread blocks on each call, while the driver answers it here. */
export async function runMongoshExample(url: string, code: string, signal: AbortSignal): Promise<ProgramOutput> {
  const client = new MongoClient(url, { promoteLongs: false, serverSelectionTimeoutMS: 20_000, appName: 'mongosh' });
  const { port1: here, port2: port } = new MessageChannel();
  const answered = new Int32Array(new SharedArrayBuffer(4));
  async function perform(calls: readonly MongoDriverCall[]): Promise<Document> {
    let value: unknown = client;
    for (const [method, ...values] of calls) value = await (value as Document)[method](...values);
    return { value };
  }
  here.on('message', async (asked: Uint8Array) => {
    const answer = await perform(BSON.deserialize(asked, { promoteLongs: false })['calls']).catch(
      ({ name, message, code: errorCode, codeName }: Document) => ({
        error: { name, message, code: errorCode, codeName },
      }),
    );
    here.postMessage(BSON.serialize(answer));
    Atomics.store(answered, 0, 1);
    Atomics.notify(answered, 0);
  });
  const workerData: MongoshWorkerData = {
    code,
    port,
    answered,
    isDirect: client.options.directConnection,
    database: client.options.dbName,
  };
  try {
    return await inThread(new URL('mongosh-thread.ts', import.meta.url), { workerData, transferList: [port] }, signal);
  } finally {
    here.close();
    await client.close();
  }
}
