// Takes all keys of open slots from their owner to the node that shall have them.

import { encodeRespCommands, RespErrorReply } from '../../../servers/redis/wire/resp.ts';
import { formatAddress } from '../../../../shared/address.ts';
import type { Clock } from '../../../../shared/clock.ts';
import type { AppError } from '../../../../shared/errors.ts';
import { appError } from '../../../kit/app-error.ts';
import { settingsToRaise, type SizeLimits } from '../../../servers/redis/bulk/write-limits.ts';
import { printableBytes } from '../../../servers/redis/keys/key-name.ts';
import { toRedisError } from '../../../servers/redis/errors.ts';
import type { RedisCommandPipe, RedisAccess, RedisEndpoint } from '../../../servers/redis/redis-access.ts';
import type { KeyMigrationThrottle, KeyBatch } from './pace.ts';
import type { RescueKeys } from './safety/rescue-keys.ts';
import type { MigrationMemoryGuard } from './safety/room-guard.ts';
import { memoryFootprintOfKeys } from './slot-keys.ts';

/** The owner waits so long for a word of the other server, and answers nobody meanwhile. It must not be taken for dead. */
const SILENCE_MS = 1000;
/** Even a slow server stores so much a millisecond before it says a word. */
const MIN_BYTES_PER_MS = 5000;
/** After such a silence clients get this many times as long, up to so much. */
const REST_AFTER_SILENCE = 4;
const LONGEST_REST_MS = 10_000;
const SHOWN_BYTES = 120;

export interface SlotMigrationRoute {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly from: string;
  readonly to: string;
  /** Where `from` reaches `to`: it makes the connection, not the console. */
  readonly address: RedisEndpoint;
  readonly room: MigrationMemoryGuard;
  /** Of `to`. */
  readonly sizes: SizeLimits;
  /** Says how many more keys have arrived, and what they take; null: nobody has looked. */
  onMoved(keys: number, bytes: number | null): void;
  /** Saves the receiver's copies of keys that differ between the nodes. The owner's values replace them, because clients see only those. */
  readonly rescueKeys: RescueKeys;
  /** The receiver has claimed these slots. */
  onHandedOver(slots: readonly number[]): void;
}

/** With a connection to the owner on which nothing else waits. It and `redis` have selected `database`. */
export interface ConnectedMigrationRoute extends SlotMigrationRoute {
  readonly source: RedisCommandPipe;
  readonly database: number;
}

/**
 * Sends these keys once. Keys that clients made on the owner meanwhile are for the next call. One command after the other: the owner answers all that
 * have arrived before it looks at anybody else.
 */
export async function migrateKeys(
  route: ConnectedMigrationRoute,
  slots: Iterable<KeyBatch>,
  pace: KeyMigrationThrottle,
): Promise<void> {
  const differing: KeyBatch[number][] = [];
  for (const load of pace.loadsOf(slots)) {
    const keys = load.flat();
    await route.room.recheck(memoryFootprintOfKeys(keys));
    const beganMs = performance.now();
    const faults = await send(route, load);
    const tookMs = performance.now() - beganMs;
    const restMs = pace.took(tookMs, load);
    if (faults.some((fault) => fault !== null && /IOERR/.test(fault)))
      await route.clock.sleep(Math.min(LONGEST_REST_MS, tookMs * REST_AFTER_SILENCE));
    for (const [index, fault] of faults.entries())
      if (fault !== null) differing.push(...(await sendOneByOne(route, load[index]!, fault)));
    route.onMoved(
      keys.length,
      keys.reduce((sum, { bytes }) => sum + bytes, 0),
    );
    if (restMs > 0) await route.clock.sleep(restMs);
  }
  if (differing.length === 0) return;
  await route.rescueKeys(route.to, [{ database: route.database, keys: differing.map(({ key }) => key) }]);
  for (const each of differing) await replace(route, each);
}

