// Goes on with what an earlier try left in a partial folder. It keeps only files that the journal names and that are byte for byte what was
// written. Everything else is removed.

import type { DumpedRedis } from '../redis/copy/dump-redis.ts';
import type { SetFile } from '../set/manifest.ts';
import type { SetSeal } from '../set/seal.ts';
import type { SetFiles } from '../set/set-files.ts';
import { OWNER_FILE, UNFINISHED_FILE } from '../set/set-folder.ts';
import {
  openLine,
  readUnfinished,
  writeUnfinished,
  type JournalHeader,
  type JournalLineContents,
  type JournalLineKind,
  type OpenedJournal,
  type UnfinishedLines,
  type UnfinishedWriter,
} from './journal.ts';

export interface KeptParts {
  readonly redis: DumpedRedis | null;
  readonly mongo: KeptMongo | null;
}

/** The lines of MongoDB since its copy began. */
export interface KeptMongo {
  readonly begunMs: number;
  readonly moment: JournalLineContents['moment'];
  readonly ranges: readonly JournalLineContents['ranges'][];
  readonly segments: readonly JournalLineContents['segment'][];
  readonly collections: readonly JournalLineContents['collection'][];
  readonly oplog: readonly JournalLineContents['oplog'][];
}

export interface TakeOver {
  /** Where the journal lies. */
  readonly folder: string;
  readonly files: SetFiles;
  readonly begin: JournalHeader;
  readonly seal: SetSeal | null;
  /** True if this process wrote all of it. Then nothing has to be read again. */
  readonly isOwn: boolean;
  readonly signal: AbortSignal;
}

/** Throws `damaged` if the journal of an encrypted set was changed. */
export async function takeOver(options: TakeOver): Promise<{ kept: KeptParts; writer: UnfinishedWriter }> {
  const { folder, files, begin, seal } = options;
  const read = await readUnfinished(folder);
  const opened = read?.begin.id === begin.id ? openLines(read, seal) : [];
  const intact = await intactOf(opened.flatMap(filesOf), options);
  const lines = opened.filter((each) => filesOf(each).every(({ path }) => intact.has(path)));
  await removeOthers(files, lines);
  return { kept: keptParts(lines), writer: await writeUnfinished(folder, begin, lines, seal) };
}

/** What the journal lists as finished. Of MongoDB only what follows its last moment. */
export function openLines(read: UnfinishedLines, seal: SetSeal | null): readonly OpenedJournal[] {
  const lastMoment = read.lines.findLastIndex(({ kind }) => kind === 'moment');
  return read.lines.flatMap((line, index) => {
    const isVoid = index < lastMoment && line.kind !== 'redis';
    if (isVoid || line.kind === 'asked' || line.kind === 'stopped') return [];
    return [{ line, content: openLine({ begin: read.begin, line, index }, seal) }];
  });
}

async function intactOf(named: readonly SetFile[], { files, isOwn, signal }: TakeOver): Promise<ReadonlySet<string>> {
  if (!isOwn) return files.intact(named, signal);
  const sizes = await files.sizes(named.map(({ path }) => path));
  return new Set(named.filter(({ path, sizeBytes }) => sizes.get(path) === sizeBytes).map(({ path }) => path));
}

function filesOf({ content }: OpenedJournal): readonly SetFile[] {
  if ('files' in content) return content.files;
  if ('file' in content) return content.file ? [content.file] : [];
  return 'namespace' in content ? (content.written?.files ?? []) : [];
}

async function removeOthers(files: SetFiles, lines: readonly OpenedJournal[]): Promise<void> {
  const finished = lines.flatMap(filesOf).map(({ path }) => path);
  const named = new Set([OWNER_FILE, UNFINISHED_FILE, ...finished]);
  for (const path of (await files.sizes(named)).keys()) if (!named.has(path)) await files.remove(path);
}

export function keptParts(lines: readonly OpenedJournal[]): KeptParts {
  const contents = <Each extends JournalLineKind>(kind: Each): readonly JournalLineContents[Each][] =>
    lines.filter(({ line }) => line.kind === kind).map(({ content }) => content as JournalLineContents[Each]);
  const begun = lines.find(({ line }) => line.kind === 'moment');
  const [moment] = contents('moment');
  const mongo = begun &&
    moment && {
      begunMs: begun.line.atMs,
      moment,
      ranges: contents('ranges'),
      segments: contents('segment'),
      collections: contents('collection'),
      oplog: contents('oplog'),
    };
  return { redis: contents('redis').at(-1) ?? null, mongo: mongo ?? null };
}
