// The shape of a write is what the writes of one bulk change have in common. It holds names, so it never stands in a header.

import { keyFamilyPattern } from '../../redis/keys/key-family.ts';
import { bsonDocumentField, eachBsonField, parseBsonFields } from '../mongo/bson/bson.ts';
import { ROOT_FIELD_PATH, toFieldPath, type FieldPath } from '../revert/paths.ts';

/** The fields that an update of the oplog changes. An array is one field, and a replacement changes the root. */
export function updatedFieldPaths(o: Buffer): readonly FieldPath[] {
  const fields = parseBsonFields(o);
  const diff = fields.has('_id') ? undefined : bsonDocumentField(fields, 'diff');
  return diff ? pathsInDiff(diff, ROOT_FIELD_PATH) : [ROOT_FIELD_PATH];
}

/** A diff has sections of deleted, updated and inserted fields, and `s<name>` for the diff of a field. That of an array begins with `a`. */
function pathsInDiff(diff: Buffer, parent: FieldPath): readonly FieldPath[] {
  const paths: FieldPath[] = [];
  for (const [section, { bytes }] of eachBsonField(diff)) {
    if (section === 'a') return [parent];
    if (section.startsWith('s')) paths.push(...pathsInDiff(bytes, parent + toFieldPath(section.slice(1))));
    else for (const [name] of eachBsonField(bytes)) paths.push(parent + toFieldPath(name));
  }
  return paths;
}

/**
 * Drivers send single writes as retryable ones, whose entries name a session. Those of `updateMany` and `deleteMany` name none, which
 * tells them from the application's writes to the same fields.
 */
export function mongoWriteShape(namespace: string, hasSession: boolean, paths: readonly FieldPath[]): string {
  return `${Number(hasSession)}${namespace}\0${paths.toSorted().join('\0')}`;
}

export function parseMongoWriteShape(shape: string): {
  readonly namespace: string;
  readonly hasSession: boolean;
  readonly paths: readonly FieldPath[];
} {
  const [namespace, ...paths] = shape.slice(1).split('\0');
  return { namespace: namespace!, hasSession: shape.startsWith('1'), paths };
}

/** The commands that can make a bulk change. Counters and queues are left out: bursts are their usual traffic. */
export const OVERWRITING_COMMANDS: ReadonlySet<string> = new Set([
  ...['SET', 'SETEX', 'PSETEX', 'MSET', 'GETSET', 'HSET', 'HMSET', 'HDEL', 'JSON.SET'],
  ...['EXPIRE', 'PEXPIRE', 'EXPIREAT', 'PEXPIREAT', 'PERSIST'],
]);

/** Of a command on one key. For a hash it includes the first field, without the ids in its name. */
export function redisWriteShape(name: string, [, key, field]: readonly Buffer[]): string {
  return `${name}\0${key ? keyFamilyPattern(key) : ''}\0${field && name.startsWith('H') ? keyFamilyPattern(field) : ''}`;
}
