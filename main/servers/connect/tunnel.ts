// A way to servers that this machine does not see itself.

import type { Duplex } from 'node:stream';
import type { AppError } from '../../../shared/errors.ts';
import { resetOnClose } from '../../kit/platform/reset-socket.ts';

export interface Tunnel {
  /** Opens the way itself, without going anywhere. Rejects with an AppError. */
  open(): Promise<void>;
  /** A connection to what the far side calls `host:port`. Rejects with an AppError that says which part of the way failed. */
  reach(host: string, port: number): Promise<Duplex>;
  /** What is wrong with the way itself; null while nothing is known to be. */
  readonly trouble: AppError | null;
}

/** What one side says goes to the other, until either ends. A reset of `near` is passed on. */
export function pipeBothWays(near: Duplex, far: Duplex): void {
  resetOnClose(far, () => near.errored !== null);
  far.on('error', () => near.destroy());
  far.on('close', () => near.destroy());
  near.on('close', () => far.destroy());
  near.pipe(far);
  far.pipe(near);
}
