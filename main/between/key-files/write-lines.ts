// Writes a key as a line of JSON. Bytes that are no UTF-8 are `{"base64": …}`. What JSON cannot hold exactly also gets its DUMP.

import { isUtf8 } from 'node:buffer';
import { fieldExpiryMs, redisKindOfRdbType, type RedisValue } from '../../backup/redis-data.ts';
import { formatStreamId } from '../../servers/redis/rdb/stream-entries.ts';
import { expiryInFile } from './file-key.ts';

/** A multiple of 3, so that no line but the last has padding. */
const DUMP_LINE_BYTES = 3 * 1024 * 1024;
const ASCII = /^\p{ASCII}*$/u;

const bytesText = (bytes: Buffer): string =>
  isUtf8(bytes) ? JSON.stringify(bytes.toString()) : `{"base64":"${bytes.toString('base64')}"}`;

const nameText = (latin1: string): string =>
  ASCII.test(latin1) ? JSON.stringify(latin1) : bytesText(Buffer.from(latin1, 'latin1'));

/** An object, or a list of pairs if a name is binary. */
function mapText(entries: readonly (readonly [name: string, value: string])[]): string {
  return entries.every(([name]) => name[0] === '"')
    ? `{${entries.map(([name, value]) => `${name}:${value}`).join()}}`
    : `[${entries.map((pair) => `[${pair.join()}]`).join()}]`;
}

function scoreText(score: number): string {
  if (Number.isFinite(score)) return Object.is(score, -0) ? '-0' : String(score);
  return score > 0 ? '"inf"' : '"-inf"';
}

export function streamEntriesText(value: RedisValue): string {
  const entries = Array.from(
    value.streamEntries(),
    ({ id, fields }) => `["${formatStreamId(id)}",[${fields.map(bytesText).join()}]]`,
  );
  return `[${entries.join()}]`;
}

function valueText(value: RedisValue): string {
  const { kind } = value;
  if (kind === 'string') return `"value":${bytesText(value.bytes!)}`;
  if (kind === 'list') return `"value":[${value.elements.map(nameText).join()}]`;
  if (kind === 'other') return `"dump":"${value.dump.toString('base64')}"`;
  // Only the DUMP has the consumer groups, the pending entries and the counters.
  if (kind === 'stream') return `"value":${streamEntriesText(value)},"dump":"${value.dump.toString('base64')}"`;
  const members = Array.from(value.members, ([name, parts]) => [nameText(name), parts] as const);
  if (kind === 'set') return `"value":[${members.map(([name]) => name).join()}]`;
  const textOf = (part: Buffer): string => (kind === 'zset' ? scoreText(part.readDoubleLE()) : bytesText(part));
  const expiries = members
    .filter(([, parts]) => parts.length > 1)
    .map(([name, parts]) => [name, JSON.stringify(expiryInFile(fieldExpiryMs(parts)))] as const);
  const content = `"value":${mapText(members.map(([name, [part]]) => [name, textOf(part!)]))}`;
  return expiries.length === 0 ? content : `${content},"fieldsExpireAt":${mapText(expiries)}`;
}

const headText = (key: Buffer, type: string, expiresAtMs: number | null): string =>
  `{"key":${bytesText(key)},"type":"${type}"${expiresAtMs === null ? '' : `,"expiresAt":${JSON.stringify(expiryInFile(expiresAtMs))}`}`;

export const keyLine = (key: Buffer, value: RedisValue, expiresAtMs: number | null): string =>
  `${headText(key, value.kind, expiresAtMs)},${valueText(value)}}\n`;

/** Every line but the last has `"more":true`. */
export function* dumpLines(key: Buffer, dump: Buffer, expiresAtMs: number | null): Generator<string> {
  const head = headText(key, redisKindOfRdbType(dump[0]!), expiresAtMs);
  for (let at = 0; at < dump.length; at += DUMP_LINE_BYTES) {
    const end = at + DUMP_LINE_BYTES;
    yield `${head},"dump":"${dump.toString('base64', at, end)}"${end < dump.length ? ',"more":true' : ''}}\n`;
  }
}
