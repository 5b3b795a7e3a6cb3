// Notes in `unfinished.jsonl` which parts of an unfinished set are done, one line each. Contents are encrypted if the set is; counts and
// times are not. A lost line only means that work is done twice: whoever goes on checks every file that the journal names.

import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { ERROR_CODES } from '../../../shared/errors.ts';
import { openPlain, readPlain, replacePlain } from '../../kit/files/plain-file.ts';
import { WrappedKey } from '../keys/wrapped-key.ts';
import { damaged } from '../set/errors.ts';
import { sizeAndAge } from '../set/files.ts';
import {
  TimeSpan,
  Count,
  LARGEST_MANIFEST_BYTES,
  MongoApart,
  MongoCollectionInSet,
  RedisInSet,
  ServerCount,
  SetFile,
} from '../set/manifest.ts';
import { deriveKey, openText, sealText, type SetSeal } from '../set/seal.ts';
import { setIdIn, startedMsOf, UNFINISHED_FILE } from '../set/set-folder.ts';
import type { UnfinishedBackup } from '../stores/set-store.ts';

/** A line is on disk after this time at most, or when the part ends. */
const SYNC_EVERY_MS = 1000;

const JournalHeader = z.strictObject({
  format: z.literal('marsad-unfinished'),
  formatVersion: z.literal(1),
  id: z.string(),
  profileId: z.string(),
  startedMs: Count,
  /** The encrypted data key of the set; null if the set is not encrypted. */
  key: WrappedKey.nullable(),
});
export type JournalHeader = z.infer<typeof JournalHeader>;

/** `file` is null if there were no documents. */
const inFile = { file: SetFile.nullable(), documents: Count, sizeBytes: Count, contentHash: z.string() };

/** What a kind of line contains; encrypted if the set is. */
export const CONTENTS = {
  /** How the set was asked for. */
  asked: z.strictObject({ operator: z.string(), parameters: z.record(z.string(), z.string()) }),
  /** All shards. */
  redis: z.strictObject({
    redis: RedisInSet.refine(({ shards }) => shards.length > 0, 'shards'),
    files: z.array(SetFile),
  }),
  /** MongoDB begins, or begins anew: earlier lines of collections no longer count. `found`: one BSON document each, in base64. */
  moment: z.strictObject({
    clusterTime: z.string().nullable(),
    /** By the clock of the machine that took it; null if nobody can say. */
    asOf: TimeSpan.nullable(),
    databases: z.array(z.string()),
    found: z.array(z.base64()),
    /** Null if the profile's user may not read them. */
    accounts: z.array(z.base64()).nullable(),
    unsettled: z.array(z.string()),
  }),
  /** The bounds between the ranges in which a collection is read. `key` is its UUID, or else its namespace. */
  ranges: z.strictObject({ key: z.string(), bounds: z.array(z.base64()) }),
  segment: z.strictObject({
    key: z.string(),
    from: z.base64().nullable(),
    to: z.base64().nullable(),
    readConcern: MongoCollectionInSet.shape.readConcern,
    clusterTime: z.string().nullable(),
    ...inFile,
  }),
  /** All its segments are written. The second form is that of older versions, which had no segments. */
  collection: z.union([
    z.strictObject({ key: z.string(), counted: ServerCount.nullable() }),
    z.strictObject({
      namespace: z.string(),
      written: z.strictObject({ collection: MongoCollectionInSet, files: z.array(SetFile) }).nullable(),
      apart: MongoApart.nullable(),
    }),
  ]),
  oplog: z.strictObject({
    after: z.string(),
    upTo: z.string(),
    ...inFile,
    created: z.array(z.string()),
    written: z.array(z.string()),
  }),
  stopped: z.strictObject({ message: z.string(), hint: z.string().nullable() }),
};
export type JournalLineContents = {
  readonly [Kind in keyof typeof CONTENTS]: z.infer<(typeof CONTENTS)[Kind]>;
};
export type JournalLineKind = keyof JournalLineContents;

