// The queues that a change of Redis keys reaches, and who uses them. MONITOR runs only if an application is connected and a key may be a queue.

import { belongsTogether, type DataGroup, type Inventory } from '../../../shared/model/apps/inventory.ts';
import { keyFamilyPattern } from '../../servers/redis/keys/key-family.ts';
import { compileKeyPattern } from '../../servers/redis/keys/key-pattern.ts';
import { isRedisError } from '../../servers/redis/errors.ts';
import type { ServerContext } from '../../steps/step.ts';
import { readInventory } from '../inventory.ts';
import { groupsMatching, hasId, holdsEntries, keyGroupFinder, mayShareQueue, type SampledKey } from '../key-groups.ts';
import { groupSampledKeys, type SampledKeys } from '../key-sampler.ts';
import { queuesAmong, roleInQueue, type Queue } from '../queues.ts';
import {
  hasApplications,
  labelOf,
  LONGEST_POLL_MS,
  mustStopFor,
  needsWorkersStopped,
  type Affected,
  type AffectedGroup,
  type KeysChange,
} from './affected.ts';
import { readConsumerEvidence, type ConsumerEvidence } from './consumers.ts';
import { Registrations } from './registrations.ts';
import { sessionsAndCountersOfKeys } from './sessions-and-counters.ts';
import { unknownIf, isServerFailure } from '../../kit/evidence.ts';

const FIRST_WATCH_MS = 1200;
/** Redis counts the idle time of a client in whole seconds. */
const IDLE_PRECISION_MS = 1000;
const MAX_LISTS = 200;

export async function readAffectedKeys(context: ServerContext, change: KeysChange): Promise<Partial<Affected>> {
  const declarations = (await context.readDeclarations?.()) ?? [];
  const fits = change.patterns.map(compileKeyPattern);
  const isChosen = (key: Buffer, database: number): boolean =>
    (change.database ?? database) === database &&
    fits.some((each) => each(key)) &&
    (change.isChosen?.(key, database) ?? true);
  const saved: SampledKeys = change.old?.keys ?? new Map();
  let consumers: Promise<ConsumerEvidence> | undefined;
  const readConsumers = (): Promise<ConsumerEvidence> => (consumers ??= readConsumerEvidence(context));
  const old = hasEntries(saved, isChosen)
    ? await withPossibleQueues(context, saved, isChosen, await readConsumers())
    : saved;
  const isPartial = change.old?.isWhole === false;
  const mayHideQueue = async (keys: SampledKeys, known?: readonly Queue[]): Promise<boolean> =>
    hasEntries(keys, isChosen, known) && (await readConsumers()).isPossible;
  const besideQueues = (groups: readonly DataGroup[], changed: SampledKeys): Partial<Affected> => ({
    ...registrationsAmong(groups, chosenOf(old, isChosen), change),
    ...sessionsAndCountersOfKeys(context, change, groups, chosenOf(changed, isChosen)),
  });

  if (change.old && !change.reachesNewer) {
    const groups = groupSampledKeys(old, declarations);
    const groupOf = keyGroupFinder(groups.filter(belongsTogether));
    const isAnyQueue = [...old].some(([database, own]) =>
      own.some(({ name }) => isChosen(name, database) && groupOf(database, name)),
    );
    const clients = () => readInventory(context, { depth: 'applications', systems: ['redis'] });
    if (!isAnyQueue && !((await mayHideQueue(old)) && hasApplications(await clients())))
      return { isPartial, isUnwatched: true, ...besideQueues(groups, old) };
  }
  for (let watchMs = 0; ; watchMs = watchMs === 0 ? FIRST_WATCH_MS : LONGEST_POLL_MS) {
    const keys = new Map(old);
    const inventory = await readInventory(context, {
      depth: watchMs === 0 ? 'data' : 'usage',
      systems: ['redis'],
      watchMs,
      pollMs: LONGEST_POLL_MS + IDLE_PRECISION_MS,
      otherKeys: old,
      isChosen,
      isRelated: change.effect === 'edits' ? mayShareQueue(change.patterns) : undefined,
      onKeys: (database, own) => keys.set(database, own),
    });
    const changed = change.old && !change.reachesNewer ? old : keys;
    const groups = reachedQueues(inventory, change, keys, changed, isChosen).map((queue) => ({
      ...usedBy(inventory, queue, hasHeldJobs(queue, keys, old)),
      isPlain: isPlain(queue, keys),
      ...whatComes(queue, change, chosenOf(old, isChosen), keys),
    }));
    const isUnsure =
      groups.some((group) => group.use !== 'seen' && mustStopFor(change, group)) ||
      ((await mayHideQueue(changed, groups)) &&
        (watchMs === 0 || hasUnexplainedPops(await readConsumers(), inventory)));
    const isRefused = inventory.gaps.some(({ command }) => command === 'MONITOR');
    const mayWatch = needsWorkersStopped(change) && hasApplications(inventory) && !isRefused;
    if (isUnsure && mayWatch && watchMs < LONGEST_POLL_MS) continue;
    const queueOf = keyGroupFinder(groups);
    const isUnwatched =
      groups.length === 0 ||
      [...changed].some(([database, own]) =>
        own.some(({ name }) => isChosen(name, database) && !queueOf(database, name)),
      );
    const unread = unreadOf(inventory, groups);
    const beside = besideQueues(inventory.groups, changed);
    return { groups: [...groups, ...partedGroups(inventory, change)], isPartial, isUnwatched, unread, ...beside };
  }
}

