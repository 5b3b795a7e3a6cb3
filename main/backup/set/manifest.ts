// The manifest lists what a set contains and what every byte of it must be. It is written last and never changed, and its checksum shows an
// edit. What is learnt later (verified, proven) is in verification.json beside it.

import { z } from 'zod';
import packageInfo from '../../../package.json' with { type: 'json' };
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { isMoment } from '../../../shared/backups/moment.ts';
import { readPlain } from '../../kit/files/plain-file.ts';
import { ActivityInSet } from '../activity/activity-schema.ts';
import { StreamInSet } from '../redis/stream/slice-schema.ts';
import { CHUNK_BYTES, COMPRESSIONS } from './compression.ts';
import { damaged, storeError } from './errors.ts';
import { appError } from '../../kit/app-error.ts';
import { LineageInSet, LineageInSlice, SwapsInSlice } from '../mongo/oplog/lineage-schema.ts';

/** Relative, with `/`, and never out of the folder. */
const SetPath = z
  .string()
  .min(1)
  .refine(
    (path) => path.split('/').every((part) => part !== '' && part !== '.' && part !== '..') && !path.includes('\\'),
    'a path inside the set',
  );
export const Count = z.number().int().nonnegative();

const Sha256 = z.string().regex(/^[0-9a-f]{64}$/);

const MomentText = z.string().refine(isMoment, 'seconds.increment');

export const MANIFEST_FILE = 'manifest.json';
/** Enough for a set of 10 TB. */
export const LARGEST_MANIFEST_BYTES = 256 * 1024 * 1024;
const FORMAT = 'marsad-set';
/**
 * 1: files are hashed as a whole. 2: files are in chunks. 3: content hashes may be MurmurHash3. 4: a set may hold the oplog of its copy, and
 * collections in segments. 5: sets and slices name their place in history. All are read; new sets use 5.
 */
const FORMAT_VERSION = 5;

/** Data that does not compress grows a little, and a seal adds 16 bytes. */
const LARGEST_CHUNK_BYTES = CHUNK_BYTES + 64 * 1024;

/** A file in chunks, each packed by itself (see docs/backup-format.md). */
export const FileChunks = z.strictObject({
  compression: z.enum(COMPRESSIONS),
  /** Of the whole file before packing. Every chunk holds 4 MiB of them, the last one the rest. */
  plainBytes: Count,
  /** Stored size and SHA-256 of each chunk, in order. */
  stored: z.array(z.tuple([Count.max(LARGEST_CHUNK_BYTES), Sha256])).min(1),
  /** Only in an encrypted set. The file's own key is derived with it. */
  salt: z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .optional(),
});
export type FileChunks = z.infer<typeof FileChunks>;

/** What anybody can see in the folder. */
export const StoredFile = z.strictObject({ path: SetPath, sizeBytes: Count, sha256: Sha256 });
export type StoredFile = z.infer<typeof StoredFile>;

export const SetFile = StoredFile.extend({ chunks: FileChunks.optional() }).refine(
  hasWholeChunks,
  'chunks that make up the file',
);
export type SetFile = z.infer<typeof SetFile>;

/** A file of BSON documents, with what it must hold. */
export const DocumentsInFile = z.strictObject({
  file: SetPath,
  documents: Count,
  sizeBytes: Count,
  contentHash: z.string(),
});
export type DocumentsInFile = z.infer<typeof DocumentsInFile>;

/** The source's own count of a collection at a cluster time. */
export const ServerCount = z.strictObject({ clusterTime: MomentText, documents: Count });
export type ServerCount = z.infer<typeof ServerCount>;

/** Tells which writes of the set's oplog the files of a collection lack. */
export const CollectionReplay = z.strictObject({
  /** In hex. The oplog names the collection by it, whatever it was called at the time. */
  uuid: z.string(),
  /**
   * Ranges of _id in their order, each up to the next. `from` is the BSON document `{_id}` in base64, and null for the first. The files hold
   * every write to a range up to its `clusterTime`.
   */
  ranges: z.array(z.strictObject({ from: z.base64().nullable(), clusterTime: MomentText })).min(1),
  /** False if the files may hold later writes, too. */
  isExact: z.boolean(),
  counted: ServerCount.nullable(),
});
export type CollectionReplay = z.infer<typeof CollectionReplay>;

