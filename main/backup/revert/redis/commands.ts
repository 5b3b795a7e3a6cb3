// Which keys and members a replicated command writes to. What it makes of them is left to a real server. A command that is not listed
// counts as a write to all of its first key, which can only cause a conflict too many.

import type { WriteKind } from '../../../../shared/model/revert.ts';
import { ROOT_FIELD_PATH, toFieldPath, type FieldPath } from '../paths.ts';
import type { ReplicatedCommand } from './stream-reader.ts';

export const KEY_CONTENT_PATH = toFieldPath('content');
export const KEY_EXPIRY_PATH = toFieldPath('expiry');
export const keyMemberFieldPath = (member: Buffer): FieldPath => toFieldPath('content', member.toString('latin1'));

export interface KeyWrite {
  readonly database: number;
  readonly key: Buffer;
  readonly paths: readonly FieldPath[];
}

type Words = readonly Buffer[];

const everyOther = (words: Words): Words => words.filter((_, index) => index % 2 === 0);
const counted = (words: Words, at: number): Words => words.slice(at + 1, at + 1 + Number(words[at]));
const optionAt = (words: Words, from: number, option: string): number =>
  words.findIndex(
    (word, index) => index >= from && word.length === option.length && word.toString().toUpperCase() === option,
  );
const afterFields = (words: Words): Words => words.slice(optionAt(words, 2, 'FIELDS') + 2);
const withoutFlags = (words: Words): Words =>
  words.slice(words.findIndex((word, index) => index > 1 && !/^(?:nx|xx|gt|lt|ch|incr)$/i.test(word.toString())));

function membersOf(name: string, words: Words): Words | null {
  if (/^(?:HSET|HMSET|HSETNX|HINCRBY|HINCRBYFLOAT)$/.test(name)) return everyOther(words.slice(2));
  if (/^(?:HDEL|SADD|SREM|ZREM)$/.test(name)) return words.slice(2);
  if (/^H(?:P?EXPIRE(?:AT)?|PERSIST|GETDEL|GETEX)$/.test(name)) return afterFields(words);
  if (name === 'HSETEX') return everyOther(afterFields(words));
  if (name === 'ZADD') return everyOther(withoutFlags(words).slice(1));
  if (name === 'GEOADD') return withoutFlags(words).filter((_, index) => index % 3 === 2);
  return name === 'ZINCRBY' || name === 'SMOVE' ? [words[3]!] : null;
}

function pathsOf(name: string, words: Words): readonly FieldPath[] {
  if (/^(?:P?EXPIRE(?:AT)?|PERSIST|GETEX)$/.test(name)) return [KEY_EXPIRY_PATH];
  if (name === 'SET') return [optionAt(words, 3, 'KEEPTTL') < 0 ? ROOT_FIELD_PATH : KEY_CONTENT_PATH];
  if (
    /^(?:DEL|UNLINK|GETDEL|GETSET|P?SETEX|SETNX|MSET.*|RENAME.*|MOVE|COPY|.*STORE|SORT|BITOP|GEORADIUS.*)$/.test(name)
  )
    return [ROOT_FIELD_PATH];
  return membersOf(name, words)?.map(keyMemberFieldPath) ?? [KEY_CONTENT_PATH];
}

/** The keys that it writes, and those that it only reads. */
function keysOf(name: string, words: Words): readonly [written: Words, read: Words] {
  const [first, second] = [words.slice(1, 2), words.slice(2, 3)];
  if (/^(?:RENAME|RENAMENX|SMOVE|LMOVE|RPOPLPUSH)$/.test(name)) return [words.slice(1, 3), []];
  if (/^(?:S(?:UNION|INTER|DIFF)STORE|PFMERGE)$/.test(name)) return [first, words.slice(2)];
  if (/^(?:Z(?:UNION|INTER|DIFF)STORE|CMS\.MERGE|TDIGEST\.MERGE)$/.test(name)) return [first, counted(words, 2)];
  if (name === 'ZRANGESTORE' || name === 'GEOSEARCHSTORE') return [first, second];
  if (name === 'COPY') return [second, first];
  if (name === 'BITOP') return [second, words.slice(3)];
  if (name === 'XGROUP') return [second, []];
  if (name === 'MSETEX') return [everyOther(words.slice(2, 2 + 2 * Number(words[1]))), []];
  if (name !== 'SORT' && !name.startsWith('GEORADIUS')) return [first, []];
  return [[words[Math.max(optionAt(words, 2, 'STORE'), optionAt(words, 2, 'STOREDIST')) + 1]!], first];
}

export const isFlushCommand = ({ name }: ReplicatedCommand): boolean => name === 'FLUSHALL' || name === 'FLUSHDB';

export function commandWriteKind(command: ReplicatedCommand): WriteKind {
  if (isFlushCommand(command)) return 'drop';
  return command.name === 'DEL' || command.name === 'UNLINK' ? 'delete' : 'update';
}

export function keysInCommand({ name, words }: ReplicatedCommand): Words {
  return keysOf(name, words).flat();
}

export function keyWritesOfCommand({ name, words, database }: ReplicatedCommand): readonly KeyWrite[] {
  const paths = pathsOf(name, words);
  const copiesTo = name === 'COPY' ? optionAt(words, 3, 'DB') : -1;
  const databases =
    name === 'MOVE' ? [database, Number(words[2])] : [copiesTo < 0 ? database : Number(words[copiesTo + 1])];
  return keysOf(name, words)[0].flatMap((key) => databases.map((each) => ({ database: each, key, paths })));
}

/** SORT can read keys that it names by a pattern. */
export function readsKeysByPattern({ name, words }: ReplicatedCommand): boolean {
  return name === 'SORT' && (optionAt(words, 2, 'BY') > 0 || optionAt(words, 2, 'GET') > 0);
}