type IsChosen = NonNullable<KeysChange['isChosen']>;

const chosenOf = (keys: SampledKeys, isChosen: IsChosen): SampledKeys =>
  new Map([...keys].map(([database, own]) => [database, own.filter(({ name }) => isChosen(name, database))]));

/** Of all queues, because one without jobs is not reached, and its workers are registered all the same. */
function registrationsAmong(
  groups: readonly DataGroup[],
  old: SampledKeys,
  { typed }: KeysChange,
): Pick<Affected, 'registrations'> {
  const queues = groups.flatMap(({ system, database, members, purpose }) =>
    purpose === 'queue' ? { system, database, members, purpose } : [],
  );
  if (typed === undefined || queues.length === 0) return {};
  const registrations = new Registrations({ queues, typed });
  for (const [database, own] of old) for (const key of own) registrations.has(database, key);
  return { registrations: { queues, typed, names: registrations.found } };
}

/** `chosen`: the old keys that come. `all` has the live keys too. */
function whatComes(
  queue: Queue,
  { old, isCopy }: KeysChange,
  chosen: SampledKeys,
  all: SampledKeys,
): Pick<AffectedGroup, 'mayHaveHeld' | 'copy'> {
  if (old === undefined) return {};
  const queueOf = keyGroupFinder([queue]);
  const hasRole = (key: Buffer, ...roles: readonly string[]): boolean =>
    queueOf(queue.database, key) !== undefined && roles.includes(roleInQueue(queue, key));
  const hasJobs = ({ name }: SampledKey): boolean => hasRole(name, 'jobs', 'held');
  const saved = old.keys.get(queue.database) ?? [];
  const held =
    old.held?.flatMap(([database, key]) => (database === queue.database ? key : [])) ?? saved.map(({ name }) => name);
  // The taken entries of a stream lie in the stream itself.
  const hasGroups = saved.some((key) => key.consumedBy === 'consumer-group' && hasJobs(key));
  return {
    mayHaveHeld: !old.isWhole || hasGroups || held.some((key) => hasRole(key, 'held')),
    ...(isCopy && {
      copy: {
        bringsJobs: (chosen.get(queue.database) ?? []).some((key) => holdsEntries(key.type) && hasJobs(key)),
        hasOwn: (all.get(queue.database) ?? []).some((key) => key.weight > 0 && hasJobs(key)),
      },
    }),
  };
}

/** The worker of an unknown queue may be busy with a job during a short watch. */
function hasUnexplainedPops({ hasPops }: ConsumerEvidence, { groups }: Inventory): boolean {
  return hasPops && !groups.some(({ purpose }) => purpose === 'queue');
}

/** Only the traffic shows whether such a key is a queue. Those with ids in their names are each one user's. */
function hasEntries(keys: SampledKeys, isChosen: IsChosen, known: readonly Queue[] = []): boolean {
  const queueOf = keyGroupFinder(known);
  return [...keys].some(([database, own]) =>
    own.some(
      ({ name, type }) =>
        holdsEntries(type) && !hasId(String(name)) && isChosen(name, database) && !queueOf(database, name),
    ),
  );
}

/**
 * A backup does not show who takes from a list, and a worker that waits for an empty one sends nothing. So an old list counts as a queue if
 * the server has served pops, and either the list is empty by now or no other queue explains them.
 */
async function withPossibleQueues(
  { redis, signal }: ServerContext,
  old: SampledKeys,
  isChosen: IsChosen,
  { listNodeIds }: ConsumerEvidence,
): Promise<SampledKeys> {
  const queues = groupSampledKeys(old, []).filter(({ purpose }) => purpose === 'queue');
  const queueOf = keyGroupFinder(queues);
  const possible = new Set<SampledKey>();
  for (const [database, own] of old) {
    const lists = own
      .filter(({ name, type }) => type === 'list' && !hasId(String(name)))
      .filter(({ name }) => isChosen(name, database) && !queueOf(database, name))
      .slice(0, MAX_LISTS);
    if (lists.length === 0) continue;
    const questions = lists.map(({ name }) => ['EXISTS', name]);
    const asking = listNodeIds.map((id) => redis!.inDatabase(database).pipeline(id, questions, { signal }));
    // The server that owns a key answers for it. A database that the servers lack has no workers. Without an answer, any list may be a queue.
    const unread = (error: unknown) =>
      isRedisError(error, 'no-database', 'cluster-mode') ? [] : unknownIf(isServerFailure)(error);
    for (const exist of await Promise.all(asking.map((each) => each.catch(unread))))
      for (const [index, key] of lists.entries())
        if (exist === null || exist[index] === 0 || (exist[index] === 1 && queues.length === 0)) possible.add(key);
  }
  return new Map(
    [...old].map(([database, own]) => [
      database,
      own.map((key) => (possible.has(key) ? { ...key, mayBeQueue: true } : key)),
    ]),
  );
}

