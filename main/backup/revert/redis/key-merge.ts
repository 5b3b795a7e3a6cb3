// Merges one key: what it would hold without the mistake, with every later write. ../README.md has the rules. The values come from real
// servers, and the commands only say whether a later write decided a part, or built on what it met. Pure.

import { POSITIONS_PER_MS } from '../../redis/decoder/command-reader.ts';
import {
  RedisValue,
  differentMembers,
  fieldExpiryMs,
  isSameMember,
  type MemberKind,
  type RedisMembers,
} from '../../redis/values/redis-value.ts';
import {
  NO_LATER_WRITES,
  type ChangeToRevert,
  type LaterWritesByField,
  type RevertMergeDraft,
  type RevertMergeOptions,
} from '../merge.ts';
import { ROOT_FIELD_PATH, splitFieldPath, type FieldPath } from '../paths.ts';
import { KEY_CONTENT_PATH, KEY_EXPIRY_PATH, memberPath } from './key-paths.ts';
import {
  commonMemberKind,
  contentOf,
  expiryOf,
  isSameContent,
  isSameKeyPart,
  isSameTime,
  membersOf,
  type RedisValueWithExpiry,
} from './key-value.ts';
import {
  BUILDING,
  CHANGING_CONTENT,
  hasReturned,
  isRestored,
  LaterKeyWrites,
  NAMING,
  REPLACING,
  type LaterEffect,
} from './later-writes.ts';
import { integerSum, memberSum, NO_NUMBER } from './counter-merge.ts';
import { mergeList } from './list-merge.ts';

type Key = RedisValueWithExpiry | null;
type Change = ChangeToRevert<RedisValueWithExpiry>;
type Content = RedisValue | null;

export interface KeyMergeTime {
  readonly nowMs: number;
  /** Before Redis 7 an expiry is replicated and read as a duration, so its time is known only roughly. */
  readonly slackMs: number;
  /** The live value is opaque, and the same as when the revert first read it. */
  readonly isSteady?: boolean;
}

/** An expiry is by the server's clock, and its arrival by that of a console. */
export const CLOCK_SLACK_MS = 1000;
const ALL_FIELDS = [ROOT_FIELD_PATH];

export class KeyMerge {
  readonly #options: RevertMergeOptions<RedisValueWithExpiry>;
  readonly #time: KeyMergeTime;
  readonly #changes: readonly Change[];
  /** The writes after the first change. */
  readonly #all: LaterKeyWrites;
  readonly #conflicts = new Set<FieldPath>();
  readonly #onTop = new Set<FieldPath>();
  /** A live value differs from what the mistake left, and no saved write says why. */
  #isUnexplained = false;

  /** `changes` are oldest first. */
  constructor(changes: readonly Change[], options: RevertMergeOptions<RedisValueWithExpiry>, time: KeyMergeTime) {
    this.#changes = joinAdjacent(changes, options.touches ?? NO_LATER_WRITES);
    this.#options = options;
    this.#time = time;
    this.#all = this.#after(this.#changes[0]!.position);
  }

