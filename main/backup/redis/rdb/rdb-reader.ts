// Reads an RDB as it arrives, in any portions. It checks structure and checksum, and hands out each key with its raw value. For a value
// that is too large to be held it only tells where it lies. Trusts nothing in its input.

import { limits } from '../../../../shared/limits.ts';
import { damaged } from '../../../kit/damage.ts';
import { Crc64 } from '../../../servers/redis/rdb/crc64.ts';
import { RdbHashTemplates } from './hash-templates.ts';
import { RDB_NEED_MORE_BYTES_ERROR, RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import {
  RDB_HASH_TYPE,
  isHashTemplateType,
  isEmptyModuleAux,
  isValkeyRdbVersion,
  RDB_KEY_METADATA_PARTS,
  LargeRdbValueSkipper,
  RDB_MODULE_TYPE,
  decodeRedisModuleName,
  RDB_OPCODE,
  type RdbValuePart,
  rdbValuePartsOf,
  skipRdbValueParts,
  hasHashTemplates,
  OWN_AUX_FIELD,
} from '../../../servers/redis/rdb/rdb-grammar.ts';
import { type RdbSummary, RdbSummaryBuilder } from './rdb-summary.ts';
import { appError } from '../../../kit/app-error.ts';
import { definitionLabel, type RedisDefinition } from '../definitions/definition.ts';
import {
  compactionRulesInValue,
  definitionInAuxField,
  definitionsInModuleAux,
  holdsDefinitions,
} from '../definitions/in-rdb.ts';
import { TIME_SERIES_TYPE } from '../definitions/time-series.ts';

interface RdbKey {
  readonly database: number;
  readonly key: Buffer;
  readonly type: number;
  readonly expiresAtMs: number | null;
}

/** Its key and value lie in the bytes that were pushed, so copy what you keep. */
export interface RdbEntry extends RdbKey {
  /** Serialized, as RESTORE takes it. */
  readonly value: Buffer;
}

/** A key whose value is too large to be held. Its serialized bytes lie in the file from `from` to `to`. */
export interface LargeRdbEntry extends RdbKey {
  readonly from: number;
  readonly to: number;
}

export interface RdbReaderOptions {
  readonly onKey?: (entry: RdbEntry | LargeRdbEntry) => void;
  /** The source of a library of functions. */
  readonly onFunctions?: (code: Buffer) => void;
  readonly onDefinition?: (definition: RedisDefinition) => void;
  /** Bytes behind the end of the RDB, such as the commands of an AOF. Without it they are damage. */
  readonly onRest?: (bytes: Buffer) => void;
  /** The size of the file, if it is known. A length that points past the end is then refused at once. */
  readonly totalBytes?: number;
}

const HEADER_BYTES = 9;
const CHECKSUM_BYTES = 8;
const OLDEST_VERSION = 5;
const METADATA_VERSION = 13;
/** A hash with a template can only be rewritten while it is held, and search indexes only be read. */
const LARGE_DECODED_BYTES = 32 * 1024 * 1024;
/** Names of keys and libraries of functions must be held in any case. */
const MAX_HELD_BYTES = 64 * 1024 * 1024;
/** Most records are shorter. */
const JOINED_BYTES = 1024;
const NOTHING = Buffer.alloc(0);

type State = 'header' | 'records' | 'large-value' | 'checksum' | 'over';

interface OpenValue {
  /** Null if nobody asked for keys. */
  readonly key: Buffer | null;
  /** Null for what a module keeps beside its keys. */
  readonly type: number | null;
  /** The name of the module's data type. */
  readonly module: string | null;
  readonly parts: readonly RdbValuePart[];
  readonly expiresAtMs: number | null;
  readonly isDecoded: boolean;
  readonly definitions?: readonly RedisDefinition[] | undefined;
  /** Its place in the file. */
  readonly from: number;
}

export class RdbReader {
  readonly #cursor = new RdbCursor();
  readonly #checksum = new Crc64();
  readonly #templates = new RdbHashTemplates();
  readonly #summary = new RdbSummaryBuilder();
  readonly #options: RdbReaderOptions;
  #state: State = 'header';
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #neededBytes = HEADER_BYTES;
  #database = 0;
  #restBytes = 0;
  #isLast = false;
  /** See `OWN_AUX_FIELD`. */
  #valueBytes: number | null = null;
  /** The value that is being read, once its beginning is known. */
  #open: OpenValue | null = null;
  #large: LargeRdbValueSkipper | null = null;

  constructor(options: RdbReaderOptions = {}) {
    this.#options = options;
  }

  /** The bytes are only borrowed. Throws `damaged`, `unsupported` or `limited`. */
  push(chunk: Buffer): void {
    let at = 0;
    // A record that began in an earlier chunk is joined with little more than it takes. All others are read where they lie.
    while (this.#waitingBytes > 0 && at < chunk.length) {
      const before = this.#waitingBytes;
      const part = chunk.subarray(at, at + Math.max(this.#neededBytes - before, JOINED_BYTES));
      at += part.length;
      this.#waiting.push(Buffer.from(part));
      this.#waitingBytes += part.length;
      if (this.#waitingBytes < this.#neededBytes) return;
      const joined = Buffer.concat(this.#waiting, this.#waitingBytes);
      const read = this.#read(joined);
      if (read >= before) at -= joined.length - read;
      this.#keep(read >= before ? NOTHING : joined.subarray(read));
    }
    if (at === chunk.length) return;
    const rest = chunk.subarray(at);
    this.#keep(Buffer.from(rest.subarray(this.#read(rest))));
  }

  #keep(bytes: Buffer): void {
    this.#waiting = bytes.length > 0 ? [bytes] : [];
    this.#waitingBytes = bytes.length;
  }

  /** Call this after the last bytes. Throws `damaged` if the file is incomplete. */
  end(): RdbSummary {
    this.#isLast = true;
    const rest = Buffer.concat(this.#waiting);
    const restBytes = this.#state === 'over' ? 0 : rest.length - this.#read(rest);
    if (this.#state !== 'over')
      throw damaged('damage.file-ends-before-rdb-does', { offset: this.#cursor.base + restBytes });
    return { ...this.#summary, bytes: this.#cursor.base - this.#restBytes };
  }

  get version(): number {
    return this.#summary.version;
  }

  get keys(): number {
    return this.#summary.keys;
  }

  get about(): RdbSummary['about'] {
    return this.#summary.about;
  }

  /** Reads all that is whole, and returns how many bytes that were. */
  #read(bytes: Buffer): number {
    const cursor = this.#cursor;
    cursor.bytes = bytes;
    cursor.at = 0;
    let start = 0;
    let covered = 0;
    try {
      while (cursor.at < cursor.bytes.length || this.#state === 'checksum') {
        start = cursor.at;
        this.#readOne(cursor);
        if (this.#state === 'checksum') {
          this.#checksum.update(cursor.bytes, covered, cursor.at);
          covered = cursor.at;
        }
      }
      start = cursor.at;
      this.#neededBytes = 1;
    } catch (error) {
      if (error !== RDB_NEED_MORE_BYTES_ERROR) throw error;
      const largeBytes = this.#open?.isDecoded ? LARGE_DECODED_BYTES : limits.largeValueBytes;
      if (this.#open !== null && this.#large === null && cursor.needed - start > largeBytes)
        start = this.#beginLargeValue(cursor, this.#open, start);
      this.#waitFor(cursor.needed - start, cursor.bytes.length - start);
    }
    if (start > covered) this.#checksum.update(cursor.bytes, covered, start);
    cursor.base += start;
    return start;
  }

  /** Each wait at least doubles the window. Reading a long record again for every chunk would take quadratic time. */
  #waitFor(neededBytes: number, windowBytes: number): void {
    const leftBytes =
      this.#options.totalBytes === undefined
        ? Infinity
        : this.#options.totalBytes - this.#cursor.base - (this.#cursor.bytes.length - windowBytes);
    if (neededBytes > leftBytes) throw this.#cursor.fail('damage.length-points-past-end-file');
    if (neededBytes > MAX_HELD_BYTES) {
      throw appError('limited', 'backup.name-key-takes-bytes-or', { neededBytes });
    }
    if (this.#isLast) return;
    this.#neededBytes = Math.max(neededBytes, Math.min(windowBytes * 2, leftBytes));
  }

  #readOne(cursor: RdbCursor): void {
    switch (this.#state) {
      case 'header':
        return this.#readHeader(cursor);
      case 'records':
        return this.#readRecord(cursor);
      case 'large-value':
        return this.#readLargeValue(cursor);
      case 'checksum':
        return this.#readChecksum(cursor);
      case 'over':
        if (!this.#options.onRest) throw cursor.fail('damage.there-bytes-after-end-rdb');
        this.#restBytes += cursor.bytes.length - cursor.at;
        return this.#options.onRest(cursor.bytes.subarray(cursor.skip(cursor.bytes.length - cursor.at)));
    }
  }

  #readHeader(cursor: RdbCursor): void {
    const header = cursor.bytes.toString('latin1', cursor.skip(HEADER_BYTES), cursor.at);
    const [, server, version] = /^(?:REDIS0|(VALKEY))(\d{3})$/.exec(header) ?? [];
    if (version === undefined) throw damaged('damage.file-does-not-start-as', { offset: 0 });
    this.#summary.version = Number(version);
    if (this.version < OLDEST_VERSION || isValkeyRdbVersion(this.version) !== (server !== undefined))
      throw appError('unsupported', 'backup.rdb-version-not-one-console', { version: this.version });
    this.#state = 'records';
  }

  #readRecord(cursor: RdbCursor): void {
    const opcode = cursor.byte();
    if (this.#valueBytes !== null) return this.#readKey(cursor, opcode);
    switch (opcode) {
      case RDB_OPCODE.end:
        this.#state = 'checksum';
        return;
      case RDB_OPCODE.selectDatabase:
        this.#database = cursor.length();
        return;
      case RDB_OPCODE.resize:
        cursor.skipNumber();
        return cursor.skipNumber();
      case RDB_OPCODE.slotInfo:
        cursor.skipNumber();
        cursor.skipNumber();
        return cursor.skipNumber();
      case RDB_OPCODE.aux:
        return this.#readAuxField(cursor.string().toString('utf8'), cursor.string().toString('utf8'));
      case RDB_OPCODE.function:
        if (this.#options.onFunctions) this.#options.onFunctions(cursor.string());
        else cursor.skipString();
        this.#summary.functions += 1;
        return;
      case RDB_OPCODE.oldFunction:
        throw appError('unsupported', 'backup.rdb-holds-functions-release-candidate');
      case RDB_OPCODE.moduleAux:
        return this.#readModuleAux(cursor);
      case RDB_OPCODE.hashTemplate:
        return hasHashTemplates(this.version) ? this.#templates.define(cursor) : this.#readKey(cursor, opcode);
      case RDB_OPCODE.slotImport:
        if (isValkeyRdbVersion(this.#summary.version)) throw appError('conflict', 'backup.slots-were-their-way-shard');
        return this.#readKey(cursor, opcode);
      default:
        this.#readKey(cursor, opcode);
    }
  }

  #readAuxField(name: string, value: string): void {
    if (name === OWN_AUX_FIELD.definition) this.#define(definitionInAuxField(value));
    else if (name === OWN_AUX_FIELD.valueBytes && /^\d{1,15}$/.test(value)) this.#valueBytes = Number(value);
    else this.#summary.addAbout(name, value);
  }

  #define(definition: RedisDefinition): void {
    this.#summary.addDefinition(definitionLabel(definition));
    this.#options.onDefinition?.(definition);
  }

  #readModuleAux(cursor: RdbCursor): void {
    const [idAt, module, from] = [cursor.at, decodeRedisModuleName(cursor.number64()), cursor.at];
    const [parts, isDecoded] = [['module'] as const, holdsDefinitions(module)];
    this.#open = { key: null, type: null, module, parts, isDecoded, expiresAtMs: null, from: cursor.base + from };
    skipRdbValueParts(cursor, parts);
    const isEmpty = isEmptyModuleAux(cursor.bytes.subarray(from, cursor.at));
    const definitions = isEmpty ? [] : (definitionsInModuleAux(module, cursor, idAt) ?? undefined);
    this.#count(cursor, { ...this.#open, definitions });
  }

  #readKey(cursor: RdbCursor, first: number): void {
    let expiresAtMs: number | null = null;
    let type = first;
    for (; ; type = cursor.byte()) {
      if (type === RDB_OPCODE.expiresMs) expiresAtMs = Number(cursor.bytes.readBigInt64LE(cursor.skip(8)));
      else if (type === RDB_OPCODE.expiresSeconds) expiresAtMs = cursor.bytes.readInt32LE(cursor.skip(4)) * 1000;
      else if (type === RDB_OPCODE.idle) cursor.skipNumber();
      else if (type === RDB_OPCODE.frequency) cursor.skip(1);
      else if (type === RDB_OPCODE.keyMetadata && this.version >= METADATA_VERSION) this.#skipMetadata(cursor);
      else break;
    }
    const { onKey } = this.#options;
    const isTemplate = isHashTemplateType(type) && hasHashTemplates(this.version);
    // An unknown opcode is followed by no key, so it must be noticed first.
    if (this.#valueBytes === null && !isTemplate && type > RDB_MODULE_TYPE) rdbValuePartsOf(cursor, type, this.version);
    let key: Buffer | null = null;
    if (onKey) key = cursor.borrowedString();
    else cursor.skipString();
    const from = cursor.at;
    let parts: readonly RdbValuePart[];
    if (isTemplate) parts = this.#templates.partsOf(cursor, type);
    else parts = this.#valueBytes === null ? rdbValuePartsOf(cursor, type, this.version) : [this.#valueBytes];
    const module = type === RDB_MODULE_TYPE ? decodeRedisModuleName(cursor.number64()) : null;
    cursor.at = from;
    const definitions = module === TIME_SERIES_TYPE ? compactionRulesInValue(cursor, from, this.#database) : undefined;
    this.#open = {
      key,
      type,
      module,
      parts,
      isDecoded: isTemplate,
      definitions,
      expiresAtMs,
      from: cursor.base + from,
    };
    skipRdbValueParts(cursor, parts);
    const database = this.#database;
    if (!isTemplate) {
      this.#count(cursor, this.#open);
      return onKey?.({ database, key: key!, type, value: cursor.bytes.subarray(from, cursor.at), expiresAtMs });
    }
    cursor.at = from;
    const value = this.#templates.plainHash(cursor, type);
    this.#open = this.#valueBytes = null;
    this.#summary.addKey(RDB_HASH_TYPE, value.length, database, expiresAtMs !== null);
    onKey?.({ database, key: key!, type: RDB_HASH_TYPE, value, expiresAtMs });
  }

  /** The key is restored without it, and the restore says so, as of all that modules keep beside their keys. */
  #skipMetadata(cursor: RdbCursor): void {
    skipRdbValueParts(cursor, RDB_KEY_METADATA_PARTS);
    this.#summary.addOfModule('keymeta', 'unread');
  }

  /** Continues after the key's name without keeping the value. Returns the place in the window. */
  #beginLargeValue(cursor: RdbCursor, open: OpenValue, start: number): number {
    this.#open = { ...open, key: open.key && Buffer.from(open.key) };
    cursor.at = open.from - cursor.base;
    this.#large = new LargeRdbValueSkipper(open.parts);
    this.#state = 'large-value';
    try {
      for (;;) {
        start = cursor.at;
        this.#readOne(cursor);
      }
    } catch (error) {
      if (error !== RDB_NEED_MORE_BYTES_ERROR) throw error;
    }
    return start;
  }

  #readLargeValue(cursor: RdbCursor): void {
    if (!this.#large!.step(cursor)) return;
    const { key, type, expiresAtMs, from } = this.#open!;
    const to = cursor.base + cursor.at;
    this.#count(cursor, this.#open!);
    this.#large = null;
    this.#state = 'records';
    if (type !== null) this.#options.onKey?.({ database: this.#database, key: key!, type, expiresAtMs, from, to });
  }

  #count(cursor: RdbCursor, { type, module, definitions, expiresAtMs, from }: OpenValue): void {
    this.#open = this.#valueBytes = null;
    if (module !== null) this.#summary.addOfModule(module, type !== null ? 'key' : definitions ? 'read' : 'unread');
    if (definitions) for (const each of definitions) this.#define(each);
    if (type !== null) this.#summary.addKey(type, cursor.base + cursor.at - from, this.#database, expiresAtMs !== null);
  }

  #readChecksum(cursor: RdbCursor): void {
    const expected = cursor.bytes.subarray(cursor.skip(CHECKSUM_BYTES), cursor.at);
    this.#state = 'over';
    this.#summary.hasChecksum = expected.some((byte) => byte !== 0);
    if (this.#summary.hasChecksum && !this.#checksum.digest().equals(expected))
      throw damaged('damage.rdb-own-checksum-does-not', { offset: cursor.base + cursor.at - CHECKSUM_BYTES });
  }
}
