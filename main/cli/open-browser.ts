// Opens an address in the browser. The address lets in the first one who uses it, and every user of the machine can read the arguments of a
// program. So the browser gets a file that only this user can read, and the file leads to the address.

import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { currentOs } from '../kit/platform/system.ts';

/**
 * Returns the function that takes the file away again. Failure is no trouble: an address is always printed as well, for a
 * browser that may not read the file (a confined one), and for a machine without any.
 */
export async function openBrowser(address: string): Promise<() => void> {
  // Below the user's own runtime folder where there is one; mkdtemp makes it readable by this user alone.
  const folder = await mkdtemp(join(process.env['XDG_RUNTIME_DIR'] || tmpdir(), 'marsad-open-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.once('exit', remove);
  const file = join(folder, 'marsad.html');
  await writeFile(file, pageTo(address), { mode: 0o600 });
  const [program, ...args] = currentOs.openCommand;
  const child = spawn(program, [...args, pathToFileURL(file).href], { stdio: 'ignore', detached: true });
  child.on('error', () => undefined); // no such program: the printed address is enough
  child.unref();
  return () => {
    process.off('exit', remove);
    remove();
  };
}

/** `address` is our own: letters, digits and nothing that has a meaning in HTML. */
function pageTo(address: string): string {
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="referrer" content="no-referrer"><meta http-equiv="refresh" content="0;url=${address}"><title>Marsad</title>
<p><a href="${address}">Open Marsad</a></p>
</html>
`;
}
