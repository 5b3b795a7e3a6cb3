// All runbooks there are: those in code, the shipped files, and the user's own, which may change while the console runs. A
// file with a fault is told with its fault and never runs; what was planned from an older text goes on by its own data.
// The user's files are written whole or not at all, never over somebody else's change, and removed into a trash folder.

import { hash } from 'node:crypto';
import { watch, type FSWatcher } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import {
  CUSTOM_RUNBOOK_FILES_TABLES,
  type CheckedRunbookFile,
  type CustomRunbookFileRow,
  type CustomRunbookFilesState,
  type RunbookFileText,
} from '../../../shared/model/runs/runbook-file.ts';
import { ifMissing } from '../../kit/files/missing.ts';
import { invalidUserFileError, readUserFile } from '../../kit/files/user-file.ts';
import { parseFailure, type ParseResult } from '../../../shared/input/fault.ts';
import { MAX_FILE_BYTES } from '../../../shared/input/file-limits.ts';
import { createLiveState, type Live } from '../../kit/live.ts';
import type { Runbook } from '../engine/runbook.ts';
import { renameOverriddenRunbooks } from './displaced.ts';
import { checkRunbookSource } from './preview.ts';
import {
  overriddenRunbookIds,
  requireValidRunbookFiles,
  resolveRunbookFiles,
  type ResolvedRunbookFile,
  type RunbookSourceFile,
} from './resolve-files.ts';
import { appError } from '../../kit/app-error.ts';
import { renamePath, writeAtomically } from '../../kit/platform/files.ts';

const SETTLE_MS = 150;

export function shippedRunbooksFolder(): string {
  return fileURLToPath(new URL('../../../assets/runbooks', import.meta.url));
}

interface FileLibraryOptions {
  readonly code: readonly Runbook[];
  /** `<settings>/runbooks`; made when it is not there. */
  readonly ownFolder: string;
  readonly lifetime: Lifetime;
  report(error: unknown): void;
  /** Default: what comes with the console. */
  readonly shippedFolder?: string;
}

export interface RunbookFileLibrary {
  /** In the order they are offered. If `wantedId` is a runbook in code, the files are left out, and need not be parsed. */
  runbooks(wantedId?: string): readonly Runbook[];
  /** The user's files, faulty ones too. */
  readonly own: Live<CustomRunbookFilesState>;
  readonly ownFolder: string;
  /** Every file as last read. */
  files(): readonly ResolvedRunbookFile[];
  /** A text as if it were saved under that name, which need not be there yet. */
  check(asked: { readonly fileName: string | null; readonly source: string }): CheckedRunbookFile;
  /** Reads the user's files again now. */
  reload(): Promise<void>;
}

const shippedFiles = new Map<string, readonly RunbookSourceFile[]>();

/** They do not change, so all engines of a process share them: a rehearsal's engine parses none again. */
async function readShipped(folder: string): Promise<readonly RunbookSourceFile[]> {
  const files = shippedFiles.get(folder) ?? (await readRunbookFolder(folder, 'shipped'));
  shippedFiles.set(folder, files);
  return files;
}

