// The types of what answers a contract: one function for every call and every stream, so that a capability without its handler does not
// compile. And the one place that turns what such a function throws into an error that may be shown.

import { randomBytes } from 'node:crypto';
import type { z } from 'zod';
import type { RpcCallDefinition, RpcStreamDefinition } from '../../shared/contract/define.ts';
import { AppError, isCancelled } from '../../shared/errors.ts';
import type { Live } from './live.ts';
import type { Log } from './log.ts';
import { callCancelledError } from '../../shared/wire/wire.ts';
import { appError } from './app-error.ts';

export type AnyContract = Readonly<Record<string, RpcCallDefinition | RpcStreamDefinition>>;

export interface RpcCallContext {
  /** Aborted when the caller cancels or its wire closes. */
  readonly signal: AbortSignal;
}

/** A stream somebody watches. The dispatcher calls `close` exactly once, when nobody does any more. */
export interface OpenedRpcStream<State extends object> {
  readonly live: Live<State>;
  close?(): void;
  /** Aborted when the stream is over by itself; the reason is the error it ends with, if it is an error. */
  readonly ended?: AbortSignal;
}

type Handler<Entry> =
  Entry extends RpcCallDefinition<infer Input, infer Output>
    ? (input: z.output<Input>, context: RpcCallContext) => Promise<Output> | Output
    : Entry extends RpcStreamDefinition<infer Input, infer State>
      ? (input: z.output<Input>, context: RpcCallContext) => Promise<OpenedRpcStream<State>> | OpenedRpcStream<State>
      : never;

export type Handlers<C extends AnyContract> = { readonly [K in keyof C]: Handler<C[K]> };

/**
 * What may cross a wire. Anything unexpected becomes `internal` with a trace id: its message, stack and causes go to the log and nowhere
 * else.
 */
export function toClientSafeError(error: unknown, name: string, log: Log): AppError {
  if (error instanceof AppError) {
    if (error.code === 'internal') log.error('rpc.failed', { name, error });
    return error;
  }
  if (isCancelled(error)) return callCancelledError(name);
  const trace = randomBytes(6).toString('hex');
  log.error('rpc.failed', { name, trace, error });
  return appError('internal', 'kit.something-went-wrong-inside-console', { trace }, { details: { trace } });
}
