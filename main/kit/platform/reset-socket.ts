// After an orderly close, the kernel goes on sending what a dropped link has held back, and delivers it when the link returns, minutes
// later. A TCP reset discards it.

import type { Duplex, Writable } from 'node:stream';

/** Node's `resetAndDestroy` refuses a TLS socket, so this reaches for the handle below it. The test beside this file checks that it is there. */
interface Handle {
  readonly _parent?: Handle;
  close(done?: () => void): void;
  /** Only TCP has it. */
  reset?(done?: () => void): void;
}

/** Whoever closes the socket resets it if `isNeeded` holds then. Does nothing to a stream that is neither TCP nor TLS over TCP. */
export function resetOnClose(socket: Duplex | Writable, isNeeded = (): boolean => true): void {
  const own = Reflect.get(socket, '_handle') as Handle | null | undefined;
  const tcp = own?.['_parent'] ?? own;
  if (tcp?.reset === undefined) return;
  const { close, reset } = tcp;
  // libuv refuses a reset after a shutdown, and would leave the socket open.
  tcp.close = (done) => (isNeeded() && !socket.writableEnded ? reset : close).call(tcp, done);
}
