// What a Redis holds, told by the server itself: its own digest of every value, and what the digest leaves out by plain commands.
// Shares nothing with the backup, so that no mistake of the one hides in the other.

import { createHash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { waitFor } from '../../fixtures/wait-for.ts';

/**
 * `database name` → what the server says of it. Functions stand under `functions`. `digests`: false where the server does not let
 * anybody ask for them (DEBUG).
 */
export async function contentOf(client: Redis, digests = true): Promise<ReadonlyMap<string, string>> {
  const content = new Map<string, string>();
  const isCluster = (await client.info('cluster')).includes('cluster_enabled:1');
  const [, count] = (await client.config('GET', 'databases')) as string[];
  for (let database = 0; database < (isCluster ? 1 : Number(count)); database += 1) {
    if (!isCluster) await client.select(database);
    for (const key of await client.keysBuffer('*'))
      content.set(`${database} ${key.toString('latin1')}`, JSON.stringify(await describe(client, key, digests)));
  }
  if (!isCluster) await client.select(0);
  const functions = await client.call('FUNCTION', 'LIST', 'WITHCODE').catch(() => []);
  if ((functions as unknown[]).length > 0) content.set('functions', JSON.stringify(functions));
  return content;
}

async function describe(client: Redis, key: Buffer, digests: boolean): Promise<readonly unknown[]> {
  const [type, [digest], expiryMs] = await Promise.all([
    client.type(key),
    digests ? (client.call('DEBUG', 'DIGEST-VALUE', key) as Promise<string[]>) : [],
    expiryOf(client, key),
  ]);
  // To two seconds: a backup by SCAN cannot tell the exact time on Redis 6.
  const expires = expiryMs < 0 ? expiryMs : Math.round(expiryMs / 2000);
  return [type, digest, expires, await readPlainly(client, key, type)];
}

/** Exactly what PEXPIRETIME returns. Redis 6 lacks it, so there PTTL is read between two times of the same millisecond. */
async function expiryOf(client: Redis, key: Buffer): Promise<number> {
  const told = await client.pexpiretime(key).catch(() => null);
  if (told !== null) return told;
  const nowMs = async (): Promise<number> => {
    const [seconds, microseconds] = await client.time();
    return Number(seconds) * 1000 + Math.floor(Number(microseconds) / 1000);
  };
  const read = async (): Promise<number | false> => {
    const [beforeMs, ttl, afterMs] = await Promise.all([nowMs(), client.pttl(key), nowMs()]);
    return ttl < 0 ? ttl : beforeMs === afterMs && beforeMs + ttl;
  };
  return waitFor(read, { what: 'the expiry of a key', intervalMs: 1 });
}

/** By type: the content as clients see it. */
async function readPlainly(client: Redis, key: Buffer, type: string): Promise<unknown> {
  switch (type) {
    case 'string':
      return hashOf([await client.getBuffer(key)]);
    case 'list':
      return hashOf(await client.lrangeBuffer(key, 0, -1));
    case 'set':
      return hashOf((await client.smembersBuffer(key)).sort(Buffer.compare));
    case 'zset':
      return hashOf(await client.zrangeBuffer(key, '0', '-1', 'WITHSCORES'));
    case 'hash':
      return readHash(client, key);
    case 'stream':
      return readStream(client, key);
    default:
      return null;
  }
}

async function readHash(client: Redis, key: Buffer): Promise<unknown> {
  const fields = (await client.hkeysBuffer(key)).sort(Buffer.compare);
  const values = await client.hmgetBuffer(key, ...fields);
  const times = await client
    .call('HPEXPIRETIME', key, 'FIELDS', String(fields.length), ...fields)
    .catch(() => fields.map(() => -1));
  return [hashOf(fields), hashOf(values), times];
}

async function readStream(client: Redis, key: Buffer): Promise<unknown> {
  const groups = (await client.xinfo('GROUPS', key)) as unknown[][];
  const ofGroups = groups.map(async (facts) => {
    const name = String(facts[facts.indexOf('name') + 1]);
    const last = facts[facts.indexOf('last-delivered-id') + 1];
    const pending = (await client.xpending(key, name, '-', '+', 10_000)) as unknown[][];
    // Without how long ago: that goes on.
    return [name, last, pending.map(([id, reader, , times]) => [id, reader, times])];
  });
  return [hashOf((await client.xrangeBuffer(key, '-', '+')).flat(2)), await Promise.all(ofGroups)];
}

function hashOf(parts: readonly unknown[]): string {
  const hash = createHash('sha256');
  for (const part of parts) {
    const bytes = Buffer.isBuffer(part) ? part : Buffer.from(String(part));
    hash.update(`${bytes.length}:`).update(bytes);
  }
  return hash.digest('hex').slice(0, 16);
}
