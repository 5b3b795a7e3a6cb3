// The keys of a pattern as the text of a file, chunk by chunk. It reads on only when the last chunk was taken.

import type { z } from 'zod';
import type { KeyExportChunk, KeyExportRequest } from '../../../shared/contract/redis/export.ts';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { RedisNode } from '../../../shared/model/redis.ts';
import { slotOfKey } from '../../../shared/slots.ts';
import { RedisValue } from '../../backup/redis-data.ts';
import { appError } from '../../kit/app-error.ts';
import { trackBufferBytesForGc } from '../../kit/garbage.ts';
import { walkingKeys, type KeyWalk } from '../../servers/redis/bulk/key-walk.ts';
import { batchesBySize } from '../../servers/redis/bulk/node-reader.ts';
import { printableKeyName } from '../../servers/redis/keys/key-name.ts';
import { literalKeyOfPattern } from '../../servers/redis/keys/key-pattern.ts';
import { decodeRedisModuleName, RDB_MODULE_TYPE } from '../../servers/redis/rdb/rdb-grammar.ts';
import { RdbCursor } from '../../servers/redis/rdb/rdb-cursor.ts';
import type { RedisAccess } from '../../servers/redis/redis-access.ts';
import { keysMatching } from '../redis/choose-keys.ts';
import { MAX_READABLE_BYTES } from './file-key.ts';
import { KEY_ROWS_HEADER, keyRows } from './key-rows.ts';
import { readBatchGently } from './read-large-key.ts';
import { dumpLines, keyLine } from './write-lines.ts';

type Request = Omit<z.output<typeof KeyExportRequest>, 'profileId'>;

/** In characters. Escaped for the wire, a chunk may grow sixfold and must still fit into a frame. */
const CHUNK_LENGTH = 60_000;

export async function* exportKeys(
  redis: RedisAccess,
  request: Request,
  signal: AbortSignal,
): AsyncGenerator<KeyExportChunk, void> {
  const { readable, writable } = new TransformStream<KeyExportChunk, KeyExportChunk>();
  const writer = writable.getWriter();
  const moved = appError('conflict', 'key-file.servers-changed');
  let hasBegun = false;
  const walking = walkingKeys([redis], signal, async (walk) => {
    // Text that was handed out cannot be taken back.
    if (hasBegun) throw moved;
    for await (const chunk of chunksOf(walk, request)) {
      hasBegun = true;
      await writer.write(chunk);
    }
  });
  walking
    .then(
      ({ covers }) => (covers === 'all' ? writer.close() : writer.abort(moved)),
      (error: unknown) => writer.abort(error),
    )
    .catch(discardAs('clean-up')); // the reader has gone
  yield* readable;
}

async function* chunksOf(walk: KeyWalk, request: Request): AsyncGenerator<KeyExportChunk> {
  const { database, pattern, type, slot, format } = request;
  const matches = keysMatching([pattern]);
  const isChosen = (key: Buffer): boolean => matches(key) && (slot === null || slotOfKey(key) === slot);
  const named = literalKeyOfPattern(pattern);
  const pagesOf = (node: RedisNode) =>
    named === null
      ? walk.pages(node, database, isChosen)
      : [{ keys: [named].filter((key) => isChosen(key) && walk.owners.of(key) === node.id) }];
  const summary = { keys: 0, omitted: 0, omittedExample: '' };
  let text = format === 'csv' ? KEY_ROWS_HEADER : '';
  for (const node of walk.nodes)
    for await (const { keys } of pagesOf(node)) {
      const sizes = await walk.sizes(database, keys);
      for (const { batch, isLarge } of batchesBySize([...keys.keys()], sizes)) {
        const names = batch.map((index) => keys[index]!);
        for (const [nth, stored] of (await readBatchGently(walk, database, names, isLarge)).entries()) {
          if (stored === null) continue;
          const [key, { dump, expiresAtMs }] = [names[nth]!, stored];
          const value = new RedisValue(dump);
          trackBufferBytesForGc(dump.length);
          if (type !== '' && typeOf(value) !== type) continue;
          const isOnlyDump = Math.max(dump.length, sizes[batch[nth]!] ?? 0) > MAX_READABLE_BYTES;
          const line = isOnlyDump ? null : (format === 'csv' ? keyRows : keyLine)(key, value, expiresAtMs);
          if (line === null && format === 'csv') {
            if (summary.omitted++ === 0) summary.omittedExample = printableKeyName(key);
            continue;
          }
          summary.keys += 1;
          for (const part of line === null ? dumpLines(key, dump, expiresAtMs) : [line])
            for (text += part; text.length > CHUNK_LENGTH;) {
              // A chunk does not end inside a surrogate pair or a line end.
              const end = CHUNK_LENGTH - Number(/[\r\uD800-\uDBFF]/.test(text.charAt(CHUNK_LENGTH - 1)));
              yield { ...summary, text: text.slice(0, end) };
              text = text.slice(end);
            }
        }
      }
    }
  if (summary.keys === 0)
    throw summary.omitted === 0
      ? appError('not_found', 'key-file.no-keys', { pattern, database })
      : appError('unsupported', 'key-file.not-csv');
  yield { ...summary, text };
}

/** As TYPE names it. */
function typeOf({ kind, encoding: { type, value } }: RedisValue): string {
  if (type !== RDB_MODULE_TYPE) return kind === 'other' ? 'array' : kind;
  return decodeRedisModuleName(Object.assign(new RdbCursor(), { bytes: value }).number64());
}
