// Makes an RDB of replies to DUMP. A reply holds a value as an RDB does, followed by a version and a checksum.

import { appError } from '../../../kit/app-error.ts';
import type { StreamedBulkReply } from '../../../servers/redis/wire/stream-reply.ts';
import type { BackupFileWriter } from '../../set/file-writer.ts';
import { Crc64 } from '../../../servers/redis/rdb/crc64.ts';
import { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import {
  isKnownRdbType,
  OWN_AUX_FIELD,
  isValkeyRdbVersion,
  RDB_KEY_METADATA_PARTS,
  RDB_OPCODE,
  skipRdbValueParts,
} from '../../../servers/redis/rdb/rdb-grammar.ts';
import { RdbReader } from '../rdb/rdb-reader.ts';
import type { RdbSummary } from '../rdb/rdb-summary.ts';
import { DUMP_PAYLOAD_FOOTER_BYTES } from '../values/redis-value.ts';
import type { RedisDefinition } from '../definitions/definition.ts';

export interface ScannedKey {
  readonly key: Buffer;
  readonly expiresAtMs: number | null;
}

export interface DumpedKey extends ScannedKey {
  readonly dump: Buffer;
}

const LAST_MOMENT = 2n ** 63n - 1n;

export class RdbWriter {
  readonly #file: BackupFileWriter;
  readonly #checksum = new Crc64();
  /** Reads what is written, so that no file is finished which cannot be restored. */
  readonly #reader = new RdbReader();
  #version: number;
  readonly #earlierMs: number;
  #isBegun = false;
  #database: number | null = null;

  /** The file gets the version of the first DUMP. `usualVersion` counts where none is held before the first bytes are written. */
  constructor(file: BackupFileWriter, usualVersion: number, earlierMs = 0) {
    this.#earlierMs = earlierMs;
    this.#file = file;
    this.#version = usualVersion;
  }

  /** `dump`: the reply to FUNCTION DUMP, which consists of whole records. Call it before any key is added. */
  addFunctions(dump: Buffer): Promise<void> {
    return this.#write([dump.subarray(0, -DUMP_PAYLOAD_FOOTER_BYTES)], dump);
  }

  /** Call it after the keys, which tell the version of the file. */
  addDefinitions(definitions: readonly RedisDefinition[]): Promise<void> {
    return this.#write(definitions.map((each) => auxField(OWN_AUX_FIELD.definition, JSON.stringify(each))));
  }

  async addKeys(database: number, keys: readonly DumpedKey[]): Promise<void> {
    if (keys.length === 0) return;
    const parts = this.#select(database);
    for (const each of keys) {
      if (each.dump.length <= DUMP_PAYLOAD_FOOTER_BYTES) throw appError('internal', 'backup.redis-answered-dump-none');
      const value = each.dump.subarray(0, -DUMP_PAYLOAD_FOOTER_BYTES);
      parts.push(...this.#recordOf(each, value, value.length));
    }
    await this.#write(parts, keys[0]!.dump);
  }

  /** Writes a value as it arrives. */
  async addLargeKey(database: number, key: ScannedKey, { bytes, parts }: StreamedBulkReply): Promise<void> {
    const valueBytes = bytes - DUMP_PAYLOAD_FOOTER_BYTES;
    let at = 0;
    for await (const part of parts) {
      const value = part.subarray(0, Math.max(0, valueBytes - at));
      await this.#write(at === 0 ? [...this.#select(database), ...this.#recordOf(key, value, valueBytes)] : [value]);
      at += part.length;
    }
  }

  async end(): Promise<RdbSummary> {
    await this.#write([Buffer.of(RDB_OPCODE.end)]);
    await this.#write([this.#checksum.digest()]);
    return this.#reader.end();
  }

  #select(database: number): Buffer[] {
    if (database === this.#database) return [];
    this.#database = database;
    return [Buffer.of(RDB_OPCODE.selectDatabase), lengthOf(database)];
  }

  async #write(parts: readonly Buffer[], dump?: Buffer): Promise<void> {
    const bytes = Buffer.concat(this.#isBegun ? parts : [this.#header(dump), ...parts]);
    this.#isBegun = true;
    this.#checksum.update(bytes);
    this.#reader.push(bytes);
    await this.#file.write(bytes);
  }

  #header(dump: Buffer | undefined): Buffer {
    const version = (this.#version = dump?.readUInt16LE(dump.length - DUMP_PAYLOAD_FOOTER_BYTES) ?? this.#version);
    return Buffer.from(`${isValkeyRdbVersion(version) ? 'VALKEY' : 'REDIS0'}${String(version).padStart(3, '0')}`);
  }

  /** In a file the key stands between the type and the value. What modules attached to the key comes before the type. */
  #recordOf({ key, expiresAtMs }: ScannedKey, value: Buffer, wholeBytes: number): Buffer[] {
    const cursor = new RdbCursor();
    cursor.bytes = value;
    while (cursor.byte() === RDB_OPCODE.keyMetadata) skipRdbValueParts(cursor, RDB_KEY_METADATA_PARTS);
    const record = [value.subarray(0, cursor.at), lengthOf(key.length), key, value.subarray(cursor.at)];
    const isKnown = isKnownRdbType(value[cursor.at - 1]!, this.#version);
    const length = isKnown ? [] : [auxField(OWN_AUX_FIELD.valueBytes, String(wholeBytes - cursor.at))];
    if (expiresAtMs === null) return [...length, ...record];
    const expiry = Buffer.allocUnsafe(9);
    expiry[0] = RDB_OPCODE.expiresMs;
    expiry.writeBigInt64LE(BigInt(expiresAtMs) < LAST_MOMENT ? BigInt(expiresAtMs - this.#earlierMs) : LAST_MOMENT, 1);
    return [...length, expiry, ...record];
  }
}

function auxField(name: string, value: string): Buffer {
  const strings = [name, value].map((text) => Buffer.from(text));
  return Buffer.concat([Buffer.of(RDB_OPCODE.aux), ...strings.flatMap((bytes) => [lengthOf(bytes.length), bytes])]);
}

function lengthOf(length: number): Buffer {
  if (length < 0x40) return Buffer.of(length);
  const bytes = Buffer.allocUnsafe(5);
  bytes[0] = 0x80;
  bytes.writeUInt32BE(length, 1);
  return bytes;
}