export const MongoCollectionInSet = z.strictObject({
  database: z.string(),
  name: z.string(),
  type: z.enum(['collection', 'view', 'timeseries']),
  documents: Count,
  /** Uncompressed BSON. */
  sizeBytes: Count,
  /** Hash of all documents in any order (see `ContentHash`). */
  contentHash: z.string(),
  indexes: Count,
  /** `snapshot`: the collection as it was at one moment (`clusterTime`). `majority`, `local`: it was read while writes went on. */
  readConcern: z.enum(['snapshot', 'majority', 'local']),
  clusterTime: z.string().nullable(),
  /** Null for views, and if it has `segments`. */
  dataFile: SetPath.nullable(),
  /** The files of a collection that was read in parts. The figures above are their sums. */
  segments: z.array(DocumentsInFile).optional(),
  metadataFile: SetPath,
  /** Present if the set's oplog holds writes to it. */
  replay: CollectionReplay.optional(),
});
export type MongoCollectionInSet = z.infer<typeof MongoCollectionInSet>;

/** Two times by the clock of the machine that took the set. */
export const TimeSpan = z.strictObject({ fromMs: Count, toMs: Count });

/** A collection that is not from the common moment. */
export const MongoApart = z.strictObject({
  namespace: z.string(),
  /**
   * `capped`: the server keeps no history of it. `changed`: it was dropped, renamed or recreated around the moment; if it is not in the
   * set, it was gone before it could be read. `history`: the backup took longer than the server keeps history.
   */
  reason: z.enum(['capped', 'changed', 'history']),
});
export type MongoApart = z.infer<typeof MongoApart>;

/** A collection, or a whole database, that could not be read. */
export const MongoMissing = z.strictObject({
  namespace: z.string(),
  reason: z.strictObject({ en: z.string(), ar: z.string() }),
});
export type MongoMissing = z.infer<typeof MongoMissing>;

/** Only in a set that was made from a dump of mongodump. */
export const DumpInSet = z.strictObject({
  /** Empty if the dump does not tell. */
  toolVersion: z.string(),
  /**
   * What was written to the server during the dump (--oplog). With it all collections are as they were at `upTo`. Null if there is none.
   */
  oplog: z
    .strictObject({
      file: SetPath,
      /** Its first and last entry. */
      from: MomentText,
      upTo: MomentText,
      entries: Count,
      sizeBytes: Count,
      contentHash: z.string(),
    })
    .nullable(),
});
export type DumpInSet = z.infer<typeof DumpInSet>;

export const MongoInSet = z.strictObject({
  version: z.string(),
  replicaSet: z.string(),
  members: z.array(z.strictObject({ key: z.string(), host: z.string(), port: Count, state: z.string() })),
  /**
   * What the set promises. `point-in-time`: a restore gives all collections as they were at `clusterTime`, except those
   * in `apart`. `each-collection`: they are of different times.
   */
  consistency: z.enum(['point-in-time', 'each-collection']),
  /** The moment as `seconds.increment`. Null in older sets, and if the server keeps no history. */
  clusterTime: z.string().nullable().default(null),
  /**
   * At some time between these two, all collections were as they are in the set: it contains every write confirmed before and none begun
   * after. Absent in older sets, and if there was no primary.
   */
  asOf: TimeSpan.optional(),
  lineage: LineageInSet.optional(),
  /** The writes that were made during the copy. Absent if the files of the collections alone are as of `clusterTime`. */
  oplog: z.strictObject({ after: MomentText, parts: z.array(DocumentsInFile) }).optional(),
  /** Why the set is not one point in time of the whole deployment. */
  inconsistency: z.enum(['standalone', 'no-oplog-access', 'oplog-outrun', 'shard']).optional(),
  /** The replica set is one shard of a sharded cluster. */
  shard: z.literal(true).optional(),
  /** Collections that are not from that moment. */
  apart: z.array(MongoApart).default([]),
  /**
   * No majority of the replica set could confirm what was read, so it may be rolled back after an election. Absent if all of it was
   * confirmed, or if it is no replica set.
   */
  unconfirmed: z.literal(true).optional(),
  /** What there was and is not in the set. Absent if it holds all of it. */
  missing: z.array(MongoMissing).min(1).optional(),
  /** Users and roles were wanted, and the user of the backup was not allowed to read them. */
  accountsDenied: z.literal(true).optional(),
  startedMs: Count,
  finishedMs: Count,
  /** User databases, including empty ones, which a dump would leave out, and those that are missing. */
  databases: z.array(z.string()),
  collections: z.array(MongoCollectionInSet),
  /** Absent if the set was read from servers. A dump does not tell the members, and not always the versions. */
  dump: DumpInSet.optional(),
});
export type MongoInSet = z.infer<typeof MongoInSet>;

