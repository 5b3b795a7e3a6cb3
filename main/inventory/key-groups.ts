// Which Redis keys belong together, and what they are for. It reads nothing, so it also serves for the keys of a backup.

import type { DataGroup, DataDeclaration, KeyHabit, PurposeEvidence } from '../../shared/model/apps/inventory.ts';
import { keyFamilyPattern } from '../servers/redis/keys/key-family.ts';
import { compileKeyPattern, exactKeyPattern } from '../servers/redis/keys/key-pattern.ts';
import { purposeOfFamily, type ValueReading } from './key-purposes.ts';
import { REDIS_QUEUE_LIBRARIES } from './libraries.ts';
import { jobDataWord, queuePartWord, waitingWord } from './names.ts';

export interface SampledKey {
  readonly name: Buffer;
  /** As TYPE says it. */
  readonly type: string;
  readonly hasTtl?: boolean;
  /** Of the few keys whose value was read. */
  readonly value?: ValueReading | undefined;
  /** How many keys it stands for. It is 0 for a key that a client asked for, and that may not exist. */
  readonly weight: number;
  /** A client was seen to take entries out of it, or it has a consumer group. */
  readonly consumedBy?: 'consumed' | 'consumer-group' | undefined;
  /** A list that somebody may consume. That is too little to count other keys with it. */
  readonly mayBeQueue?: boolean;
}

export const holdsEntries = (type: string): boolean => type === 'list' || type === 'zset' || type === 'stream';

export interface KeyGroup extends DataGroup {
  /** What the workers of a known library call their connections. */
  readonly workerNames?: readonly string[];
}

type Queue = Pick<KeyGroup, 'members' | 'evidence' | 'workerNames'>;

/** Keys of further families belong to no group, and so count as unknown. */
export const MAX_FAMILIES = 500;
const MAX_QUEUES = 500;
const MAX_EVIDENCE = 4;

/** In the order of precedence: declarations, queues, and then the other families from the narrowest pattern to the widest. */
export function groupKeys(
  database: number,
  keys: readonly SampledKey[],
  declarations: readonly DataDeclaration[],
  habits: readonly KeyHabit[] = [],
): readonly KeyGroup[] {
  const place = { system: 'redis', database, items: 0, usedBy: [] } as const;
  const declared = declarations
    .filter((declaration) => declaration.system === 'redis' && declaration.database === database)
    .map((declaration): KeyGroup => ({ ...place, ...declaration, evidence: [{ kind: 'marked', detail: '' }] }));
  const ofFamily = cacheFamilies(declared, keys);
  const wide = withConsumedQueues(
    declared.filter(({ members }) => !ofFamily.has(members.join())),
    keys,
  );
  const declarationOf = keyGroupFinder(wide);
  const queues = findQueues(keys.filter(({ name }) => !declarationOf(database, name))).filter(
    ({ members }) => !members.some((member) => ofFamily.has(member)),
  );
  const groups = [...wide, ...queues.map((queue): KeyGroup => ({ ...place, ...queue, purpose: 'queue' }))];

  const groupOf = keyGroupFinder(groups);
  const keysOf = new Map<KeyGroup, SampledKey[]>();
  const families = new Map(ofFamily);
  for (const key of keys) {
    let group = groupOf(database, key.name);
    if (group === undefined) {
      const pattern = keyFamilyPattern(key.name);
      if (!families.has(pattern) && families.size < MAX_FAMILIES && key.weight > 0)
        families.set(pattern, { ...place, members: [pattern], purpose: 'unknown', evidence: [] });
      group = families.get(pattern);
    }
    if (group) (keysOf.get(group) ?? keysOf.set(group, []).get(group)!).push(key);
  }
  const narrowestFirst = [...families].toSorted(([a], [b]) => b.length - a.length).map(([, group]) => group);
  return [...groups, ...narrowestFirst].map((group) => {
    const [own, pattern] = [keysOf.get(group) ?? [], group.members[0]!];
    const count = (some: readonly SampledKey[]): number => Math.round(some.reduce((sum, key) => sum + key.weight, 0));
    const judged =
      group.evidence.length === 0 &&
      purposeOfFamily({
        pattern,
        isOfValues: pattern.includes('*') && !own.some(({ type }) => holdsEntries(type)),
        hasLastingKeys: own.some(({ hasTtl, weight }) => weight > 0 && !hasTtl),
        values: own.flatMap(({ value }) => value ?? []),
        habits: habits
          .filter((each) => each.database === database && each.pattern === pattern)
          .map(({ habit }) => habit),
      });
    return { ...group, ...judged, items: count(own), itemsWithTtl: count(own.filter(({ hasTtl }) => hasTtl)) };
  });
}

