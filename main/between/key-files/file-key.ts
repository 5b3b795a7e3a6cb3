// One key of a file, and the rules that JSON lines and CSV share.

import { z } from 'zod';
import { parseInteger } from '../../../shared/input/numbers.ts';
import { appError } from '../../kit/app-error.ts';
import type { EncodedRdbValue } from '../../servers/redis/rdb/older-form.ts';

export interface FileKey {
  /** The line on which it begins, from 1. */
  readonly line: number;
  readonly key: Buffer;
  readonly value: EncodedRdbValue;
  readonly expiresAtMs: number | null;
}

/** Turns the parts of a file into keys. It keeps an unfinished key for the next call, and throws an error that names the line. */
export interface KeyFileParser {
  parse(utf8: Buffer, isLast: boolean): Iterable<FileKey>;
}

/** A larger value is exported as its DUMP, in several lines, so that it is never held as text. */
export const MAX_READABLE_BYTES = 8 * 1024 * 1024;

export function stringValueOf(bytes: Buffer): EncodedRdbValue {
  const value = Buffer.allocUnsafe(5 + bytes.length);
  value[0] = 0x80; // a length of 32 bits follows
  bytes.copy(value, value.writeUInt32BE(bytes.length, 1));
  return { type: 0, value, rdbVersion: 0 };
}

export function scoreBytes(score: number): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeDoubleLE(score);
  return bytes;
}

const LAST_ISO_MS = Date.UTC(9999, 11, 31);
/** A smaller number is probably in seconds. */
const FIRST_MS = 1e11;
const IsoTime = z.iso.datetime({ offset: true });

export const expiryInFile = (atMs: number): string | number =>
  atMs > LAST_ISO_MS ? atMs : new Date(atMs).toISOString();

export function parseExpiryTime(written: unknown, line: number): number {
  const text = String(written)
    .trim()
    .replace(' ', 'T')
    .replace(/([+-]\d\d)(\d\d)$/, '$1:$2');
  const atMs = /^\d+$/.test(text) ? Number(text) : IsoTime.safeParse(text).success ? Date.parse(text) : 0;
  if (atMs >= FIRST_MS && atMs <= 2 ** 63) return atMs;
  throw appError('bad_request', 'key-file.expiry', { line: String(line), value: excerptOf(written) });
}

const isGiven = (value: unknown): boolean => value !== undefined && value !== null && String(value).trim() !== '';

/** `ttl` is in seconds from `nowMs`, and -1 means none, as in the reply to TTL. */
export function parseExpiry(expiresAt: unknown, ttl: unknown, nowMs: number, line: number): number | null {
  if (!isGiven(ttl)) return isGiven(expiresAt) ? parseExpiryTime(expiresAt, line) : null;
  if (isGiven(expiresAt)) throw appError('bad_request', 'key-file.two-expiries', { line: String(line) });
  if (String(ttl).trim() === '-1') return null;
  const seconds = typeof ttl === 'object' ? 0 : (parseInteger(String(ttl)) ?? 0);
  if (seconds > 0 && Number.isSafeInteger(nowMs + 1000 * seconds)) return nowMs + 1000 * seconds;
  throw appError('bad_request', 'key-file.ttl', { line: String(line), value: excerptOf(ttl) });
}

export const excerptOf = (value: unknown): string =>
  (typeof value === 'string' ? value : String(JSON.stringify(value))).slice(0, 60);
