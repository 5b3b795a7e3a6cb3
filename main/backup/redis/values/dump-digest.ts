// Digests values for a comparison by content: those in a set, and those that a server returns to DUMP. Both sides of a
// comparison get the same `asOfMs`, and fields of a hash that have expired by then do not count.

import type { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import type { StreamedBulkReply } from '../../../servers/redis/wire/stream-reply.ts';
import type { EncodedRdbValue } from '../../../servers/redis/rdb/older-form.ts';
import { streamedValueDigest, redisValueDigest, type RdbValueEncoding } from '../rdb/value-digest.ts';
import { DUMP_PAYLOAD_FOOTER_BYTES, isOpaqueRdbType, RedisValue } from './redis-value.ts';

/** A value with a larger element gets no digest, which keeps memory bounded. */
const MAX_ELEMENT_BYTES = 64 * 1024 * 1024;
/** A DUMP tells its version only at its end. Redis and Valkey both have a type 22, which only Valkey still writes. */
export const versionOfDumpedType = (type: number): number => (type === 22 ? 80 : 15);

/** Null for a value whose content cannot be read by itself, such as a module's. */
export function digestOfValue(
  { type, value, rdbVersion }: EncodedRdbValue,
  asOfMs: number,
  isOutline = false,
): Buffer | null {
  return isOpaqueRdbType(type, rdbVersion) ? null : redisValueDigest(type, value, rdbVersion, isOutline, asOfMs);
}

/** Null for what a module wrote, for a hash whose field names stand elsewhere, and for a value with an element that is too large to hold. */
export async function digestOfLargeValue(form: RdbValueEncoding, value: AsyncIterable<Buffer>): Promise<Buffer | null> {
  return isOpaqueRdbType(form.type, form.rdbVersion) ? null : streamedValueDigest(form, value, MAX_ELEMENT_BYTES);
}

/** Digests the value in a reply to DUMP. Null for what a module wrote. */
export function digestOfDump(dump: Buffer, asOfMs = 0): Buffer | null {
  if (dump.length <= DUMP_PAYLOAD_FOOTER_BYTES) throw noDump();
  return digestOfValue(new RedisValue(dump).encoding, asOfMs);
}

export async function digestOfLongDump(
  { bytes, parts }: StreamedBulkReply,
  asOfMs: number,
  isOutline = false,
): Promise<Buffer | null> {
  if (bytes <= DUMP_PAYLOAD_FOOTER_BYTES) throw noDump();
  const iterator = parts[Symbol.asyncIterator]();
  const { value: first } = (await iterator.next()) as { value: Buffer };
  const value = valueParts(first.subarray(1), iterator, bytes);
  return digestOfLargeValue({ type: first[0]!, rdbVersion: versionOfDumpedType(first[0]!), asOfMs, isOutline }, value);
}

/** Leaves out the type before the value, and the version and checksum behind it. */
export async function* valueParts(first: Buffer, rest: AsyncIterator<Buffer>, bytes: number): AsyncGenerator<Buffer> {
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
