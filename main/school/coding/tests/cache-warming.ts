// Filling a cache before the first user comes: the right items, the important ones first, and without flooding the database.

import { z } from 'zod';
import type { Wording } from '../../../../shared/text.ts';
import type { SeededRandom } from '../../../lab/sample/random.ts';
import { uniqueRandomKeys, formatCodingTestValue, type CodingTestSuite, type CodingTestCase } from '../code-test.ts';
import { codingTestWords } from '../coding-words.ts';

const MAX_AT_ONCE = 4;

interface Item {
  readonly id: string;
  readonly views: number;
  readonly critical: boolean;
  readonly price: number;
  readonly takesMs: number;
  readonly fails: boolean;
}

/** What had happened when `warm()` resolved. */
const happened = z.object({
  loads: z.array(z.object({ id: z.unknown(), running: z.number() })),
  stored: z.array(z.object({ key: z.unknown(), price: z.unknown(), ttl: z.unknown() })),
  result: z.unknown(),
  rejected: z.boolean(),
});
type Judge = (seen: z.infer<typeof happened>, wanted: readonly Item[]) => Wording | null;

const warming =
  (judge: Judge, failing = 0) =>
  (random: SeededRandom): CodingTestCase => {
    const broken = Array.from({ length: failing }, (_, index) => 3 + index * 6);
    const items = uniqueRandomKeys(random, random.integer(30, 40)).map((id, index) => ({
      id,
      // No two have the same views, so one order is right. The second item stands exactly on the limit.
      views:
        index === 1
          ? 1_000
          : index % 3 === 0
            ? random.integer(11, 900) * 100 + index
            : random.integer(0, 23) * 40 + index,
      critical: index % 10 === 8,
      price: random.integer(1, 9_999),
      takesMs: random.integer(5, 50),
      fails: broken.includes(index),
    }));
    const wanted = items
      .filter(({ views, critical }) => critical || views > 1_000)
      .toSorted((one, other) => Number(other.critical) - Number(one.critical) || other.views - one.views);
    return {
      input: { items },
      judge(seen) {
        const { data } = happened.safeParse(seen);
        if (data === undefined) return codingTestWords('end.crash');
        if (data.rejected) return codingTestWords('warm.failure.stops');
        return wrongItems(data, wanted) ?? judge(data, wanted);
      },
    };
  };

const wrongItems: Judge = ({ stored }, wanted) => {
  const good = wanted.filter(({ fails }) => !fails);
  const missing = good.find(({ id, price }) => !stored.some((one) => one.key === `item:${id}` && one.price === price));
  if (missing)
    return codingTestWords(
      stored.length === 0 ? 'warm.chooses.none' : missing.critical ? 'warm.chooses.critical' : 'warm.chooses.missing',
      {
        key: `item:${missing.id}`,
      },
    );
  const extra = stored.find(({ key }) => !good.some(({ id }) => key === `item:${id}`));
  return extra ? codingTestWords('warm.chooses.extra', { key: formatCodingTestValue(extra.key) }) : null;
};

export const cacheWarmingCodingTest: CodingTestSuite = {
  declares: 'CacheWarmer',
  cases: [
    { id: 'chooses', title: 'warm.chooses', make: warming(() => null) },
    {
      id: 'order',
      title: 'warm.order',
      make: warming(({ loads }, wanted) => {
        const at = wanted.findIndex(({ id }, index) => loads[index]?.id !== id);
        if (at < 0) return null;
        return codingTestWords('warm.order.wrong', {
          place: at + 1,
          got: formatCodingTestValue(loads[at]?.id),
          wanted: formatCodingTestValue(wanted[at]!.id),
        });
      }),
    },
    {
      id: 'gentle',
      title: 'warm.gentle',
      make: warming(({ loads }) => {
        const most = loads.reduce((highest, { running }) => Math.max(highest, running), 0);
        if (most > MAX_AT_ONCE) return codingTestWords('warm.gentle.flood', { most });
        return most < 2 ? codingTestWords('warm.gentle.slow') : null;
      }),
    },
    {
      id: 'failure',
      title: 'warm.failure',
      make: warming(({ result }, wanted) => {
        const counts = { warmed: wanted.length - 2, failed: 2 };
        const isRight = z
          .object({ warmed: z.literal(counts.warmed), failed: z.literal(counts.failed) })
          .safeParse(result);
        return isRight.success
          ? null
          : codingTestWords('warm.failure.counts', {
              got: formatCodingTestValue(result),
              wanted: formatCodingTestValue(counts),
            });
      }, 2),
    },
    {
      id: 'expiry',
      title: 'warm.expiry',
      make: warming(({ stored }) => {
        const wrong = stored.find(({ ttl }) => !z.int().min(3_240).max(3_960).safeParse(ttl).success);
        if (wrong) return codingTestWords('warm.expiry.range', { got: formatCodingTestValue(wrong.ttl) });
        return new Set(stored.map(({ ttl }) => ttl)).size < 4 ? codingTestWords('warm.expiry.same') : null;
      }),
    },
  ],
};
