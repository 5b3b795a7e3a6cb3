// One value of Redis, as DUMP returns it. Its elements are read only when somebody asks for them, so a value that is only moved costs nothing.

import { damaged } from '../../../kit/damage.ts';
import { RdbValueWriter, restorePayloadVersion, type EncodedRdbValue } from '../../../servers/redis/rdb/older-form.ts';
import { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import {
  RDB_HASH_TEMPLATE_TYPE,
  RDB_MODULE_TYPE,
  isKnownRdbType,
  isRdbStreamType,
} from '../../../servers/redis/rdb/rdb-grammar.ts';
import { buildRestorePayload, decodeDumpPayload } from '../../../servers/redis/rdb/restore-payload.ts';
import type { StreamEntry } from '../../../servers/redis/rdb/stream-entries.ts';
import { redisValueDigest } from '../rdb/value-digest.ts';
import {
  NEED_MORE_BYTES,
  readRdbCollection,
  readRdbStreamElements,
  type PendingStreamEntry,
} from '../../../servers/redis/rdb/value-elements.ts';
import { hyperLogLogRegisters, MAX_HYPERLOGLOG_BYTES } from './hyperloglog.ts';
import { opaqueValueDigest } from './opaque-digest.ts';

/** `other`: an array, or what only a module can read. */
export type RedisValueKind = 'string' | 'list' | 'stream' | MemberKind | 'other';
export type MemberKind = 'hash' | 'set' | 'zset';

/** By the member's name in latin1. A sorted set has the score as 8 bytes, and a hash the value and, if the field expires, that time. */
export type RedisMembers = ReadonlyMap<string, readonly Buffer[]>;

export interface RedisStream {
  readonly entries: readonly StreamEntry[];
  readonly lastId: bigint;
  /** The last id that was delivered to each consumer group, by its name in latin1. */
  readonly groups: ReadonlyMap<string, bigint>;
  readonly pending?: readonly PendingStreamEntry[];
}

/** RDB version and checksum at the end of a DUMP. */
export const DUMP_PAYLOAD_FOOTER_BYTES = 10;
const OPAQUE_RDB_TYPES: readonly number[] = [
  RDB_MODULE_TYPE,
  RDB_HASH_TEMPLATE_TYPE.listpackById,
  RDB_HASH_TEMPLATE_TYPE.arrayById,
];
/** Only a server can read its content, and may write the same content as other bytes. */
export const isOpaqueRdbType = (type: number, rdbVersion: number): boolean =>
  OPAQUE_RDB_TYPES.includes(type) || !isKnownRdbType(type, rdbVersion);
/** Hashes whose fields expire change by themselves. */
export const HASH_FIELD_TTL_RDB_TYPES: ReadonlySet<number> = new Set([22, 23, 24, 25]);

/** The first type of each kind is its plain form, which every server reads. */
const RDB_TYPES = {
  string: [0],
  list: [1, 10, 14, 18],
  set: [2, 11, 20],
  zset: [5, 3, 12, 17],
  hash: [4, 13, 16, ...HASH_FIELD_TTL_RDB_TYPES, RDB_HASH_TEMPLATE_TYPE.listpack, RDB_HASH_TEMPLATE_TYPE.array],
} as const;
const KINDS = new Map<number, RedisValueKind>(
  Object.entries(RDB_TYPES).flatMap(([kind, types]) => types.map((type) => [type, kind as RedisValueKind] as const)),
);
/** Valkey's form of a hash whose fields expire is the simplest, and a restore rewrites it for Redis. */
const VALKEY_HASH = { type: 22, rdbVersion: 80 };

export const redisKindOfRdbType = (type: number): RedisValueKind =>
  isRdbStreamType(type) ? 'stream' : (KINDS.get(type) ?? 'other');

export const fieldExpiryMs = (parts: readonly Buffer[] | undefined): number => Number(parts?.[1] ?? Infinity);

/** Throws `damaged` wherever it reads. */
export class RedisValue {
  readonly dump: Buffer;
  readonly kind: RedisValueKind;
  readonly isOpaque: boolean;
  #members: RedisMembers | undefined;
  #stream: RedisStream | undefined;

  constructor(dump: Buffer) {
    this.dump = dump;
    this.isOpaque = isOpaqueRdbType(dump[0]!, dump.readUInt16LE(dump.length - DUMP_PAYLOAD_FOOTER_BYTES));
    this.kind = this.isOpaque ? 'other' : redisKindOfRdbType(dump[0]!);
  }

  static encoded({ type, value, rdbVersion }: EncodedRdbValue): RedisValue {
    return new RedisValue(buildRestorePayload(type, value, restorePayloadVersion(type, rdbVersion)));
  }

  /** `bytes` has fewer than 64, as a number has. */
  static ofShortString(bytes: Buffer): RedisValue {
    return RedisValue.encoded({ type: 0, value: Buffer.concat([Buffer.of(bytes.length), bytes]), rdbVersion: 0 });
  }

  /** Returns null without elements, because Redis keeps no empty collection. */
  static ofList(elements: readonly string[]): RedisValue | null {
    const writer = new RdbValueWriter(elements.length);
    for (const element of elements) writer.count().string(Buffer.from(element, 'latin1'));
    return elements.length === 0 ? null : RedisValue.encoded({ type: 1, value: writer.finish(), rdbVersion: 0 });
  }

  static ofMembers(kind: MemberKind, members: RedisMembers): RedisValue | null {
    if (members.size === 0) return null;
    const hasTtl = [...members.values()].some((parts) => parts.length > 1);
    const built = RedisValue.#written(kind, members, members.size, hasTtl);
    built.#members = members;
    return built;
  }

  /** Joins the DUMPs of parts that share no member. It holds the members of only one part at a time. */
  static ofParts(kind: MemberKind, dumps: readonly Buffer[]): RedisValue | null {
    function* members(): Generator<readonly [string, readonly Buffer[]]> {
      for (const dump of dumps) yield* new RedisValue(dump).members;
    }
    const hasTtl = dumps.some((dump) => HASH_FIELD_TTL_RDB_TYPES.has(dump[0]!));
    return dumps.length === 0 ? null : RedisValue.#written(kind, members(), dumps.length, hasTtl);
  }

  static #written(
    kind: MemberKind,
    members: Iterable<readonly [string, readonly Buffer[]]>,
    expectedBytes: number,
    hasTtl: boolean,
  ): RedisValue {
    const writer = new RdbValueWriter(expectedBytes);
    for (const [name, [value, expiry]] of members) {
      writer.count().string(Buffer.from(name, 'latin1'));
      if (kind === 'zset') writer.raw(value!);
      else if (kind === 'hash') writer.string(value!);
      if (hasTtl) writer.raw(Buffer.from(BigInt64Array.of(BigInt(expiry?.toString() ?? -1)).buffer));
    }
    const form = hasTtl ? VALKEY_HASH : { type: RDB_TYPES[kind][0], rdbVersion: 0 };
    return RedisValue.encoded({ ...form, value: writer.finish() });
  }

  get encoding(): EncodedRdbValue {
    return decodeDumpPayload(this.dump);
  }

  get memberKind(): MemberKind | null {
    return this.kind === 'hash' || this.kind === 'set' || this.kind === 'zset' ? this.kind : null;
  }

  /** Null unless it is a string. */
  get bytes(): Buffer | null {
    return this.kind === 'string' ? this.#cursor().string() : null;
  }

  /** In latin1. Empty unless it is a list. */
  get elements(): readonly string[] {
    const list = this.kind === 'list' ? this.#collection() : null;
    return list?.kind === 'list' ? Array.from(list.elements, (element) => whole(element).toString('latin1')) : [];
  }

  /** Empty unless it is a hash, set or sorted set. */
  get members(): RedisMembers {
    if (this.#members) return this.#members;
    const members = new Map<string, readonly Buffer[]>();
    const collection = this.memberKind && this.#collection();
    for (const element of collection && collection.kind !== 'list' ? collection.elements : []) {
      const [name, ...parts] = whole(element);
      members.set(name!.toString('latin1'), parts);
    }
    return (this.#members = members);
  }

  /** Null unless it is a stream. */
  get stream(): RedisStream | null {
    if (this.#stream || this.kind !== 'stream') return this.#stream ?? null;
    const stream = { entries: [] as StreamEntry[], lastId: 0n, groups: new Map<string, bigint>(), pending: [] };
    for (const element of readRdbStreamElements(this.#cursor(), this.dump[0]!, true, stream)) whole(element);
    return (this.#stream = stream);
  }

  /** The entries of a stream, one at a time. Together they take many times the memory of its DUMP. */
  *streamEntries(): Generator<StreamEntry> {
    const parts = { entries: [] as StreamEntry[], lastId: 0n, groups: new Map<string, bigint>() };
    for (const element of readRdbStreamElements(this.#cursor(), this.dump[0]!, true, parts)) {
      whole(element);
      if (parts.entries.length > 0) yield parts.entries.pop()!;
    }
  }

  /** When the last field of a hash expires, and the key with it. Infinity for any other value. */
  get lastFieldExpiryMs(): number {
    if (this.isOpaque || !HASH_FIELD_TTL_RDB_TYPES.has(this.dump[0]!)) return Infinity;
    return [...this.members.values()].reduce((last, parts) => Math.max(last, fieldExpiryMs(parts)), 0);
  }

  /** Returns it without the fields that have expired at that time, and with the expiry of the others later by `shiftMs`. */
  at(atMs: number, shiftMs = 0): RedisValue | null {
    if (this.isOpaque || !HASH_FIELD_TTL_RDB_TYPES.has(this.dump[0]!)) return this;
    const alive = [...this.members].filter(([, parts]) => fieldExpiryMs(parts) > atMs);
    if (alive.length === this.members.size && shiftMs === 0) return this;
    const shifted = (parts: readonly Buffer[]): readonly Buffer[] =>
      parts.length === 1 ? parts : [parts[0]!, Buffer.from(String(fieldExpiryMs(parts) + shiftMs))];
    return RedisValue.ofMembers('hash', new Map(alive.map(([name, parts]) => [name, shifted(parts)])));
  }

  /** Compares the content, because two servers may encode the same value differently. */
  equals(other: RedisValue): boolean {
    if (this === other || this.kind !== other.kind) return this === other;
    const [a, b] = [this.encoding, other.encoding];
    if (a.type === b.type && a.value.equals(b.value)) return true;
    if (this.memberKind)
      return (
        this.members.size === other.members.size &&
        [...this.members].every(([name, parts]) => isSameMember(parts, other.members.get(name)))
      );
    // A long string is hashed as it is unpacked, so that it is never held whole.
    if (this.kind === 'string' && a.value.length + b.value.length <= MAX_HYPERLOGLOG_BYTES)
      return isSameString(this.bytes!, other.bytes!);
    if (this.kind === 'list') return isSameList(this.elements, other.elements);
    if (this.isOpaque || other.isOpaque) return opaqueValueDigest(a).equals(opaqueValueDigest(b));
    const digest = ({ type, value, rdbVersion }: EncodedRdbValue): Buffer =>
      redisValueDigest(type, value, rdbVersion, true);
    return digest(a).equals(digest(b));
  }

  #cursor(): RdbCursor {
    return Object.assign(new RdbCursor(), { bytes: this.encoding.value });
  }

  #collection() {
    const { type, rdbVersion } = this.encoding;
    return whole(readRdbCollection(type, rdbVersion, this.#cursor()).next().value);
  }
}

function isSameString(a: Buffer, b: Buffer): boolean {
  if (a.equals(b)) return true;
  const [own, others] = [a, b].map((bytes) =>
    bytes.length > MAX_HYPERLOGLOG_BYTES ? null : hyperLogLogRegisters(bytes),
  );
  return own && others ? own.equals(others) : false;
}

export const isSameList = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((element, at) => element === b[at]);

export function isSameMember(a: readonly Buffer[] | undefined, b: readonly Buffer[] | undefined): boolean {
  return a && b ? a.length === b.length && a.every((part, index) => part.equals(b[index]!)) : a === b;
}

export function differentMembers(a: RedisMembers, b: RedisMembers): readonly string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((name) => !isSameMember(a.get(name), b.get(name)));
}

function whole<Read>(read: Read | typeof NEED_MORE_BYTES): Read {
  if (read === NEED_MORE_BYTES) throw damaged('damage.value-ends-too-early');
  return read;
}