const line = { atMs: Count, content: z.unknown() };
const JournalLine = z.discriminatedUnion('kind', [
  z.strictObject({ ...line, kind: z.literal('asked'), runId: z.string() }),
  z.strictObject({ ...line, kind: z.literal('redis'), shards: Count, keys: Count }),
  z.strictObject({ ...line, kind: z.literal('moment'), collections: Count }),
  z.strictObject({ ...line, kind: z.literal('collection'), documents: Count }),
  z.strictObject({ ...line, kind: z.literal('ranges') }),
  z.strictObject({ ...line, kind: z.literal('segment') }),
  z.strictObject({ ...line, kind: z.literal('oplog') }),
  z.strictObject({ ...line, kind: z.literal('stopped'), code: z.enum(ERROR_CODES) }),
]);
export type JournalLine = z.infer<typeof JournalLine>;
type Of<Each extends JournalLineKind> = Extract<JournalLine, { readonly kind: Each }>;
/** The part of a line that is never encrypted. */
export type UnencryptedFields<Each extends JournalLineKind> = Omit<Of<Each>, 'kind' | 'content'>;

export interface UnfinishedLines {
  readonly begin: JournalHeader;
  readonly lines: readonly JournalLine[];
}

/** Null if there is no journal of ours. Lines after the first incomplete one are ignored. */
export async function readUnfinished(folder: string): Promise<UnfinishedLines | null> {
  const bytes = readPlain(join(folder, UNFINISHED_FILE), { mostBytes: LARGEST_MANIFEST_BYTES });
  const [first, ...rest] = (await bytes.catch(() => '')).toString().split('\n');
  const begin = parseLine(JournalHeader, first ?? '');
  if (begin === null) return null;
  const lines: JournalLine[] = [];
  for (const each of rest) {
    const parsed = parseLine(JournalLine, each);
    if (parsed === null) break;
    lines.push(parsed);
  }
  return { begin, lines };
}

function parseLine<Schema extends z.ZodType>(schema: Schema, content: string): z.infer<Schema> | null {
  try {
    return schema.parse(JSON.parse(content));
  } catch {
    return null; // cut in the middle, or not written by us
  }
}

/** Throws `damaged` if the line is not what was written there. `index` counts the lines after the first. */
export function openLine<Each extends JournalLineKind>(
  { begin, line, index }: { readonly begin: JournalHeader; readonly line: Of<Each>; readonly index: number },
  seal: SetSeal | null,
): JournalLineContents[Each] {
  const { content, ...shown } = line;
  const plain =
    seal === null ? content : JSON.parse(openText(String(content), keyOf(seal), placeOf(begin, index, shown)));
  const parsed = CONTENTS[line.kind].safeParse(plain);
  if (!parsed.success) throw damaged('damage.line-not-one-unfinished-set', { index: index + 2, file: UNFINISHED_FILE });
  return parsed.data as JournalLineContents[Each];
}

/** The last line that says how the set was asked for. Throws `damaged`. */
export function lastAsked({ begin, lines }: UnfinishedLines, seal: SetSeal | null): JournalLineContents['asked'] {
  const index = lines.findLastIndex(({ kind }) => kind === 'asked');
  const line = lines[index];
  if (line?.kind !== 'asked') throw damaged('damage.does-not-say-how-set', { file: UNFINISHED_FILE });
  return openLine({ begin, line, index }, seal);
}

export interface OpenedJournal {
  readonly line: JournalLine;
  readonly content: JournalLineContents[JournalLineKind];
}

export interface UnfinishedWriter {
  /** Lines are written one after another, however many calls are under way. */
  append<Each extends JournalLineKind>(
    kind: Each,
    shown: UnencryptedFields<Each>,
    content: JournalLineContents[Each],
  ): Promise<void>;
  /** Resolves when all lines are on disk. */
  close(): Promise<void>;
}

/** Begins a journal in the folder. With `kept` it starts with these lines of an earlier one. */
export async function writeUnfinished(
  folder: string,
  begin: JournalHeader,
  kept: readonly OpenedJournal[],
  seal: SetSeal | null,
): Promise<UnfinishedWriter> {
  const lineText = lineWriter(begin, seal);
  const texts = kept.map(({ line: { content: _sealed, ...shown }, content }, index) => lineText(index, shown, content));
  const path = join(folder, UNFINISHED_FILE);
  await replacePlain(path, [JSON.stringify(begin), ...texts, ''].join('\n'));
  const handle = await openPlain(path, { to: 'append' });
  return createWriter(handle, kept.length, lineText);
}

