// Decides for each Redis queue whether a revert merges it or leaves it as it is. Each key is merged by itself, which is right for a queue
// only while no old job meets a new one, and no finished job comes back.

import type { DataGroup, DataDeclaration } from '../../../shared/model/apps/inventory.ts';
import type { UnrevertedSchemaChange } from '../../../shared/model/revert.ts';
import { runbookCommand } from '../../../shared/writers/marsad-command.ts';
import { inBothLanguages } from '../../../shared/text.ts';
import { limits } from '../../../shared/limits.ts';
import type { Registrations } from '../../inventory/affected/registrations.ts';
import { affectedWords } from '../../inventory/affected/words.ts';
import { readInventory } from '../../inventory/inventory.ts';
import { hasId, holdsEntries, keyGroupFinder } from '../../inventory/key-groups.ts';
import { groupSampledKeys, KeySampler, type SampledKeys } from '../../inventory/key-sampler.ts';
import { memberWith, queuesAmong, roleInQueue, type Queue } from '../../inventory/queues.ts';
import type { ReplayContext } from '../context.ts';
import type { ReplicatedCommand } from '../redis/decoder/command-reader.ts';
import type { KeyWrite } from '../../servers/redis/replication/commands.ts';
import { allItems, splitList } from '../revert/lazy-list.ts';
import { mergeRevertBatch, type RevertChangeSet, type RevertSubject } from '../revert/merge.ts';
import { revertCommand, type RevertRequest } from '../revert/parameters.ts';
import { meetsRevertRules } from '../revert/redis/key-survey.ts';
import { databaseOf, type RedisValueWithExpiry } from '../revert/redis/key-value.ts';
import { revertSubjectBatches } from '../revert/revert.ts';
import type { RedisRevertSelection } from '../revert/selection.ts';
import type { LiveValueAccess } from '../revert/write-batch.ts';
import { commandsOf, sampleHistory, type HistorySource } from './history-sample.ts';
import { TAKING_COMMAND } from './old-data.ts';

type Key = RedisValueWithExpiry;

/** What the stream shows of a queue that the selection reaches. */
export interface SurveyedQueue extends Queue {
  /** The restore that leads to just before the first selected write. */
  before?: { readonly atMs: number; readonly isFlush: boolean; readonly key: Buffer };
  /** The mistake removed keys of it, so `redisKeys` does not cut it in two. */
  isWidened?: boolean;
  /** Workers took or finished jobs by writes that the rules select: of the keys that were asked for, or of others. */
  worked?: 'asked' | 'other';
  wasConsumedBefore?: boolean;
  writtenSince?: 'upkeep' | 'jobs';
  mayHaveHeld?: boolean;
  /** The selection has both, as the life of a queue has and a mistake has not. */
  hasAdded?: boolean;
  hasRemoved?: boolean;
  /** All its jobs are in one key. `list`: only pops since the mistake show that this is a queue. */
  readonly oneKey?: 'queue' | 'list';
}

export interface RevertedQueue extends Queue {
  /** `doubt`: it is merged, and jobs that workers held come back with it. All but that and `merged` leave it as it is. */
  readonly verdict: 'merged' | 'doubt' | 'mixed' | 'held' | 'worked' | 'undo';
  /** Brings the old jobs of a queue that is left. */
  readonly command: string;
  /** Of a `mixed` one whose lists can be merged: the old keys that would come back, and those whose names new jobs have taken. */
  readonly merge?: { readonly command: string; readonly back: number; readonly reused: number };
}

export const isQueueLeft = ({ verdict }: RevertedQueue): boolean => verdict !== 'merged' && verdict !== 'doubt';

/** Its keys have whole jobs that no worker held, so it is merged whatever clients write to it meanwhile. */
export const hasLastingVerdict = ({ isLinked, oneKey, mayHaveHeld }: SurveyedQueue): boolean =>
  !isLinked && oneKey === undefined && !mayHaveHeld;

export interface QueuesOfHistory {
  readonly keys: SampledKeys;
  readonly queues: readonly (SurveyedQueue & DataGroup)[];
}