export async function createRunbookFileLibrary(options: FileLibraryOptions): Promise<RunbookFileLibrary> {
  const { code, ownFolder, lifetime, report } = options;
  const shipped = await readShipped(options.shippedFolder ?? shippedRunbooksFolder());
  let sources: readonly RunbookSourceFile[] = shipped;
  let resolved: readonly ResolvedRunbookFile[] | undefined;
  let inCode: readonly Runbook[] | undefined;
  let runbooks: readonly Runbook[] | undefined;
  /** Understood only when somebody asks: it takes a fifth of the start of a command, and most commands need no file. */
  const files = (): readonly ResolvedRunbookFile[] => {
    if (resolved !== undefined) return resolved;
    resolved = resolveRunbookFiles(code, sources);
    try {
      requireValidRunbookFiles(resolved.filter(({ origin }) => origin === 'shipped'));
    } catch (error) {
      report(error);
    }
    return resolved;
  };
  const own = createLiveState<CustomRunbookFilesState>({ files: {} }, CUSTOM_RUNBOOK_FILES_TABLES);
  let reading: Promise<void> = Promise.resolve();

  async function readAll(): Promise<void> {
    sources = [...shipped, ...(await readRunbookFolder(ownFolder, 'own'))];
    resolved = inCode = runbooks = undefined;
    const ofUser = sources.length === shipped.length ? [] : files().filter(({ origin }) => origin === 'own');
    own.update(() => ({ files: Object.fromEntries(ofUser.map((file) => [file.fileName, rowOf(file)])) }));
  }
  /** One after the other: an older look never replaces a newer one. */
  const reload = (): Promise<void> => (reading = reading.catch(discardAs('reported')).then(readAll));

  await mkdir(ownFolder, { recursive: true, mode: 0o700 });
  await reload();
  watchFolder(ownFolder, { lifetime, report, changed: () => void reload().catch(report) });
  return {
    runbooks(wantedId) {
      inCode ??= renameOverriddenRunbooks(code, overriddenRunbookIds(code, sources));
      if (inCode.some(({ id }) => id === wantedId)) return inCode;
      return (runbooks ??= [...inCode, ...files().flatMap(({ runbook }) => runbook ?? [])]);
    },
    own,
    ownFolder,
    files,
    check: (asked) => checkRunbookSource(code, sources, asked),
    reload,
  };
}

function watchFolder(
  folder: string,
  { lifetime, report, changed }: { lifetime: Lifetime; report: (error: unknown) => void; changed: () => void },
): void {
  let timer: NodeJS.Timeout | undefined;
  let watcher: FSWatcher;
  try {
    watcher = watch(folder, { persistent: false }, () => {
      clearTimeout(timer);
      timer = setTimeout(changed, SETTLE_MS).unref();
    });
  } catch (error) {
    report(error); // some network folders cannot be watched: their files are read at the next start
    return;
  }
  watcher.on('error', report);
  lifetime.add(() => {
    clearTimeout(timer);
    watcher.close();
  });
}

function rowOf({ fileName, id, hash, problems, file }: ResolvedRunbookFile): CustomRunbookFileRow {
  return {
    fileName,
    runbookId: id,
    title: file === null ? null : typeof file.title === 'string' ? file.title : file.title.en,
    hash,
    problems: problems.slice(0, 20),
  };
}

const MAX_FILES = 200;
const MAX_BYTES = MAX_FILE_BYTES.runbook;
const TRASH = 'trash';

/** What a runbook file may be called; never a path. */
const FILE_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,80}\.ya?ml$/;