/** A wide pattern such as `*` that is declared a cache excludes queues that have consumers, unless it is the queue's own pattern. */
function withConsumedQueues(declarations: readonly KeyGroup[], keys: readonly SampledKey[]): readonly KeyGroup[] {
  const { caches = [], others = [] } = Object.groupBy(declarations, ({ purpose }) =>
    purpose === 'cache' ? 'caches' : 'others',
  );
  if (caches.length === 0) return declarations;
  const { database } = caches[0]!;
  const [cacheOf, otherOf] = [keyGroupFinder(caches), keyGroupFinder(others)];
  const consumed = findQueues(keys.filter(({ name }) => !otherOf(database, name))).filter(
    ({ members, evidence }) =>
      evidence.some(({ kind }) => kind !== 'name') &&
      !caches.some((declaration) => members.some((member) => declaration.members.includes(member))),
  );
  const covered = Map.groupBy(consumed, ({ members }) =>
    members.map((member) => cacheOf(database, Buffer.from(member.replaceAll(/\\(.)/g, '$1')))).find(Boolean),
  );
  return declarations.flatMap((declaration) => [
    ...(covered.get(declaration) ?? []).map((queue): KeyGroup => ({ ...declaration, ...queue, purpose: 'queue' })),
    declaration,
  ]);
}

/** The declarations of caches that name a key family. A declaration of `user:*` says nothing about `user:*:cart`. */
function cacheFamilies(declared: readonly KeyGroup[], keys: readonly SampledKey[]): ReadonlyMap<string, KeyGroup> {
  const caches = declared.filter(({ purpose, members }) => purpose === 'cache' && members.length === 1);
  const seen = new Set(caches.length === 0 ? [] : keys.map(({ name }) => keyFamilyPattern(name)));
  return new Map(caches.flatMap((group) => (seen.has(group.members[0]!) ? [[group.members[0]!, group]] : [])));
}

export function keyGroupFinder<Group extends DataDeclaration>(
  groups: readonly Group[],
): (database: number, key: Buffer) => Group | undefined {
  const compiled = groups
    .filter(({ system }) => system === 'redis')
    .map((group) => ({ group, patterns: group.members.map(compileKeyPattern) }));
  return (database, key) =>
    compiled.find(({ group, patterns }) => group.database === database && patterns.some((fits) => fits(key)))?.group;
}

/** The groups that have keys which `pattern` may match. */
export function groupsMatching<Group extends DataDeclaration>(
  groups: readonly Group[],
  database: number,
  pattern: string,
): readonly Group[] {
  return groups.filter(
    (group) =>
      group.system === 'redis' &&
      group.database === database &&
      group.members.some((member) => patternsOverlap(member, pattern)),
  );
}

/** Two patterns with wildcards are compared by their fixed beginnings and ends, so this errs towards true. */
function patternsOverlap(a: string, b: string): boolean {
  const [partsA, partsB] = [a.split(WILDCARD), b.split(WILDCARD)];
  if (partsA.length === 1 || partsB.length === 1) {
    const [key, pattern] = partsA.length === 1 ? [a, b] : [b, a];
    return a === b || compileKeyPattern(pattern)(Buffer.from(key.replaceAll(/\\(.)/g, '$1')));
  }
  const [startA = '', endA = '', startB = '', endB = ''] = [partsA[0], partsA.at(-1), partsB[0], partsB.at(-1)];
  return (startA.startsWith(startB) || startB.startsWith(startA)) && (endA.endsWith(endB) || endB.endsWith(endA));
}

