// Reads a file of keys of any size. Its survey reads all of it first, so that a fault in the last line stops an import before its first write.

import { crc32 } from 'node:zlib';
import { redisKindOfRdbType } from '../../backup/redis-data.ts';
import { appError } from '../../kit/app-error.ts';
import { KeySampler, type SampledKeys } from '../../inventory/key-sampler.ts';
import { readFileParts, readFileStart } from '../../servers/mongo/import/file-text.ts';
import { memoryNeedOf } from '../../servers/redis/bulk/memory-admission.ts';
import { printableKeyName } from '../../servers/redis/keys/key-name.ts';
import type { FileKey } from './file-key.ts';
import { KeyRowParser } from './key-rows.ts';
import { KeyLineParser } from './read-lines.ts';

const MOST_AT_ONCE = 20_000;

export interface KeyFile {
  readonly path: string;
  readonly sizeBytes: number;
  readonly encoding: string;
}

/** A `ttl` in the file counts from `nowMs`. */
export async function* readKeyFile(
  { path, sizeBytes, encoding: chosen }: KeyFile,
  nowMs: number,
  signal: AbortSignal,
): AsyncGenerator<{ readonly keys: readonly FileKey[]; readonly readBytes: number }> {
  const { encoding, text } = await readFileStart(path, sizeBytes, chosen);
  if (text.trim() === '') throw appError('bad_request', 'import.empty');
  const parser = /^\s*[{[]/.test(text) ? new KeyLineParser(nowMs) : new KeyRowParser(text, nowMs);
  for await (const { utf8, isLast, readBytes } of readFileParts(path, encoding, signal)) {
    const keys: FileKey[] = [];
    // Millions of rows may have waited behind a stray quote.
    for (const key of parser.parse(utf8, isLast))
      if (keys.push(key) === MOST_AT_ONCE) yield { keys: keys.splice(0), readBytes };
    yield { keys, readBytes };
  }
}

export interface KeyFileSurvey {
  /** Without those that have expired. */
  readonly keys: number;
  readonly expired: number;
  readonly types: ReadonlyMap<string, { readonly keys: number; readonly expiring: number; readonly example: string }>;
  /** The first keys, each with the memory that it needs. */
  readonly first: readonly { readonly key: Buffer; readonly bytes: number }[];
  readonly bytes: number;
  readonly sample: SampledKeys;
  /** May be wrong about one key in billions. */
  readonly has: (key: Buffer) => boolean;
}

const FIRST_KEYS = 5000;
const SAMPLED_KEYS = 100_000;

/** 52 bits, so that a name takes eight bytes. */
function fingerprintOf(key: Buffer): number {
  let mixed = 0x811c9dc5;
  for (const byte of key) mixed = Math.imul(mixed ^ byte, 0x01000193);
  return crc32(key) * 2 ** 20 + (mixed >>> 12);
}

export async function surveyKeyFile(
  file: KeyFile,
  database: number,
  nowMs: number,
  signal: AbortSignal,
): Promise<KeyFileSurvey> {
  const types = new Map<string, { keys: number; expiring: number; readonly example: string }>();
  const [first, sampler] = [[] as KeyFileSurvey['first'][number][], new KeySampler()];
  let [prints, count, expired, bytes] = [new Float64Array(1024), 0, 0, 0];
  for await (const { keys } of readKeyFile(file, nowMs, signal))
    for (const { key, value, expiresAtMs } of keys) {
      if (count === prints.length) prints = new Float64Array(prints.buffer.transfer(2 * prints.byteLength));
      prints[count++] = fingerprintOf(key);
      if ((expiresAtMs ?? Infinity) <= nowMs) {
        expired += 1;
        continue;
      }
      const [type, own] = [redisKindOfRdbType(value.type), memoryNeedOf(key, value)];
      if (!types.has(type)) types.set(type, { keys: 0, expiring: 0, example: printableKeyName(key) });
      types.get(type)!.keys += 1;
      types.get(type)!.expiring += Number(expiresAtMs !== null);
      bytes += own;
      if (first.length < FIRST_KEYS) first.push({ key, bytes: own });
      if (count <= SAMPLED_KEYS) sampler.add(database, key, type, undefined, expiresAtMs !== null);
    }
  if (count === 0) throw appError('bad_request', 'import.empty');
  const sorted = prints.subarray(0, count).sort();
  await requireDistinct(file, new Set(sorted.filter((each, at) => each === sorted[at - 1]).subarray(0, 1000)), signal);
  const has = (key: Buffer): boolean => isAmong(sorted, fingerprintOf(key));
  return { keys: count - expired, expired, types, first, bytes, sample: sampler.keys, has };
}

export const isWholeSample = ({ keys, expired }: KeyFileSurvey): boolean => keys + expired <= SAMPLED_KEYS;

/** Writes have no order, so either of two values might stay. */
async function requireDistinct(file: KeyFile, suspects: ReadonlySet<number>, signal: AbortSignal): Promise<void> {
  if (suspects.size === 0) return;
  const lines = new Map<string, string>();
  for await (const { keys } of readKeyFile(file, 0, signal))
    for (const { key, line } of keys.filter((each) => suspects.has(fingerprintOf(each.key)))) {
      const first = lines.get(key.toString('latin1'));
      if (first)
        throw appError('bad_request', 'key-file.twice', { key: printableKeyName(key), first, line: String(line) });
      lines.set(key.toString('latin1'), String(line));
    }
}

function isAmong(sorted: Float64Array, wanted: number): boolean {
  let [from, to] = [0, sorted.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (sorted[middle]! < wanted) from = middle + 1;
    else to = middle;
  }
  return sorted[from] === wanted;
}
