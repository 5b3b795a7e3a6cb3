// Digests a value that only a server can read. Equal digests mean equal content. Different ones prove nothing, because a module may write
// the same content as other bytes, or draw random numbers.

import { createHash, hash } from 'node:crypto';
import { type ModuleItems, peekModuleItems } from '../definitions/module-items.ts';
import { readTimeSeriesHead, TIME_SERIES_TYPE } from '../definitions/time-series.ts';
import type { EncodedRdbValue } from '../../../servers/redis/rdb/older-form.ts';
import { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import { decodeRedisModuleName, RDB_MODULE_TYPE } from '../../../servers/redis/rdb/rdb-grammar.ts';

/** How many numbers describe a chunk of samples. */
const CHUNK_NUMBERS = { compressed: 10, plain: 3 } as const;

const CONTENT_READERS = new Map([
  [TIME_SERIES_TYPE, timeSeriesContent],
  ['vectorset', vectorSetContent],
  ['trietype0', suggestionsContent],
]);

const digestOf = (...parts: readonly unknown[]): string => hash('sha256', JSON.stringify(parts));

export function opaqueValueDigest({ type, value }: Pick<EncodedRdbValue, 'type' | 'value'>): Buffer {
  const cursor = Object.assign(new RdbCursor(), { bytes: value });
  const read = type === RDB_MODULE_TYPE ? CONTENT_READERS.get(decodeRedisModuleName(cursor.number64())) : undefined;
  const whole = createHash('sha256').update(Buffer.of(type));
  for (const part of (read && peekModuleItems(cursor, 0, read)) ?? [value]) whole.update(part);
  return whole.digest();
}

/** An RDB holds its compaction rules, and a DUMP does not. */
function timeSeriesContent(items: ModuleItems): readonly string[] {
  const { settings, isCompressed } = readTimeSeriesHead(items);
  const parts = [digestOf(settings)];
  while (!items.isAt('end'))
    parts.push(digestOf(items.numbers().slice(-CHUNK_NUMBERS[isCompressed ? 'compressed' : 'plain']), items.bytes()));
  return parts;
}

/** The order of its elements and the links between them differ from server to server. The last number of each is its vector's scale. */
function vectorSetContent(items: ModuleItems): readonly string[] {
  const parts = [digestOf(items.numbers())];
  while (!items.isAt('end')) parts.push(digestOf(items.strings(), items.numbers().at(-1)));
  return parts.sort();
}

/** Their order differs from server to server, and the byte behind a payload is whatever the memory held. */
function suggestionsContent(items: ModuleItems): readonly string[] {
  const parts = items.list(() => digestOf(items.bytes(), items.double(), items.bytes().slice(0, -1)));
  items.end();
  return parts.sort();
}
