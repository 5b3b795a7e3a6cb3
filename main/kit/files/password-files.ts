// Passwords that the console makes for others. Each lies in a file that only the console's own user may read, so none of them goes through a form,
// a journal or a terminal.

import { hash, randomBytes } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeAtomically } from '../platform/files.ts';
import { escapeFileName, caseFoldFileName } from '../platform/file-names.ts';

export interface PasswordFiles {
  /** Always a new one: a password that was in use once may be known to somebody. It is on disk when this resolves. */
  make(name: string): Promise<string>;
  /** The one that was made last; null: there is none. */
  read(name: string): Promise<string | null>;
  fileOf(name: string): string;
}

/** 192 bits, in digits that need no escape in an address, and that a key file of MongoDB may hold, too. */
const BYTES = 24;

export function createPasswordFiles(folder: string): PasswordFiles {
  /** The users `App` and `app` would share a file on a disk that ignores case, so the later one's file gets a suffix. */
  function fileOf(name: string): string {
    const stem = escapeFileName(encodeURIComponent(name));
    const taken = existsSync(folder) ? readdirSync(folder) : [];
    const twins = taken.filter((each) => caseFoldFileName(each) === caseFoldFileName(`${stem}.txt`));
    const isFree = twins.length === 0 || twins.includes(`${stem}.txt`);
    return join(folder, isFree ? `${stem}.txt` : `${stem}+${hash('sha256', name).slice(0, 8)}.txt`);
  }

  return {
    fileOf,
    async read(name) {
      try {
        return await readFile(fileOf(name), 'utf8');
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
        throw error;
      }
    },
    async make(name) {
      const password = randomBytes(BYTES).toString('hex');
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeAtomically(fileOf(name), password, { mode: 0o600 });
      return password;
    },
  };
}