/** Notes in the journal why nobody goes on with it, whoever wrote it until then. */
export async function noteStopped(
  folder: string,
  { begin, lines }: UnfinishedLines,
  seal: SetSeal | null,
  { atMs, code, ...content }: UnencryptedFields<'stopped'> & JournalLineContents['stopped'],
): Promise<void> {
  const kept = lines.map((line, index) => ({ line, content: openLine({ begin, line, index }, seal) }));
  const writer = await writeUnfinished(folder, begin, kept, seal);
  await writer.append('stopped', { atMs, code }, content);
  await writer.close();
}

function createWriter(handle: FileHandle, first: number, lineText: ReturnType<typeof lineWriter>): UnfinishedWriter {
  let index = first;
  let syncedMs = performance.now();
  let last: Promise<void> = Promise.resolve();
  const write = async (text: string): Promise<void> => {
    await handle.appendFile(text);
    if (performance.now() - syncedMs < SYNC_EVERY_MS) return;
    await handle.sync();
    syncedMs = performance.now();
  };
  return {
    append(kind, shown, content) {
      const text = `${lineText(index, { kind, ...shown }, content)}\n`;
      index += 1;
      last = last.then(() => write(text));
      return last;
    },
    async close() {
      try {
        await last;
        await handle.sync();
      } finally {
        await handle.close();
      }
    },
  };
}

function lineWriter(begin: JournalHeader, seal: SetSeal | null) {
  return (index: number, shown: object, content: object): string => {
    const sealed = seal && sealText(JSON.stringify(content), keyOf(seal), placeOf(begin, index, shown));
    return JSON.stringify({ ...shown, content: sealed ?? content });
  };
}

function keyOf({ dataKey, setId }: SetSeal): Buffer {
  return deriveKey(dataKey, Buffer.from(setId), 'marsad unfinished set');
}

/** Binds an encrypted line to its set, its place and its clear part. */
function placeOf({ id, profileId, startedMs }: JournalHeader, index: number, shown: object): string {
  return JSON.stringify([id, profileId, startedMs, index, Object.entries(shown).sort(([a], [b]) => (a < b ? -1 : 1))]);
}

/** What anybody can say of an unfinished set without its key. `folder` may be missing. */
export async function describeUnfinished(name: string, folder: string): Promise<UnfinishedBackup> {
  const setId = setIdIn(name);
  const [{ sizeBytes, lastWriteMs }, read] = await Promise.all([sizeAndAge(folder), readUnfinished(folder)]);
  const reported = { name, setId, startedMs: startedMsOf(setId), sizeBytes, lastWriteMs };
  if (read === null) return { ...reported, profileId: null, holds: null, stopped: null, isNoted: false };
  const { begin, lines } = read;
  const last = <Each extends JournalLineKind>(kind: Each) =>
    lines.findLast((line): line is Of<Each> => line.kind === kind);
  const redis = last('redis');
  const moment = last('moment');
  const since = lines.slice(moment ? lines.indexOf(moment) : 0);
  const collections = since.filter((line) => line.kind === 'collection');
  const hasDocuments = collections.length > 0 || since.some(({ kind }) => kind === 'segment');
  const asked = last('asked');
  const end = lines.at(-1);
  const documents = collections.reduce((sum, each) => sum + each.documents, 0);
  const message = begin.key === null ? messageOf(end?.content) : null;
  const isStopped = end?.kind === 'stopped' && asked !== undefined;
  return {
    ...reported,
    profileId: begin.profileId,
    holds: {
      redis: redis ? { shards: redis.shards, keys: redis.keys } : null,
      mongo: moment
        ? { collections: Math.min(collections.length, moment.collections), of: moment.collections, documents }
        : null,
    },
    stopped: isStopped ? { atMs: end.atMs, code: end.code, message, runId: asked.runId } : null,
    isNoted: asked !== undefined && (redis !== undefined || hasDocuments),
  };
}

function messageOf(content: unknown): string | null {
  const { message } = (content ?? {}) as { readonly message?: unknown };
  return typeof message === 'string' ? message : null;
}