export const RedisShardInSet = z.strictObject({
  primary: z.string(),
  ranges: z.array(z.strictObject({ from: Count, to: Count })),
  readFrom: z.strictObject({ nodeId: z.string(), role: z.enum(['primary', 'replica']), host: z.string(), port: Count }),
  file: SetPath,
  rdbVersion: Count,
  keys: Count,
  keysWithTtl: Count,
  /** Keys outside database 0. Standalone servers and Valkey 9 clusters have them. */
  keysElsewhere: Count.default(0),
  functions: Count,
  /** The largest value as the RDB holds it; a server must take it in one piece. Absent in older sets. */
  largestValueBytes: Count.optional(),
  /** Number of keys of each RDB type. Older sets do not have it, nor modules. */
  keysByType: z.record(z.string().regex(/^\d{1,3}$/), Count).optional(),
  /** Keys written by modules, by the name of their data type. */
  modules: z.record(z.string(), z.strictObject({ keys: Count, hasMore: z.boolean() })).optional(),
  /** Memory of the keys on the node that wrote the RDB, as it reports it. */
  memoryBytes: Count.optional(),
  /** Users and configuration of the node. Absent in older sets. */
  settingsFile: SetPath.optional(),
  hasChecksum: z.boolean(),
  /** The node had functions, and refused FUNCTION DUMP to the scan. */
  functionsDenied: z.literal(true).optional(),
  /** The file or AOF manifest that the shard was made from. `readFrom` then names no server. */
  adoptedFrom: z.string().optional(),
  replicationId: z.string().nullable(),
  replicationOffset: Count.nullable(),
  startedMs: Count,
  /** When its first bytes came. The moment of the shard lies between `startedMs` and this. Absent in older sets. */
  begunMs: Count.optional(),
  finishedMs: Count,
});
export type RedisShardInSet = z.infer<typeof RedisShardInSet>;

export const RedisInSet = z.strictObject({
  version: z.string(),
  mode: z.enum(['cluster', 'standalone']),
  /** `each-shard`: each shard is of one point in time. `each-key`: it was read by SCAN, and each key is of a time of its own. */
  consistency: z.enum(['each-shard', 'each-key']),
  members: z.array(
    z.strictObject({
      id: z.string(),
      host: z.string(),
      port: Count,
      role: z.enum(['primary', 'replica']),
      primary: z.string().nullable(),
    }),
  ),
  shards: z.array(RedisShardInSet),
});
export type RedisInSet = z.infer<typeof RedisInSet>;

/** A slice of the oplog. It begins with the last entry of the slice before it, which proves that nothing is missing in between. */
export const OplogInSet = z.strictObject({
  version: z.string(),
  replicaSet: z.string(),
  readFrom: z.string(),
  /** The last entry before the slice. */
  after: MomentText,
  /** Its last entry, and the term of the primary that wrote it. */
  upTo: MomentText,
  term: Count,
  /** Without the first one, which belongs to the slice before. */
  entries: Count,
  sizeBytes: Count,
  /** Hash of all entries in any order (see `ContentHash`). */
  contentHash: z.string(),
  file: SetPath,
  /** The slice before it, with its link (see `sliceHeader`). Null for the first of a chain. */
  previous: z.strictObject({ id: z.string(), link: Sha256 }).nullable(),
  /** Only in a merged slice: the last of its parts, by which the next slice names it. */
  endsAs: z.strictObject({ id: z.string(), link: Sha256 }).optional(),
  /** Why a new chain begins. */
  gap: z.enum(['outrun', 'rollback']).nullable(),
  /** Absent in older slices. No part of the link. */
  activity: ActivityInSet.optional(),
  lineage: LineageInSlice.optional(),
  swaps: SwapsInSlice.optional(),
});
export type OplogInSet = z.infer<typeof OplogInSet>;

export const Tool = z.strictObject({ name: z.literal('marsad'), version: z.string() });

