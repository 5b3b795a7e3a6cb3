// Frames between the page and the engine. A frame is taken only from the main frame of our own page; a reload or a crash of
// the page ends its wire, and with it every call and stream it had open.

import { ipcMain, type BrowserWindow, type IpcMainEvent } from 'electron';
import { MAX_FRAME_LENGTH } from '../shared/wire/wire.ts';
import type { EngineChildProcess } from './engine.ts';
import { isTrustedSenderFrame } from './origin.ts';

let nextWire = 1;

/** Connects a window for its whole life: a page that speaks has a wire. `onOpen` hears of each new one. */
export function connectWindowToEngine(window: BrowserWindow, engine: EngineChildProcess, onOpen: () => void): void {
  let wire: number | null = null;

  function end(): void {
    if (wire !== null) engine.send({ kind: 'close', wire });
    wire = null;
  }

  function receive(event: IpcMainEvent, text: unknown): void {
    if (!isTrustedSenderFrame(event.senderFrame, window.webContents.mainFrame) || typeof text !== 'string') return;
    if (text.length > MAX_FRAME_LENGTH) {
      end();
      return window.webContents.send('marsad:closed');
    }
    if (wire === null) {
      wire = nextWire++;
      engine.send({ kind: 'open', wire });
      onOpen();
    }
    engine.send({ kind: 'frame', wire, text });
  }

  function taken(event: IpcMainEvent, of: unknown, length: unknown): void {
    if (!isTrustedSenderFrame(event.senderFrame, window.webContents.mainFrame) || wire === null || of !== wire) return;
    if (typeof length === 'number' && Number.isSafeInteger(length) && length >= 0)
      engine.send({ kind: 'taken', wire, length });
  }

  ipcMain.on('marsad:frame', receive);
  ipcMain.on('marsad:taken', taken);
  engine.onMessage((message) => {
    if (window.isDestroyed()) return;
    if (message.kind === 'frame' && message.wire === wire) window.webContents.send('marsad:frame', wire, message.text);
    if (message.kind === 'closed' && message.wire === wire) {
      wire = null;
      window.webContents.send('marsad:closed');
    }
  });
  // The wire does not end when a load begins: the page before it still speaks, and would open one that both then share.
  window.webContents.on('did-navigate', end);
  window.webContents.on('render-process-gone', end);
  window.once('closed', () => {
    ipcMain.removeListener('marsad:frame', receive);
    ipcMain.removeListener('marsad:taken', taken);
    end();
  });
}
