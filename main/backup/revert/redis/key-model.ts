// Merges the values of Redis. Hashes, sets and sorted sets are merged by member; any other type is one value. The expiry is a part of its own.

import type { Clock } from '../../../../shared/clock.ts';
import { isoDate } from '../../../mongo/values/print.ts';
import { printableBytes } from '../../../redis/keys/key-name.ts';
import type { WrittenValue } from '../../redis/rdb/older-form.ts';
import { RdbCursor } from '../../redis/rdb/rdb-cursor.ts';
import { ARRAY_TYPE, OPCODE, isStream } from '../../redis/rdb/rdb-grammar.ts';
import { valueDigest } from '../../redis/rdb/value-digest.ts';
import { MORE, collectionOf, type RdbCollection } from '../../redis/rdb/value-elements.ts';
import { DUMP_TAIL_BYTES, OPAQUE_TYPES } from '../../redis/restore/dump-digest.ts';
import { damaged } from '../../set/errors.ts';
import type { SelectedChange, MergeStep, ValueModel } from '../merge.ts';
import { ROOT_PATH, namesIn, pathOf, type FieldPath } from '../paths.ts';
import { CONTENT, EXPIRY } from './commands.ts';

/** By the member's name in latin1. A sorted set has the score as 8 bytes, and a hash the value and, if the field expires, that time. */
export type Members = ReadonlyMap<string, readonly Buffer[]>;
export type MemberType = 'hash' | 'set' | 'zset';

/** `dump` is what DUMP returns. The result of a merge by member has none. */
export type KeyContent =
  | { readonly type: MemberType; readonly members: Members; readonly dump: Buffer | null }
  | { readonly type: 'other'; readonly dump: Buffer };

export interface KeyValue {
  readonly content: KeyContent;
  readonly expiresAtMs: number | null;
}

const NO_MEMBERS: Members = new Map();
const STRING_TYPE = 0;

export function valueOfDump(dump: Buffer): WrittenValue {
  return {
    type: dump[0]!,
    rdbVersion: dump.readUInt16LE(dump.length - DUMP_TAIL_BYTES),
    value: dump.subarray(1, -DUMP_TAIL_BYTES),
  };
}

function cursorAt(dump: Buffer): RdbCursor {
  return Object.assign(new RdbCursor(), { bytes: valueOfDump(dump).value });
}

const isOpaque = (type: number): boolean => OPAQUE_TYPES.includes(type) || type === OPCODE.keyMetadata;

function collectionIn(dump: Buffer): RdbCollection | null {
  const { type, rdbVersion } = valueOfDump(dump);
  if (type === STRING_TYPE || type === ARRAY_TYPE || isStream(type) || isOpaque(type)) return null;
  return whole(collectionOf(type, rdbVersion, cursorAt(dump)).next().value);
}

function whole<Read>(read: Read | typeof MORE): Read {
  if (read === MORE) throw damaged('damage.value-ends-too-early');
  return read;
}

export function contentOfDump(dump: Buffer): KeyContent {
  const collection = collectionIn(dump);
  if (collection === null || collection.kind === 'list') return { type: 'other', dump };
  const members = new Map<string, readonly Buffer[]>();
  for (const element of collection.elements) {
    const [name, ...parts] = whole(element);
    members.set(name!.toString('latin1'), parts[1]?.toString() === '0' ? parts.slice(0, 1) : parts);
  }
  return { type: collection.kind === 'sorted set' ? 'zset' : collection.kind, members, dump };
}

export const membersIn = (value: KeyValue | null): Members =>
  value && value.content.type !== 'other' ? value.content.members : NO_MEMBERS;

/** The type by whose members these can be merged, or null. */
export function commonType(...values: readonly (KeyValue | null)[]): MemberType | null {
  const [type = 'other', ...others] = new Set(values.flatMap((value) => value?.content.type ?? []));
  return type === 'other' || others.length > 0 ? null : type;
}

function isSameMember(a: readonly Buffer[] | undefined, b: readonly Buffer[] | undefined): boolean {
  return a && b ? a.length === b.length && a.every((part, index) => part.equals(b[index]!)) : a === b;
}

