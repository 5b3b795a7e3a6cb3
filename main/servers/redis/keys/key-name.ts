// Names of keys are bytes that anybody may have written. They travel as text that is safe to show, beside the bytes themselves.

import { isUtf8 } from 'node:buffer';
import type { KeyName } from '../../../../shared/contract/redis/insight.ts';
import {
  EMPTY_KEY_NAME,
  UNSAFE_BYTES,
  UNSAFE_CHARACTERS,
  parseByteEscapes,
  spellKeyName,
} from '../../../../shared/input/key-name.ts';

/** Longer names are shown cut off, and cannot be opened. */
export const MAX_KEY_NAME_BYTES = 4096;
const SHOWN_BYTES = 300;

/** Of one character. A backslash is safe to show, and written double. */
export function isUnprintableCharacter(character: string): boolean {
  return character !== '\\' && character.search(UNSAFE_CHARACTERS) >= 0;
}

export function keyName(key: Buffer): KeyName {
  return {
    text: printableBytes(key, SHOWN_BYTES),
    base64: key.length > MAX_KEY_NAME_BYTES ? null : key.toString('base64'),
  };
}

/** As `redis-cli` writes it, without the quotes: `\n`, `\x00`. Bytes that are no UTF-8 are written one by one. */
export function printableBytes(bytes: Buffer, mostBytes = bytes.length): string {
  const isCut = bytes.length > mostBytes;
  const shown = isCut ? trimPartialUtf8(bytes.subarray(0, mostBytes)) : bytes;
  const isBinary = !isUtf8(shown);
  return `${spellKeyName(shown.toString(isBinary ? 'latin1' : 'utf8'), isBinary)}${isCut ? '…' : ''}`;
}

/** Without the beginning of a character whose end was cut off. */
export function trimPartialUtf8(bytes: Buffer): Buffer {
  for (let back = 1; back <= 3 && back < bytes.length; back += 1) {
    const byte = bytes[bytes.length - back]!;
    if (byte < 0x80) return bytes;
    if (byte >= 0xc0) {
      const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
      return length > back ? bytes.subarray(0, bytes.length - back) : bytes;
    }
  }
  return bytes;
}

/** A name as a parameter, from which `unescapeKeyName` gets the same bytes. What a form or a terminal could lose is written as `\xff`. */
export function escapeKeyName(bytes: Buffer): string {
  if (bytes.length === 0) return EMPTY_KEY_NAME;
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const inHex = (part: string): string => Buffer.from(part, encoding).toString('hex').replaceAll(/../g, '\\x$&');
  return bytes
    .toString(encoding)
    .replace(encoding === 'utf8' ? UNSAFE_CHARACTERS : UNSAFE_BYTES, inHex)
    .replaceAll(/^\s|\s$|^""$/g, inHex);
}

export const unescapeKeyName = (name: string): Buffer => Buffer.from(parseByteEscapes(name));

/** A failover, a benchmark, a restart and a restore test write such keys to measure or mark a server. They hold nobody's data. */
export const isTemporaryRunKey = (name: string): boolean => /^marsad:(?:probe|benchmark|road|drill):/.test(name);

const SHOWN_NAME_BYTES = 200;

/** As it stands in a sentence. */
export const printableKeyName = (key: Buffer): string => `"${printableBytes(key, SHOWN_NAME_BYTES)}"`;
