// Digests values for a comparison by content: those in a set, and those that a server returns to DUMP.

import type { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import type { RedisAccess } from '../../../redis/redis-access.ts';
import { type StreamedBulkReply, withStreamedBulkReply } from '../../../redis/wire/stream-reply.ts';
import { RDB_MODULE_TYPE, RDB_HASH_TEMPLATE_TYPE } from '../rdb/rdb-grammar.ts';
import { streamedValueDigest, redisValueDigest, type RdbValueEncoding } from '../rdb/value-digest.ts';

/** RDB version and checksum at the end of a DUMP. */
export const DUMP_PAYLOAD_FOOTER_BYTES = 10;
/** A value with a larger element gets no digest, which keeps memory bounded. */
const MAX_ELEMENT_BYTES = 64 * 1024 * 1024;
/** Redis and Valkey both use some numbers of types. In a DUMP, only Valkey still writes this one. */
const DUMP_VERSION = 80;
export const OPAQUE_RDB_TYPES: readonly number[] = [
  RDB_MODULE_TYPE,
  RDB_HASH_TEMPLATE_TYPE.listpackById,
  RDB_HASH_TEMPLATE_TYPE.arrayById,
];

/** Null for what a module wrote, for a hash whose field names stand elsewhere, and for a value with an element that is too large to hold. */
export async function digestOfLargeValue(form: RdbValueEncoding, value: AsyncIterable<Buffer>): Promise<Buffer | null> {
  return OPAQUE_RDB_TYPES.includes(form.type) ? null : streamedValueDigest(form, value, MAX_ELEMENT_BYTES);
}

/** Digests a large value as the server sends it. */
export function readLargeValueDigest(
  redis: RedisAccess,
  { node, database, key }: { readonly node: string; readonly database: number; readonly key: Buffer },
  signal: AbortSignal,
): Promise<{ readonly isThere: boolean; readonly digest: Buffer | null }> {
  return withStreamedBulkReply(
    redis.inDatabase(database).socketOptions(node),
    [['DUMP', key]],
    signal,
    async (reply) => ({
      isThere: reply !== null,
      digest: reply && (await digestOfLongDump(reply)),
    }),
  );
}

/** Digests the value in a reply to DUMP. Null for what a module wrote. */
export function digestOfDump(dump: Buffer): Buffer | null {
  if (dump.length <= DUMP_PAYLOAD_FOOTER_BYTES) throw noDump();
  const type = dump[0]!;
  return type === RDB_MODULE_TYPE
    ? null
    : redisValueDigest(type, dump.subarray(1, dump.length - DUMP_PAYLOAD_FOOTER_BYTES), DUMP_VERSION);
}

async function digestOfLongDump({ bytes, parts }: StreamedBulkReply): Promise<Buffer | null> {
  if (bytes <= DUMP_PAYLOAD_FOOTER_BYTES) throw noDump();
  const iterator = parts[Symbol.asyncIterator]();
  const { value: first } = (await iterator.next()) as { value: Buffer };
  const value = valueParts(first.subarray(1), iterator, bytes);
  return digestOfLargeValue({ type: first[0]!, rdbVersion: DUMP_VERSION }, value);
}

/** Leaves out the type before the value, and the version and checksum behind it. */
async function* valueParts(first: Buffer, rest: AsyncIterator<Buffer>, bytes: number): AsyncGenerator<Buffer> {
  let left = bytes - 1 - DUMP_PAYLOAD_FOOTER_BYTES;
  for (let part = first; left > 0; part = (await rest.next()).value as Buffer) {
    if (part.length > 0) yield part.subarray(0, left);
    left -= part.length;
    if (left <= 0) return;
  }
}

function noDump(): AppError {
  return appError('internal', 'backup.redis-answered-dump-none');
}
