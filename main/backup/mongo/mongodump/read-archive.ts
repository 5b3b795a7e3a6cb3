// Reads an archive of mongodump: a prelude that announces the collections, then blocks of their documents, interleaved. Each collection
// ends with the checksum of all its documents. Trusts nothing: every deviation from the format is damage, and the error tells its place.
// Holds only the prelude and one document.

import { damaged } from '../../../kit/damage.ts';
import { crc64Loop } from '../../../servers/redis/rdb/crc64-loop.ts';
import { Crc64 } from '../../../servers/redis/rdb/crc64.ts';
import {
  validateBsonDocument,
  parseBsonFields,
  isBsonFieldTrue,
  type RawBsonFields,
  bsonStringField,
} from '../../../servers/mongo/raw/bson.ts';
import { eachDumpedDocument, type DumpedDocuments, splitDumpedDocuments, withOffsetInErrors } from './dump-stream.ts';
import { appError } from '../../../kit/app-error.ts';

export const MONGODUMP_ARCHIVE_MAGIC = Buffer.from('6de29981', 'hex');
const FORMAT_VERSION = '0.1';
/** Enough for some hundred thousand collections. */
const LARGEST_PRELUDE_BYTES = 64 * 1024 * 1024;
export const TIME_SERIES_BUCKETS_PREFIX = 'system.buckets.';

const INT64 = 0x12;

export interface ArchivedCollection {
  readonly database: string;
  readonly collection: string;
  /** Empty in older archives. */
  readonly type: string;
  /** As in `<collection>.metadata.json`; empty where there is none. */
  readonly metadata: string;
}

export interface MongodumpArchivePrelude {
  readonly serverVersion: string;
  readonly toolVersion: string;
  readonly announced: readonly ArchivedCollection[];
}

export type MongodumpArchivePart =
  | { readonly kind: 'prelude'; readonly prelude: MongodumpArchivePrelude }
  | { readonly kind: 'documents'; readonly of: ArchivedCollection; readonly run: DumpedDocuments }
  /** All its documents came, and they are the ones that were written. */
  | { readonly kind: 'end'; readonly of: ArchivedCollection };

interface Collection {
  readonly of: ArchivedCollection;
  readonly checksum: ArchiveChecksum;
  isClosed: boolean;
}

/** The prelude comes first. Throws `damaged` with the place, `unsupported` for another version of the format. */
export async function* readMongodumpArchive(stream: AsyncIterable<Buffer>): AsyncGenerator<MongodumpArchivePart> {
  const reading = new Reading();
  for await (const run of splitDumpedDocuments(afterMagic(stream), MONGODUMP_ARCHIVE_MAGIC.length))
    yield* reading.take(run);
  reading.end();
}

async function* afterMagic(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let head: Buffer | null = Buffer.alloc(0);
  for await (const part of stream) {
    if (head === null) yield part;
    else {
      head = Buffer.concat([head, part]);
      if (head.length < MONGODUMP_ARCHIVE_MAGIC.length) continue;
      requireMagic(head);
      yield head.subarray(MONGODUMP_ARCHIVE_MAGIC.length);
      head = null;
    }
  }
  if (head !== null) requireMagic(head);
}

function requireMagic(head: Buffer): void {
  if (!head.subarray(0, MONGODUMP_ARCHIVE_MAGIC.length).equals(MONGODUMP_ARCHIVE_MAGIC))
    throw damaged('damage.this-no-archive-mongodump', { offset: 0 });
}

