// The sample of a cache as tables: its servers, and what an expiry would do to each family of keys.

import type { KeyFamilyUse } from '../../advice/key-uses.ts';
import type { CacheReport, CacheServerStats, KeyFamilyUsage } from '../../contract/redis/cache-advice.ts';
import type { SampledEstimate } from '../../contract/redis/insight.ts';
import {
  samplingMarginOfError,
  forecastTtlEffect,
  type TtlForecast,
  type TtlForecastInput,
} from '../../readings/expiry-outlook.ts';
import type { Text } from '../../text.ts';
import { viewText, type NamedColumn, type CellDisplayValue } from '../view.ts';

/** Says how many keys were looked at. */
export function keySampleSummary({ seen, total: all, unread }: Pick<CacheReport, 'seen' | 'total' | 'unread'>): Text {
  if (seen === 0 && unread.length > 0) return viewText('advice.sample.none');
  const share = all === 0 ? 1 : Math.floor((seen / all) * 1000) / 1000;
  if (share < 1) return viewText('advice.sample.part', { seen, all, share });
  return viewText(unread.length === 0 ? 'advice.sample.all' : 'advice.sample.answering', { seen });
}

export interface KeyFamilyTtlForecast extends TtlForecast, KeyFamilyUse {
  readonly pattern: string;
  readonly seen: number;
  readonly keys: SampledEstimate;
  readonly withoutExpiry: SampledEstimate;
  readonly inUse: SampledEstimate | null;
}

/** What it would do to each family. A last use beyond `idleKnownMs` cannot be known. */
export function keyFamilyTtlForecasts(
  { families, idleKnownMs }: Pick<CacheReport, 'families' | 'idleKnownMs'>,
  question: TtlForecastInput,
): readonly KeyFamilyTtlForecast[] {
  return families.map((family) => outlookOfFamily(family, question, idleKnownMs));
}

function outlookOfFamily(
  family: KeyFamilyUsage,
  question: TtlForecastInput,
  idleKnownMs: number | null,
): KeyFamilyTtlForecast {
  const { pattern, seen, keys, withoutExpiry, cells, purpose, standing } = family;
  const outlook = forecastTtlEffect(cells, question);
  const isKnown = outlook.keysGone === 0 || (idleKnownMs !== null && idleKnownMs >= question.expiryMs);
  const value = isKnown ? outlook.keysInUse : null;
  return {
    pattern,
    purpose,
    standing,
    seen,
    keys,
    withoutExpiry,
    ...outlook,
    inUse:
      value === null
        ? null
        : {
            value: Math.round(value),
            margin: outlook.keysGone === 0 ? 0 : samplingMarginOfError(value, keys.value, seen),
          },
  };
}

function aboutNumber({ value, margin }: SampledEstimate): CellDisplayValue {
  return margin === 0 || margin === null ? value : viewText('within.number', { value, margin });
}

export const CACHE_SERVER_COLUMNS: readonly NamedColumn<CacheServerStats>[] = [
  { id: 'server', title: 'server' },
  { id: 'role', title: 'role', as: 'tag' },
  { id: 'hitRatio', title: 'hitRate', as: 'percent' },
  { id: 'evicted', title: 'advice.evicted', as: 'number' },
  { id: 'expired', title: 'advice.expired', as: 'number' },
  { id: 'usedBytes', title: 'memory', as: 'bytes' },
  {
    id: 'maxMemoryBytes',
    title: 'advice.limit',
    as: 'bytes',
    value: ({ maxMemoryBytes }) => (maxMemoryBytes === 0 ? viewText('advice.unlimited') : maxMemoryBytes),
  },
  { id: 'policy', title: 'policy' },
  { id: 'upMs', title: 'advice.since', as: 'ms' },
];

export const TTL_FORECAST_COLUMNS: readonly NamedColumn<KeyFamilyTtlForecast>[] = [
  { id: 'pattern', title: 'keys.family' },
  { id: 'purpose', title: 'advice.use', value: ({ purpose }) => viewText(`advice.use.${purpose}`) },
  { id: 'seen', title: 'advice.seen', as: 'number' },
  { id: 'bytesNow', title: 'memory', as: 'bytes' },
  { id: 'bytesAsIs', title: 'advice.asIs', as: 'bytes' },
  { id: 'bytesThen', title: 'advice.then', as: 'bytes' },
  { id: 'keysGone', title: 'advice.gone', as: 'number', value: ({ keysGone }) => Math.round(keysGone) },
  {
    id: 'inUse',
    title: 'advice.inUse',
    as: 'number',
    value: ({ inUse }) => (inUse === null ? viewText('advice.unknown') : aboutNumber(inUse)),
    tone: ({ inUse }) => (inUse !== null && inUse.value > 0 ? 'attention' : undefined),
  },
];
