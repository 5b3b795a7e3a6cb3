// The keys of a cell. Jobs work on `cart:*`, and `other:*` belongs to another application.

import { randomBytes } from 'node:crypto';
import type { Extra, Side } from './cell.ts';
import { ask, slotOf, type Command, type RedisSite } from './redis-site.ts';
import { range } from './rows.ts';

const TAGS = 24;
/** Half of the keys lie in these slots, so that moving a few slots moves many keys. */
export const BUSY_SLOTS = range(0, TAGS).map((tag) => slotOf(`t${tag}`));
const keyOf = (family: string, number: number) => `${family}:${number % 2 ? '' : `{t${(number / 2) % TAGS}}`}${number}`;

/** On a whole minute, so that a dump rounds it alike each time. */
const BEGIN_MS = Math.floor(Date.now() / 60_000) * 60_000;
export const inHours = (hours: number) => BEGIN_MS + hours * 3_600_000;

/** The heavy keys of a side take twice this. */
export const ROOM_BYTES = 4e6;
const HEAVY = randomBytes(200_000);
/** It is above the least that either size limit can be. */
const LARGE = randomBytes(1_500_000);

/** Each type has an encoding whose DUMP does not depend on the server's hash seed. No two keys have the same value. */
function writesOf(key: string, number: number, side: Side): Command[] {
  const value = `payload of ${key} in the ${side}`;
  const ofType: Command[] = [
    ['SET', key, value],
    ['HSET', key, 'field', value, 'number', number],
    ['RPUSH', key, value, 'second'],
    ['ZADD', key, number, value],
    ['SET', key, value],
  ];
  return [
    ofType[number % 5]!,
    ...(number % 3 ? [] : [['PEXPIREAT', key, inHours(side === 'source' ? 30 : 40)] as const]),
  ];
}

const familiesOf = (extra: Extra | undefined) => ['cart', ...(extra === 'databases' ? ['user', 'order'] : [])];

/** The patterns of a job that takes several, and the entries that they select. */
export function selectionOf(extra: Extra | undefined): { patterns: string; names: RegExp } {
  const families = familiesOf(extra);
  return {
    patterns: [...families, ...(extra === 'idle' ? ['ghost'] : [])].map((family) => `${family}:*`).join(),
    names: new RegExp(`^${extra === 'database 0' ? '0' : '\\d+'} (${families.join('|')}):`),
  };
}

/** Fills a site with the data of a side. The sides share a third of the names, with other values. */
export async function fillKeys(site: RedisSite, side: Side, extra: Extra | undefined): Promise<void> {
  const first = side === 'source' ? 0 : 1000;
  const family = (name: string, count: number, from = first) =>
    range(from, from + count).flatMap((number) => writesOf(keyOf(name, number), number, side));
  const large = (number: number, bytes: Buffer): Command => {
    const key = `cart:{t${number % TAGS}}${side}-${number}`;
    return ['SET', key, Buffer.concat([bytes, Buffer.from(key)])];
  };
  await site.send([
    ...family('cart', 1500),
    ...family('other', 600, 0),
    ...(extra === 'heavy' ? range(0, 40).map((number) => large(number, HEAVY)) : []),
    ...(extra === 'large' ? range(0, 1).map((number) => large(number, LARGE)) : []),
    ...(extra === 'idle' && side === 'target' ? family('ghost', 50) : []),
  ]);
  // Only the target uses database 5.
  if (extra === 'databases' || extra === 'database 0')
    for (const database of side === 'source' ? [0, 1, 2] : [0, 1, 2, 5]) {
      const families = database === 0 ? ['user', 'order'] : ['cart', 'user', 'order', 'other'];
      const commands = families.flatMap((name) => family(name, 20, 100 * database + first / 100));
      await site.send(commands, database);
    }
  if (extra === 'functions') await loadLibrary(site, side);
}

export async function loadLibrary(site: RedisSite, name: string): Promise<void> {
  const code = `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;
  for (const node of await site.primaries()) await ask(node, 'FUNCTION', 'LOAD', code);
}
