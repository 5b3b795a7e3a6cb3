// What goes wrong in the shell is logged, and shown in a dialog with the reason and the log's place. A desktop app has no terminal to say it in.

import { app, dialog, type BrowserWindow } from 'electron';
import type { Log } from '../main/kit/log.ts';
import type { EngineChildProcess } from './engine.ts';
import { t } from './words.ts';

export interface ShellErrorReporter {
  /** The engine is ready and the page has spoken to it. */
  markStarted(): void;
  /** Ends the app if it has not started yet: a process without a page would keep the single-instance lock. Later it is only shown. */
  report(reason: unknown): void;
  /** Ends the app in any case. */
  reportEngineEnd(reason: string): void;
  hasStarted(): boolean;
}

/** Room for the keyring's prompt and for a virus scanner that reads the engine's files for the first time. */
export const DESKTOP_START_TIMEOUT_MS = 180_000;
const ERR_ABORTED = -3;

export function createShellErrorReporter(log: Log, logFile: string): ShellErrorReporter {
  let hasStarted = false;
  let isExiting = false;
  let isShowing = false;
  const withLog = (...lines: string[]): string => [...lines, t('logIsAt', { file: logFile })].join('\n\n');

  function exit(title: string, detail: string): void {
    if (isExiting) return;
    isExiting = true;
    // Before the app is ready, Linux prints the box to stderr and shows nothing.
    void app.whenReady().then(() => {
      dialog.showErrorBox(title, detail);
      app.exit(1);
    });
  }

  function report(thrown: unknown): void {
    log.error(hasStarted ? 'desktop.failed' : 'desktop.start-failed', { error: thrown });
    const detail = withLog(thrown instanceof Error ? thrown.message : String(thrown));
    if (!hasStarted) return exit(t('startFailed'), detail);
    if (isShowing || isExiting) return;
    isShowing = true;
    // Unlike the error box, this one does not block the shell, which a run may be asking for a secret.
    void dialog
      .showMessageBox({ type: 'error', title: 'Marsad', message: t('windowFailed'), detail })
      .then(() => (isShowing = false));
  }

  return {
    markStarted: () => void (hasStarted = true),
    hasStarted: () => hasStarted,
    report,
    reportEngineEnd: (reason) =>
      hasStarted ? exit(t('engineEnded'), withLog(reason, t('engineEndedDetail'))) : report(reason),
  };
}

/** Follows the start to its end. Returns what to call when the page has spoken. */
export function watchDesktopStartup(
  window: BrowserWindow,
  engine: EngineChildProcess,
  failures: ShellErrorReporter,
): () => void {
  const missing = new Set<'engineLate' | 'pageLate'>(['engineLate', 'pageLate']);
  const limit = setTimeout(
    () => failures.report([...missing].map((key) => t(key, { limit: DESKTOP_START_TIMEOUT_MS })).join(' ')),
    DESKTOP_START_TIMEOUT_MS,
  );
  function arrived(part: 'engineLate' | 'pageLate'): void {
    if (!missing.delete(part) || missing.size > 0) return;
    clearTimeout(limit);
    failures.markStarted();
  }
  engine.onMessage(({ kind }) => kind === 'ready' && arrived('engineLate'));
  engine.onEnd(() => clearTimeout(limit));
  window.webContents.on('preload-error', (_event, _path, error) => failures.report(error));
  window.webContents.on('did-fail-load', (_event, code, reason, _url, isMainFrame) => {
    if (isMainFrame && code !== ERR_ABORTED) failures.report(t('pageFailed', { reason }));
  });
  return () => arrived('pageLate');
}