/** Sends a batch of which the receiver has some keys already. Returns those whose copies differ, which have not moved. */
async function sendOneByOne(route: ConnectedMigrationRoute, keys: KeyBatch, first: string): Promise<KeyBatch> {
  if (!/BUSYKEY/.test(first)) throw refused(route, first, keys);
  const differing: KeyBatch[number][] = [];
  for (const each of keys) {
    const [fault = null] = await send(route, [[each]]);
    if (fault === null) continue;
    if (!/BUSYKEY/.test(fault)) throw refused(route, fault, [each]);
    if (await isKeyEqualOnBothNodes(route, each.key)) await replace(route, each);
    else differing.push(each);
  }
  return differing;
}

async function replace(route: ConnectedMigrationRoute, key: KeyBatch[number]): Promise<void> {
  const [fault = null] = await send(route, [[key]], ['REPLACE']);
  if (fault !== null) throw refused(route, fault, [key]);
}

/** `from` owns the slot; `to` is importing it. */
export async function isKeyEqualOnBothNodes(
  { redis, from, to }: Pick<SlotMigrationRoute, 'redis' | 'from' | 'to'>,
  key: Buffer,
): Promise<boolean> {
  const [[own = null], [, other = null]] = await Promise.all([
    redis.pipeline(from, [['DUMP', key]]),
    redis.pipeline(to, [['ASKING'], ['DUMP', key]]),
  ]);
  return Buffer.isBuffer(own) && Buffer.isBuffer(other) && own.equals(other);
}

/** The words of MIGRATE by which the other server lets `from` in. */
export function migrateAuthArgs(redis: RedisAccess, from: string): readonly string[] {
  const { username, password } = redis.socketOptions(from);
  if (password === null) return [];
  return username === null ? ['AUTH', password] : ['AUTH2', username, password];
}

/** What the server says of each parcel; null: done, also where all of its keys have expired meanwhile. */
async function send(
  { redis, from, address, source, database }: ConnectedMigrationRoute,
  load: readonly KeyBatch[],
  options: readonly string[] = [],
): Promise<readonly (string | null)[]> {
  const login = migrateAuthArgs(redis, from);
  const commands = load.map((keys) => {
    const silenceMs = SILENCE_MS + keys.reduce((sum, { bytes }) => sum + bytes, 0) / MIN_BYTES_PER_MS;
    const place = [address.host, String(address.port), '', String(database), String(Math.ceil(silenceMs))];
    return ['MIGRATE', ...place, ...options, ...login, 'KEYS', ...keys.map(({ key }) => key)];
  });
  const replies = await source.exchange(encodeRespCommands(commands), load.length);
  return replies.map((reply) => (reply instanceof RespErrorReply ? reply.message : null));
}

/** After a lost answer (IOERR) the key is on its old place or on both, never nowhere. */
function refused({ redis, from, to, sizes }: SlotMigrationRoute, fault: string, keys: KeyBatch): AppError {
  // A receiver closes the connection at a value above its limits, which the owner reports like a broken link.
  const large = keys.find(({ bytes }) => bytes > sizes.valueBytes);
  if (large !== undefined && /IOERR|Protocol error/.test(fault))
    return appError('limited', 'redis.key-above-limit', {
      to: formatAddress(redis.endpoint(to)),
      key: printableBytes(large.key, SHOWN_BYTES),
      bytes: large.bytes,
      settings: settingsToRaise(sizes, large.bytes).join(', '),
    });
  if (/OOM|maxmemory/.test(fault))
    return appError('limited', 'redis.no-room-for-keys', { to: formatAddress(redis.endpoint(to)) });
  const [, ofReceiver] = /replied with error: (.*)/.exec(fault) ?? [];
  const error = toRedisError(new Error(ofReceiver ?? fault), redis.endpoint(ofReceiver === undefined ? from : to));
  if (/DUMP payload version|DB index is out of range|SELECT is not allowed/.test(fault))
    return appError('unsupported', 'redis.keys-not-taken', { from, to, fault });
  // Trying again gives nobody a right or a command.
  return error.code === 'denied' || error.code === 'unsupported'
    ? error
    : appError('conflict', 'redis.keys-not-taken', { from, to, fault });
}
