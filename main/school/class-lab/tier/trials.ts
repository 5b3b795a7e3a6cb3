// How each switch is compared: under which visits, and by which figures. Some effects take hours in a real shop. `given` says what is
// changed so that seconds show them, and every report of a comparison repeats it.

import type {
  ShopComparisonMetric,
  ShopSettingsPatch,
  ShopTrafficMix,
  ShopSwitch,
} from '../../../../shared/model/school/shop.ts';

export interface ShopSwitchBenchmark {
  readonly mix: ShopTrafficMix;
  readonly perSecond: number;
  /** So many requests come at the same moment. */
  readonly together?: number;
  /** The deciding one first. */
  readonly figures: readonly ShopComparisonMetric[];
  readonly given?: ShopSettingsPatch;
  /** Visits of another seed that fill the cache before a turn. They are not measured. */
  readonly warmUp?: number;
}

/** Nothing but time removes an answer. */
const BY_TIME_ALONE: ShopSettingsPatch = { ttlSeconds: 1, switches: { 'by-event': false, 'by-dependency': false } };
const STALENESS = { mix: 'repricing', perSecond: 100, figures: ['staleShare', 'hitRate'] } as const;
/** Every answer is sent, and in its true size. */
const PLAIN: ShopSettingsPatch = { switches: { etag: false, compression: false } };
const WITHOUT_TAGS: ShopSettingsPatch = { switches: { etag: false } };
const SIZE = { mix: 'lists', perSecond: 40, figures: ['bytesPerRequest', 'p50Ms'] } as const;
const QUERIES = { perSecond: 30, figures: ['queriesPerRequest', 'p50Ms', 'p95Ms'] } as const;

export const SHOP_SWITCH_BENCHMARKS: Readonly<Record<ShopSwitch, ShopSwitchBenchmark>> = {
  cache: { mix: 'browsing', perSecond: 40, figures: ['p95Ms', 'p50Ms', 'hitRate', 'queriesPerRequest'], warmUp: 8000 },
  l1: { mix: 'products', perSecond: 100, figures: ['redisPerRequest', 'l1HitRate', 'p50Ms'] },
  l2: { mix: 'products', perSecond: 100, figures: ['queriesPerRequest', 'hitRate', 'l2HitRate'] },
  warming: { mix: 'products', perSecond: 60, figures: ['hitRate', 'queriesPerRequest', 'p50Ms'] },
  expiry: { ...STALENESS, given: BY_TIME_ALONE },
  // A product that other load has given a new price today would keep the plain TTL.
  'dynamic-ttl': {
    mix: 'classics',
    perSecond: 50,
    figures: ['hitRate', 'queriesPerRequest'],
    given: { ttlSeconds: 1 },
  },
  'by-event': STALENESS,
  'by-dependency': STALENESS,
  batching: { ...QUERIES, mix: 'orders' },
  pipeline: { ...QUERIES, mix: 'summaries' },
  projection: { ...SIZE, given: PLAIN },
  pagination: { ...SIZE, given: PLAIN },
  compression: { ...SIZE, given: WITHOUT_TAGS },
  etag: SIZE,
  'adaptive-limit': {
    mix: 'searching',
    perSecond: 70,
    figures: ['refusedShare', 'queriesPerRequest'],
    given: { busyAbove: 0.001 },
  },
  priorities: { mix: 'checkout', perSecond: 70, figures: ['urgentWaitMs', 'otherWaitMs'] },
  // At an even rate the size of a stampede depends on the machine: a fast one has none, and a slow one never recovers.
  'no-single-flight': {
    mix: 'bestsellers',
    perSecond: 8,
    together: 8,
    figures: ['queriesPerRequest', 'p95Ms'],
    given: { ttlSeconds: 1 },
  },
  'l1-alone': STALENESS,
  'long-ttl': { ...STALENESS, given: BY_TIME_ALONE },
  'compress-small': { ...SIZE, mix: 'summaries', given: WITHOUT_TAGS },
  'batch-wait': { mix: 'orders', perSecond: 30, figures: ['p50Ms', 'queriesPerRequest'] },
};