export function differentMembers(a: Members, b: Members): readonly string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter((name) => !isSameMember(a.get(name), b.get(name)));
}

export function isSameContent(a: KeyValue | null, b: KeyValue | null): boolean {
  if (!a || !b || a.content === b.content) return a?.content === b?.content;
  if (a.content.type !== 'other' || b.content.type !== 'other')
    return commonType(a, b) !== null && differentMembers(membersIn(a), membersIn(b)).length === 0;
  const [one, other] = [valueOfDump(a.content.dump), valueOfDump(b.content.dump)];
  if (one.type === other.type && one.value.equals(other.value)) return true;
  // Two servers may encode the same value differently.
  const digest = ({ type, value, rdbVersion }: WrittenValue): Buffer =>
    isOpaque(type) ? value : valueDigest(type, value, rdbVersion, true);
  return digest(one).equals(digest(other));
}

const expiryOf = (value: KeyValue | null): number | null => value?.expiresAtMs ?? null;
const quoted = (bytes: Buffer): string => `"${printableBytes(bytes).replaceAll('"', '\\"')}"`;
const timeText = (atMs: number): string => isoDate(atMs) ?? String(atMs);

export function scoreText(score: Buffer): string {
  return String(score.readDoubleLE()).replace('Infinity', 'inf');
}

function memberText(type: KeyContent['type'], name: string, [value, expiry]: readonly Buffer[]): string {
  if (type === 'zset') return scoreText(value!);
  return quoted(value ?? Buffer.from(name, 'latin1')) + (expiry ? ` (TTL ${timeText(Number(expiry))})` : '');
}

function contentText(content: KeyContent): string {
  if (content.type !== 'other') {
    const prefix = (name: string): string => (content.type === 'set' ? '' : `${quoted(Buffer.from(name, 'latin1'))}: `);
    return `{ ${[...content.members]
      .map(([name, parts]) => prefix(name) + memberText(content.type, name, parts))
      .sort()
      .join(', ')} }`;
  }
  const { dump } = content;
  if (dump[0] === STRING_TYPE) return quoted(cursorAt(dump).string());
  const list = collectionIn(dump);
  return list?.kind === 'list'
    ? `[ ${Array.from(list.elements, (element) => quoted(whole(element))).join(', ')} ]`
    : `DUMP ${quoted(dump)}`;
}

const isWanted = ({ fields }: MergeStep, path: FieldPath): boolean => fields.some((field) => path.startsWith(field));

/** True if later commands removed its members one by one. Otherwise the key went as a whole, perhaps too lately to be in the stream. */
function wasEmptied(value: KeyValue, { touched }: MergeStep): boolean {
  return (
    commonType(value) !== null &&
    !touched.has(ROOT_PATH) &&
    [...membersIn(value).keys()].every((name) => touched.has(CONTENT + pathOf(name)))
  );
}

function mergeContent(
  { before, after }: SelectedChange<KeyValue>,
  now: KeyValue | null,
  step: MergeStep,
): KeyContent | undefined {
  const { touched, isForced } = step;
  if (isSameContent(before, after) || isSameContent(before, now)) return now?.content;
  const isReplaced = touched.has(ROOT_PATH) || touched.has(CONTENT);
  const isTouched = touched.size > Number(touched.has(EXPIRY));
  const type = commonType(before, after, now);
  if (isWanted(step, CONTENT) && !isTouched && (isSameContent(after, now) || (isForced && type === null)))
    return before?.content;
  if (type === null) {
    step.onConflict(CONTENT);
    return now?.content;
  }
  const [old, bad, members] = [membersIn(before), membersIn(after), new Map(membersIn(now))];
  for (const name of differentMembers(old, bad)) {
    const path = CONTENT + pathOf(name);
    if (!isWanted(step, path) || isSameMember(old.get(name), members.get(name))) continue;
    if (isReplaced || touched.has(path) || !(isForced || isSameMember(bad.get(name), members.get(name))))
      step.onConflict(path);
    else if (old.has(name)) members.set(name, old.get(name)!);
    else members.delete(name);
  }
  return members.size > 0 ? { type, members, dump: null } : undefined;
}

