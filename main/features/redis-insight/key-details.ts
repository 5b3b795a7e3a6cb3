// One key: what it is, and a page of its value. A value may be of any size, so what one page may cost is reckoned before it is asked for.

import { formatAddress } from '../../../shared/address.ts';
import type { KeyDetails, KeyElement } from '../../../shared/contract/redis/insight.ts';
import { databaseOf } from '../../../shared/model/profile.ts';
import { holdsKeys, type RedisNode } from '../../../shared/model/redis.ts';
import { hasSlot, slotOfKey } from '../../../shared/slots.ts';
import { knownRedis, type Session } from '../../fleet/session.ts';
import { appError } from '../../kit/app-error.ts';
import { keyName, printableBytes, wholeCharacters } from '../../redis/keys/key-name.ts';
import { patternOfKey } from '../../redis/keys/key-pattern.ts';
import { askAll } from '../../redis/keys/scan-node.ts';
import type { RedisBufferReply, RedisCommand, RedisAccess } from '../../redis/redis-access.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';

const PAGE_ELEMENTS = 100;
const PAGE_BYTES = 1_000_000;
/** One element of such a key may already be too much to send. */
const LARGEST_ELEMENT_BYTES = 10_000_000;
/** A mean says nothing of the largest elements, which may all lie on one page. A key up to this size can be sent as a whole. */
const LARGE_KEY_BYTES = 10_000_000;
const PAGE_ELEMENTS_OF_LARGE = 10;
const SHOWN_BYTES = 2000;
const STRING_PAGE_BYTES = 20_000;
const LAST_ARRAY_INDEX = String(2n ** 64n - 2n);

/** `from`: the `next` of the page before. Null where the key is not there. */
export async function readKey(
  session: Session,
  wanted: { readonly database: number | undefined; readonly key: Buffer; readonly from: string },
  signal: AbortSignal,
): Promise<KeyDetails | null> {
  const { key, from } = wanted;
  const database = databaseOf(session.profile, wanted.database);
  const { redis: access, fleet } = await knownRedis(session);
  const redis = access.inDatabase(database);
  const slot = slotOfKey(key);
  const node = ownerOf(fleet, slot);
  const value = await readValue(redis, node.id, { key, from }, signal);
  return (
    value && { key: keyName(key), database, pattern: patternOfKey(key), slot, server: formatAddress(node), ...value }
  );
}

/** Of any server, also one that is not the connection's. Null where the key is not there. */
export async function readValue(
  redis: RedisAccess,
  nodeId: string,
  { key, from }: { readonly key: Buffer; readonly from: string },
  signal: AbortSignal,
): Promise<Omit<KeyDetails, 'key' | 'database' | 'pattern' | 'slot' | 'server'> | null> {
  const ask = (commands: readonly RedisCommand[]) => askAll(redis, nodeId, commands, signal);
  const [type, ttl, bytes, encoding] = await ask([
    ['TYPE', key],
    ['PTTL', key],
    ['MEMORY', 'USAGE', key],
    ['OBJECT', 'ENCODING', key],
  ]);
  const typeName = String(type);
  if (typeName === 'none') return null;
  const lengthOf = LENGTH_OF[typeName];
  const length = lengthOf === undefined ? null : Number((await ask([[lengthOf, key]]))[0]);
  // Of a collection the server looks at the first elements only, unless it is asked for all.
  const exact = await exactSize(redis, nodeId, { key, type: typeName }, signal);
  const size = exact ?? (typeof bytes === 'number' ? bytes : null);
  const isLarge = exact === null || exact > LARGE_KEY_BYTES;
  const page = await pageOf(ask, { key, type: typeName, length, bytes: size, isLarge, from });
  return {
    type: typeName,
    encoding: encoding === null ? null : String(encoding),
    ttlMs: typeof ttl === 'number' && ttl >= 0 ? ttl : null,
    bytes: size,
    length,
    ...page,
  };
}

function ownerOf(state: FleetState, slot: number): RedisNode {
  const primaries = Object.values(state.redisNodes).filter(holdsKeys);
  const owner =
    state.redis?.mode === 'standalone' ? primaries[0] : primaries.find(({ ranges }) => hasSlot(ranges, slot));
  if (owner === undefined) throw appError('not_found', 'fleet.no-node-owns-slot-now', { slot });
  return owner;
}

type Page = Pick<KeyDetails, 'elements' | 'next' | 'hidden'>;
type AskFor = (commands: readonly RedisCommand[]) => ReturnType<typeof askAll>;

interface Wanted {
  readonly key: Buffer;
  readonly type: string;
  readonly length: number | null;
  readonly bytes: number | null;
  readonly isLarge: boolean;
  readonly from: string;
}

