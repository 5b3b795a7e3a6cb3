// Hashes that share their field names, as Redis 8.10 writes them (RDB 15). A file lists each template once, and its hashes refer to it by
// id. RESTORE takes no such reference, so the reader hands these hashes out as plain ones, which every server reads.
// This follows public descriptions of the format and has never met a server that writes it.

import { appError } from '../../../kit/app-error.ts';
import { damaged } from '../../../kit/damage.ts';
import { RdbValueWriter } from '../../../servers/redis/rdb/older-form.ts';
import type { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';
import { type RdbValuePart, RDB_HASH_TEMPLATE_TYPE } from '../../../servers/redis/rdb/rdb-grammar.ts';
import { readHashTemplateFields, readHashTemplateValues } from '../../../servers/redis/rdb/value-elements.ts';
import { listpackElements } from '../../../servers/redis/rdb/packed-elements.ts';

/** For all templates of a file, which stay in memory while it is read. */
const MAX_TEMPLATE_BYTES = 64 * 1024 * 1024;
/** What a name takes in memory beside its bytes. */
const FIELD_OVERHEAD_BYTES = 100;

export class RdbHashTemplates {
  readonly #fields = new Map<number, readonly Buffer[]>();
  #bytes = 0;

  /** Reads the record of one template: its id, and its counted field names. */
  define(cursor: RdbCursor): void {
    const id = cursor.length();
    const fields: Buffer[] = [];
    let bytes = this.#bytes;
    for (let left = cursor.length(); left > 0; left -= 1) {
      const field = cursor.string();
      bytes += field.length + FIELD_OVERHEAD_BYTES;
      if (bytes > MAX_TEMPLATE_BYTES)
        throw appError('limited', 'backup.too-many-hash-templates', { limit: MAX_TEMPLATE_BYTES });
      fields.push(field);
    }
    if (fields.length === 0 || this.#fields.has(id)) throw cursor.fail('damage.hash-template');
    this.#fields.set(id, fields);
    this.#bytes = bytes;
  }

  /** The parts of the value at the cursor, which depend on the number of its fields. Moves the cursor. */
  partsOf(cursor: RdbCursor, type: number): readonly RdbValuePart[] {
    if (type === RDB_HASH_TEMPLATE_TYPE.listpackById) return ['string'];
    const from = cursor.at;
    const { length } = this.#fieldsAt(cursor, type);
    const values = type === RDB_HASH_TEMPLATE_TYPE.listpack ? 1 : length;
    return [cursor.at - from, ...Array.from({ length: values }, (): RdbValuePart => 'string')];
  }

  /** Reads the value at the cursor, and returns it as the value of a plain hash. All of it must be in the window. */
  plainHash(cursor: RdbCursor, type: number): Buffer {
    const from = cursor.at;
    const fields = this.#fieldsAt(cursor, type);
    if (type === RDB_HASH_TEMPLATE_TYPE.listpackById) cursor.at = from;
    const values = readHashTemplateValues(cursor, type, fields.length);
    const writer = new RdbValueWriter(cursor.at - from);
    for (const [index, field] of fields.entries()) writer.count().string(field).string(values[index]!);
    return writer.finish();
  }

  #fieldsAt(cursor: RdbCursor, type: number): readonly Buffer[] {
    if (type === RDB_HASH_TEMPLATE_TYPE.listpack || type === RDB_HASH_TEMPLATE_TYPE.array)
      return readHashTemplateFields(cursor);
    const id = type === RDB_HASH_TEMPLATE_TYPE.arrayById ? cursor.length() : idInListpack(cursor.string());
    const fields = this.#fields.get(id);
    if (fields === undefined) throw damaged('damage.hash-template');
    return fields;
  }
}

function idInListpack(bytes: Buffer): number {
  const [id] = listpackElements(bytes);
  return Number.parseInt(String(id), 10);
}
