// The key families that may hold replaced MongoDB data, as the window and the command line show them.

import { advise, type Advice } from '../../advice/advice.ts';
import { isKnownCache } from '../../advice/key-uses.ts';
import { viewText } from '../view.ts';
import type { CacheCandidate, KeyFamilyName } from '../../contract/redis/cache-advice.ts';
import { someOf } from '../../text.ts';

/** Short, because clients read wrong values meanwhile. The plan shows the load that this puts on MongoDB. */
const EXPIRE_WITHIN = '10s';

/** Of a larger family, `keysWithTtl` is an estimate. */
export const KEYS_ASKED_FOR_TTL = 200;

/** The others have only a TTL, writes or a matching number to show, as sessions and locks do. */
export const isLikelyStale = ({ isCache, standing, namedAfter, idsOf }: CacheCandidate): boolean =>
  isCache || (standing !== 'kept' && namedAfter.length + idsOf.length > 0);

export function cacheEvidence(family: CacheCandidate): readonly ReturnType<typeof viewText>[] {
  const { keys, keysWithTtl, namedAfter, idsOf, numbersOf, writes, isCache, purpose, standing } = family;
  const mayBeOnlyCopy = keysWithTtl === 0 && !isKnownCache(family);
  return [
    isCache && viewText('stale.marked'),
    standing === 'kept' && viewText(`advice.use.${purpose}`),
    mayBeOnlyCopy
      ? viewText('stale.noTtl', { keys })
      : viewText(keys > KEYS_ASKED_FOR_TTL ? 'stale.ttlAbout' : 'stale.ttl', { keys, keysWithTtl }),
    idsOf.length > 0
      ? viewText('stale.ids', { names: someOf(idsOf, 3) })
      : namedAfter.length > 0 && viewText('stale.named', { names: someOf(namedAfter, 3) }),
    idsOf.length + namedAfter.length === 0 &&
      numbersOf.length > 0 &&
      viewText('stale.numbers', { names: someOf(numbersOf, 3) }),
    writes !== null && viewText('stale.writes', { writes }),
  ].filter((each) => each !== false);
}

/** One run for each Redis database. */
export function invalidationOffers(families: readonly KeyFamilyName[]): readonly Advice[] {
  return [...new Set(families.map(({ database }) => database))].map((database) =>
    advise('cache.invalidate', {
      pattern: listKeyFamilies(families.filter((each) => each.database === database).map(({ pattern }) => pattern)),
      families: 'true',
      within: EXPIRE_WITHIN,
      database: String(database),
    }),
  );
}

export function listKeyFamilies(patterns: readonly string[]): string {
  return patterns.map((pattern) => pattern.replaceAll(/,|^ | $/g, '\\$&')).join(',');
}

/** Spaces around a comma belong to no pattern, unless a backslash precedes them. */
export function splitKeyFamilies(list: string): readonly string[] {
  return (list.match(/(?:\\.|[^,\\ ])(?: *(?:\\.|[^,\\ ]))*/gs) ?? []).map((family) =>
    family.replaceAll(/\\./gs, (pair) => (', '.includes(pair[1]!) ? pair[1]! : pair)),
  );
}