async function pageOf(ask: AskFor, { key, type, length, bytes, isLarge, from }: Wanted): Promise<Page> {
  if (length === null) return { elements: [], next: null, hidden: 'unknown-type' };
  const each = (bytes ?? 0) / Math.max(1, length);
  if (type !== 'string' && each > LARGEST_ELEMENT_BYTES) return { elements: [], next: null, hidden: 'too-large' };
  const count = Math.max(
    1,
    Math.min(isLarge ? PAGE_ELEMENTS_OF_LARGE : PAGE_ELEMENTS, Math.floor(PAGE_BYTES / Math.max(1, each))),
  );
  /** A cursor may have more digits than a number holds. */
  const cursor = /^\d+$/.test(from) ? from : '0';
  const start = Number(cursor);
  const following = start + count < length ? String(start + count) : null;
  const read = async (...command: RedisCommand): Promise<RedisBufferReply> => (await ask([command]))[0] ?? null;
  const shown = (elements: readonly KeyElement[], next: string | null): Page => ({ elements, next, hidden: null });
  switch (type) {
    case 'string': {
      const part = bytesOf(await read('GETRANGE', key, String(start), String(start + STRING_PAGE_BYTES - 1)));
      // A character that is cut in two belongs to the next page.
      const kept = start + part.length < length ? wholeCharacters(part) : part;
      const end = start + kept.length;
      const value = printableBytes(kept);
      return shown([{ name: null, value, isCut: end < length }], end < length ? String(end) : null);
    }
    case 'list': {
      const values = listOf(await read('LRANGE', key, String(start), String(start + count - 1)));
      return shown(
        values.map((value, index) => element(String(start + index), value)),
        following,
      );
    }
    case 'zset': {
      const parts = listOf(await read('ZRANGE', key, String(start), String(start + count - 1), 'WITHSCORES'));
      return shown(
        pairsOf(parts).map(([member, score]) => element(String(score), member)),
        following,
      );
    }
    case 'stream': {
      const first = /^\d+-\d+$/.test(from) ? from : '-';
      const entries = listOf(await read('XRANGE', key, first, '+', 'COUNT', String(count + 1)));
      const named = entries.map((entry) => listOf(entry));
      const next = named.length > count ? String(named[count]![0]) : null;
      return shown(
        named.slice(0, count).map(([id, fields]) => element(String(id), joined(listOf(fields)))),
        next,
      );
    }
    case 'array': {
      const found = listOf(await read('ARSCAN', key, cursor, LAST_ARRAY_INDEX, 'LIMIT', String(count + 1))).map(listOf);
      const elements = found.map(([index, value]) => element(String(index), value));
      return shown(elements.slice(0, count), elements[count]?.name ?? null);
    }
    case 'hash':
    case 'set': {
      const command = type === 'hash' ? 'HSCAN' : 'SSCAN';
      const [after, found] = listOf(await read(command, key, cursor, 'COUNT', String(count)));
      const parts = listOf(found);
      const elements =
        type === 'set'
          ? parts.map((member) => element(null, member))
          : pairsOf(parts).map(([field, value]) => element(printableBytes(bytesOf(field), SHOWN_BYTES), value));
      return shown(elements, String(after) === '0' ? null : String(after));
    }
    default:
      return { elements: [], next: null, hidden: 'unknown-type' };
  }
}

function element(name: string | null, value: RedisBufferReply | undefined): KeyElement {
  const bytes = bytesOf(value);
  return { name, value: printableBytes(bytes, SHOWN_BYTES), isCut: bytes.length > SHOWN_BYTES };
}

/** The fields of a stream's entry in one line. */
function joined(fields: readonly RedisBufferReply[]): Buffer {
  const parts = pairsOf(fields).flatMap(([name, value], index) => [
    Buffer.from(index === 0 ? '' : ' '),
    bytesOf(name),
    Buffer.from('='),
    bytesOf(value),
  ]);
  return Buffer.concat(parts);
}

function pairsOf(parts: readonly RedisBufferReply[]): readonly (readonly [RedisBufferReply, RedisBufferReply])[] {
  return parts.flatMap((part, index) => (index % 2 === 0 ? [[part, parts[index + 1] ?? null] as const] : []));
}

function listOf(reply: RedisBufferReply | undefined): readonly RedisBufferReply[] {
  return Array.isArray(reply) ? reply : [];
}

function bytesOf(reply: RedisBufferReply | undefined): Buffer {
  return Buffer.isBuffer(reply) ? reply : Buffer.from(reply === null || reply === undefined ? '' : String(reply));
}

// The true size of a collection, with all of its elements. That holds up the server for as long as it counts, so it is asked only where
// they are few.

const MAX_ELEMENTS = 100_000;

/** How many elements a key has: the command that says it. */
const LENGTH_OF: Readonly<Record<string, string>> = {
  string: 'STRLEN',
  list: 'LLEN',
  set: 'SCARD',
  zset: 'ZCARD',
  hash: 'HLEN',
  stream: 'XLEN',
  array: 'ARCOUNT',
};

/** Null: it has too many elements, or it is of a type that cannot be counted. */
export async function exactSize(
  redis: RedisAccess,
  nodeId: string,
  { key, type }: { readonly key: Buffer; readonly type: string },
  signal: AbortSignal,
): Promise<number | null> {
  const length = LENGTH_OF[type];
  if (length === undefined) return null;
  const [elements] = await askAll(redis, nodeId, [[length, key]], signal);
  if (type !== 'string' && Number(elements) > MAX_ELEMENTS) return null;
  const [bytes] = await askAll(redis, nodeId, [['MEMORY', 'USAGE', key, 'SAMPLES', '0']], signal);
  return typeof bytes === 'number' ? bytes : null;
}
