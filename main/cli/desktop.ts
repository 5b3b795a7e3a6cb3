// Finds or fetches Electron for the command line, and runs the desktop until its window is closed.

import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { join } from 'node:path';
import { ensureRendererBuilt, ensureDesktopShellBuilt, REPOSITORY_ROOT } from './repository.ts';
import type { Session } from '../terminal/session.ts';
import { terminalWords } from '../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };
import type { Wording } from '../../shared/text.ts';

const t = terminalWords(en, ar);

/** What `electron/launch.ts` offers. Imports go from electron/ to main/, so it is reached by address, as every other program is. */
interface Launcher {
  findElectron(root: string): FoundElectron;
  fetchElectron(root: string, signal: AbortSignal): Promise<FoundElectron>;
  runElectron(root: string, path: string, signal: AbortSignal): Promise<Wording | null>;
}
export type FoundElectron =
  | { readonly path: string; readonly source: Wording }
  | { readonly path: null; readonly reason: Wording; readonly mayFetch: boolean };

/** Not in a package. */
const LAUNCHER = join(REPOSITORY_ROOT, 'electron', 'launch.ts');

async function launcher(): Promise<Launcher> {
  return (await import(pathToFileURL(LAUNCHER).href)) as Launcher;
}

/** Looks for the binary, and fetches it where the network allows. Ctrl-C ends the fetching. */
export async function findOrFetchElectron({ printer, signal }: Session): Promise<FoundElectron> {
  if (!existsSync(LAUNCHER)) {
    return { path: null, reason: { en: en.packaged, ar: ar.packaged }, mayFetch: false };
  }
  const { findElectron, fetchElectron } = await launcher();
  const found = findElectron(REPOSITORY_ROOT);
  if (found.path !== null || !found.mayFetch) return found;
  printer.note(t('fetching'));
  return fetchElectron(REPOSITORY_ROOT, signal);
}

/** Resolves with null when the window was closed, or after Ctrl-C; otherwise with why there is no window. */
export async function runDesktop({ printer, signal }: Session, path: string): Promise<Wording | null> {
  await ensureRendererBuilt(printer);
  await ensureDesktopShellBuilt(printer);
  return signal.aborted ? null : (await launcher()).runElectron(REPOSITORY_ROOT, path, signal);
}