const WILDCARD = /(?<!\\)(?:[*?]|\[.*?\])/;

function findQueues(keys: readonly SampledKey[]): readonly Queue[] {
  const named = keys.map((key) => ({ ...key, text: key.name.toString() }));
  let queues: readonly Queue[] = [];
  let queueOf = (_key: Buffer): boolean => false;
  function add(found: Queue): void {
    const overlaps = ({ members }: Queue): boolean =>
      members.some((a) => found.members.some((b) => patternsOverlap(a, b)));
    const same = [...queues.filter(overlaps), found];
    queues = [...queues.filter((queue) => !overlaps(queue)), joinQueues(same)].slice(0, MAX_QUEUES);
    const patterns = queues.flatMap(({ members }) => members.map(compileKeyPattern));
    queueOf = (key) => patterns.some((fits) => fits(key));
  }

  const signs = new Set<string>();
  for (const { text, type } of named) {
    for (const library of REDIS_QUEUE_LIBRARIES) {
      const found = type === library.type ? library.sign.exec(text) : null;
      const members = found && library.members(found);
      if (!members || signs.has(members.join())) continue;
      signs.add(members.join());
      const workerNames = library.workerName ? [library.workerName(found)] : [];
      add({ members, workerNames, evidence: [{ kind: 'library', detail: library.name }] });
    }
  }
  const byPrefix = Map.groupBy(named, ({ text }) => partsOf(text)[0]);
  const hints = queueHints(named);
  // What was seen comes before what a name suggests.
  for (const key of named.toSorted((a, b) => Number(!a.consumedBy) - Number(!b.consumedBy))) {
    const evidence = queueEvidence(key, hints);
    if (evidence === null || queueOf(key.name)) continue;
    add({ members: membersAround(key, byPrefix.get(partsOf(key.text)[0])!), evidence: [evidence] });
  }
  for (const { name, text } of named.filter((key) => key.mayBeQueue && !queueOf(key.name)))
    add({ members: [exactKeyPattern(name)], evidence: [{ kind: 'consumed', detail: text }] });
  return queues;
}

/** Whether a key may show a queue to which one of these names belongs. The keys of a queue begin alike, unless a library names them. */
export function mayShareQueue(names: readonly string[]): (key: Buffer) => boolean {
  return (key) => {
    const text = key.toString();
    const start = /^[A-Za-z{]*/.exec(text)![0];
    return names.some((name) => name.startsWith(start)) || REDIS_QUEUE_LIBRARIES.some(({ sign }) => sign.test(text));
  };
}

function joinQueues(queues: readonly Queue[]): Queue {
  const members = [...new Set(queues.flatMap((queue) => queue.members))];
  const isCovered = (member: string): boolean =>
    members.some((other) => other !== member && other.endsWith('*') && member.startsWith(other.slice(0, -1)));
  const evidence = new Map(queues.flatMap((queue) => queue.evidence).map((each) => [each.kind + each.detail, each]));
  return {
    members: members.filter((member) => !isCovered(member)),
    evidence: [...evidence.values()].slice(0, MAX_EVIDENCE),
    workerNames: queues.flatMap(({ workerNames = [] }) => workerNames),
  };
}

type NamedKey = SampledKey & { readonly text: string };

/** What other keys say about a list or sorted set: `mail.msgs` names `mail`, and the set `app:queues` names what lies directly under `app:`. */
function queueHints(keys: readonly NamedKey[]): ReadonlySet<string> {
  const hints = keys.flatMap(({ text, type }) => {
    const [, owner = '', separator = '', last = ''] = /^(.+)([:.])([A-Za-z]+)$/.exec(text) ?? [];
    if (type === 'set' && last.toLowerCase() === 'queues') return [owner + separator];
    return type === 'hash' && jobDataWord(last) ? [owner] : [];
  });
  return new Set(hints);
}

function queueEvidence({ text, type, consumedBy }: NamedKey, hints: ReadonlySet<string>): PurposeEvidence | null {
  if (consumedBy) return { kind: consumedBy, detail: text };
  if (!holdsEntries(type) && type !== 'set') return null;
  const word = waitingWord(text);
  const isHinted = hints.has(text) || hints.has(text.replace(/[^:.]+$/, ''));
  // `user:7:tasks` is one user's list, and a set has no order. Only the word "queue" outweighs that.
  const isQueue = word === 'queue' || ((word !== undefined || isHinted) && type !== 'set' && !hasId(text));
  return isQueue ? { kind: 'name', detail: text } : null;
}

/** The digit in `mail-v2` is none. */
export const hasId = (name: string): boolean => /(?<![A-Za-z])\d|\d[A-Za-z\d]{2}/.test(name);

/** `app:job:7` has the parts `app:`, `job:` and `7`. A hash tag is not split. */
function partsOf(name: string): readonly string[] {
  return name.match(/(?:\{[^}]*\}|[^:./])*(?:[:./]|$)/g)!.filter((part) => part !== '');
}

