// Chooses the address of a socket between two processes of one user.

import { randomUUID } from 'node:crypto';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { currentOs } from './system.ts';

/** `sun_path` holds 104 bytes on macOS and 108 on Linux. */
const MAX_PATH_BYTES = 100;

/**
 * `name` in `folder` if that path is short enough, otherwise in a new private folder whose name begins with `prefix`; the caller removes it.
 * Windows gets a named pipe, which lies in no folder.
 */
export async function localSocketPath(folder: string, name: string, prefix: string): Promise<string> {
  if (!currentOs.isPosix) return `\\\\.\\pipe\\${prefix}${randomUUID()}`;
  const fits = (...parts: string[]): boolean => Buffer.byteLength(join(...parts, name)) <= MAX_PATH_BYTES;
  if (fits(folder)) return join(folder, name);
  return join(await mkdtemp(join(fits(tmpdir(), `${prefix}XXXXXX`) ? tmpdir() : '/tmp', prefix)), name);
}
