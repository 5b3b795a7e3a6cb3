// Gives the receivers of slots what MIGRATE leaves behind: search indexes and functions before the first key, and compaction rules after their keys.

import { AppError } from '../../../../../shared/errors.ts';
import { journalKey } from '../../../../../shared/model/runs/journal-key.ts';
import { slotOfKey } from '../../../../../shared/slots.ts';
import { textsOf } from '../../../../../shared/text.ts';
import {
  createDefinitions,
  definitionBytes,
  describeSearchIndexes,
  listLibraries,
  listSearchIndexes,
  missingDefinitionsWords,
  readCompactionRules,
  readSnapshotInventory,
  type MissingDefinition,
  type RedisDefinition,
} from '../../../../backup/redis-data.ts';
import type { StepContext } from '../../../engine/runbook.ts';
import { redisOf } from '../../../../steps/shared-reading.ts';
import type { PairMigrationOptions } from '../lane.ts';
import { moveSlots } from '../move.ts';
import type en from '../en.json';

const text = textsOf<typeof en>();

/** Once a series has moved, only the journal knows its rules. */
const OWED_RULES = journalKey<readonly RedisDefinition[]>('compaction-rules');

export const owesCompactionRules = (context: StepContext): boolean => (context.recorded(OWED_RULES)?.length ?? 0) > 0;

const slotOf = ({ words }: RedisDefinition): number => slotOfKey(definitionBytes(words[0]!));

/** What does not arrive is named in the run. */
export async function moveSlotsWithDefinitions(
  context: StepContext,
  ...[wanted, moving]: Parameters<typeof moveSlots>
): ReturnType<typeof moveSlots> {
  const options = { redis: redisOf(context), clock: context.clock, signal: context.signal };
  const owed = new Map((context.recorded(OWED_RULES) ?? []).map((rule) => [JSON.stringify(rule), rule]));
  const report = async (name: string, missing: readonly MissingDefinition[]): Promise<void> => {
    for (const [index, what] of missingDefinitionsWords(missing).entries())
      await context.missing(`${name}-${index}`, text('missing.definitions', { what }));
  };
  const pairs = new Set<string>();
  const carry: PairMigrationOptions['carry'] = async (from, to, slots) => {
    if (!pairs.has(from + to))
      await report(
        `indexes-${to}`,
        await createDefinitions(
          [...(await lackingIndexes(context, from, to)), ...(await listLibraries(options.redis, from))],
          { ...options, node: to },
        ),
      );
    pairs.add(from + to);
    const bySlot = Map.groupBy(await readCompactionRules(options.redis, from, context.signal), slotOf);
    const rulesIn = (some: readonly number[]): readonly RedisDefinition[] =>
      some.flatMap((slot) => bySlot.get(slot) ?? []);
    const known = owed.size;
    for (const rule of rulesIn(slots)) owed.set(JSON.stringify(rule), rule);
    if (owed.size > known) await context.record(OWED_RULES, [...owed.values()]);
    // Samples are not compacted until the rule is back, so it does not wait for the end. What fails here is tried again there.
    return async (moved) => void (await createDefinitions(rulesIn(moved), { ...options, node: to }));
  };
  try {
    return await moveSlots(wanted, { ...moving, carry });
  } finally {
    if (owed.size > 0) {
      // Also a cancelled move has moved series.
      await report(
        'rules',
        await createDefinitions([...owed.values()], { ...options, signal: new AbortController().signal }),
      );
      await context.record(OWED_RULES, []);
    }
  }
}

/** Only an RDB lists aliases and dictionaries, so the owner is asked for one if the receiver lacks an index. */
async function lackingIndexes(context: StepContext, from: string, to: string): Promise<readonly RedisDefinition[]> {
  const redis = redisOf(context);
  const own = await listSearchIndexes(redis, from);
  const there = own.length === 0 ? [] : await listSearchIndexes(redis, to);
  if (own.every(({ words: [name] }) => there.some(({ words }) => words[0] === name))) return [];
  const inventory = await readSnapshotInventory(redis.socketOptions(from), context.signal).catch((error: unknown) => {
    if (context.signal.aborted || !(error instanceof AppError)) throw error;
    return null;
  });
  return inventory?.unread.length === 0
    ? inventory.definitions.filter(({ kind }) => kind !== 'rule')
    : describeSearchIndexes(redis, from);
}
