// The runbooks of an engine, whose code is loaded only when one is planned or run: it is a third of all there is. Until then, lists,
// titles and fields come from a cache, which is rebuilt when the code or one of the user's runbook files has changed.

import { watch } from 'node:fs';
import { mkdir, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { discardAs } from '../../../shared/errors/discard.ts';
import type { Lifetime } from '../../../shared/lifetime.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import type { CustomRunbookFileRow } from '../../../shared/model/runs/runbook-file.ts';
import { cacheUntilCodeChanges } from '../../kit/files/code-cache.ts';
import {
  createRunbookLibrary,
  missingRunbookError,
  type Runbook,
  type RunbookLibrary,
  type RunbookSource,
} from '../engine/runbook.ts';
import type { RunbookFileLibrary } from './file-library.ts';
import { findRunbook } from '../../../shared/runbook-id.ts';

interface LazyLibraryOptions {
  readonly settingsFolder: string;
  readonly lifetime: Lifetime;
  loadCode(): Promise<readonly Runbook[]>;
  report(error: unknown): void;
}

export interface LazyRunbookLibrary extends RunbookSource {
  loadFiles(): Promise<RunbookFileLibrary>;
}

interface Loaded {
  readonly library: RunbookLibrary;
  readonly files: RunbookFileLibrary;
}

interface Index {
  readonly infos: readonly RunbookInfo[];
  readonly ownFiles: readonly CustomRunbookFileRow[];
}

/** Where the user's files are. */
export function userRunbooksFolder(settingsFolder: string): string {
  return join(settingsFolder, 'runbooks');
}

export async function openLazyRunbookLibrary(options: LazyLibraryOptions): Promise<LazyRunbookLibrary> {
  const { loadCode, report } = options;
  const ownFolder = userRunbooksFolder(options.settingsFolder);
  const lifetime = options.lifetime.child('runbook files');
  let loading: Promise<Loaded> | undefined;
  let loaded: Loaded | undefined;
  options.lifetime.add(() => loading?.then(() => undefined, report));

  async function loadNow(): Promise<Loaded> {
    const [{ createRunbookFileLibrary }, code] = await Promise.all([import('./file-library.ts'), loadCode()]);
    const files = await createRunbookFileLibrary({ code, ownFolder, lifetime, report });
    return (loaded = { files, library: createRunbookLibrary(files.runbooks, () => ownFilesOf(files)) });
  }
  function load(): Promise<Loaded> {
    return (loading ??= loadNow().catch((error: unknown) => {
      loading = undefined; // the folder may be readable at the next try
      throw error;
    }));
  }

  await mkdir(ownFolder, { recursive: true, mode: 0o700 });
  // The loaded library follows the user's files, and the cache does not.
  onChange(ownFolder, lifetime, () => void load().catch(report), report);
  const index = await cacheUntilCodeChanges('runbooks', await stampsIn(ownFolder), async (): Promise<Index> => {
    const { library, files } = await load();
    return { infos: library.infos(), ownFiles: ownFilesOf(files) };
  });

  return {
    infos: () => loaded?.library.infos() ?? index().infos,
    info(id) {
      const info = loaded?.library.info(id) ?? findRunbook(index().infos, id);
      if (info === undefined) throw missingRunbookError(id, index().infos, index().ownFiles);
      return info;
    },
    loaded: () => loaded?.library,
    load: async () => (await load()).library,
    loadFiles: async () => (await load()).files,
  };
}

const ownFilesOf = (files: RunbookFileLibrary): readonly CustomRunbookFileRow[] =>
  Object.values(files.own.get().state.files);

function onChange(folder: string, lifetime: Lifetime, changed: () => void, report: (error: unknown) => void): void {
  try {
    const watcher = watch(folder, { persistent: false }, changed).on('error', report);
    lifetime.add(() => watcher.close());
  } catch (error) {
    report(error); // some network folders cannot be watched: their files are read at the next start
  }
}

/** Differs whenever a file in the folder, or one that a link in it leads to, is added, removed or changed. */
async function stampsIn(folder: string): Promise<readonly unknown[]> {
  const stamps = (await readdir(folder)).map(async (name) => {
    const found = await stat(join(folder, name)).catch(discardAs('probe')); // a link that leads nowhere
    return [folder, name, found?.size, found?.mtimeMs, found?.ctimeMs];
  });
  return Promise.all(stamps);
}
