// Which database each file of a dump belongs to. People keep the folder of `--out`, a folder around it, one database's folder, or one `.bson`.

import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { appError } from '../../../kit/app-error.ts';
import { COMPRESSED_SUFFIX_PATTERN } from '../../dumps/decompress.ts';
import { listRegularFilesOrThrow } from '../../set/files.ts';

export interface MongodumpFile {
  readonly path: string;
  readonly database: string;
  /** The file's name without endings. */
  readonly stem: string;
}

export interface DumpLayout {
  readonly data: MongodumpFile[];
  readonly metadata: MongodumpFile[];
  readonly leftOut: string[];
  prelude?: string;
  oplogFile?: string;
}

function partsOf(name: string): { readonly stem?: string | undefined; readonly kind?: string | undefined } {
  const [, stem, kind] = /^(.*)\.(bson|metadata\.json)$/s.exec(name.replace(COMPRESSED_SUFFIX_PATTERN, '')) ?? [];
  return { stem, kind };
}

export const isBsonFileName = (path: string): boolean => partsOf(basename(path)).kind === 'bson';

/** With its metadata, where that lies beside it. As for mongorestore, its folder names the database. */
export async function dumpLayoutOfFile(path: string, database: string | undefined): Promise<DumpLayout> {
  const own = partsOf(basename(path)).stem!.replace(/^system\.buckets\./, '');
  const beside = (await readdir(dirname(path))).filter(
    (name) => name.replace(COMPRESSED_SUFFIX_PATTERN, '') === `${own}.metadata.json`,
  );
  return layoutOf(dirname(path), [basename(path), ...beside], database);
}

export async function dumpLayoutOfFolder(path: string, database: string | undefined): Promise<DumpLayout> {
  return layoutOf(path, await listRegularFilesOrThrow(path), database);
}

function layoutOf(path: string, names: readonly string[], database: string | undefined): DumpLayout {
  const files = names
    .toSorted()
    .map((name) => ({ name, path: join(path, name), depth: name.split('/').length, ...partsOf(basename(name)) }));
  const depths = new Set(files.filter(({ kind, stem }) => kind && stem !== 'oplog').map((file) => file.depth));
  const depth = depths.has(2) || depths.size === 0 ? 2 : Math.min(...depths);
  const folders = new Set(files.filter((file) => file.kind && file.depth === depth).map((file) => dirname(file.path)));
  const [root, other] = new Set([...folders].map((folder) => dirname(folder)));
  if (other !== undefined) throw appError('bad_request', 'backup.several-dumps', { path, root, other });
  if (database !== undefined && folders.size > 1) throw appError('bad_request', 'backup.dump-names-databases');
  const layout: DumpLayout = { data: [], metadata: [], leftOut: [] };
  for (const { name, path: file, stem = '', kind } of files) {
    const folder = dirname(file);
    if (basename(name).replace(COMPRESSED_SUFFIX_PATTERN, '') === 'prelude.json') layout.prelude ??= file;
    else if (folder === root && stem === 'oplog' && kind === 'bson' && database === undefined) layout.oplogFile = file;
    else if (kind === undefined || !folders.has(folder)) layout.leftOut.push(name);
    else
      layout[kind === 'bson' ? 'data' : 'metadata'].push({ path: file, database: database ?? basename(folder), stem });
  }
  const [first] = layout.data;
  if (first && (depth === 1 || database !== undefined) && /[/\\. "$*<>:|?]/.test(first.database))
    throw appError('bad_request', 'backup.dump-needs-database', { name: first.database });
  return layout;
}
