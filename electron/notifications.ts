// Results of schedules and alerts as notifications of the system. The engine hears whether each was shown.

import { Notification, type BrowserWindow } from 'electron';
import type { EngineChildProcess } from './engine.ts';
import { CONSOLE_START_URL } from './origin.ts';
import { showAndFocusWindow } from './window.ts';
import { t } from './words.ts';

/** One that nothing refers to is collected, and a click on it then does nothing. Windows keeps it clickable even after `close`. */
const MAX_HELD = 50;

export function showNotifications(window: BrowserWindow, engine: EngineChildProcess): void {
  let held: readonly Notification[] = [];
  window.on('focus', () => window.flashFrame(false));
  engine.onMessage((message) => {
    if (message.kind !== 'notify') return;
    const { id, title, body, runId } = message;
    const refuse = (reason: string | undefined): void => {
      // The page shows the same notice, so the taskbar or the Dock points there.
      if (!window.isDestroyed() && !window.isFocused()) window.flashFrame(true);
      engine.send({ kind: 'notified', id, failure: reason || t('noNotifications') });
    };
    if (!Notification.isSupported()) return refuse(undefined);
    const notification = new Notification({ title, body });
    held = [...held.slice(1 - MAX_HELD), notification];
    notification.on('show', () => engine.send({ kind: 'notified', id, failure: null }));
    // macOS refuses them to an app without a signature, and to one that the user has not allowed.
    notification.on('failed', (_event, reason) => refuse(reason));
    notification.on('click', () => {
      showAndFocusWindow(window);
      if (runId !== null && !window.isDestroyed())
        void window.loadURL(`${CONSOLE_START_URL}#/runs/${encodeURIComponent(runId)}`);
    });
    notification.show();
  });
}
