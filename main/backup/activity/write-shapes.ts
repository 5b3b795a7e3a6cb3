// The shape of a write is what the writes of one bulk change have in common. It holds names, so it never stands in a header.

import { BsonFieldCursor } from '../../servers/mongo/raw/bson.ts';
import { ROOT_FIELD_PATH, toFieldPath, type FieldPath } from '../revert/paths.ts';

/** The fields that an update of the oplog changes. An array is one field, and a replacement changes the root. */
export function updatedFieldPaths(o: Buffer): readonly FieldPath[] {
  let diff: Buffer | undefined;
  for (const field = new BsonFieldCursor(o); field.next();) {
    if (field.isNamed('_id')) return [ROOT_FIELD_PATH];
    if (field.isNamed('diff')) diff = field.document;
  }
  return diff ? pathsInDiff(diff, ROOT_FIELD_PATH) : [ROOT_FIELD_PATH];
}

/** A diff has sections of deleted, updated and inserted fields, and `s<name>` for the diff of a field. That of an array begins with `a`. */
function pathsInDiff(diff: Buffer, parent: FieldPath): readonly FieldPath[] {
  const paths: FieldPath[] = [];
  for (const section = new BsonFieldCursor(diff); section.next();) {
    const { name, value } = section;
    if (name === 'a') return [parent];
    if (name.startsWith('s')) paths.push(...pathsInDiff(value, parent + toFieldPath(name.slice(1))));
    else for (const field = new BsonFieldCursor(value); field.next();) paths.push(parent + toFieldPath(field.name));
  }
  return paths;
}

/** The commands that can make a bulk change. Counters and queues are left out: bursts are their usual traffic. */
export const OVERWRITING_COMMANDS: ReadonlySet<string> = new Set([
  ...['SET', 'SETEX', 'PSETEX', 'MSET', 'GETSET', 'HSET', 'HMSET', 'HDEL', 'JSON.SET'],
  ...['EXPIRE', 'PEXPIRE', 'EXPIREAT', 'PEXPIREAT', 'PERSIST'],
]);
