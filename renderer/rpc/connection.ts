// The one connection of the page to the engine. When it drops, it is opened again with a growing pause; calls fail meanwhile,
// and streams are told, so that screens say how old their figures are instead of going blank.

import { createStore } from 'zustand/vanilla';
import type { RpcCallName, RpcRequestOf, RpcOutputOf, StreamStateOf, StreamName } from '../../shared/contract/index.ts';
import { AppError } from '../../shared/errors.ts';
import { discardAs } from '../../shared/errors/discard.ts';
import {
  createRpcClient,
  type RpcCallOptions,
  type RpcClient,
  type StreamWatcher,
} from '../../shared/wire/rpc-client.ts';
import { notConnectedError, type Wire } from '../../shared/wire/wire.ts';

export interface EngineConnectionState {
  readonly status: 'connecting' | 'open' | 'lost';
  /** When the present status began. */
  readonly sinceMs: number;
}

const FIRST_PAUSE_MS = 250;
const LONGEST_PAUSE_MS = 2_000;
/** A connection on which nothing comes for so long is asked for a sign of life, and given up when there is none. */
const QUIET_MS = 5_000;
const MAX_UNANSWERED = 3;
/** Enough for a second attempt after an opening that hangs. */
const FIRST_CONNECTION_MS = 12_000;

export const engineConnectionStore = createStore<EngineConnectionState>(() => ({
  status: 'connecting',
  sinceMs: Date.now(),
}));

let client: RpcClient | undefined;
/** The page is drawn while its first connection opens. Calls made meanwhile wait for this. */
let firstConnection: Promise<void> | undefined;

/** Opens the connection and keeps it open as long as the page lives. */
export function keepEngineConnected(openWire: () => Promise<Wire>): void {
  let pauseMs = FIRST_PAUSE_MS;
  const retry = (): void => {
    setTimeout(connect, pauseMs);
    pauseMs = Math.min(pauseMs * 2, LONGEST_PAUSE_MS);
  };
  const lose = (): void => {
    client = undefined;
    if (engineConnectionStore.getState().status !== 'lost')
      engineConnectionStore.setState({ status: 'lost', sinceMs: Date.now() });
    retry();
  };
  const connect = (): void => {
    openWire().then((wire) => {
      const stopListening = wire.onClose(() => {
        stopListening(); // the desktop's wire is one for the life of the page
        stopWatching();
        lose();
      });
      client = createRpcClient(wire);
      const stopWatching = watchHeartbeat(wire, client);
      pauseMs = FIRST_PAUSE_MS;
      engineConnectionStore.setState({ status: 'open', sinceMs: Date.now() });
    }, lose);
  };
  firstConnection = new Promise((resolve) => {
    engineConnectionStore.subscribe(({ status }) => status === 'open' && resolve());
    setTimeout(resolve, FIRST_CONNECTION_MS);
  });
  connect();
}

/**
 * After a laptop slept, or through a tunnel that hangs, a connection can be dead without a word. Counted by the timer, so that a
 * page that was busy hears first what came meanwhile.
 */
function watchHeartbeat(wire: Wire, opened: RpcClient): () => void {
  let isQuiet = false;
  let unanswered = 0;
  const stopHearing = wire.onFrame(() => {
    isQuiet = false;
    unanswered = 0;
  });
  const timer = setInterval(() => {
    if (unanswered >= MAX_UNANSWERED) return wire.close();
    if (isQuiet && !document.hidden) {
      unanswered += 1;
      opened.call('app.info', {}).catch(discardAs('tried-again')); // any answer is one
    }
    isQuiet = true;
  }, QUIET_MS);
  return () => {
    clearInterval(timer);
    stopHearing();
  };
}

/** One call to the engine. Rejects with an {@link AppError}; `unreachable` while there is no connection. */
export async function call<K extends RpcCallName>(
  name: K,
  input: RpcRequestOf<K>,
  options?: RpcCallOptions,
): Promise<RpcOutputOf<K>> {
  if (!client) await firstConnection;
  if (!client) throw notConnectedError('none');
  return client.call(name, input, options);
}

/** Watches a stream on the present connection; `onEnd` is called when it ends, also because the connection dropped. */
export function watchEngineStream<K extends StreamName>(
  name: K,
  input: RpcRequestOf<K>,
  watcher: StreamWatcher<StreamStateOf<K>>,
): () => void {
  if (!client) return () => {};
  return client.watch(name, input, watcher);
}

/** What a failed call is shown as: an AppError whatever was thrown. */
export function toAppError(error: unknown): AppError {
  if (error instanceof AppError) return error;
  return new AppError('internal', error instanceof Error ? error.message : String(error));
}