/** What somebody meant to be loaded, although Notepad may have added `.txt`. Editors begin their own files with one of these signs. */
const MEANT_AS_YAML = /^(?![.~#]).*\.ya?ml(?:\.txt)?$/i;

/** Empty where there is no such folder. */
export async function readRunbookFolder(
  folder: string,
  origin: RunbookSourceFile['origin'],
): Promise<readonly RunbookSourceFile[]> {
  const names = await readdir(folder).catch(ifMissing([]));
  const meant = names.filter((name) => MEANT_AS_YAML.test(name)).toSorted();
  const loaded = new Set(meant.filter((name) => FILE_NAME.test(name)).slice(0, MAX_FILES));
  const read = (name: string): Promise<ParseResult<string> | null> | ParseResult<string> => {
    if (loaded.has(name)) return readIfFile(join(folder, name));
    return parseFailure(FILE_NAME.test(name) ? 'too-many-files' : 'file-name', { maxFiles: MAX_FILES });
  };
  const listed = [...loaded, ...meant.filter((name) => !loaded.has(name)).slice(0, MAX_FILES)];
  const files = await Promise.all(
    listed.map(async (fileName) => {
      const text = await read(fileName);
      return text && toRunbookSourceFile(fileName, text, origin);
    }),
  );
  return files.filter((file) => file !== null);
}

export function toRunbookSourceFile(
  fileName: string,
  text: ParseResult<string>,
  origin: RunbookSourceFile['origin'],
): RunbookSourceFile {
  return { fileName, source: text.value ?? '', origin, ...(text.fault && { refused: text.fault }) };
}

/** Null where it was removed meanwhile, or is a folder or a pipe. */
function readIfFile(path: string): Promise<ParseResult<string> | null> {
  return readUserFile(path, 'runbook').catch(({ code = 'unknown' }: NodeJS.ErrnoException) =>
    code === 'ENOENT' || code === 'damaged' ? null : parseFailure('cannot-open', { code }),
  );
}

interface OwnFiles {
  /** The text of an own or shipped file, by the runbook's id or the file's name. Throws `not_found`. */
  read(name: string): RunbookFileText;
  /**
   * Keeps the text, with its faults if it has any. `replaces`: the hash of what is there now, null for a new file. Throws
   * `conflict` where something else is there.
   */
  save(fileName: string, source: string, replaces: string | null): Promise<RunbookFileText>;
  /** Moves it into the trash; {@link OwnFiles.restore} brings it back. Returns its name there. Throws `conflict`, `not_found`. */
  remove(fileName: string, fileHash: string): Promise<string>;
  /** Throws `conflict` where a file of that name is there again. */
  restore(trashed: string): Promise<RunbookFileText>;
}

export function createUserRunbookFiles(library: RunbookFileLibrary, nowMs: () => number): OwnFiles {
  const { ownFolder } = library;
  const pathOf = (fileName: string): string => {
    if (FILE_NAME.test(fileName)) return join(ownFolder, fileName);
    throw appError('bad_request', 'runbook-files.no-name-runbook-file', {
      fileName: JSON.stringify(fileName.slice(0, 100)),
    });
  };

  return {
    read(name) {
      const found = library
        .files()
        .find(({ id, fileName, origin }) => id === name || (origin === 'own' && fileName === name));
      if (!found) throw appError('not_found', 'runbook-files.no-runbook-file', { name });
      const { fileName, source, hash: fileHash, origin, refused } = found;
      if (refused) throw invalidUserFileError(fileName, refused); // an editor that opened it empty would overwrite it
      return { fileName, source, hash: fileHash, origin };
    },
    async save(fileName, source, replaces) {
      const path = pathOf(fileName);
      if (Buffer.byteLength(source) > MAX_BYTES)
        throw appError('limited', 'runbook-files.file-too-large', { maxBytes: MAX_BYTES / 1024 });
      requireSame(fileName, await hashOf(path), replaces);
      await mkdir(ownFolder, { recursive: true, mode: 0o700 });
      await writeAtomically(path, source);
      await library.reload();
      return { fileName, source, hash: hash('sha256', source), origin: 'own' };
    },
    async remove(fileName, fileHash) {
      const path = pathOf(fileName);
      const now = await hashOf(path);
      if (now === null) throw appError('not_found', 'runbook-files.no-file-any-more', { fileName });
      requireSame(fileName, now, fileHash);
      await mkdir(join(ownFolder, TRASH), { recursive: true, mode: 0o700 });
      const trashed = `${fileName}.${nowMs()}`;
      await renamePath(path, join(ownFolder, TRASH, trashed));
      await library.reload();
      return trashed;
    },
    async restore(trashed) {
      const [, fileName] = /^(.+\.ya?ml)\.\d+$/.exec(trashed) ?? [];
      if (fileName === undefined || /[/\\]/.test(trashed))
        throw appError('bad_request', 'runbook-files.no-name-removed-runbook-file');
      const path = pathOf(fileName);
      requireSame(fileName, await hashOf(path), null);
      const from = join(ownFolder, TRASH, trashed);
      const text = await readUserFile(from, 'runbook').catch((error: unknown) => {
        throw appError('not_found', 'runbook-files.removed-file-not-any-more', { trashed }, { cause: error });
      });
      const source = text.value ?? '';
      await renamePath(from, path);
      await library.reload();
      return { fileName, source, hash: hash('sha256', source), origin: 'own' };
    },
  };
}

function requireSame(fileName: string, now: string | null, expected: string | null): void {
  if (now === expected) return;
  const key =
    now === null
      ? 'runbook-files.removed-meanwhile'
      : expected === null
        ? 'runbook-files.there-already'
        : 'runbook-files.changed-meanwhile';
  throw appError('conflict', key, { fileName }, { retryable: false });
}

async function hashOf(path: string): Promise<string | null> {
  try {
    return hash('sha256', (await readUserFile(path, 'runbook')).value ?? '');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}
