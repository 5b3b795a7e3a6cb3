// Copies named keys from one node into an RDB, by DUMP and with their expiry times.

import { limits } from '../../../../shared/limits.ts';
import { batchesBySize, isRedirect, type NodeReader } from '../../../servers/redis/bulk/node-reader.ts';
import type { DumpShardOptions } from '../copy/dump-shard.ts';
import type { RdbWriter } from './rdb-writer.ts';

type CopierOptions = Pick<DumpShardOptions, 'pace' | 'signal' | 'onBytes'>;

export class KeyCopier {
  readonly reader: NodeReader;
  readonly #options: CopierOptions;
  readonly #writer: RdbWriter;

  constructor(options: CopierOptions, reader: NodeReader, writer: RdbWriter) {
    this.#options = options;
    this.reader = reader;
    this.#writer = writer;
  }

  /** Returns the keys for which the node named another, with the word that it did so by. They are not copied. */
  async copy(database: number, all: readonly Buffer[]): Promise<ReadonlyMap<Buffer, string>> {
    const [{ pace, signal, onBytes }, reader, writer] = [this.#options, this.reader, this.#writer];
    const redirected = new Map<Buffer, string>();
    const copyLarge = async (key: Buffer): Promise<number> => {
      const bytes = await reader.readLarge(key, async (stored) => {
        if (stored) await writer.addLargeKey(database, { key, expiresAtMs: stored.expiresAtMs }, stored);
        return stored?.bytes ?? 0;
      });
      return isRedirect(bytes) ? (redirected.set(key, bytes.word), 0) : bytes;
    };
    const copyBatch = async (keys: readonly Buffer[]): Promise<number> => {
      const found = (await reader.read(keys)).flatMap((reply, index) => {
        if (isRedirect(reply)) return (redirected.set(keys[index]!, reply.word), []);
        const stored = reader.accepted(reply);
        return stored ? { key: keys[index]!, dump: stored.dump, expiresAtMs: stored.expiresAtMs } : [];
      });
      await writer.addKeys(database, found);
      return found.reduce((sum, { key, dump }) => sum + key.length + dump.length, 0);
    };
    reader.select(database);
    for (let at = 0; at < all.length; at += limits.scanPipelineKeys) {
      const keys = all.slice(at, at + limits.scanPipelineKeys);
      for (const { batch, isLarge } of batchesBySize(keys, await reader.sizes(keys))) {
        const bytes = await (isLarge ? copyLarge(batch[0]!) : copyBatch(batch));
        onBytes(bytes);
        // The speed limit and a pause hold the scan here, where the server owes no value.
        await pace.take(bytes, signal);
      }
    }
    return redirected;
  }
}
