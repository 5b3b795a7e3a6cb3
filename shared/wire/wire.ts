// The frames every transport carries (Electron IPC, WebSocket, pipe): JSON text, each with the id of its call or stream.
// Calls and streams share one id space per wire; the client chooses the ids.

import { AppError, type ErrorData } from '../errors.ts';
import type { StreamStatePatch } from './patch.ts';
import { wordingsOf, wordingToText } from '../text.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

export type ClientFrame =
  | { readonly t: 'call'; readonly id: number; readonly name: string; readonly input: unknown }
  | { readonly t: 'cancel'; readonly id: number }
  | { readonly t: 'open'; readonly id: number; readonly name: string; readonly input: unknown }
  /** The state of this revision is shown: more may be sent. */
  | { readonly t: 'took'; readonly id: number; readonly rev: number }
  | { readonly t: 'close'; readonly id: number };

export type ServerFrame =
  | { readonly t: 'ok'; readonly id: number; readonly output: unknown }
  | { readonly t: 'err'; readonly id: number; readonly error: ErrorData }
  | { readonly t: 'snap'; readonly id: number; readonly rev: number; readonly state: unknown }
  /** A patch with `isPart` is not shown without the next one, which follows at once. */
  | {
      readonly t: 'patch';
      readonly id: number;
      readonly rev: number;
      readonly patch: StreamStatePatch;
      readonly isPart?: true;
    }
  /** The stream is over; with an error when it did not end by itself. */
  | { readonly t: 'end'; readonly id: number; readonly error?: ErrorData };

/** One connection, seen from either side. Implementations exist for Electron, WebSocket and a test pipe. */
export interface Wire {
  send(text: string): void;
  /** Returns the function that stops listening. */
  onFrame(listener: (text: string) => void): () => void;
  onClose(listener: () => void): () => void;
  close(): void;
  /** Bytes accepted by `send` and not yet taken by the peer; 0 where a transport cannot tell. */
  readonly backlogBytes: number;
}

/** The largest frame that the engine accepts, in characters. */
export const MAX_FRAME_LENGTH = 4 * 1024 * 1024;

/** Browser mode: the socket's protocol, offered together with the session's key, and the name the page keeps that key under. */
export const SOCKET_PROTOCOL = 'marsad';
export const SESSION_KEY_STORAGE_NAME = 'marsad.key';

// Errors of the way to the engine. A page needs these words when it reaches nobody who could send them, so it has them with it.

const words = wordingsOf(en, ar);

/** `closed`: it was there; `none`: it is being opened; `silent`: nobody answered. */
export function notConnectedError(why: 'closed' | 'none' | 'silent'): AppError {
  const [message, hint] = [words(why), words(`${why}.hint`)];
  return new AppError('unreachable', message.en, {
    text: wordingToText(message),
    hint: hint.en,
    hintText: wordingToText(hint),
  });
}

export function callCancelledError(name: string): AppError {
  const message = words('cancelled', { name });
  return new AppError('cancelled', message.en, { text: wordingToText(message) });
}