export async function queuesOfHistory(
  source: HistorySource,
  declarations: readonly DataDeclaration[],
): Promise<QueuesOfHistory> {
  const { keys } = await sampleHistory(source, Infinity);
  return { keys, queues: queuesAmong(groupSampledKeys(keys, declarations), keys) };
}

/** It reads the stream a second time only if there is a queue. */
export async function surveyQueues(
  source: HistorySource,
  selection: RedisRevertSelection,
  { keys, queues }: QueuesOfHistory,
  isOfMarks: boolean,
): Promise<readonly SurveyedQueue[]> {
  if (queues.length === 0) return [];
  const queueOf = keyGroupFinder(queues);
  const ownKeys = [...keys].flatMap(([database, own]) =>
    own.flatMap(({ name: key }) => {
      const queue = queueOf(database, key);
      return queue ? [{ queue, database, key, role: roleInQueue(queue, key) }] : [];
    }),
  );
  for (const { queue, role } of ownKeys) queue.mayHaveHeld ||= role === 'held';

  function take(command: ReplicatedCommand, write: KeyWrite, queue: SurveyedQueue): void {
    const { key, database, effect } = write;
    const role = roleInQueue(queue, key);
    const isTaking = TAKING_COMMAND.test(command.name) && role !== 'upkeep';
    if (!meetsRevertRules(selection, command, write)) {
      if (!queue.before) queue.wasConsumedBefore ||= isTaking;
      else if (command.kind !== 'flush' && queue.writtenSince !== 'jobs')
        queue.writtenSince = role === 'upkeep' ? role : 'jobs';
      return;
    }
    if (role === 'upkeep') return;
    const isAsked = selection.hasKey(key, database);
    const isAdded = ['replace', 'set-members', 'push-left', 'push-right'].includes(effect);
    queue.hasAdded ||= isAdded;
    queue.hasRemoved ||= effect === 'remove-members';
    const isRoutine = (isAdded && role !== 'jobs') || (queue.hasAdded && queue.hasRemoved);
    // A mark selects one kind of write, which is no sign of workers on any key.
    if ((isTaking || (!isOfMarks && isRoutine)) && queue.worked !== 'asked') queue.worked = isAsked ? 'asked' : 'other';
    if (!isAsked) return;
    queue.before ??= { atMs: command.atMs, isFlush: command.kind === 'flush', key: Buffer.from(key) };
    queue.isWidened ||= effect === 'delete';
  }

  for await (const commands of commandsOf(source))
    for (const command of commands) {
      for (const { queue, database, key } of command.kind === 'flush' ? ownKeys : [])
        if (command.name === 'FLUSHALL' || command.database === database)
          take(command, { database, key, effect: 'delete', members: [], words: command.words }, queue);
      for (const write of command.writes) {
        const queue = queueOf(write.database, write.key);
        if (queue) take(command, write, queue);
      }
    }
  // A list that nobody had popped from before the mistake is no queue, unless something else says so.
  const isQueue = ({ evidence, wasConsumedBefore }: SurveyedQueue & DataGroup): boolean =>
    wasConsumedBefore === true || evidence.some(({ kind }) => kind !== 'consumed');
  return queues
    .filter(({ before }) => before !== undefined)
    .map((surveyed) => {
      const { worked, ...queue } = surveyed;
      const own = ownKeys.filter((each) => each.queue === surveyed && each.role === 'jobs');
      const oneKey = own.length === 1 && (isQueue(queue) ? ('queue' as const) : ('list' as const));
      return { ...queue, ...(worked && isQueue(queue) && { worked }), ...(oneKey && { oneKey }) };
    });
}

export function withWholeQueues(
  selection: RedisRevertSelection,
  queues: readonly SurveyedQueue[],
): RedisRevertSelection {
  const widened = queues.filter(({ isWidened }) => isWidened);
  if (widened.length === 0) return selection;
  const queueOf = keyGroupFinder(widened);
  const isOfQueue = (key: Buffer, database?: number): boolean =>
    database === undefined ? widened.some((each) => queueOf(each.database, key)) : queueOf(database, key) !== undefined;
  return { ...selection, hasKey: (key, database) => selection.hasKey(key, database) || isOfQueue(key, database) };
}

