// Reads every document and key of a connection once, for the passes that only look: the survey before a masked copy, and the search after it.

import type { Document } from 'mongodb';
import { discardAs } from '../../../shared/errors/discard.ts';
import { trackBufferBytesForGc } from '../../kit/garbage.ts';
import type { ListedCollection } from '../../servers/mongo/collections/list-collections.ts';
import { walkingKeys, type KeyWalk } from '../../servers/redis/bulk/key-walk.ts';
import { batchesBySize } from '../../servers/redis/bulk/node-reader.ts';
import type { KeyPattern } from '../../servers/redis/keys/key-pattern.ts';
import type { EncodedRdbValue } from '../../servers/redis/rdb/older-form.ts';
import { decodeDumpPayload } from '../../servers/redis/rdb/restore-payload.ts';
import { readBatchGently } from '../key-files/read-large-key.ts';
import { readFound, readInIdOrder } from '../mongo/read-documents.ts';
import { onMongoOf, type Side } from '../side.ts';

/** A masked value is rewritten in memory, so it may take this much in Redis at most. */
export const MOST_MASKED_VALUE_BYTES = 128 * 1024 * 1024;

export interface Reading {
  readonly signal: AbortSignal;
  /** Gets the number of documents or keys in each batch. */
  onRead(items: number, unit: 'documents' | 'keys'): unknown;
}

/** In the order of their `_id`, so that two passes meet equal data in the same order. */
export async function readEveryDocument(
  side: Side,
  found: ListedCollection,
  filter: Document | undefined,
  { signal, onRead }: Reading,
  onDocument: (document: Buffer) => void,
): Promise<void> {
  if (found.type === 'view') return;
  const client = side.mongo!.client();
  const batches =
    found.type === 'timeseries' || found.options['capped']
      ? readFound(client, found, { filter: filter ?? {} }, signal)
      : readInIdOrder(client, found, { filter }, signal);
  await onMongoOf(side, async () => {
    for await (const { documents, free } of batches) {
      for (const document of documents) onDocument(document);
      free();
      await onRead(documents.length, 'documents');
    }
  });
}

/** `value` is null if it is too large to hold. */
type OnKey = (key: Buffer, value: EncodedRdbValue | null, database: number) => void;

/** Null `databases` stands for all. Returns false if slots were migrating, so that keys may have been missed. */
export async function readEveryKey(
  side: Side,
  databases: readonly number[] | null,
  isChosen: (key: Buffer, database: number) => boolean,
  { signal, onRead }: Reading,
  onKey: OnKey,
): Promise<boolean> {
  const { covers } = await walkingKeys([side.redis!], signal, async (walk) => {
    for (const database of databases ?? (await walk.databases()))
      for (const node of walk.nodes) {
        const chosen: KeyPattern = (key) => isChosen(key, database);
        // The server measures the next page while this one is read and handled.
        let previous: Promise<unknown> = Promise.resolve();
        for await (const { keys } of walk.pages(node, database, chosen)) {
          const sizes = await walk.sizes(database, keys);
          await previous;
          previous = readPage(walk, database, keys, sizes, onKey).then(() => onRead(keys.length, 'keys'));
          previous.catch(discardAs('reported')); // it is awaited in its turn
        }
        await previous;
      }
  });
  return covers === 'all';
}

async function readPage(
  walk: KeyWalk,
  database: number,
  keys: readonly Buffer[],
  sizes: readonly (number | null)[],
  onKey: OnKey,
): Promise<void> {
  for (const { batch, isLarge } of batchesBySize([...keys.keys()], sizes)) {
    const own = batch.map((index) => keys[index]!);
    if ((sizes[batch[0]!] ?? 0) > MOST_MASKED_VALUE_BYTES) onKey(own[0]!, null, database);
    else
      for (const [nth, stored] of (await readBatchGently(walk, database, own, isLarge)).entries()) {
        if (stored === null) continue;
        trackBufferBytesForGc(stored.dump.length);
        onKey(own[nth]!, decodeDumpPayload(stored.dump), database);
      }
  }
}
