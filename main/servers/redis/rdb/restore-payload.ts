// Makes a key's value as RESTORE takes it and DUMP gives it: type, raw value, RDB version, and a CRC-64 over all of it. Also makes the
// whole command for the socket.

import { respCommandHeader, type RespCommandWriter } from '../wire/command-writer.ts';
import { appendCrc64, Crc64 } from './crc64.ts';
import type { EncodedRdbValue } from './older-form.ts';

const TYPE_BYTES = 1;
const VERSION_BYTES = 2;
const CRC_BYTES = 8;
/** What surrounds the value in a payload. */
export const DUMP_PAYLOAD_OVERHEAD_BYTES = TYPE_BYTES + VERSION_BYTES + CRC_BYTES;

export interface RestoreCommandOptions {
  readonly key: Buffer;
  readonly type: number;
  readonly rdbVersion: number;
  /** Null if the key does not expire. */
  readonly expiresAtMs: number | null;
  readonly replaces: boolean;
}

export function buildRestorePayload(type: number, value: Uint8Array, rdbVersion: number): Buffer {
  const payload = Buffer.allocUnsafe(value.length + DUMP_PAYLOAD_OVERHEAD_BYTES);
  writePayload(payload, 0, type, value, rdbVersion);
  return payload;
}

/** The value is borrowed from the payload. */
export function decodeDumpPayload(dump: Buffer): EncodedRdbValue {
  const end = dump.length - VERSION_BYTES - CRC_BYTES;
  return { type: dump[0]!, rdbVersion: dump.readUInt16LE(end), value: dump.subarray(TYPE_BYTES, end) };
}

const HEADS = [4, 5, 6].map((words) => respCommandHeader('RESTORE', words));
const REPLACE = Buffer.from('$7\r\nREPLACE\r\n');
const ABSTTL = Buffer.from('$6\r\nABSTTL\r\n');

/** What stands before the key in `RESTORE key ms payload [REPLACE] [ABSTTL]`. */
export function restoreCommandPrefix({ expiresAtMs, replaces }: RestoreCommandOptions): Buffer {
  return HEADS[Number(replaces) + Number(expiresAtMs !== null)]!;
}

/** Writes what follows the key. */
export function writeRestoreArguments(out: RespCommandWriter, options: RestoreCommandOptions, value: Uint8Array): void {
  const { type, rdbVersion, expiresAtMs, replaces } = options;
  // The last moment that a server takes, 2^63 - 1, becomes a number beyond it.
  if (expiresAtMs !== null && !Number.isSafeInteger(expiresAtMs))
    out.argument(Buffer.from(formatExpiryArgument(expiresAtMs)));
  else out.numberArgument(expiresAtMs ?? 0);
  const from = out.blankArgument(value.length + DUMP_PAYLOAD_OVERHEAD_BYTES);
  writePayload(out.bytes, from, type, value, rdbVersion);
  if (replaces) out.raw(REPLACE);
  if (expiresAtMs !== null) out.raw(ABSTTL);
}

const LAST_MOMENT = 2n ** 63n - 1n;
export const formatExpiryArgument = (atMs: number): string =>
  String(BigInt(atMs) < LAST_MOMENT ? BigInt(atMs) : LAST_MOMENT);

/** The whole command, for a value that arrives in portions. */
export async function* restoreCommandParts(
  options: RestoreCommandOptions,
  valueBytes: number,
  value: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  const { key, type, rdbVersion } = options;
  const checksum = new Crc64();
  const opening = Buffer.concat([
    restoreCommandPrefix(options),
    Buffer.from(`$${key.length}\r\n`),
    key,
    Buffer.from(middleOf(options, valueBytes)),
    Buffer.of(type),
  ]);
  checksum.update(Buffer.of(type));
  yield opening;
  for await (const portion of value) {
    checksum.update(portion);
    yield portion;
  }
  const version = Buffer.allocUnsafe(VERSION_BYTES);
  version.writeUInt16LE(rdbVersion);
  checksum.update(version);
  yield Buffer.concat([version, checksum.digest(), Buffer.from(tailOf(options))]);
}

function middleOf({ expiresAtMs }: RestoreCommandOptions, valueBytes: number): string {
  const ms = formatExpiryArgument(expiresAtMs ?? 0);
  return `\r\n$${ms.length}\r\n${ms}\r\n$${valueBytes + DUMP_PAYLOAD_OVERHEAD_BYTES}\r\n`;
}

function tailOf({ expiresAtMs, replaces }: RestoreCommandOptions): string {
  return `\r\n${replaces ? '$7\r\nREPLACE\r\n' : ''}${expiresAtMs === null ? '' : '$6\r\nABSTTL\r\n'}`;
}

function writePayload(target: Buffer, from: number, type: number, value: Uint8Array, rdbVersion: number): void {
  target[from] = type;
  target.set(value, from + TYPE_BYTES);
  appendCrc64(target, from, target.writeUInt16LE(rdbVersion, from + TYPE_BYTES + value.length));
}