/** For an undo, whose log names all keys that it writes. */
export async function queuesOfChangeSet(
  mistake: RevertChangeSet<Key>,
  declarations: readonly DataDeclaration[],
): Promise<readonly SurveyedQueue[]> {
  const sampler = new KeySampler();
  for await (const { subjects } of revertSubjectBatches(mistake, 0, Infinity))
    for (const { container, id, changes } of allItems(subjects))
      sampler.add(databaseOf(container), id, (changes[0]?.after ?? changes[0]?.before)?.content.kind ?? 'string');
  const { keys } = sampler;
  return queuesAmong(groupSampledKeys(keys, declarations), keys).map((queue) => ({ ...queue, writtenSince: 'jobs' }));
}

/** Merges the keys of the queues without writing, where the stream leaves a doubt. */
export async function judgeRevertedQueues(
  context: ReplayContext,
  asked: RevertRequest,
  queues: readonly SurveyedQueue[],
  { mistake, live }: { readonly mistake: RevertChangeSet<Key>; readonly live: LiveValueAccess<Key> },
): Promise<readonly RevertedQueue[]> {
  const isWorked = ({ worked, isWidened }: SurveyedQueue): boolean =>
    worked === 'asked' || (worked === 'other' && isWidened === true);
  const mayMix = ({ isLinked, oneKey, writtenSince }: SurveyedQueue): boolean =>
    (isLinked || oneKey !== undefined) && (writtenSince === 'jobs' || !mistake.isStreamComplete);
  const open = queues.filter((queue) => !isWorked(queue) && (mayMix(queue) || queue.mayHaveHeld));
  const queueOf = keyGroupFinder(open);
  const [mixed, held] = [new Set<Queue>(), new Set<Queue>()];
  const costs = new Map(open.map((queue) => [queue, { back: 0, reused: 0, losesLists: false }]));
  const ownOf = ({ container, id }: RevertSubject<Key>) => queueOf(databaseOf(container), id);
  const isTelling = (subject: RevertSubject<Key>): boolean => {
    const queue = subject.changes.length > 0 ? ownOf(subject) : undefined;
    if (queue === undefined) return false;
    const role = roleInQueue(queue, subject.id);
    return role === 'held' || (role !== 'upkeep' && mayMix(queue));
  };
  /** The verdict is known, and the stream shows that this key would come back whole. */
  const needsNoRead = (subject: RevertSubject<Key>): boolean =>
    mixed.has(ownOf(subject)!) && mistake.isStreamComplete && mistake.touchesOf(subject).size === 0;
  const count = (subject: RevertSubject<Key>, isReused: boolean, isChanged = true): void => {
    const [queue, before] = [ownOf(subject)!, subject.changes[0]!.before];
    if (!before || roleInQueue(queue, subject.id) !== 'jobs') return;
    const cost = costs.get(queue)!;
    if (holdsEntries(before.content.kind)) cost.losesLists ||= isReused && !isChanged;
    else if (hasId(String(subject.id))) cost[isReused ? 'reused' : 'back'] += 1;
  };
  if (open.length > 0) await mistake.catchUp();
  for await (const { subjects } of open.length > 0 ? revertSubjectBatches(mistake, 0, Infinity) : [])
    for (const part of splitList(subjects, limits.revertBatchSubjects)) {
      const { known = [], own = [] } = Object.groupBy(allItems(part).filter(isTelling), (subject) =>
        needsNoRead(subject) ? 'known' : 'own',
      );
      for (const subject of known) count(subject, false);
      const values = own.length === 0 ? [] : await live.read(own);
      const batch = values.map((now, index) => ({ subject: own[index]!, now }));
      for (const { subject, conflicts, isChanged } of await mergeRevertBatch(mistake, live.model, batch)) {
        const queue = ownOf(subject)!;
        count(subject, conflicts.length > 0, isChanged);
        if (conflicts.length > 0 && mayMix(queue)) mixed.add(queue);
        if (isChanged && subject.changes[0]!.before && roleInQueue(queue, subject.id) === 'held') held.add(queue);
      }
    }
  // A worker that finishes a job of a deleted queue may write nothing at all, but it then waits for the next one.
  const clients =
    held.size + mixed.size > 0 && (await readInventory(context, { depth: 'applications', systems: ['redis'] }));
  const isAnyWaiting = clients && clients.holds.some(({ kind }) => kind === 'blocking-read');
  const verdictOf = (queue: SurveyedQueue): RevertedQueue['verdict'] => {
    if (isWorked(queue)) return 'worked';
    if (mixed.has(queue) && (queue.isLinked || queue.oneKey === 'queue' || isAnyWaiting))
      return asked.undo ? 'undo' : 'mixed';
    return !held.has(queue) ? 'merged' : queue.writtenSince || isAnyWaiting ? 'held' : 'doubt';
  };
  return queues.map((queue) => {
    const { system, database, members, purpose, name, isLinked } = queue;
    const verdict = verdictOf(queue);
    const merging = revertCommand({ ...asked, queues: 'merge' }, context.profile.id);
    const command = verdict === 'mixed' ? restoreCommand(queue, context.profile.id) : merging;
    const { back = 0, reused = 0, losesLists } = costs.get(queue) ?? {};
    // A merge does not widen a key pattern to the whole queue.
    const mayMerge = verdict === 'mixed' && back > 0 && reused > 0 && !losesLists && (asked.redisKeys ?? '*') === '*';
    const merge = mayMerge && { merge: { command: merging, back, reused } };
    return { system, database, members, purpose, name, isLinked, verdict, command, ...merge };
  });
}

