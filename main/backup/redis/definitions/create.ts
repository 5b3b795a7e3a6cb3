// Creates the definitions that servers lack, and asks the servers afterwards whether they have them. It replaces nothing.

import type { Clock } from '../../../../shared/clock.ts';
import { AppError } from '../../../../shared/errors.ts';
import { limits } from '../../../../shared/limits.ts';
import { slotOfKey } from '../../../../shared/slots.ts';
import { someOf, type Wording } from '../../../../shared/text.ts';
import { errorPart, errorWording } from '../../../kit/app-error.ts';
import { SlotOwners } from '../../../servers/redis/keys/slot-owners.ts';
import type { RedisAccess } from '../../../servers/redis/redis-access.ts';
import { DEFINITION_COMMANDS, definitionBytes, definitionLabel, type RedisDefinition } from './definition.ts';
import { librariesInList } from './libraries.ts';
import {
  askInLatin1,
  compactionRulesFromInfo,
  listSearchIndexes,
  replyFields,
  searchIndexFromInfo,
  type TextReply,
} from './on-server.ts';
import { primariesOf } from '../../../servers/redis/reading/read-with-retry.ts';
import { printableKeyName } from '../../../servers/redis/keys/key-name.ts';
import { isError } from '../../../../shared/errors/kinds.ts';

interface CreateOptions {
  readonly redis: RedisAccess;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Default: a compaction rule goes to the owner of its keys, and everything else to every owner of slots. */
  readonly node?: string;
  /** Also names the rules that it has created over a source with samples. A new rule knows nothing of the bucket that was open. */
  readonly namesOpenBuckets?: boolean;
}

export interface MissingDefinition {
  readonly label: string;
  readonly reason: Wording;
  /** The definition, if the node answered it with MOVED. */
  readonly redirected?: RedisDefinition;
}

type Reply = TextReply | Error | undefined;
type OnMissing = (definition: RedisDefinition, reason: Wording, isRedirected?: boolean) => void;

const POLL_MS = 200;
const STALLED_MS = 60_000;
const NAMES_SHOWN = 50;

/** Resolves once the new indexes have read all keys, with what is not as it was. */
export async function createDefinitions(
  definitions: readonly RedisDefinition[],
  options: CreateOptions,
): Promise<readonly MissingDefinition[]> {
  if (definitions.length === 0) return [];
  const { redis, signal } = options;
  const owners = options.node === undefined ? await SlotOwners.read(redis) : null;
  const missing = new Map<string, MissingDefinition>();
  const onMissing: OnMissing = (definition, reason, isRedirected) => {
    const label = definitionLabel(definition);
    missing.set(label, { label, reason, ...(isRedirected && { redirected: definition }) });
  };
  const nodes = owners?.nodes ?? [options.node!];
  const spansSlots = ({ kind, words }: RedisDefinition): boolean =>
    kind === 'rule' && slotOfKey(definitionBytes(words[0]!)) !== slotOfKey(definitionBytes(words[1]!));
  const impossible = new Set(owners?.isCluster ? definitions.filter((each) => !each.lacks && spansSlots(each)) : []);
  for (const rule of impossible) onMissing(rule, errorPart('definitions.cross-slot'));
  for (const kind of Object.keys(DEFINITION_COMMANDS))
    for (const node of nodes) {
      const isHere = ({ words }: RedisDefinition): boolean =>
        kind !== 'rule' || (options.node ?? owners!.of(definitionBytes(words[0]!))) === node;
      const own = definitions.filter((each) => each.kind === kind && !impossible.has(each) && isHere(each));
      for (const [database, all] of Map.groupBy(own, (each) => each.database ?? 0))
        for (let from = 0; from < all.length; from += limits.pipelineCommands) {
          signal.throwIfAborted();
          await createOnNode(
            redis.inDatabase(database),
            node,
            all.slice(from, from + limits.pipelineCommands),
            onMissing,
            options,
          );
        }
    }
  for (const index of definitions.filter(({ kind }) => kind === 'index'))
    for (const node of nodes)
      if (!(await untilIndexed(index, node, options))) onMissing(index, errorPart('definitions.stalled'));
  return [...missing.values()];
}

/** For the servers of a drill. Aliases and synonyms go with their index, and rules with their keys. */
export async function removeDefinitions(redis: RedisAccess, definitions: readonly RedisDefinition[]): Promise<void> {
  const commands = definitions.flatMap(({ kind, words }) => {
    if (kind === 'index') return [['FT.DROPINDEX', words[0]!]];
    return kind === 'dictionary' ? [['FT.DICTDEL', ...words]] : [];
  });
  for (const { id } of await primariesOf(redis)) await askInLatin1(redis, id, commands);
}

/** One sentence for each reason. */
export function missingDefinitionsWords(missing: readonly MissingDefinition[]): readonly Wording[] {
  return Array.from(Map.groupBy(missing, ({ reason }) => reason.en).values(), (own) =>
    errorPart('definitions.missing', {
      names: someOf(
        own.map(({ label }) => label),
        NAMES_SHOWN,
      ),
      reason: own[0]!.reason,
    }),
  );
}

export const unreadDefinitions = (labels: readonly string[]): readonly MissingDefinition[] =>
  labels.map((label) => ({ label, reason: errorPart('definitions.unread') }));

export const bypassedRules = (rules: readonly RedisDefinition[]): readonly MissingDefinition[] =>
  rules.map((rule) => ({ label: definitionLabel(rule), reason: errorPart('definitions.bypassed') }));

