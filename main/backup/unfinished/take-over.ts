// Goes on with what an earlier try left in a partial folder. It keeps only files that the journal names and that are byte for byte what was
// written. Everything else is removed.

import type { RedisDumpResult } from '../redis/copy/dump-redis.ts';
import type { ManifestFileEntry } from '../set/manifest.ts';
import type { BackupDataKey } from '../set/seal.ts';
import type { BackupFiles } from '../set/set-files.ts';
import { PARTIAL_BACKUP_OWNER_FILE, BACKUP_RESUME_JOURNAL_FILE } from '../set/set-folder.ts';
import {
  decodeBackupJournalLine,
  readBackupJournal,
  createBackupJournalWriter,
  type BackupJournalHeader,
  type BackupJournalLineContents,
  type BackupJournalLineKind,
  type DecodedBackupJournalLine,
  type BackupJournal,
  type BackupJournalWriter,
} from './journal.ts';

export interface ResumableBackupParts {
  readonly redis: RedisDumpResult | null;
  readonly mongo: ResumableMongoJournal | null;
}

/** The lines of MongoDB since its copy began. */
export interface ResumableMongoJournal {
  readonly begunMs: number;
  readonly moment: BackupJournalLineContents['moment'];
  readonly ranges: readonly BackupJournalLineContents['ranges'][];
  readonly segments: readonly BackupJournalLineContents['segment'][];
  readonly collections: readonly BackupJournalLineContents['collection'][];
  readonly oplog: readonly BackupJournalLineContents['oplog'][];
}

export interface ResumePartialBackupOptions {
  /** Where the journal lies. */
  readonly folder: string;
  readonly files: BackupFiles;
  readonly begin: BackupJournalHeader;
  readonly seal: BackupDataKey | null;
  /** True if this process wrote all of it. Then nothing has to be read again. */
  readonly isOwn: boolean;
  readonly signal: AbortSignal;
}

/** Throws `damaged` if the journal of an encrypted set was changed. */
export async function resumePartialBackup(
  options: ResumePartialBackupOptions,
): Promise<{ kept: ResumableBackupParts; writer: BackupJournalWriter }> {
  const { folder, files, begin, seal } = options;
  const read = await readBackupJournal(folder);
  const opened = read?.begin.id === begin.id ? decodeBackupJournal(read, seal) : [];
  const intact = await intactOf(opened.flatMap(filesOf), options);
  const lines = opened.filter((each) => filesOf(each).every(({ path }) => intact.has(path)));
  await removeOthers(files, lines);
  return { kept: resumableBackupParts(lines), writer: await createBackupJournalWriter(folder, begin, lines, seal) };
}

/** What the journal lists as finished. Of MongoDB only what follows its last moment. */
export function decodeBackupJournal(
  read: BackupJournal,
  seal: BackupDataKey | null,
): readonly DecodedBackupJournalLine[] {
  const lastMoment = read.lines.findLastIndex(({ kind }) => kind === 'moment');
  return read.lines.flatMap((line, index) => {
    const isVoid = index < lastMoment && line.kind !== 'redis';
    if (isVoid || line.kind === 'asked' || line.kind === 'stopped') return [];
    return [{ line, content: decodeBackupJournalLine({ begin: read.begin, line, index }, seal) }];
  });
}

async function intactOf(
  named: readonly ManifestFileEntry[],
  { files, isOwn, signal }: ResumePartialBackupOptions,
): Promise<ReadonlySet<string>> {
  if (!isOwn) return files.intact(named, signal);
  const sizes = await files.sizes(named.map(({ path }) => path));
  return new Set(named.filter(({ path, sizeBytes }) => sizes.get(path) === sizeBytes).map(({ path }) => path));
}

function filesOf({ content }: DecodedBackupJournalLine): readonly ManifestFileEntry[] {
  if ('files' in content) return content.files;
  if ('file' in content) return content.file ? [content.file] : [];
  return 'namespace' in content ? (content.written?.files ?? []) : [];
}

async function removeOthers(files: BackupFiles, lines: readonly DecodedBackupJournalLine[]): Promise<void> {
  const finished = lines.flatMap(filesOf).map(({ path }) => path);
  const named = new Set([PARTIAL_BACKUP_OWNER_FILE, BACKUP_RESUME_JOURNAL_FILE, ...finished]);
  for (const path of (await files.sizes(named)).keys()) if (!named.has(path)) await files.remove(path);
}

export function resumableBackupParts(lines: readonly DecodedBackupJournalLine[]): ResumableBackupParts {
  const contents = <Each extends BackupJournalLineKind>(kind: Each): readonly BackupJournalLineContents[Each][] =>
    lines.filter(({ line }) => line.kind === kind).map(({ content }) => content as BackupJournalLineContents[Each]);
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
