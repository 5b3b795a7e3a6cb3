// Searches a target for the values that a copy has masked. It decodes documents and keys by other code than the masks do, and reads every
// field whatever its rule, so a fault in the masks or in the rules shows here.

import { Binary, BSON, Long, ObjectId } from 'mongodb';
import { discard } from '../../../shared/errors/discard.ts';
import type { Mask } from '../../../shared/model/data/mask-rules.ts';
import { redisKindOfRdbType, RedisValue } from '../../backup/redis-data.ts';
import { listCollections, listDatabases } from '../../servers/mongo/collections/list-collections.ts';
import { isServerCollection, namespaceOf } from '../../servers/mongo/collections/names.ts';
import { SYSTEM_DATABASES } from '../../servers/mongo/mongo-access.ts';
import { keyFamilyPattern, topLevelKeyFamily } from '../../servers/redis/keys/key-family.ts';
import { openRdbCollection, partsOf, type EncodedRdbValue } from '../../servers/redis/rdb/older-form.ts';
import { RdbCursor } from '../../servers/redis/rdb/rdb-cursor.ts';
import { decodeRedisModuleName, RDB_MODULE_TYPE } from '../../servers/redis/rdb/rdb-grammar.ts';
import { onMongoOf, type Side } from '../side.ts';
import type { RealValues } from './pseudonyms/real-values.ts';
import { readEveryDocument, readEveryKey, type Reading } from './read-all.ts';

export interface SearchedSubject {
  readonly section: 'collections' | 'keys';
  /** A namespace, or a family of keys. */
  readonly subject: string;
}

export interface SearchRequest extends Reading {
  readonly real: RealValues;
  /** The pattern of the rule that a key belongs to. */
  familyOf(name: string): string | undefined;
  isPublic(where: SearchedSubject, path: readonly string[]): boolean;
}

export interface FoundField extends SearchedSubject {
  /** Empty for the value of a key, and null for its name. */
  readonly path: string | null;
  readonly mask: Mask;
  readonly count: number;
}

export interface SearchResult {
  readonly found: readonly FoundField[];
  readonly documents: number;
  readonly keys: number;
  /** Keys whose values only their module can read, or that are too large. Their names were searched. */
  readonly unreadKeys: number;
  /** False if slots were migrating, so that keys may have been missed. */
  readonly isWhole: boolean;
}

const MOST_FIELDS = 100;
const MOST_CLEAN_NAMES = 10_000;
/** No shorter number is searched for. */
const LEAST_NUMBER = 1e8;
const DECODING = { bsonRegExp: true, validation: { utf8: false } } as const;

export async function searchTarget(target: Side, request: SearchRequest): Promise<SearchResult> {
  const search = new Search(request);
  let [documents, keys, unreadKeys] = [0, 0, 0];
  const inMongo = async (): Promise<void> => {
    const client = target.mongo!.client();
    for (const database of await onMongoOf(target, () => listDatabases(client))) {
      if (SYSTEM_DATABASES.has(database)) continue;
      // The collections that restores and copies have kept are searched too, because developers can read them.
      const list = () => listCollections(client, database, ({ name }) => !isServerCollection(name));
      for (const found of await onMongoOf(target, list)) {
        const where = { section: 'collections', subject: namespaceOf(found) } as const;
        search.visit({ options: found.options, indexes: found.indexes }, () => where, ['$definition']);
        await readEveryDocument(target, found, undefined, request, (document) => {
          documents += 1;
          search.visit(BSON.deserialize(document, DECODING), () => where, []);
        });
      }
    }
  };
  const inRedis = () =>
    readEveryKey(
      target,
      null,
      () => true,
      request,
      (key, value) => {
        const content = value && contentOf(value);
        keys += 1;
        if (content === null) unreadKeys += 1;
        search.visitKey(key, content);
      },
    );
  const [, isWhole] = await Promise.all([target.mongo && inMongo(), !target.redis || inRedis()]);
  return { found: [...search.found.values()], documents, keys, unreadKeys, isWhole };
}