const exactly = (name: string): string => exactKeyPattern(Buffer.from(name));

/**
 * The keys that belong to the queue of which `key` is a part. `keys` are all with the same first part. That part is often the
 * prefix of a whole application, so it is taken for the queue's only if every name under it speaks of a queue.
 */
function membersAround({ name, text }: NamedKey, keys: readonly NamedKey[]): string[] {
  const parts = partsOf(text);
  const parent = parts.slice(0, -1).join('');
  // In `app:queue:tasks` the last part is the queue's name, and its jobs lie elsewhere.
  const isQueueNamedByParent = parent.includes('{') || (parts.length > 2 && !/^queues?\W$/.test(parts.at(-2)!));
  if (isQueueNamedByParent && queuePartWord(parts.at(-1)!)) return [`${exactly(parent)}*`];

  const family = keyFamilyPattern(name);
  const isInFamily = compileKeyPattern(family);
  // `inbox:7` stands for all inboxes, but not for strings and hashes that only have names of the same form.
  const isOfOtherKind = (key: NamedKey): boolean =>
    !holdsEntries(key.type) &&
    !['set', 'none'].includes(key.type) &&
    isInFamily(key.name) &&
    keyFamilyPattern(key.name) === family;
  const isFamily = /\d/.test(text) && family.split('*')[0] !== '' && !keys.some(isOfOtherKind);
  const own = [isFamily ? family : exactKeyPattern(name)];
  if (parts.length === 1) return [...own, `${exactly(text)}:*`];
  const neighbours = keys.map((key) => key.text);
  const isPart = (other: string): boolean => other.startsWith(text) || queuePartWord(other) !== undefined;
  // A hash tag sets the keys of one queue apart from those of the others.
  const hasTags = neighbours.some((other) => other.startsWith(`${parts[0]}{`));
  if (!hasTags && neighbours.some((other) => !other.startsWith(text)) && neighbours.every(isPart))
    return [`${exactly(parts[0]!)}*`];
  const beside = keys.flatMap((key) => {
    const [prefix = '', second = '', ...rest] = partsOf(key.text);
    // `app.ready.mail` beside `app.schedule.mail`.
    const isTwin = holdsEntries(key.type) && parts.length === 3 && rest.join() === parts[2] && !hasId(key.text);
    const isJobs = queuePartWord(second) !== undefined && !/[\d{]/.test(second);
    if (isJobs) return [exactly(prefix + second) + (rest.length > 0 ? '*' : '')];
    return isTwin ? [exactKeyPattern(key.name)] : [];
  });
  return [...own, `${exactly(text)}:*`, `${exactly(text)}.*`, ...beside];
}