function restoreCommand(queue: SurveyedQueue, profileId: string): string {
  const { atMs, isFlush, key } = queue.before!;
  const parameters = {
    what: 'redis',
    until: new Date(atMs).toISOString(),
    redisStop: isFlush ? 'flush' : 'mark',
    ...replacingQueue(queue, memberWith(queue, key)),
  };
  return runbookCommand('run', 'backup.restore', parameters, profileId);
}

export function replacingQueue({ database }: Queue, pattern: string): Readonly<Record<string, string>> {
  return { redisKeys: pattern, redisDatabase: String(database), redisConflict: 'replace', queues: 'replace' };
}

export function unrevertedQueues(queues: readonly RevertedQueue[]): readonly UnrevertedSchemaChange[] {
  // `queues=merge` reaches every queue that still lacks its old jobs, so the commands that replace one come first.
  const needsReplacing = ({ verdict, merge }: RevertedQueue): number => Number(verdict === 'mixed' && !merge);
  const ordered = queues.toSorted((a, b) => needsReplacing(b) - needsReplacing(a));
  return ordered.flatMap(({ verdict, name, database, command, merge }) => {
    if (verdict === 'merged') return [];
    const what = merge
      ? inBothLanguages((language) =>
          [affectedWords('left.mergeable', { names: name, ...merge }), affectedWords('left.orReplace', { command })]
            .map((line) => line[language])
            .join('\n'),
        )
      : affectedWords(verdict === 'doubt' ? 'doubt.held' : `left.${verdict}`, { names: name, command });
    return [{ namespace: `db${database}`, name, reason: 'queue', what }];
  });
}

export function leavingQueues(
  queues: readonly RevertedQueue[],
  registrations?: Registrations,
): RevertChangeSet<Key>['isLeft'] {
  const left = queues.filter(isQueueLeft);
  if (left.length === 0 && !registrations) return undefined;
  const queueOf = keyGroupFinder(left);
  return ({ container, id, changes }) => {
    if (queueOf(databaseOf(container), id)) return true;
    const before = registrations && changes[0]!.before;
    if (!before || before.expiresAtMs === null) return false;
    return registrations.has(databaseOf(container), { name: id, type: before.content.kind, hasTtl: true });
  };
}
