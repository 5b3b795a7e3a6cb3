// What a revert brings back beside keys: the definitions that the mistake took, and the compaction rules that its own RESTORE drops.

import type { UnrevertedSchemaChange } from '../../../../shared/model/revert.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import type { RunContext } from '../../context.ts';
import { journalKey } from '../../../../shared/model/runs/journal-key.ts';
import type { ReplicatedCommand } from '../../redis/decoder/command-reader.ts';
import {
  bypassedRules,
  createDefinitions,
  missingDefinitionsWords,
  redatedSeries,
  type MissingDefinition,
  unreadDefinitions,
} from '../../redis/definitions/create.ts';
import { distinctDefinitions, type RedisDefinition } from '../../redis/definitions/definition.ts';
import { readBackupInventory, type RedisInventory } from '../../redis/definitions/in-backup.ts';
import { libraryDefinition } from '../../redis/definitions/libraries.ts';
import { readFunctionLibraries } from '../../redis/restore/functions.ts';
import { readCompactionRules } from '../../redis/definitions/on-server.ts';
import type { ShardHistory } from '../../redis/replay/history.ts';
import { DefinitionHistory } from '../../redis/definitions/definition-history.ts';
import type { RevertKeyCollector } from './key-survey.ts';
import { withSampleTime } from '../../redis/replay/own-scripts.ts';
import { isPassing, PATIENCE_MS, PAUSE_MS } from './live-keys.ts';
import { retry } from '../../../../shared/errors/retry.ts';

const RULES_BEFORE = journalKey<readonly RedisDefinition[]>('redis-rules');

export class LostDefinitions {
  readonly #shards: {
    readonly history: DefinitionHistory;
    readonly unread: readonly string[];
    previous?: ReplicatedCommand;
  }[] = [];
  /** Series with a sample whose exact time the stream lacks, and those of them that the mistake has changed since. */
  readonly #redated = { all: new Set<string>(), reverted: new Set<string>() };

  async readBackup(histories: readonly ShardHistory[], signal: AbortSignal): Promise<void> {
    for (const { set, base } of histories) {
      const shards = base ? [base] : [];
      const { definitions, unread } = await readBackupInventory(set, shards, signal);
      const libraries = (await readFunctionLibraries(set, { shards })).map(({ code }) =>
        libraryDefinition(Buffer.from(code)),
      );
      this.#shards.push({ history: new DefinitionHistory([...definitions, ...libraries]), unread });
    }
  }

  get inventory(): RedisInventory {
    return {
      definitions: distinctDefinitions(this.#shards.flatMap(({ history }) => history.lost)),
      unread: [...new Set(this.#shards.flatMap(({ history, unread }) => (history.isFlushed ? unread : [])))],
    };
  }

  take(command: ReplicatedCommand, survey: RevertKeyCollector): void {
    const shard = this.#shards[command.shard]!;
    const { previous } = shard;
    // FT.DROPINDEX with DD is replicated behind the deletes of its keys, and a mark has only those.
    const followsMistake = (): boolean =>
      command.transaction !== null &&
      previous?.transaction === command.transaction &&
      previous.writes.some((write) => survey.isSelected(previous, write));
    shard.history.take(command, (write) =>
      write ? survey.isSelected(command, write) : survey.meetsRules(command) || followsMistake(),
    );
    shard.previous = command;
    this.#noteRedated(command, survey);
  }

  /** They come back, but not exactly. */
  get inexact(): readonly UnrevertedSchemaChange[] {
    const bypassed = bypassedRules(this.#shards.flatMap(({ history }) => history.bypassed));
    return [...asUnreverted('redated', redatedSeries(this.#redated.reverted)), ...asUnreverted('bypassed', bypassed)];
  }

  #noteRedated(command: ReplicatedCommand, survey: RevertKeyCollector): void {
    const { name, kind, words, writes, atMs } = command;
    const { all, reverted } = this.#redated;
    if (kind === 'flush' && survey.meetsRules(command)) for (const key of all) reverted.add(key);
    for (const write of all.size === 0 ? [] : writes) {
      const key = write.key.toString('latin1');
      if (all.has(key) && survey.isSelected(command, write)) reverted.add(key);
      if (write.effect === 'delete') all.delete(key);
    }
    if (withSampleTime(name, words, atMs) && !survey.isSelected(command, writes[0]!))
      all.add(words[1]!.toString('latin1'));
  }

  readonly withCompactions = (command: ReplicatedCommand): ReplicatedCommand =>
    this.#shards[command.shard]?.history.withCompactions(command) ?? command;
}

/** Call it before the first key is written. The result creates what is missing, after the last. */
export async function prepareDefinitions(
  context: RunContext,
  lost: RedisInventory,
): Promise<() => Promise<readonly UnrevertedSchemaChange[]>> {
  const { clock, signal } = context;
  const redis = context.redis!;
  const rules = context.recorded(RULES_BEFORE) ?? (await readLiveRules(context));
  if (rules.length > 0) await context.record(RULES_BEFORE, rules);
  return async () => {
    const missing = await createDefinitions(distinctDefinitions([...lost.definitions, ...rules]), {
      redis,
      clock,
      signal,
      namesOpenBuckets: true,
    });
    return asUnreverted('definitions', [...missing, ...unreadDefinitions(lost.unread)]);
  };
}

/** Waits out a failover, as the reading of keys does. */
async function readLiveRules({ redis, clock, signal }: RunContext): Promise<readonly RedisDefinition[]> {
  const read = async () => {
    const owners = await SlotOwners.read(redis!);
    return (await Promise.all(owners.nodes.map((node) => readCompactionRules(redis!, node, signal)))).flat();
  };
  return retry(read, { clock, signal, withinMs: PATIENCE_MS, pauseMs: PAUSE_MS, mayRepeat: isPassing });
}

function asUnreverted(name: string, missing: readonly MissingDefinition[]): readonly UnrevertedSchemaChange[] {
  return missingDefinitionsWords(missing).map((what, index) => ({
    namespace: 'Redis',
    name: `${name}-${index}`,
    reason: 'definition',
    what,
  }));
}
