// What several files need to know about keys: their families for people, and whether they have expired.

import type { Clock } from '../../../../shared/clock.ts';
import { printableBytes } from '../../../servers/redis/keys/key-name.ts';
import type { StoredKey } from '../../../servers/redis/bulk/node-reader.ts';

interface Expiring {
  readonly expiresAtMs: number | null;
  /** See `KeyToRestore`. */
  readonly fieldsExpireAtMs?: number;
}

export function hasExpiredAt({ expiresAtMs, fieldsExpireAtMs = Infinity }: Expiring, atMs: number): boolean {
  return (expiresAtMs !== null && expiresAtMs <= atMs) || fieldsExpireAtMs <= atMs;
}

export function hasExpired(key: Expiring, clock: Clock): boolean {
  return (key.expiresAtMs !== null || (key.fieldsExpireAtMs ?? Infinity) < Infinity) && hasExpiredAt(key, clock.now());
}

/** Some clients write the largest 64-bit time for "never". A number cannot hold such times exactly, so they all count as the same. */
export function isSameExpiry(
  { expiresAtMs: found, expirySlackMs }: Omit<StoredKey, 'dump'>,
  expiresAtMs: number | null,
): boolean {
  if (found === null || expiresAtMs === null) return found === expiresAtMs;
  return Math.min(found, expiresAtMs) > Number.MAX_SAFE_INTEGER || Math.abs(found - expiresAtMs) <= expirySlackMs;
}

/** A server's clock may be this far ahead of ours. A comparison does not look for what expires within that time. */
export const CLOCKS_APART_MS = 60_000;

/** 53 bits of two multiplicative hashes. */
export function redisKeyFingerprint({ database, key }: { readonly database: number; readonly key: Buffer }): number {
  let [low, high] = [0x811c9dc5 ^ database, 0x9e3779b9 + database];
  for (const byte of key) {
    low = Math.imul(low ^ byte, 0x01000193);
    high = Math.imul(high ^ byte, 0x5bd1e995);
    high ^= high >>> 15;
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

/** Stands for all families past the limit. */
export const OTHER_KEY_FAMILIES_LABEL = '…';

/** The family of a key is what stands before its first colon. Past `most` families the others count as one. */
export function getOrCreateKeyFamily<Family>(
  families: Map<string, Family>,
  key: Buffer,
  most: number,
  create: (name: string) => Family,
): Family {
  const end = key.indexOf(':');
  const name = end < 0 ? '*' : `${key.toString('latin1', 0, end)}:*`;
  const place = families.has(name) || families.size < most ? name : OTHER_KEY_FAMILIES_LABEL;
  const family = families.get(place) ?? create(place === name ? printableBytes(Buffer.from(name, 'latin1')) : place);
  families.set(place, family);
  return family;
}

export function sortFamiliesByKeyCount<Family extends { readonly keys: number; readonly family: string }>(
  families: readonly Family[],
): readonly Family[] {
  return families.toSorted((a, b) => b.keys - a.keys || (a.family < b.family ? -1 : 1));
}
