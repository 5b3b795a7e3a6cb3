// A time series that is copied to another slot loses its compaction rules, so they are created again under the new names.

import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import { textsOf } from '../../../../shared/text.ts';
import {
  createDefinitions,
  definitionBytes,
  missingDefinitionsWords,
  readCompactionRules,
  type RedisDefinition,
} from '../../../backup/redis-data.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import type { StepContext } from '../../engine/runbook.ts';
import { redisOf } from '../../../steps/shared-reading.ts';
import type { KeyRenameRule } from './new-names.ts';
import type en from './en.json';

const text = textsOf<typeof en>();

interface OwedRule {
  readonly rule: RedisDefinition;
  /** The new names of its source and destination, in latin1. Null for a key that keeps its name. */
  readonly names: readonly (string | null)[];
}

const OWED_RULES = journalKey<readonly OwedRule[]>('renamed-rules');

async function readKeyspace(context: StepContext, database: number) {
  const redis = redisOf(context).inDatabase(database);
  const owners = await SlotOwners.read(redis);
  const has = async (key: Buffer): Promise<boolean> => (await redis.command(owners.of(key), ['EXISTS', key])) === 1;
  return { nodes: owners.nodes, has };
}

/** Call it before the first key is renamed: afterwards only the journal knows the rules. */
export async function noteCompactionRules(
  context: StepContext,
  database: number,
  renaming: KeyRenameRule,
): Promise<void> {
  if (context.recorded(OWED_RULES)) return;
  const { nodes, has } = await readKeyspace(context, database);
  const freeName = async (key: Buffer): Promise<string | null> => {
    const name = renaming.isOld(key) ? renaming.nameFor(key) : null;
    return name === null || (await has(name)) ? null : name.toString('latin1');
  };
  const rules = await Promise.all(nodes.map((node) => readCompactionRules(redisOf(context), node, context.signal)));
  const owed: OwedRule[] = [];
  for (const rule of rules.flat().filter((each) => each.database === database)) {
    context.signal.throwIfAborted();
    const names = await Promise.all(rule.words.slice(0, 2).map(definitionBytes).map(freeName));
    if (names.some((name) => name !== null)) owed.push({ rule, names });
  }
  if (owed.length > 0) await context.record(OWED_RULES, owed);
}

/** Also a cancelled run has renamed series. The run names a rule whose keys are now in different slots. */
export async function restoreCompactionRules(context: StepContext, database: number): Promise<void> {
  const owed = context.recorded(OWED_RULES);
  if (!owed) return;
  const { has } = await readKeyspace(context, database);
  const rules: RedisDefinition[] = [];
  for (const { rule, names } of owed) {
    const words = [...rule.words];
    for (const [at, name] of names.entries()) if (name !== null && (await has(definitionBytes(name)))) words[at] = name;
    rules.push({ ...rule, words });
  }
  const options = { redis: redisOf(context), clock: context.clock, signal: new AbortController().signal };
  for (const [index, what] of missingDefinitionsWords(await createDefinitions(rules, options)).entries())
    await context.missing(`rules-${index}`, text('missing.rules', { what }));
}
