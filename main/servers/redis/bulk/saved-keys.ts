// Reads the keys that a write is about to replace, and sends commands whose keys are saved in the undo log first. A client may write between
// that reading and the command, so each key is read once more directly before its command, in the same pipeline.

import type { Clock } from '../../../../shared/clock.ts';
import { limits } from '../../../../shared/limits.ts';
import { appError } from '../../../kit/app-error.ts';
import type { KeyEdit, SavedKey, SaveEdits } from '../../undo.ts';
import { isCommandRefused, isKeyDenied, isRedisError } from '../errors.ts';
import { printableKeyName } from '../keys/key-name.ts';
import { behindProxyError } from '../proxies.ts';
import { primariesOf } from '../reading/read-with-retry.ts';
import type { RedisAccess, RedisBufferReply, RedisCommand } from '../redis-access.ts';
import type { KeyReader } from './key-reader.ts';
import { batchesBySize } from './node-reader.ts';
import { deniedCommands } from './write-limits.ts';

type Key = SavedKey | null;
type Reply = RedisBufferReply | Error;

/** PTTL is a duration, and its reply arrives some time after the server's clock was read. */
const SAME_EXPIRY_MS = 1000;

export const isSameKey = (a: Key, b: Key | undefined): boolean =>
  a === b || (!!a && !!b && a.expiresAtMs === b.expiresAtMs && a.dump.equals(b.dump));

/** Yields the items in batches that fit into memory, each with the values of its keys, or with the reason why one cannot be saved. */
export async function* readKeysToSave<Item extends { readonly keys: readonly Buffer[] }>(
  reader: KeyReader,
  database: number,
  items: readonly Item[],
): AsyncGenerator<readonly (readonly [Item, readonly Key[] | Error])[]> {
  const sizes = await reader.sizes(
    database,
    items.flatMap(({ keys }) => keys),
  );
  let at = 0;
  const sized = items.map((item) => {
    const own = sizes.slice(at, (at += item.keys.length));
    return { item, bytes: own.includes(null) ? null : own.reduce((sum: number, each) => sum + each!, 0) };
  });
  const isRead = ({ bytes }: (typeof sized)[number]): boolean => bytes !== 0 && (bytes ?? 0) <= limits.savedKeyBytes;
  for (const { batch } of batchesBySize(
    sized,
    sized.map(({ bytes }) => bytes),
  )) {
    const keys = batch.flatMap((each) => (isRead(each) ? each.item.keys : []));
    const values = keys.length === 0 ? [] : await reader.tryRead(database, keys);
    let next = 0;
    yield batch.map((each) => {
      const { item, bytes } = each;
      if (!isRead(each)) return [item, bytes === 0 ? item.keys.map(() => null) : tooLarge(item.keys[0]!, bytes!)];
      const own = values.slice(next, (next += item.keys.length));
      return [item, explained(own.find((value) => value instanceof Error)) ?? (own as Key[])];
    });
  }
}

/** It dumps no key, which would count as a miss. A server that cannot tell refuses the first reading instead, before any write. */
export async function requireDump(redis: RedisAccess): Promise<void> {
  const refused = await Promise.all([deniedCommands(redis, [['DUMP', 'key']]), redis.withheld(['DUMP'])]);
  if (redis.isBehindProxy()) throw behindProxyError((await primariesOf(redis))[0]!);
  if (refused.flat().length > 0) throw appError('denied', 'redis.undo-needs-dump');
}

const explained = (error: Error | undefined): Error | undefined =>
  isCommandRefused(error) && !isKeyDenied(error) ? appError('denied', 'redis.undo-needs-dump') : error;

const tooLarge = (key: Buffer, bytes: number): Error =>
  appError('limited', 'redis.too-large-to-save', {
    key: printableKeyName(key),
    bytes,
    limitBytes: limits.savedKeyBytes,
  });

/** The key by the replies to DUMP and PTTL. It is `known` itself, with its exact expiry, unless they show another. */
export function observedKey(known: Key, dump: unknown, ttlMs: unknown, nowMs: number, slackMs = SAME_EXPIRY_MS): Key {
  if (!Buffer.isBuffer(dump) || typeof ttlMs !== 'number') return dump === null ? null : known;
  const [seen, was] = [ttlMs < 0 ? null : Math.round(nowMs + ttlMs), known?.expiresAtMs ?? null];
  const expiresAtMs = seen !== null && was !== null && Math.abs(seen - was) <= slackMs ? was : seen;
  return isSameKey(known, { dump, expiresAtMs }) ? known : { dump: Buffer.from(dump), expiresAtMs };
}

export interface KeyChange {
  readonly command: RedisCommand;
  /** For a script: the one write that it makes unless it replies 0. A known write needs fewer readings of the key. */
  readonly actsAs?: RedisCommand | undefined;
  /** The keys that it may change. */
  readonly keys: readonly Buffer[];
}

