// Before 7.0 Redis replicates a TTL as the client gave it, counted from now. Replayed later it would be too long, so it is counted from
// its arrival instead, as a replica does.

import type { ReplicatedCommand } from '../decoder/command-reader.ts';
import type { KeyWrite } from '../../../servers/redis/replication/commands.ts';

type Word = Buffer | string;

/** Commands that may hold a relative TTL. */
export const RELATIVE_TTL_COMMANDS: ReadonlySet<string> = new Set([
  'EXPIRE',
  'PEXPIRE',
  'SETEX',
  'PSETEX',
  'SET',
  'RESTORE',
  'RESTORE-ASKING',
]);

/** The same command with an absolute time. Null if it holds no relative one. */
export function withAbsoluteExpiry(name: string, words: readonly Buffer[], atMs: number): readonly Word[] | null {
  const [, key, second, third] = words as [Buffer, Buffer, Buffer, Buffer];
  const at = (ttl: Buffer, isSeconds: boolean): string =>
    String(BigInt(atMs) + BigInt(ttl.toString()) * (isSeconds ? 1000n : 1n));
  const option = (from: number, form: RegExp): number =>
    words.findIndex((word, index) => index >= from && form.test(word.toString('latin1')));
  if (name === 'EXPIRE' || name === 'PEXPIRE') return ['PEXPIREAT', key, at(second, name === 'EXPIRE')];
  if (name === 'SETEX' || name === 'PSETEX') return ['SET', key, third, 'PXAT', at(second, name === 'SETEX')];
  const all: readonly Word[] = words;
  if (name === 'SET') {
    const unit = option(3, /^[ep]x$/i);
    return unit < 0 ? null : all.toSpliced(unit, 2, 'PXAT', at(words[unit + 1]!, option(3, /^ex$/i) === unit));
  }
  if (second.toString() === '0' || option(4, /^absttl$/i) >= 0) return null;
  return [...all.with(2, at(second, false)), 'ABSTTL'];
}

/** The year 3084, which every version takes as the expiry of a field. */
const FAR_MS = String(2 ** 45);

/**
 * Redis' HPERSIST passes over a field whose time is up by today's clock, also while an AOF loads. HPEXPIREAT does not, so this command
 * before it makes the field one that has not expired.
 */
export function hpersistWorkaroundCommand([, key, ...fields]: readonly Buffer[]): readonly Word[] {
  return ['HPEXPIREAT', key!, FAR_MS, ...fields];
}

/** When the key expires after a write that decides its TTL. Null if never, or if the command does not tell. */
export function expiryAfterWrite({ name, words, atMs }: ReplicatedCommand, { effect }: KeyWrite): number | null {
  if (effect === 'delete') return null;
  const all = (RELATIVE_TTL_COMMANDS.has(name) && withAbsoluteExpiry(name, words, atMs)) || words;
  const word = (index: number): string => String(all[index]).toUpperCase();
  const command = word(0);
  if (command === 'PEXPIREAT' || command.startsWith('RESTORE')) return Number(word(2)) || null;
  if (command === 'EXPIREAT') return 1000 * Number(word(2));
  const unit = command === 'SET' ? all.findIndex((_, index) => index > 2 && /^[EP]XAT$/.test(word(index))) : -1;
  return unit < 0 ? null : Number(word(unit + 1)) * (word(unit) === 'EXAT' ? 1000 : 1);
}
