// Keeps a value that several machines change in files that never change, because a bucket has no lock and they would overwrite each other.
// Each change is a new file. It holds all that its writer had read and names those files, so a reader usually needs only one.

import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import { discard, discardAs } from '../../../../shared/errors/discard.ts';
import { isJsonEqual } from '../../../../shared/wire/same.ts';
import { textHasNewerFormatVersion } from '../../../kit/files/stored-version.ts';
import { isBucketFailure } from '../../set/errors.ts';
import type { ObjectStore } from '../object-store.ts';

/** The folder of the values that belong to no single backup. */
export const RECORDS_FOLDER = 'records';

const VERSION = 1;
/** Follows the stem. The number exceeds that of every file that the writer saw. */
const NUMBERED = /^\.(\d{8})-[0-9a-f]{12}\.json$/;
const MAX_LISTINGS = 5;
const Replaces = z.object({ replaces: z.array(z.string()).default([]) });

export interface JoinedFiles<Value extends object> {
  readonly folder: string;
  /** The beginning of the files' names. */
  readonly stem: string;
  /** The path of the one file in which earlier releases kept the value. It counts until the first change. */
  readonly firstFile: string;
  readonly maxBytes: number;
  readonly schema: z.ZodType<Value>;
  /** Joins what two writers have written without knowing of each other. */
  join(a: Value, b: Value): Value;
}

export interface JoinedValue<Value> {
  /** Undefined if no file could be read. */
  readonly value: Value | undefined;
  /** The paths of the files that are damaged, unreadable or of a newer version. */
  readonly unread: readonly string[];
}

/** The newest first. */
export function numberedFilesAmong(names: readonly string[], stem: string): readonly string[] {
  return names
    .filter((name) => name.startsWith(stem) && NUMBERED.test(name.slice(stem.length)))
    .sort()
    .reverse();
}

function parseFile<Value>(text: string, schema: z.ZodType<Value>) {
  try {
    const content: unknown = JSON.parse(text);
    return { value: schema.parse(content), ...Replaces.parse(content) };
  } catch (error) {
    discard('invalid', error);
    return null;
  }
}

async function readFiles<Value extends object>(
  objects: ObjectStore,
  files: JoinedFiles<Value>,
  listed: readonly string[] | undefined,
  listings = 1,
): Promise<JoinedValue<Value> & { readonly covered: readonly string[]; readonly number: number }> {
  const { folder, stem, firstFile } = files;
  const all = listed ?? (await objects.files(folder));
  const names = numberedFilesAmong(all, stem);
  const pathOf = (name: string): string => `${folder}/${name}`;
  const mayHaveFirst = !firstFile.startsWith(pathOf('')) || all.map(pathOf).includes(firstFile);
  const found: Value[] = [];
  const unread: string[] = [];
  const covered = new Set<string>();
  for (const path of names.length === 0 && mayHaveFirst ? [firstFile] : names.map(pathOf)) {
    if (covered.has(path)) continue;
    const content = await objects.get(path, files.maxBytes).catch((error: unknown) => {
      if (isBucketFailure(error)) throw error;
      return undefined; // it is named as unread
    });
    if (content === null && path === firstFile) continue;
    // Another writer has replaced it since the listing.
    if (content === null && listings < MAX_LISTINGS) return readFiles(objects, files, undefined, listings + 1);
    // What cannot be read here, as the file of a newer version, stays for those who can. The next writer replaces a damaged file.
    const stays = !content || textHasNewerFormatVersion(VERSION, content.toString());
    const file = stays ? null : parseFile(content.toString(), files.schema);
    if (file) found.push(file.value);
    else unread.push(path);
    if (!stays) for (const each of [path, ...(file?.replaces.map(pathOf) ?? [])]) covered.add(each);
  }
  return {
    value: found.length > 0 ? found.reduce((a, b) => files.join(a, b)) : undefined,
    unread,
    covered: names.filter((name) => covered.has(pathOf(name))),
    number: Number(NUMBERED.exec(names[0]?.slice(stem.length) ?? '')?.[1] ?? 0),
  };
}

/** `listed` are the names in the folder, if they are known. They may be out of date. */
export function readJoinedFiles<Value extends object>(
  objects: ObjectStore,
  files: JoinedFiles<Value>,
  listed?: readonly string[],
): Promise<JoinedValue<Value>> {
  return readFiles(objects, files, listed);
}

/** `change` gets the value of all files. Nothing is written if it returns an equal one. */
export async function changeJoinedFiles<Value extends object>(
  objects: ObjectStore,
  files: JoinedFiles<Value>,
  change: (before: Value | undefined) => Value,
): Promise<void> {
  const { folder, stem } = files;
  const { value: before, unread, covered, number } = await readFiles(objects, files, undefined);
  const next = change(before);
  if (unread.length === 0 && covered.length <= 1 && isJsonEqual(before, next)) return;
  const name = `${stem}.${String(number + 1).padStart(8, '0')}-${randomBytes(6).toString('hex')}.json`;
  const content = JSON.stringify({ version: VERSION, replaces: covered, ...next }, null, 1);
  await objects.put(`${folder}/${name}`, `${content}\n`);
  // Readers skip a replaced file, and the next writer deletes it.
  await objects.remove(covered.map((each) => `${folder}/${each}`)).catch(discardAs('clean-up'));
}