class Reading {
  #place: 'beginning' | 'prelude' | 'between' | 'block' = 'beginning';
  #prelude: { serverVersion: string; toolVersion: string; announced: ArchivedCollection[] } = {
    serverVersion: '',
    toolVersion: '',
    announced: [],
  };
  #preludeBytes = 0;
  readonly #collections = new Map<string, Collection>();
  /** The collection of this block; null behind the header that closes a collection. */
  #current: Collection | null = null;

  *take(run: DumpedDocuments): Generator<MongodumpArchivePart> {
    const { documents, offset } = run;
    if (documents === null) return yield* this.#endBlock(offset);
    const isBegin = this.#place === 'beginning' || this.#place === 'between';
    const headerBytes = isBegin ? documents.readInt32LE(0) : 0;
    if (isBegin) yield* this.#begin(documents.subarray(0, headerBytes), offset);
    if (headerBytes === documents.length) return;
    const rest = { documents: documents.subarray(headerBytes), offset: offset + headerBytes };
    if (this.#place === 'prelude') return this.#announce(rest);
    if (this.#current === null) throw damaged('damage.documents-stand-behind-end-their', { offset: rest.offset });
    this.#current.checksum.update(rest.documents);
    yield { kind: 'documents', of: this.#current.of, run: rest };
  }

  /** Throws if something announced did not come. */
  end(): void {
    if (this.#place !== 'between') throw damaged('damage.archive-ends-before-whole');
    for (const { of, isClosed } of this.#collections.values())
      if (!isClosed && of.type !== 'view')
        throw damaged('damage.archive-ends-before-part', { name: archivedNamespace(of) });
  }

  *#endBlock(offset: number): Generator<MongodumpArchivePart> {
    if (this.#place === 'beginning' || this.#place === 'between')
      throw damaged('damage.block-has-no-header', { offset });
    if (this.#place === 'prelude') yield { kind: 'prelude', prelude: this.#prelude };
    this.#place = 'between';
    this.#current = null;
  }

  *#begin(header: Buffer, offset: number): Generator<MongodumpArchivePart> {
    const fields = withOffsetInErrors(offset, () => checkedFields(header));
    if (this.#place === 'beginning') {
      this.#place = 'prelude';
      const version = bsonStringField(fields, 'version');
      if (version !== FORMAT_VERSION)
        throw appError('unsupported', 'backup.archive-written-format-read', { version, formatVersion: FORMAT_VERSION });
      this.#prelude.serverVersion = bsonStringField(fields, 'server_version');
      this.#prelude.toolVersion = bsonStringField(fields, 'tool_version');
      return;
    }
    this.#place = 'block';
    const collection = withOffsetInErrors(offset, () => this.#find(fields));
    if (!isBsonFieldTrue(fields, 'EOF')) {
      this.#current = collection;
      return;
    }
    collection.isClosed = true;
    if (collection.checksum.digest() !== checksumIn(fields))
      throw damaged('damage.documents-not-those-were-written', { offset, name: archivedNamespace(collection.of) });
    yield { kind: 'end', of: collection.of };
  }

  #find(fields: RawBsonFields): Collection {
    const database = bsonStringField(fields, 'db');
    const name = bsonStringField(fields, 'collection');
    const collection = this.#collections.get(keyOf(database, name));
    if (!collection || checksumIn(fields) === null || fields.get('EOF')?.type !== 0x08)
      throw damaged('damage.block-header-none-collection-announced');
    if (collection.isClosed) throw damaged('damage.goes-on-behind-end', { name: archivedNamespace(collection.of) });
    return collection;
  }

  #announce(run: DumpedDocuments): void {
    this.#preludeBytes += run.documents?.length ?? 0;
    if (this.#preludeBytes > LARGEST_PRELUDE_BYTES) throw appError('limited', 'backup.prelude-archive-larger-than-64');
    eachDumpedDocument(run, (document) => {
      const fields = checkedFields(document);
      const of = {
        database: bsonStringField(fields, 'db'),
        collection: bsonStringField(fields, 'collection'),
        type: bsonStringField(fields, 'type'),
        metadata: bsonStringField(fields, 'metadata'),
      };
      this.#prelude.announced.push(of);
      const collection = { of, checksum: new ArchiveChecksum(), isClosed: false };
      // Servers before 8.3 keep the documents of a time series under another name.
      const names =
        of.type === 'timeseries' ? [of.collection, TIME_SERIES_BUCKETS_PREFIX + of.collection] : [of.collection];
      for (const key of names.map((name) => keyOf(of.database, name))) {
        if (this.#collections.has(key)) throw damaged('damage.announced-twice', { name: archivedNamespace(of) });
        this.#collections.set(key, collection);
      }
    });
  }
}

function checkedFields(document: Buffer): RawBsonFields {
  validateBsonDocument(document, 0, document.length);
  return parseBsonFields(document);
}

function checksumIn(fields: RawBsonFields): bigint | null {
  const field = fields.get('CRC');
  return field?.type === INT64 ? field.bytes.readBigUInt64LE(0) : null;
}

function keyOf(database: string, collection: string): string {
  return `${database}\0${collection}`;
}

export function archivedNamespace({ database, collection }: ArchivedCollection): string {
  return database === '' ? collection : `${database}.${collection}`;
}

const LOOP = crc64Loop(0xc96c5795d7870f42n);

/** CRC-64 as archives of mongodump have it: ECMA polynomial, reflected, both ends inverted. */
class ArchiveChecksum {
  readonly #checksum = new Crc64(LOOP, -1);

  update(bytes: Uint8Array): void {
    this.#checksum.update(bytes);
  }

  digest(): bigint {
    return BigInt.asUintN(64, ~this.#checksum.digest().readBigUInt64LE());
  }
}