const writeOf = ({ command, actsAs = command }: KeyChange): RedisCommand => actsAs;

export interface SavingSender {
  /** Null if the operator has declined the undo log. */
  readonly save: SaveEdits<KeyEdit> | null;
  readonly reader: KeyReader;
  readonly database: number;
  readonly clock: Clock;
  /** Sends a pipeline to one node. Errors come back in place. */
  ask(commands: readonly RedisCommand[]): Promise<readonly Reply[]>;
}

type Effect = (before: readonly Key[], command: RedisCommand, nowMs: number) => readonly Key[];

const removes: Effect = (before) => before.map(() => null);

/** What these commands leave unless they reply 0. The keys of any other command are read after it. */
const EFFECTS: Readonly<Record<string, Effect>> = {
  DEL: removes,
  UNLINK: removes,
  PERSIST: ([key]) => [key ? { dump: key.dump, expiresAtMs: null } : null],
  PEXPIRE: ([key], [, , ms], nowMs) => [key ? { dump: key.dump, expiresAtMs: Math.round(nowMs + Number(ms)) } : null],
  RENAMENX: (before) => (before[1] ? before : [null, before[0]!]),
};
/** They leave the value alone, so it is not read a second time. */
const EXPIRING: ReadonlySet<string> = new Set(['PERSIST', 'PEXPIRE']);

/** Returns one reply for each change. A change whose keys cannot be saved is not sent, and gets the reason as its reply. */
export async function sendSavingKeys(sender: SavingSender, changes: readonly KeyChange[]): Promise<readonly Reply[]> {
  const { save, reader, database, ask } = sender;
  if (save === null || changes.length === 0) return ask(changes.map(({ command }) => command));
  const replies = new Map<KeyChange, Reply>();
  for await (const batch of readKeysToSave(reader, database, changes)) {
    const read = batch.flatMap(([change, before]) => {
      if (before instanceof Error) return (replies.set(change, before), []);
      return { change, before, name: String(writeOf(change)[0]).toUpperCase() };
    });
    for (const [index, reply] of (await sendRead(sender, read)).entries()) replies.set(read[index]!.change, reply);
  }
  return changes.map((change) => replies.get(change)!);
}

interface ReadChange {
  readonly change: KeyChange;
  readonly name: string;
  readonly before: readonly Key[];
}

async function sendRead({ save, database, clock, ask }: SavingSender, read: readonly ReadChange[]): Promise<Reply[]> {
  if (read.length === 0) return [];
  const editsOf = ({ change: { keys }, name, before }: ReadChange, after: readonly (Key | undefined)[]): KeyEdit[] =>
    keys.flatMap((key, at) => {
      if (isSameKey(before[at]!, after[at])) return [];
      const twin = name.startsWith('RENAME') ? keys[1 - at] : undefined;
      return { database, key, before: before[at]!, after: after[at], twin };
    });
  const savedMs = clock.now();
  const page = await save!(
    read.flatMap((each) => editsOf(each, EFFECTS[each.name]?.(each.before, writeOf(each.change), savedMs) ?? [])),
  );

  const commands: RedisCommand[] = [['TIME']];
  const observe = ({ change, name }: ReadChange): void => {
    for (const key of change.keys) commands.push(['PTTL', key], ...(EXPIRING.has(name) ? [] : [['DUMP', key]]));
  };
  for (const each of read) {
    observe(each);
    commands.push(each.change.command);
    if (!EFFECTS[each.name]) observe(each);
  }
  const answers = (await ask(commands)).values();
  const time = answers.next().value;
  const nowMs = Array.isArray(time) ? Number(time[0]) * 1000 + Number(time[1]) / 1000 : clock.now();
  const observed = (known: Key, name: string): Key => {
    const [ttlMs, dump] = [answers.next().value, EXPIRING.has(name) ? known?.dump : answers.next().value];
    // The source of a migrating slot redirects for a key that it does not have.
    return ttlMs === -2 || isRedisError(ttlMs, 'ASK') ? null : observedKey(known, dump, ttlMs, nowMs);
  };

  let isAsSaved = true;
  const done = read.map(({ change, name, before: saved }) => {
    const before = saved.map((known) => observed(known, name));
    const [reply, effect] = [answers.next().value as Reply, EFFECTS[name]];
    const hasActed = reply !== 0 && !(reply instanceof Error);
    const after = effect
      ? hasActed
        ? effect(before, writeOf(change), nowMs)
        : before
      : before.map((known) => observed(known, name));
    const isLate = name === 'PEXPIRE' && Math.abs(nowMs - savedMs) > SAME_EXPIRY_MS / 2;
    isAsSaved &&= effect !== undefined && hasActed && !isLate && before.every((key, at) => key === saved[at]);
    return { change, name, before, after, reply };
  });
  if (!isAsSaved) await page.replace(done.flatMap((each) => editsOf(each, each.after)));
  return done.map(({ reply }) => reply);
}