/** `slackMs`: before Redis 7 an expiry is replicated and read as a duration, so its time is known only roughly. */
export function keyModel(clock: Clock, slackMs: number): ValueModel<KeyValue> {
  const isSameTime = (a: number | null, b: number | null): boolean =>
    a === null || b === null ? a === b : Math.abs(a - b) <= slackMs;
  const hasExpired = (value: KeyValue | null): boolean => (expiryOf(value) ?? Infinity) <= clock.now();

  function mergeExpiry(
    { before, after }: SelectedChange<KeyValue>,
    now: KeyValue | null,
    step: MergeStep,
  ): number | null {
    const [old, bad, current] = [expiryOf(before), expiryOf(after), expiryOf(now ?? after)];
    if (isSameTime(old, bad) || isSameTime(old, current) || (now !== null && !isWanted(step, EXPIRY))) return current;
    if (!step.touched.has(ROOT_PATH) && !step.touched.has(EXPIRY) && (step.isForced || isSameTime(bad, current)))
      return old;
    step.onConflict(EXPIRY);
    return current;
  }

  return {
    takeBack(change, live, step) {
      const { before, after } = change;
      // Redis replicates an expiry only once it has noticed it.
      const now = live === null && step.touched.size === 0 && hasExpired(after) ? after : live;
      const isDeletedSince = now === null && after !== null && !wasEmptied(after, step);
      const isRenewedSince = before === null && step.touched.has(EXPIRY) && commonType(after) === null;
      if (isDeletedSince || isRenewedSince) {
        if (!hasExpired(before)) step.onConflict(ROOT_PATH);
        return now;
      }
      const content = mergeContent(change, now, step);
      return content ? { content, expiresAtMs: mergeExpiry(change, now, step) } : null;
    },
    finish(result, now, hasLaterWrites, onConflict) {
      if (result === null || (now !== null && (result.expiresAtMs ?? Infinity) >= (now.expiresAtMs ?? Infinity)))
        return result;
      if (now === null || !hasLaterWrites) return hasExpired(result) ? null : result;
      // The old expiry would take the later writes with it.
      onConflict(EXPIRY);
      return hasExpired(result) ? now : { ...result, expiresAtMs: now.expiresAtMs };
    },
    isSame(a, b, path = ROOT_PATH) {
      const [, name] = namesIn(path);
      if (name !== undefined) return isSameMember(membersIn(a).get(name), membersIn(b).get(name));
      return (path === CONTENT || isSameTime(expiryOf(a), expiryOf(b))) && (path === EXPIRY || isSameContent(a, b));
    },
    differences(a, b) {
      const expiry = isSameTime(expiryOf(a), expiryOf(b)) ? [] : [EXPIRY];
      if (a && b && commonType(a, b))
        return [...differentMembers(membersIn(a), membersIn(b)).map((name) => CONTENT + pathOf(name)), ...expiry];
      return isSameContent(a, b) ? expiry : [CONTENT, ...expiry];
    },
    valueText(value, path) {
      if (value === null) return null;
      if (path === EXPIRY) return value.expiresAtMs === null ? null : timeText(value.expiresAtMs);
      const [, name] = namesIn(path);
      if (name === undefined) return contentText(value.content);
      const parts = membersIn(value).get(name);
      return parts ? memberText(value.content.type, name, parts) : null;
    },
    fieldText: (path) => (path === EXPIRY ? '(TTL)' : printableBytes(Buffer.from(namesIn(path)[1] ?? '', 'latin1'))),
    idText: (key) => printableBytes(key),
    encode(value) {
      const { type, dump } = value.content;
      const content =
        dump?.toString('base64') ??
        [...membersIn(value)].map(([name, parts]) => [name, parts.map((part) => part.toString('base64'))]);
      return JSON.stringify([value.expiresAtMs, type, content]);
    },
    decode(text) {
      const [expiresAtMs, type, content] = JSON.parse(text) as [
        number | null,
        MemberType,
        string | [string, string[]][],
      ];
      if (typeof content === 'string') return { content: contentOfDump(Buffer.from(content, 'base64')), expiresAtMs };
      const members = new Map(content.map(([name, parts]) => [name, parts.map((part) => Buffer.from(part, 'base64'))]));
      return { content: { type, members, dump: null }, expiresAtMs };
    },
  };
}
