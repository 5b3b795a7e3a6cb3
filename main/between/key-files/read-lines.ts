// Reads keys from JSON lines. A line that could be stored as something other than it says is refused.

import { isUtf8 } from 'node:buffer';
import { parsedOr } from '../../../shared/errors/discard.ts';
import type { TextPlaceholderValue } from '../../../shared/text.ts';
import { RedisValue } from '../../backup/redis-data.ts';
import { appError, type ErrorKey } from '../../kit/app-error.ts';
import { Crc64 } from '../../servers/redis/rdb/crc64.ts';
import type { EncodedRdbValue } from '../../servers/redis/rdb/older-form.ts';
import { DUMP_PAYLOAD_OVERHEAD_BYTES } from '../../servers/redis/rdb/restore-payload.ts';
import {
  excerptOf,
  parseExpiry,
  parseExpiryTime,
  scoreBytes,
  stringValueOf,
  type FileKey,
  type KeyFileParser,
} from './file-key.ts';
import { streamEntriesText } from './write-lines.ts';

const TYPES = ['string', 'hash', 'list', 'set', 'zset'];
const NAMES = ['key', 'type', 'value', 'expiresAt', 'ttl', 'fieldsExpireAt', 'dump', 'more'];
const MAX_LINE_BYTES = 128 * 1024 * 1024;
/** Finds every number that JSON.parse might respell, and some text that only looks like one. */
const NUMBER = /[:,[]\s*(?:-0|-?\d+[.eE]|-?\d{16})/;
const SCORE = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;

type Entry = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Entry =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Numbers keep their digits. */
const keepDigits = (_name: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' ? context!.source : value;

export class KeyLineParser implements KeyFileParser {
  readonly #nowMs: number;
  #line = 1;
  #rest: Buffer[] = [];
  #restBytes = 0;
  /** A DUMP that goes on in the next line. */
  #begun: { readonly line: number; readonly key: Buffer; readonly parts: Buffer[] } | undefined;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  parse(utf8: Buffer, isLast: boolean): readonly FileKey[] {
    const keys: FileKey[] = [];
    let from = 0;
    for (let end = utf8.indexOf(0x0a); end >= 0; end = utf8.indexOf(0x0a, from)) {
      this.#addLine(utf8.subarray(from, end), keys);
      from = end + 1;
    }
    if (isLast) this.#addLine(utf8.subarray(from), keys);
    else this.#rest.push(Buffer.from(utf8.subarray(from)));
    if ((this.#restBytes += utf8.length - from) > MAX_LINE_BYTES)
      throw this.#fault('key-file.long-line', { maxBytes: MAX_LINE_BYTES });
    if (isLast && this.#begun) throw this.#fault('key-file.dump', { line: String(this.#begun.line) });
    return keys;
  }

  #addLine(end: Buffer, keys: FileKey[]): void {
    const bytes = this.#rest.length === 0 ? end : Buffer.concat([...this.#rest.splice(0), end]);
    this.#restBytes = 0;
    if (!isUtf8(bytes)) throw this.#fault('key-file.no-utf-8');
    const text = bytes.toString().trim(); // also without the BOM of a file that was appended
    const key = text === '' ? null : this.#keyOf(text);
    if (key) keys.push(key);
    this.#line += 1;
  }

  #keyOf(text: string): FileKey | null {
    const entry: unknown = parsedOr(null, () => JSON.parse(text, NUMBER.test(text) ? keepDigits : undefined));
    if (!isObject(entry)) throw this.#fault('key-file.no-json', { part: excerptOf(text) });
    for (const name in entry)
      if (!NAMES.includes(name)) throw this.#fault('key-file.unknown-name', { name, names: NAMES.join(', ') });
    const key = this.#bytes(entry['key'], 'key');
    const { line = this.#line, key: earlier = key } = this.#begun ?? {};
    if (this.#begun && !(earlier.equals(key) && 'dump' in entry))
      throw this.#fault('key-file.dump', { line: String(line) });
    const value = 'dump' in entry ? this.#dumpOf(entry, key) : this.#valueOf(entry);
    return value && { line, key, value, expiresAtMs: parseExpiry(entry['expiresAt'], entry['ttl'], this.#nowMs, line) };
  }

  #dumpOf(entry: Entry, key: Buffer): EncodedRdbValue | null {
    const begun = (this.#begun ??= { line: this.#line, key, parts: [] });
    begun.parts.push(this.#bytes({ base64: entry['dump'] }, 'dump'));
    if (entry['more'] === true) return null;
    this.#begun = undefined;
    // The writer makes a new checksum, so the server would not notice any damage.
    const [dump, checksum] = [Buffer.concat(begun.parts), new Crc64()];
    checksum.update(dump.subarray(0, -8));
    if (dump.length <= DUMP_PAYLOAD_OVERHEAD_BYTES || !checksum.digest().equals(dump.subarray(-8)))
      throw this.#fault('key-file.dump', { line: String(begun.line) });
    const value = new RedisValue(dump);
    if ('value' in entry && (value.kind !== 'stream' || streamEntriesText(value) !== JSON.stringify(entry['value'])))
      throw this.#fault('key-file.edited');
    return value.encoding;
  }

  #valueOf({ type: written = 'string', value, fieldsExpireAt }: Entry): EncodedRdbValue {
    const type = String(written).toLowerCase();
    if (!TYPES.includes(type))
      throw this.#fault('key-file.type', { type: excerptOf(written), types: TYPES.join(', ') });
    if (fieldsExpireAt !== undefined && type !== 'hash') throw this.#wrong('fieldsExpireAt');
    if (type === 'string') return stringValueOf(this.#bytes(value, 'value'));
    const built =
      type === 'list' || type === 'set' ? this.#elementsOf(type, value) : this.#membersOf(type, value, fieldsExpireAt);
    if (built === null) throw this.#fault('key-file.empty-value');
    return built.encoding;
  }

  #elementsOf(type: 'list' | 'set', value: unknown): RedisValue | null {
    if (!Array.isArray(value)) throw this.#wrong('value');
    const names = value.map((each) => this.#bytes(each, 'value').toString('latin1'));
    return type === 'list'
      ? RedisValue.ofList(names)
      : RedisValue.ofMembers(type, new Map(names.map((name) => [name, []])));
  }

  #membersOf(type: string, value: unknown, fieldsExpireAt: unknown): RedisValue | null {
    const members = new Map<string, Buffer[]>();
    for (const [name, each] of this.#pairs(value, 'value'))
      members.set(name, [type === 'zset' ? this.#score(each) : this.#bytes(each, 'value')]);
    for (const [name, time] of this.#pairs(fieldsExpireAt ?? [], 'fieldsExpireAt')) {
      if (members.get(name)?.length !== 1) throw this.#wrong('fieldsExpireAt');
      members.get(name)!.push(Buffer.from(String(parseExpiryTime(time, this.#line))));
    }
    return RedisValue.ofMembers(type === 'zset' ? type : 'hash', members);
  }

  #pairs(map: unknown, where: string): readonly (readonly [latin1: string, value: unknown])[] {
    const pairs: unknown = isObject(map) ? Object.entries(map) : map;
    if (!Array.isArray(pairs) || !pairs.every((pair) => Array.isArray(pair) && pair.length === 2))
      throw this.#wrong(where);
    return pairs.map(([name, value]) => [this.#bytes(name, where).toString('latin1'), value]);
  }

  #score(written: unknown): Buffer {
    const text = typeof written === 'object' ? '' : String(written);
    const isInfinite = /^[+-]?inf$/i.test(text);
    const score = isInfinite ? (text[0] === '-' ? -Infinity : Infinity) : Number(text);
    const isNumber = SCORE.test(text) && Number.isFinite(score);
    const isRounded = isNumber && /^-?\d{16,}$/.test(text) && String(score) !== text && BigInt(score) !== BigInt(text);
    if (!isInfinite && (!isNumber || isRounded)) throw this.#fault('key-file.score', { value: excerptOf(written) });
    return scoreBytes(score);
  }

  #bytes(value: unknown, where: string): Buffer {
    if (typeof value === 'number' || (typeof value === 'string' && value.isWellFormed()))
      return Buffer.from(String(value));
    const base64 = isObject(value) && Object.keys(value).length === 1 && value['base64'];
    const bytes = typeof base64 === 'string' && Buffer.from(base64, 'base64');
    // Node skips whatever is no base64.
    if (bytes && bytes.toString('base64') === base64) return bytes;
    throw this.#wrong(where);
  }

  #wrong(name: string): Error {
    return this.#fault('key-file.wrong-form', { name });
  }

  #fault(key: ErrorKey, values: Readonly<Record<string, TextPlaceholderValue>> = {}): Error {
    return appError('bad_request', key, { line: String(this.#line), ...values });
  }
}