export const Manifest = z.strictObject({
  format: z.literal(FORMAT),
  formatVersion: z.literal([1, 2, 3, 4, FORMAT_VERSION]),
  tool: Tool,
  id: z.string(),
  profileId: z.string(),
  operator: z.string(),
  parameters: z.record(z.string(), z.string()),
  startedMs: Count,
  finishedMs: Count,
  mongo: MongoInSet.nullable(),
  redis: RedisInSet.nullable(),
  /** Only in a slice, which contains nothing else. */
  oplog: OplogInSet.optional(),
  /** Only in a slice of Redis' replication stream. */
  stream: StreamInSet.optional(),
  /** Of such a slice: the real names of its renamed commands. They are secrets of the server, so no clear header has them. */
  renamedCommands: z.record(z.string(), z.string()).optional(),
  files: z.array(SetFile),
});
export type Manifest = z.infer<typeof Manifest>;

export const NEW_MANIFEST = { format: FORMAT, formatVersion: FORMAT_VERSION } as const;

/** The text of a manifest, clear or sealed, with a checksum of everything else. */
export function manifestText(document: object): string {
  return textOf({ ...document, checksum: checksumOf(document) });
}

function textOf(manifest: object): string {
  return `${JSON.stringify(manifest, null, 1)}\n`;
}

/**
 * The content of the manifest's file; its checksum has been checked. Throws `not_found`, `damaged`, or `unsupported` for a newer format.
 */
export async function readDocument(setFolder: string): Promise<Record<string, unknown>> {
  return parseDocument(await readManifestText(setFolder));
}

/** The manifest as it lies in the folder. Throws `not_found`, `damaged`, `limited`. */
export async function readManifestText(setFolder: string): Promise<string> {
  try {
    const bytes = await readPlain(join(setFolder, MANIFEST_FILE), { mostBytes: LARGEST_MANIFEST_BYTES });
    return bytes.toString('utf8');
  } catch (error) {
    throw storeError(error, MANIFEST_FILE);
  }
}

export function parseDocument(content: string): Record<string, unknown> {
  let raw: unknown;
  try {
    raw = JSON.parse(content);
  } catch {
    throw damaged('damage.not-json', { file: MANIFEST_FILE });
  }
  if (typeof raw !== 'object' || raw === null) throw damaged('damage.no-manifest', { file: MANIFEST_FILE });
  const { checksum, ...rest } = raw as Record<string, unknown>;
  if (
    rest['format'] === FORMAT &&
    typeof rest['formatVersion'] === 'number' &&
    rest['formatVersion'] > FORMAT_VERSION
  ) {
    throw appError('unsupported', 'backup.set-written-format-version-reads', {
      formatVersion: rest['formatVersion'],
      formatVersion2: FORMAT_VERSION,
    });
  }
  if (!isAsWritten(content, raw, rest, checksum))
    throw damaged('damage.changed-after-written-checksum-does', { file: MANIFEST_FILE });
  return rest;
}

function isAsWritten(content: string, raw: object, rest: object, checksum: unknown): boolean {
  try {
    return checksum === checksumOf(rest) && content === textOf(raw);
  } catch {
    return false; // nested deeper than can be written at all
  }
}

export function asManifest<Schema extends z.ZodType>(document: unknown, schema: Schema): z.output<Schema> {
  const parsed = schema.safeParse(document);
  if (!parsed.success)
    throw damaged('damage.manifest-of-other-shape', {
      file: MANIFEST_FILE,
      faults: z.prettifyError(parsed.error).slice(0, 500),
    });
  return parsed.data;
}

/** With sizes that contradict each other a reader would look in the wrong place. */
function hasWholeChunks({ sizeBytes, chunks }: { sizeBytes: number; chunks?: FileChunks | undefined }): boolean {
  if (chunks === undefined) return true;
  const whole = chunks.stored.reduce((sum, [bytes]) => sum + bytes, 0) === sizeBytes;
  return whole && chunks.stored.length === Math.max(1, Math.ceil(chunks.plainBytes / CHUNK_BYTES));
}

/** SHA-256 of its JSON text, in hex. */
export function checksumOf(manifest: object): string {
  return createHash('sha256').update(JSON.stringify(manifest)).digest('hex');
}

/** Every manifest names it. */
export const TOOL_VERSION = packageInfo.version;
