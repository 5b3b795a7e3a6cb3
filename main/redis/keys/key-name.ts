// Names of keys are bytes that anybody may have written. They travel as text that is safe to show, beside the bytes themselves.

import { isUtf8 } from 'node:buffer';
import type { KeyName } from '../../../shared/contract/redis/insight.ts';

/** Longer names are shown cut off, and cannot be opened. */
export const MAX_KEY_NAME_BYTES = 4096;
const SHOWN_BYTES = 300;

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

// Control characters, and those that turn the direction of text around or take no room.
// oxlint-disable-next-line no-control-regex
const UNSAFE = /[\\\u0000-\u001F\u007F-\u009F\u00AD\u061C\u200B-\u200F\u2028-\u202E\u2060-\u206F\uFEFF]/g;

/** Of one character. A backslash is safe to show, and written double. */
export function isUnprintableCharacter(character: string): boolean {
  return character !== '\\' && character.search(UNSAFE) >= 0;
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
  return `${decoded(shown)}${isCut ? '…' : ''}`;
}

function decoded(bytes: Buffer): string {
  try {
    return utf8.decode(bytes).replace(UNSAFE, escaped);
  } catch {
    return bytes.toString('latin1').replace(/[^\x20-\x5B\x5D-\x7E]/g, escaped);
  }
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

const SHORT: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };

function escaped(character: string): string {
  const code = character.charCodeAt(0);
  const hex = code.toString(16);
  return SHORT[character] ?? (code < 256 ? `\\x${hex.padStart(2, '0')}` : `\\u${hex.padStart(4, '0')}`);
}

/** Forms drop a parameter that is empty. */
const EMPTY_NAME = '""';

/** A name as a parameter, from which `unescapeKeyName` gets the same bytes. What a form or a terminal could lose is written as `\xff`. */
export function escapeKeyName(bytes: Buffer): string {
  if (bytes.length === 0) return EMPTY_NAME;
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const inHex = (part: string): string => Buffer.from(part, encoding).toString('hex').replaceAll(/../g, '\\x$&');
  return bytes
    .toString(encoding)
    .replace(encoding === 'utf8' ? UNSAFE : /[^\x20-\x5B\x5D-\x7E]/g, inHex)
    .replaceAll(/^\s|\s$|^""$/g, inHex);
}

export function unescapeKeyName(name: string): Buffer {
  const parts = name === EMPTY_NAME ? [] : name.split(/\\x([\da-fA-F]{2})/);
  return Buffer.concat(parts.map((part, index) => Buffer.from(part, index % 2 === 0 ? 'utf8' : 'hex')));
}