/** Strings, arrays and maps. Null for a module's value. */
function contentOf(written: EncodedRdbValue): unknown {
  const cursor = new RdbCursor();
  cursor.bytes = written.value;
  if (written.type === 0) return cursor.borrowedString().toString();
  if (written.type === RDB_MODULE_TYPE)
    return decodeRedisModuleName(cursor.number64()) === 'ReJSON-RL' && cursor.byte() === 5
      ? cursor.string().toString()
      : null;
  const kind = redisKindOfRdbType(written.type);
  if (kind === 'other') return null;
  if (kind === 'stream')
    return Array.from(RedisValue.encoded(written).streamEntries(), ({ fields }) =>
      fields.flatMap((name, at) => (at % 2 === 0 ? new Map([[String(name), String(fields[at + 1])]]) : [])),
    );
  const elements = [...partsOf(openRdbCollection(written))];
  return kind === 'hash'
    ? new Map(elements.map(([name, value]) => [name!.toString(), value!.toString()]))
    : elements.map(([member]) => member!.toString());
}

class Search {
  readonly found = new Map<string, FoundField>();
  readonly #request: SearchRequest;
  readonly #cleanNames = new Set<string>();
  #finds = 0;

  constructor(request: SearchRequest) {
    this.#request = request;
  }

  visitKey(key: Buffer, content: unknown): void {
    const { real, familyOf } = this.#request;
    const name = key.toString();
    const inName = real.findIn(name);
    // A family's pattern keeps the words of the name, and those may be personal.
    const where = (): SearchedSubject => ({
      section: 'keys',
      subject: familyOf(name) ?? topLevelKeyFamily(keyFamilyPattern(Buffer.from(`${name.slice(0, inName?.from)}`))),
    });
    if (inName) this.#note(where(), null, inName.mask);
    this.visit(content, where, []);
  }

  visit(value: unknown, where: () => SearchedSubject, path: string[]): void {
    if (typeof value === 'string') this.#visitText(value, where, path);
    else if (typeof value === 'number') {
      if (value >= LEAST_NUMBER) this.#visitText(String(value), where, path);
    } else if (typeof value !== 'object' || value === null || value instanceof Date) return;
    else if (Array.isArray(value)) for (const each of value) this.visit(each, where, path);
    else if (value instanceof Map) for (const [name, each] of value) this.#visitField(name, each, where, path);
    else if (value instanceof Binary) this.#visitText(value.toString('utf8'), where, path);
    else if (value instanceof ObjectId || value instanceof Long) this.#visitText(value.toString(), where, path);
    else if (!('_bsontype' in value && value._bsontype === 'Decimal128'))
      for (const name in value) this.#visitField(name, (value as Record<string, unknown>)[name], where, path);
  }

  #visitField(name: string, value: unknown, where: () => SearchedSubject, path: string[]): void {
    const inName = this.#cleanNames.has(name) ? null : this.#request.real.findIn(name);
    if (inName === null && this.#cleanNames.size < MOST_CLEAN_NAMES) this.#cleanNames.add(name);
    path.push(inName ? '*' : name);
    if (inName) this.#note(where(), path, inName.mask);
    this.visit(value, where, path);
    path.pop();
  }

  #visitText(text: string, where: () => SearchedSubject, path: string[]): void {
    const found = this.#request.real.findIn(text);
    if (found === null) return;
    const before = this.#finds;
    // Only to name the field inside it.
    if (/^\s*[{[]/.test(text)) this.visit(parseJson(text), where, path);
    if (this.#finds === before) this.#note(where(), path, found.mask);
  }

  #note(where: SearchedSubject, parts: readonly string[] | null, mask: Mask): void {
    this.#finds += 1;
    if (this.#request.isPublic(where, parts ?? [])) return;
    const path = parts && parts.join('.');
    const id = JSON.stringify([where, path]);
    const count = (this.found.get(id)?.count ?? 0) + 1;
    if (count > 1 || this.found.size < MOST_FIELDS) this.found.set(id, { ...where, path, mask, count });
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    discard('invalid', error);
    return null;
  }
}