  /** Takes the changes back one by one, the newest first. */
  merge(now: Key): RevertMergeDraft<RedisValueWithExpiry> {
    // Whatever clients have done since, they did it to the old value.
    if (hasReturned(this.#all, now)) return { result: now, conflicts: [] };
    const changes = this.#withoutLapsed();
    if (changes === null) return { result: now, conflicts: now === null ? [] : [KEY_EXPIRY_PATH] };
    const merged = changes.reduceRight((result: Key, change) => this.#takeBack(change, result), now);
    const hasLaterWrites = (): boolean =>
      this.#all.first() < Infinity ||
      !isSameKeyPart(changes.at(-1)!.after, now, ROOT_FIELD_PATH, this.#untouchedSlackMs);
    let result = merged;
    if (result !== null && (now === null || (result.expiresAtMs ?? Infinity) < (now.expiresAtMs ?? Infinity))) {
      if (now === null || !hasLaterWrites()) result = this.#hasExpired(result) ? null : result;
      else {
        // The old expiry would take the later writes with it.
        this.#conflicts.add(KEY_EXPIRY_PATH);
        result = this.#hasExpired(result) ? now : { ...result, expiresAtMs: now.expiresAtMs };
      }
    }
    return {
      result: result && this.#onTop.size > 0 ? { ...result, onTop: this.#onTop } : result,
      conflicts: [...this.#conflicts].filter((path) => !this.#isRight(changes[0]!.before, result, path)),
      isUnexplained: this.#isUnexplained,
    };
  }

  /** A part that has the value which it would have without the mistake needs nobody's attention, whoever wrote it. */
  #isRight(before: Key, result: Key, path: FieldPath): boolean {
    const { repeated } = this.#options;
    const name = splitFieldPath(path)[1];
    const builtAt = this.#all.last(name === undefined ? BUILDING : ['increment'], name);
    const isBuiltOn = path !== KEY_EXPIRY_PATH && builtAt > (isRestored(this.#all) ? 0 : this.#all.last(REPLACING));
    if (!isBuiltOn && isSameKeyPart(before, result, path, this.#time.slackMs)) return true;
    if (!repeated || !this.#all.has('merge') || path === KEY_EXPIRY_PATH || path === ROOT_FIELD_PATH) return false;
    if (name === undefined || contentOf(result)?.kind !== 'zset')
      return isSameKeyPart(repeated.before, result, path, 0);
    const [a, b] = [repeated.before, result].map(
      (key) => membersOf(contentOf(key)).get(name)?.[0]?.readDoubleLE() ?? NaN,
    );
    return Math.abs(a! - b!) <= Math.abs(a!) * 1e-12; // the order of additions shows in the last digits
  }

  /**
   * A key that would have expired without the mistake counts as absent before it. Returns null if writes that went on top of the key would
   * have expired with it: those stay, and the old value stays away.
   */
  #withoutLapsed(): readonly Change[] | null {
    let expiresAtMs: number | null = null;
    const changes: Change[] = [];
    for (const [index, change] of this.#changes.entries()) {
      const earlier = this.#changes[index - 1]?.after;
      // An expiry that an earlier change has left is the mistake's own.
      if (!earlier || earlier.expiresAtMs !== expiryOf(change.before)) expiresAtMs = expiryOf(change.before);
      const end = (expiresAtMs ?? Infinity) > this.#time.nowMs ? null : expiresAtMs! * POSITIONS_PER_MS;
      const later = this.#after(change.position);
      const hasLapsed =
        end !== null && change.before !== null && (later.first('expiry') >= end || mayKeepExpiry(change, later));
      if (hasLapsed && later.first() < end && later.last(['replace', 'delete']) === 0) return null;
      changes.push(hasLapsed ? { ...change, before: null } : change);
    }
    return changes;
  }

  #takeBack(change: Change, live: Key): Key {
    const { before, after } = change;
    const later = this.#after(change.position);
    const hasWrittenContent = later.last(CHANGING_CONTENT) > 0;
    // Redis replicates an expiry only once it has noticed it.
    const now = live === null && !hasWrittenContent && !later.has('expiry') && this.#hasExpired(after) ? after : live;
    const isDeletedSince = now === null && after !== null && !this.#wasEmptied(after.content, later);
    const isRenewedSince =
      before === null &&
      after !== null &&
      after.content.memberKind === null &&
      !hasWrittenContent &&
      later.last(['expiry']) > (this.#options.forcedUpTo ?? 0);
    if (isDeletedSince || isRenewedSince) {
      this.#isUnexplained ||= isDeletedSince && before !== null && later.last(REPLACING) === 0;
      if (!this.#hasExpired(before)) this.#conflicts.add(ROOT_FIELD_PATH);
      return now;
    }
    const content = this.#mergeContent(contentOf(before), contentOf(after), contentOf(now), later);
    return content && { content, expiresAtMs: this.#mergeExpiry(change, now, later) };
  }

  /** True if its elements went one by one. Otherwise the key went as a whole, perhaps too lately to be in the stream. */
  #wasEmptied(content: RedisValue, later: LaterKeyWrites): boolean {
    if (later.last(['replace', 'delete']) > 0) return false;
    if (later.has('pop') || (content.kind === 'list' && later.has('remove-members'))) return true;
    const isGone = ([name, parts]: [string, readonly Buffer[]]): boolean =>
      later.last(NAMING, name) > 0 || fieldExpiryMs(parts) <= this.#time.nowMs || later.has('edit');
    return content.memberKind !== null && [...content.members].every(isGone);
  }

  #mergeContent(old: Content, bad: Content, current: Content, later: LaterKeyWrites): Content {
    if (isSameContent(old, bad)) return current;
    const isWanted = this.#isWanted(KEY_CONTENT_PATH);
    const isTouched = later.last(CHANGING_CONTENT) > 0;
    const alive = (): Content => old?.at(this.#time.nowMs) ?? null;
    if (!isTouched && isWanted && isSameContent(bad, current)) return alive();
    // The bytes of a module's value may differ from those of the replay. So the stream decides, once it has caught up.
    if (!isTouched && isWanted && bad?.isOpaque && this.#time.isSteady && this.#options.isStreamComplete) {
      this.#isUnexplained = true;
      return alive();
    }
    if (later.last(BUILDING) === 0 && isSameContent(old, current)) {
      // A counter may have reached its old value by new increments.
      this.#isUnexplained ||= !isTouched && current !== null;
      return current;
    }
    const kind = commonMemberKind(old, bad, current);
    if (kind !== null) return this.#mergeMembers(kind, membersOf(old), membersOf(bad), current, later);

    const isDecided = later.last(REPLACING) > 0;
    const merged = isTouched && isWanted && !isDecided ? this.#buildOn(old, bad, current, later) : undefined;
    if (merged !== undefined) {
      this.#onTop.add(KEY_CONTENT_PATH);
      return merged;
    }
    this.#isUnexplained ||= !isDecided && !later.has('merge');
    if (isWanted && this.#oldWins(later, CHANGING_CONTENT)) return alive();
    this.#conflicts.add(KEY_CONTENT_PATH);
    return current;
  }

  /** Puts the later writes on top of the old value. Returns undefined if that cannot be done. */
  #buildOn(old: Content, bad: Content, current: Content, later: LaterKeyWrites): Content | undefined {
    const { repeated, isStreamComplete = true } = this.#options;
    if (later.has('edit')) {
      const [twin, actual] = [contentOf(repeated?.before ?? null), contentOf(repeated?.after ?? null)];
      // The server has repeated the writes since the first change, so none of those may have decided the content.
      if (!repeated || this.#all.last(REPLACING) > 0) return undefined;
      if (isSameContent(twin, current)) return current;
      if (this.#all.has('merge') || !isSameContent(actual, current)) return undefined;
      if (isPassedOver(old, actual, twin)) this.#conflicts.add(KEY_CONTENT_PATH);
      return twin;
    }
    // Where writes are missing from the stream, an earlier revert may be among them.
    if (!isStreamComplete || later.has('rebuild')) return undefined;
    if ([old, bad, current].every((content) => content === null || content.kind === 'list')) {
      // An earlier run has pushed the result of all changes, which cannot be held against a single one.
      if (later.has('merge') && this.#changes.length > 1) return undefined;
      const merged = mergeList(old?.elements ?? [], bad?.elements ?? [], current?.elements ?? [], later);
      if (merged?.isWhole === false) this.#conflicts.add(KEY_CONTENT_PATH);
      return merged ? RedisValue.ofList(merged.elements) : undefined;
    }
    if (!later.has('increment') || later.has('merge') || !current?.bytes) return undefined;
    const [was, left] = [old, bad].map((content) => content && (content.bytes ?? NO_NUMBER));
    const sum = integerSum(was, left, current.bytes);
    return sum && RedisValue.ofShortString(sum);
  }

  #mergeMembers(
    kind: MemberKind,
    old: RedisMembers,
    bad: RedisMembers,
    current: Content,
    later: LaterKeyWrites,
  ): Content {
    const { nowMs } = this.#time;
    const members = new Map(membersOf(current));
    const replacedAt = later.last(REPLACING);
    // The stream is some seconds behind. Where clients have only ever incremented, they are taken to go on so, also with other members.
    const isOfCounters = later.has('increment') && later.last(['set-members', ...REPLACING]) === 0;
    // A member that no saved write names may have come with a new value of the whole key, as by RENAME.
    if (replacedAt === 0 && !isOfCounters && later.last(['edit', 'pop', 'rebuild']) === 0)
      this.#isUnexplained ||= differentMembers(bad, members).some(
        (name) => later.last([...NAMING, 'increment'], name) === 0,
      );
    let isChanged = false;
    for (const name of differentMembers(old, bad)) {
      const path = memberPath(name);
      if (!this.#isWanted(path)) continue;
      const [left, now] = [bad.get(name), members.get(name)];
      const hasLapsed = fieldExpiryMs(old.get(name)) <= nowMs;
      const was = hasLapsed ? undefined : old.get(name);
      // Redis replicates the expiry of a field as HDEL.
      const removedAt = later.last(['remove-members'], name);
      const hasExpired =
        fieldExpiryMs(left) <= nowMs &&
        (removedAt || Infinity) / POSITIONS_PER_MS >= fieldExpiryMs(left) - CLOCK_SLACK_MS;
      const isDecided =
        replacedAt > 0 || later.last(['set-members', 'merge'], name) > 0 || (removedAt > 0 && !hasExpired);
      const isIncremented =
        later.has('increment', name) || (isOfCounters && !isDecided && !!now && !isSameMember(left, now));
      const put = (parts: readonly Buffer[] | undefined): void => {
        isChanged ||= !isSameMember(parts, now);
        if (parts) members.set(name, parts);
        else members.delete(name);
      };

      const survives = was && !isDecided && later.has('edit') ? this.#survivesEdits(name, was) : true;
      const isSummed = isIncremented && !isDecided && survives && now && !this.#mayHaveRestarted(name, now, later);
      const sum = isSummed && this.#options.isStreamComplete !== false ? memberSum(kind, was, left, now) : undefined;
      if (sum) {
        this.#onTop.add(path);
        put(sum);
      } else if (survives === false && !isIncremented && (!now || isSameMember(left, now))) put(undefined);
      else if (hasLapsed && isDecided) continue;
      else if (!isIncremented && isSameMember(was, now)) this.#isUnexplained ||= !isDecided && !!now && kind !== 'set';
      else if (!isDecided && !isIncremented && survives && (isSameMember(left, now) || (hasExpired && !now))) {
        if (isOfCounters && this.#options.isStreamComplete !== false) this.#onTop.add(path);
        put(was);
      }
      // A pop took the member that it really took.
      else if (!isDecided && !now && later.has('pop') && !later.has('edit')) continue;
      else {
        this.#isUnexplained ||= !isDecided && !isIncremented;
        if (this.#oldWins(later, REPLACING, name)) put(was);
        else this.#conflicts.add(path);
      }
    }
    return isChanged ? RedisValue.ofMembers(kind, members) : current;
  }

  /** Says whether later removals of ranges would have left an old member of a sorted set, or null if the server could not tell. */
  #survivesEdits(name: string, parts: readonly Buffer[]): boolean | null {
    const { repeated } = this.#options;
    if (!repeated || !isSameMember(membersOf(contentOf(this.#changes[0]!.before)).get(name), parts)) return null;
    return membersOf(contentOf(repeated.before)).has(name);
  }

  /** A member that a pop took has begun again at 0, and its score is lower than all its increments make it. */
  #mayHaveRestarted(name: string, [score]: Parts, later: LaterKeyWrites): boolean {
    if (!later.has('pop')) return false;
    const { repeated } = this.#options;
    const expected = repeated && (membersOf(contentOf(repeated.after)).get(name)?.[0]!.readDoubleLE() ?? -Infinity);
    return expected === undefined || score!.readDoubleLE() < expected;
  }

  #mergeExpiry({ before, after }: Change, now: Key, later: LaterKeyWrites): number | null {
    const { slackMs } = this.#time;
    const [old, bad, current] = [expiryOf(before), expiryOf(after), expiryOf(now ?? after)];
    const isRenewed = later.last(['expiry', 'replace', 'delete']) > 0;
    if (isSameTime(old, current, slackMs) || (now !== null && !this.#isWanted(KEY_EXPIRY_PATH))) return current;
    const oldWins = this.#oldWins(later, ['expiry', 'replace', 'delete']);
    // The old value must not keep the expiry of a newer one that it has won over.
    const isOverruled =
      oldWins && before !== null && later.last(REPLACING) > 0 && !isSameContent(before.content, contentOf(after));
    if (isSameTime(old, bad, slackMs) && !isOverruled) return current;
    if (oldWins || (!isRenewed && isSameTime(bad, current, this.#untouchedSlackMs))) return old;
    this.#isUnexplained ||= !isRenewed;
    // A key that clients have built again has the expiry that they would have given the old one.
    if (after !== null || !later.has('expiry') || later.last(REPLACING) > 0 || mayKeepExpiry({ before, after }, later))
      this.#conflicts.add(KEY_EXPIRY_PATH);
    return current;
  }

  /** The old value never wins over a client that writes during the revert, nor over what an earlier revert has merged or clients have built on its result. */
  #oldWins(later: LaterKeyWrites, effects: readonly LaterEffect[], member?: string): boolean {
    const { forcedUpTo } = this.#options;
    if (forcedUpTo === undefined || (isRestored(later) && later.last(BUILDING, member) > 0)) return false;
    const decided = (own: readonly LaterEffect[]): number => (member === undefined ? 0 : later.last(own, member));
    const isMerged =
      later.last(['merge'], member) > Math.max(later.last(REPLACING), decided(['set-members', 'remove-members']));
    return !isMerged && Math.max(later.last(effects), decided([...NAMING, 'increment'])) <= forcedUpTo;
  }

  /** MIGRATE sends an expiry as a duration, so that of a key which no client has touched may have shifted. */
  get #untouchedSlackMs(): number {
    return Math.max(this.#time.slackMs, CLOCK_SLACK_MS);
  }

  #after(position: number): LaterKeyWrites {
    return new LaterKeyWrites(this.#options.touches ?? NO_LATER_WRITES, position);
  }

  #isWanted(path: FieldPath): boolean {
    return (this.#options.fields ?? ALL_FIELDS).some((field) => path.startsWith(field));
  }

  #hasExpired(key: Key): boolean {
    return (expiryOf(key) ?? Infinity) <= this.#time.nowMs;
  }
}

type Parts = readonly Buffer[];

/**
 * True if clients may have set an expiry only because they found the key missing, as a rate limiter does with `EXPIRE NX` or when `INCR`
 * returns 1. Without the mistake they would then have left the old expiry.
 */
function mayKeepExpiry({ before, after }: Pick<Change, 'before' | 'after'>, later: LaterKeyWrites): boolean {
  const isRebuilt = after === null && expiryOf(before) !== null && later.has('expiry') && later.last(REPLACING) === 0;
  return isRebuilt && (later.has('increment') || later.last(BUILDING) > later.last(['expiry']));
}

/** Makes one of changes with no other write between them, such as a wrong expiry and the DEL that it caused. */
function joinAdjacent(changes: readonly Change[], touches: LaterWritesByField): readonly Change[] {
  if (changes.length === 1) return changes;
  const positions = [...touches.values()].sort((a, b) => b - a);
  const joined: Change[] = [];
  for (const change of changes) {
    const last = joined.at(-1);
    let isTouched = false;
    for (; (positions.at(-1) ?? Infinity) < change.position; positions.pop()) isTouched = true;
    if (last && !isTouched && isSameKeyPart(last.after, change.before, ROOT_FIELD_PATH, 0))
      joined[joined.length - 1] = { ...change, before: last.before };
    else joined.push(change);
  }
  return joined;
}

/** True if a consumer group has read on beyond entries that return, and that it had not been given yet. */
function isPassedOver(old: Content, actual: Content, twin: Content): boolean {
  const present = new Set(actual?.stream?.entries.map(({ id }) => id));
  return [...(old?.stream?.groups ?? [])].some(([name, deliveredId]) =>
    twin?.stream?.entries.some(
      ({ id }) => !present.has(id) && id > deliveredId && id <= (twin.stream!.groups.get(name) ?? 0n),
    ),
  );
}
