// How a run and the processes that copy its parts talk: through small files in the set itself, encrypted like the set. The run writes one
// order. Each attempt at a part writes files under names of its own, and then a receipt. The run takes one receipt for each part, so
// attempts may die, repeat or overlap.

import { createHash, randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { z } from 'zod';
import { AppError } from '../../../shared/errors.ts';
import { appError } from '../../kit/app-error.ts';
import { WrappedKey } from '../keys/wrapped-key.ts';
import type { BackupWriteContext } from '../set/file-writer.ts';
import { deriveKey, decryptText, encryptText, type BackupDataKey } from '../set/seal.ts';
import type { BackupFiles } from '../set/set-files.ts';

/** Starts the processes. Scheduling and retries are its business. */
export interface BackupPartRunner {
  /** How many parts are copied at a time. */
  readonly count: number;
  /** Resolves when each index has succeeded once. `name` is new for every call. */
  run(
    work: { readonly name: string; readonly ticket: BackupPartTicket; readonly indexes: number },
    signal: AbortSignal,
  ): Promise<void>;
}

/** Tells a process where its order is. It holds no secret: the key is wrapped as in the manifest. */
export const BackupPartTicket = z.strictObject({
  version: z.string(),
  profileId: z.string(),
  store: z.string(),
  setId: z.string(),
  key: WrappedKey.nullable(),
  folder: z.string().regex(/^parts\/[0-9a-f]+$/),
});
export type BackupPartTicket = z.infer<typeof BackupPartTicket>;

type Exchange = Pick<BackupWriteContext, 'files' | 'seal'>;

const orderFile = (folder: string): string => `${folder}/order`;
const receiptsOf = (folder: string, index: number): string => `${folder}/receipt-${index}-`;

/** Has one process do each order, and returns their receipts. The caller removes the files that no receipt names. */
export async function dispatchBackupParts(
  runner: BackupPartRunner,
  exchange: Exchange,
  about: Omit<BackupPartTicket, 'folder'>,
  orders: readonly unknown[],
  signal: AbortSignal,
): Promise<readonly unknown[]> {
  const { files } = exchange;
  const name = randomBytes(5).toString('hex');
  const folder = `parts/${name}`;
  await writeMessage(exchange, orderFile(folder), orders);
  try {
    await runner.run({ name, ticket: { ...about, folder }, indexes: orders.length }, signal);
    const sizes = [...(await files.sizes())];
    const receiptOf = (_order: unknown, index: number): Promise<unknown> => {
      const found = sizes.find(([path]) => path.startsWith(receiptsOf(folder, index)));
      if (found === undefined) throw appError('conflict', 'worker.no-receipt', { index });
      return readMessage(exchange, ...found);
    };
    return await Promise.all(orders.map(async (order, index) => receiptOf(order, index)));
  } finally {
    // The order goes first, which stops attempts that are still running. A cancelled run removes the whole set.
    if (!signal.aborted) for (const path of [orderFile(folder), 'parts']) await files.remove(path);
  }
}

/** One attempt at a part. `work` writes through the files that it is given, and returns the receipt. */
export async function runBackupPart(
  exchange: Exchange,
  { folder }: BackupPartTicket,
  index: number,
  work: (order: unknown, files: BackupFiles) => Promise<unknown>,
): Promise<void> {
  const size = (await exchange.files.sizes()).get(orderFile(folder));
  if (size === undefined) throw withdrawn();
  const orders = z.array(z.unknown()).parse(await readMessage(exchange, orderFile(folder), size));
  const files = fenced(exchange.files, orderFile(folder));
  const receipt = await work(orders[index], files);
  await writeMessage({ ...exchange, files }, receiptsOf(folder, index) + randomBytes(5).toString('hex'), receipt);
}

const withdrawn = (): AppError => appError('conflict', 'worker.order-withdrawn');

/** A set must hold no file that its manifest does not name. So an attempt that has outlived its order leaves nothing. */
function fenced(files: BackupFiles, order: string): BackupFiles {
  async function requireOrder(): Promise<void> {
    try {
      await buffer(files.read(order, 0, [1]));
    } catch (error) {
      throw error instanceof AppError && error.code === 'not_found' ? withdrawn() : error;
    }
  }
  return {
    ...files,
    async create(path, expectedBytes) {
      const sink = await files.create(path, expectedBytes);
      const undoing = (undo: () => Promise<void>) => async (error: unknown) => {
        await undo();
        throw error;
      };
      return {
        ...sink,
        async finish(sha256) {
          await requireOrder().catch(undoing(sink.abandon));
          await sink.finish(sha256);
          await requireOrder().catch(undoing(() => files.remove(path)));
        },
      };
    },
  };
}

const keyOf = ({ dataKey, setId }: BackupDataKey): Buffer => deriveKey(dataKey, Buffer.from(setId), 'marsad parts');

async function writeMessage({ files, seal }: Exchange, path: string, message: unknown): Promise<void> {
  const text = JSON.stringify(message);
  const bytes = Buffer.from(seal ? encryptText(text, keyOf(seal), path) : text);
  const sink = await files.create(path, bytes.length);
  await sink.write(bytes);
  await sink.finish(createHash('sha256').update(bytes).digest('hex'));
  await files.flush();
}

async function readMessage({ files, seal }: Exchange, path: string, sizeBytes: number): Promise<unknown> {
  const text = (await buffer(files.read(path, 0, [sizeBytes]))).toString();
  return JSON.parse(seal ? decryptText(text, keyOf(seal), path) : text);
}
