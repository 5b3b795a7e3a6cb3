// Lets all keys of a pattern go, each at its own moment within a while: whoever reads the database behind the cache for them comes one after the
// other. The servers do it by themselves; the console need not stay open.

import { z } from 'zod';
import { databaseOf } from '../../../../shared/model/profile.ts';
import { text } from '../../../../shared/text.ts';
import type { RedisCommand } from '../../../redis/redis-access.ts';
import { defineRunbook, type Step } from '../../../runbook/runbook.ts';
import { check, field, journalledAct, wordsIn, Duration } from '../../parts.ts';
import { changeMatching, type KeyLocation } from '../matching-keys/change-matching.ts';
import { Database, databaseField, type InDatabase } from '../matching-keys/database.ts';
import {
  commandsFor,
  knowsCondition,
  matchCheck,
  ownersCheck,
  Pattern,
  patternField,
  shareOf,
} from '../matching-keys/parts.ts';
import { previewOf, shardText } from '../matching-keys/preview.ts';

interface InvalidateData extends InDatabase {
  readonly pattern: string;
  readonly withinMs: number;
  readonly expected: number;
  readonly nodes: readonly string[];
}

export const redisInvalidateKeys = defineRunbook({
  id: 'redis.invalidate-keys',
  area: 'redis',
  effect: 'destroy',
  database: ({ database = 0 }: InDatabase) => database,
  intends: () => ['removes-keys'],
  texts: wordsIn(import.meta.dirname, '../matching-keys'),
  fields: [patternField, { ...field('within', 'text'), required: true }, databaseField],
  parameters: z.strictObject({ pattern: Pattern, within: Duration, database: Database }),
  async plan(context, { pattern, within, database: wanted }) {
    const database = databaseOf(context.profile, wanted);
    const { keys, shards } = await previewOf(context, { database, pattern });
    const nodes = shards.map(({ label }) => label);
    const data: InvalidateData = { database, pattern, withinMs: within, expected: keys.value, nodes };
    return {
      title: text('plan.inDatabase', { pattern, within, database }),
      changes: shards.map((shard) => ({
        where: shard.label,
        now: text('change.now', { pattern }),
        after: text('change.after', { within }),
        seen: shardText(shard.keys, shard.isWhole),
      })),
      warnings: [text('warning.pattern')],
      wayBack: text('wayBack'),
      data,
    };
  },
  about: ({ pattern, database = 0 }: InvalidateData) => ({ pattern, database }),
  steps: ({ database = 0, pattern, withinMs, expected, nodes }: InvalidateData): readonly Step[] => [
    ownersCheck(),
    matchCheck({ database, pattern }, ({ keys }) => keys),
    check('pace', async (context) => {
      const { keys, isWhole } = await previewOf(context, { database, pattern });
      if (keys.value === 0 && !isWhole) return { ok: true, text: text('match.unseen') };
      return { ok: true, text: text('pace.is', { perSecond: (keys.value * 1000) / withinMs }) };
    }),
    journalledAct('invalidated', {
      id: 'invalidate',
      title: text('act.invalidate', { pattern, within: withinMs }),
      commands: commandsFor({ database, pattern }, nodes, `PEXPIRE <key> 1…${withinMs} LT`),
      cancellable: true,
      async act(context) {
        const count = await changeMatching(context, {
          database,
          pattern,
          expected,
          change: async (page, place) => place.send(await earlierExpiries(page, place, withinMs)),
        });
        return text('act.done', { count, within: withinMs });
      },
    }),
  ],
});

/**
 * A key that goes sooner by itself is left alone. Its name decides when it goes: looked at once more, after a failover or when the run is
 * resumed, it keeps the moment it has. Drawn anew each time, the moments would come ever closer.
 */
async function earlierExpiries(
  page: readonly Buffer[],
  { ask, node }: KeyLocation,
  withinMs: number,
): Promise<readonly RedisCommand[]> {
  const expiries = page.map((key) => ({ key, ms: 1 + Math.floor(shareOf(key) * withinMs) }));
  if (knowsCondition(node)) return expiries.map(({ key, ms }) => ['PEXPIRE', key, String(ms), 'LT']);
  const left = await ask(page.map((key) => ['PTTL', key]));
  return expiries
    .filter((_, index) => {
      const own = left[index];
      // An error is about the slot: the same one answers the change, and is dealt with there.
      return typeof own !== 'number' || own === -1 || own > expiries[index]!.ms;
    })
    .map(({ key, ms }) => ['PEXPIRE', key, String(ms)]);
}
