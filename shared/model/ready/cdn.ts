// The cache rules of a site, and what an audit of its addresses found.

import { z } from 'zod';

/** The first that fits an address counts. 0 seconds: `no-cache`. */
export const CDN_RULES = [
  { name: 'assets', path: '/assets/*', seconds: 31_536_000 },
  { name: 'api', path: '/api/*', seconds: 0 },
  { name: 'images', path: '/images/*', seconds: 2_592_000 },
  { name: 'pages', path: '/*.html', seconds: 3600 },
] as const;
export type CdnRule = (typeof CDN_RULES)[number];

export const HIT_RATE_AIM = 0.95;

/** One `*` stands for anything, slashes too. */
export function fitsPath(pattern: string, path: string): boolean {
  const [start = '', end] = pattern.split('*');
  if (end === undefined) return path === start;
  return path.length >= start.length + end.length && path.startsWith(start) && path.endsWith(end);
}

export function ruleOf(path: string): CdnRule | undefined {
  return CDN_RULES.find((rule) => fitsPath(rule.path, path));
}

/** `BYPASS` and `DYNAMIC`: the cache did not look. `NONE`: no header tells. */
export const CACHE_STATUSES = ['HIT', 'STALE', 'REVALIDATED', 'EXPIRED', 'MISS', 'BYPASS', 'DYNAMIC', 'NONE'] as const;
const CacheStatus = z.enum(CACHE_STATUSES);
export type CacheStatus = z.infer<typeof CacheStatus>;

/** The visitor did not wait for the origin. */
export const isHit = (status: CacheStatus): boolean => status === 'HIT' || status === 'STALE';

const Words = z.object({ en: z.string(), ar: z.string() });

const Tally = z.object({
  counts: z.partialRecord(CacheStatus, z.number()),
  /** Of the requests for which a cache looked, 0–1; null where there was none. */
  hitRate: z.number().nullable(),
});
export type Tally = z.infer<typeof Tally>;

/** The requests for which a cache looked. */
export function lookupsIn({ HIT = 0, STALE = 0, REVALIDATED = 0, EXPIRED = 0, MISS = 0 }: Tally['counts']): number {
  return HIT + STALE + REVALIDATED + EXPIRED + MISS;
}

export function tallyOf(statuses: readonly CacheStatus[]): Tally {
  const counts: Tally['counts'] = {};
  for (const status of statuses) counts[status] = (counts[status] ?? 0) + 1;
  const looked = lookupsIn(counts);
  return { counts, hitRate: looked === 0 ? null : statuses.filter(isHit).length / looked };
}

const AuditedAddress = z.object({
  address: z.string(),
  /** Where its redirects end; null: it has none. */
  leadsTo: z.string().nullable(),
  /** The path of its rule. */
  rule: z.string().nullable(),
  /** `leaks`: a cache gives out what it must not keep. `private`: a page that rightly stays out of caches. */
  state: z.enum(['leaks', 'differs', 'unknown', 'follows', 'private', 'no-rule']),
  why: Words.nullable(),
  cacheControl: z.string().nullable(),
  /** How long a shared cache may keep it. */
  lifetimeSeconds: z.number().nullable(),
  /** Of each request, in their order. */
  statuses: z.array(CacheStatus),
});
export type AuditedAddress = z.infer<typeof AuditedAddress>;

export const CdnAudit = z.object({
  atMs: z.number(),
  addresses: z.array(AuditedAddress),
  /** Of Marsad's own requests, which say little about those of visitors. */
  own: Tally,
  /** Of the newest lines of the access log. Null: the site names none. */
  log: Tally.extend({
    file: z.string(),
    fromMs: z.number().nullable(),
    toMs: z.number().nullable(),
    /** Why there is no rate. */
    why: Words.nullable(),
  }).nullable(),
});
export type CdnAudit = z.infer<typeof CdnAudit>;

export const ADDRESS_HEALTH = {
  leaks: 'critical',
  differs: 'attention',
  unknown: 'unknown',
  follows: 'healthy',
  private: 'healthy',
  'no-rule': null,
} as const;

/** `HIT 12 · MISS 3` */
export function countsLine({ counts }: Tally): string {
  return CACHE_STATUSES.flatMap((status) => (counts[status] ? `${status} ${counts[status]}` : [])).join(' · ');
}
