// The two wires of a page: a socket in the browser, and what the preload script offers on the desktop.

import { SESSION_KEY_STORAGE_NAME, SOCKET_PROTOCOL, notConnectedError, type Wire } from '../../shared/wire/wire.ts';
import type { Language } from '../../shared/text.ts';

/** An opening that takes longer hangs, and is begun anew. */
const OPENING_MS = 5_000;

export function openSocketWire(): Promise<Wire> {
  const url = new URL('/socket', window.location.href);
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
  const key = localStorage.getItem(SESSION_KEY_STORAGE_NAME);
  const socket = new WebSocket(url, key === null ? [SOCKET_PROTOCOL] : [SOCKET_PROTOCOL, key]);
  const timer = setTimeout(() => socket.close(), OPENING_MS);
  return new Promise<Wire>((resolve, reject) => {
    socket.addEventListener('open', () => resolve(wireOf(socket)), { once: true });
    socket.addEventListener('close', () => reject(notConnectedError('silent')), { once: true });
  }).finally(() => clearTimeout(timer));
}

function wireOf(socket: WebSocket): Wire {
  const closers = new Set<() => void>();
  const end = (): void => {
    for (const closer of [...closers]) closer();
    closers.clear();
  };
  socket.addEventListener('close', end, { once: true });
  return {
    send(text) {
      if (socket.readyState === WebSocket.OPEN) socket.send(text);
    },
    onFrame(listener) {
      const onMessage = (event: MessageEvent): void => {
        if (typeof event.data === 'string') listener(event.data);
      };
      socket.addEventListener('message', onMessage);
      return () => socket.removeEventListener('message', onMessage);
    },
    onClose(listener) {
      closers.add(listener);
      return () => closers.delete(listener);
    },
    close() {
      socket.close();
      end(); // the browser waits long for the goodbye of a peer that is gone
    },
    get backlogBytes() {
      return socket.bufferedAmount;
    },
  };
}

// The wire of the desktop: what the preload script exposes as `window.marsad`. It can carry text, and name the screens for the menu.

/** What the desktop's menu is made of. */
export interface DesktopMenu {
  readonly language: Language;
  readonly screens: readonly { readonly name: string; readonly address: string }[];
}

export interface PreloadWire {
  showMenu?(menu: DesktopMenu): void;
  send(text: string): void;
  onFrame(listener: (text: string) => void): (() => void) | void;
  onClose?(listener: () => void): (() => void) | void;
}

declare global {
  interface Window {
    readonly marsad?: PreloadWire;
  }
}

export function electronWire(preload: PreloadWire): Wire {
  return {
    send: (text) => preload.send(text),
    onFrame: (listener) => preload.onFrame(listener) ?? (() => {}),
    onClose: (listener) => preload.onClose?.(listener) ?? (() => {}),
    close: () => {},
    backlogBytes: 0,
  };
}