/** `keys` are in latin1. */
export const redatedSeries = (keys: Iterable<string>): readonly MissingDefinition[] =>
  Array.from(keys, (key) => ({
    label: printableKeyName(definitionBytes(key)),
    reason: errorPart('definitions.redated'),
  }));

/** All definitions are of one kind. */
async function createOnNode(
  redis: RedisAccess,
  node: string,
  definitions: readonly RedisDefinition[],
  onMissing: OnMissing,
  options: CreateOptions,
): Promise<void> {
  const goesToAllShards = options.node === undefined;
  const { kind } = definitions[0]!;
  const statesOf = async (asked: readonly RedisDefinition[]): Promise<readonly State[]> => {
    const replies = await askInLatin1(
      redis,
      node,
      asked.map(({ words }) => [...QUESTIONS[kind].split(' '), words[0]!]),
    );
    return asked.map((each, at) => stateOf(each, replies[at]));
  };
  const before = await statesOf(definitions);
  // In a cluster of Redis 8, FT.INFO may answer for other shards.
  const local = kind === 'index' ? (await listSearchIndexes(redis, node)).map(({ words }) => words[0]) : null;
  const absent: RedisDefinition[] = [];
  for (const [at, each] of definitions.entries()) {
    if (before[at] === 'different') onMissing(each, errorPart('definitions.different'));
    else if (before[at] === 'present' && (local?.includes(each.words[0]) ?? true)) continue;
    else if (each.lacks === 'definition') onMissing(each, errorPart('definitions.undescribed'));
    else absent.push(each);
  }
  // The reply does not decide: Redis 8 passes the command on to all shards, and some of them may have the definition.
  const replies = await askInLatin1(
    redis,
    node,
    absent.map(({ words }) => [
      ...DEFINITION_COMMANDS[kind].split(' '),
      ...(kind === 'library' ? words.slice(-1) : words),
    ]),
  );
  const sources = kind === 'rule' && options.namesOpenBuckets ? absent : [];
  const lastSamples = await askInLatin1(
    redis,
    node,
    sources.map(({ words }) => ['TS.GET', words[0]!]),
  );
  for (const [at, state] of (await statesOf(absent)).entries()) {
    const [each, reply, last] = [absent[at]!, replies[at], lastSamples[at]];
    // RediSearch 2 keeps an index only on the shard that owns the slot of its name.
    const isRedirected = isError(reply, 'redis.moved');
    if (goesToAllShards && kind !== 'rule' && isRedirected) continue;
    // A rule goes with its series, which may have expired or been deleted on purpose.
    if (kind === 'rule' && state !== 'present' && reply instanceof Error && /key does not exist/.test(reply.message))
      continue;
    if (state !== 'present')
      onMissing(
        each,
        reply instanceof AppError ? errorWording(reply) : errorPart('definitions.unconfirmed'),
        isRedirected,
      );
    else if (each.lacks) onMissing(each, errorPart('definitions.without-aliases'));
    else if (Array.isArray(last) && last.length > 0) onMissing(each, errorPart('definitions.open-bucket'));
  }
}

type State = 'present' | 'absent' | 'different';

const QUESTIONS = {
  index: 'FT.INFO',
  alias: 'FT.INFO',
  synonyms: 'FT.SYNDUMP',
  dictionary: 'FT.DICTDUMP',
  rule: 'TS.INFO',
  library: 'FUNCTION LIST WITHCODE LIBRARYNAME',
} as const;

function stateOf({ kind, words, outline }: RedisDefinition, reply: Reply): State {
  if (!Array.isArray(reply)) return 'absent';
  const fields = replyFields(reply);
  switch (kind) {
    case 'index':
      return outline === undefined || (searchIndexFromInfo(reply)?.outline ?? outline) === outline
        ? 'present'
        : 'different';
    case 'alias':
      return fields.get('index_name') === words[1] ? 'present' : 'different';
    case 'synonyms': {
      const folded = (term: string): string => definitionBytes(term).toString().toLowerCase();
      const terms = new Set([...fields].flatMap(([term, groups]) => (groups.includes(words[1]!) ? folded(term) : [])));
      return words.slice(2).every((term) => terms.has(folded(term))) ? 'present' : 'absent';
    }
    case 'dictionary': {
      const terms = new Set(reply);
      return words.slice(1).every((term) => terms.has(term)) ? 'present' : 'absent';
    }
    case 'library': {
      const found = librariesInList(reply).find((library) => library.words[0] === words[0]);
      if (found === undefined) return 'absent';
      return found.words[1] === words[1] ? 'present' : 'different';
    }
    case 'rule': {
      const found = compactionRulesFromInfo(0, words[0]!, reply).find((rule) => rule.words[1] === words[1]);
      if (found === undefined) return 'absent';
      return found.words.join().toUpperCase() === words.join().toUpperCase() ? 'present' : 'different';
    }
  }
}

/** Until then a search misses keys. Returns false if the index makes no progress. */
async function untilIndexed(
  { words }: RedisDefinition,
  node: string,
  { redis, clock, signal }: CreateOptions,
): Promise<boolean> {
  let [share, movedMs] = ['', clock.now()];
  for (; clock.now() - movedMs < STALLED_MS; await clock.sleep(POLL_MS, signal)) {
    const info = replyFields((await askInLatin1(redis, node, [['FT.INFO', words[0]!]]))[0]);
    if (!Number(info.get('indexing'))) return true;
    if (String(info.get('percent_indexed')) !== share)
      [share, movedMs] = [String(info.get('percent_indexed')), clock.now()];
  }
  return false;
}