function reachedQueues(
  { groups, isWhole }: Inventory,
  { effect, patterns, database: only, old }: KeysChange,
  keys: SampledKeys,
  changed: SampledKeys,
  isChosen: IsChosen,
): readonly (Queue & DataGroup)[] {
  const queues = queuesAmong(groups, keys);
  const groupOf = keyGroupFinder(groups);
  // Nobody misses the heartbeats of workers, and results are deleted as a routine.
  const ignored = effect === 'removes' ? ['upkeep', 'done'] : ['upkeep'];
  const reached = new Set(
    [...changed].flatMap(([database, own]) =>
      own.flatMap(({ name }) => {
        const group = isChosen(name, database) ? groupOf(database, name) : undefined;
        return group?.purpose === 'queue' && !ignored.includes(roleInQueue(group, name)) ? [group.members] : [];
      }),
    ),
  );
  // A sample of the live keys may lack the very keys that a pattern names.
  const named = isWhole || old ? [] : patterns.filter((pattern) => !pattern.startsWith('*'));
  const isNamed = (queue: Queue): boolean =>
    named.some(
      (pattern) =>
        groupsMatching([queue], only ?? queue.database, pattern).length > 0 &&
        !ignored.includes(roleInQueue(queue, Buffer.from(pattern))),
    );
  return queues.filter((queue) => reached.has(queue.members) || isNamed(queue));
}

/** A known library has further keys, which exist only while they have jobs. */
function isPlain(queue: Queue & DataGroup, keys: SampledKeys): boolean {
  if (queue.isLinked || queue.evidence.some(({ kind }) => kind === 'library')) return false;
  const queueOf = keyGroupFinder([queue]);
  const own = (keys.get(queue.database) ?? []).filter(({ name }) => queueOf(queue.database, name));
  return new Set(own.map(({ name }) => keyFamilyPattern(name))).size === 1;
}

/** A worker that is busy with a long job sends nothing, but the live queue shows that the job is taken. */
function hasHeldJobs(queue: Queue, keys: SampledKeys, old: SampledKeys): boolean {
  const [queueOf, ofBackup] = [keyGroupFinder([queue]), new Set(old.get(queue.database))];
  return (keys.get(queue.database) ?? []).some(
    (key) =>
      !ofBackup.has(key) &&
      key.weight > 0 &&
      queueOf(queue.database, key.name) &&
      roleInQueue(queue, key.name) === 'held',
  );
}

function usedBy(inventory: Inventory, { usedBy: uses, ...group }: Queue & DataGroup, isHeld: boolean): AffectedGroup {
  const { system, database, members, purpose, name, isLinked } = group;
  const seen = uses.filter(({ isSeen }) => isSeen);
  const isHidden = hasApplications(inventory) && (isHeld || inventory.gaps.some(({ part }) => part !== 'holds'));
  const consumers = seen.filter(({ as }) => as === 'consumer');
  const named = seen.length > 0 ? seen : uses;
  return {
    system,
    database,
    members,
    purpose,
    name,
    isLinked,
    use: seen.length > 0 ? 'seen' : uses.length > 0 || isHidden ? 'maybe' : 'none',
    workers: consumers.reduce((sum, { connections }) => sum + connections, 0),
    applications: [...new Set(named.map(({ application }) => labelOf(inventory, application)))],
    leftOut: [],
  };
}

/** Keys that a person has declared as belonging together, of which the patterns name only some. */
function partedGroups({ groups }: Inventory, { patterns, database, effect }: KeysChange): readonly AffectedGroup[] {
  return groups
    .filter((group) => belongsTogether(group) && !['queue', 'cache'].includes(group.purpose) && effect !== 'reverts')
    .flatMap(({ evidence: _evidence, usedBy: _uses, items: _items, ...group }): AffectedGroup[] => {
      const isNamed = (member: string): boolean =>
        patterns.some((each) => groupsMatching([{ ...group, members: [member] }], database ?? group.database, each)[0]);
      const [name, leftOut] = [group.members.find(isNamed), group.members.filter((member) => !isNamed(member))];
      if (name === undefined || leftOut.length === 0) return [];
      return [{ ...group, name, leftOut, isLinked: true, use: 'none', workers: 0, applications: [] }];
    });
}

function unreadOf({ gaps }: Inventory, groups: readonly AffectedGroup[]): readonly string[] {
  return groups.some(({ use }) => use === 'maybe') ? gaps.map(({ command }) => command) : [];
}
