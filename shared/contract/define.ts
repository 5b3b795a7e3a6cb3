// How the contract is written down. A call has one word (`read`, `write`, `destroy`) from which permission,
// confirmation and audit follow; a stream has a state type and the names of its tables.

import { z } from 'zod';

export type RpcCallEffect = 'read' | 'write' | 'destroy';

export interface RpcCallDefinition<Input extends z.ZodType = z.ZodType, Output = unknown> {
  readonly type: 'call';
  readonly effect: RpcCallEffect;
  readonly input: Input;
  /** Never set; carries the output type. */
  readonly output?: Output;
}

export interface RpcStreamDefinition<Input extends z.ZodType = z.ZodType, State extends object = object> {
  readonly type: 'stream';
  readonly input: Input;
  readonly tables: readonly string[];
  /** Never set; carries the state type. */
  readonly state?: State;
}

/** `call<Output>()('read', z.strictObject({…}))` */
export function defineRpcCall<Output>() {
  return <Input extends z.ZodType>(effect: RpcCallEffect, input: Input): RpcCallDefinition<Input, Output> => ({
    type: 'call',
    effect,
    input,
  });
}

/** `stream<State>()(z.strictObject({…}), STATE_TABLES)` */
export function defineRpcStream<State extends object>() {
  return <Input extends z.ZodType>(
    input: Input,
    tables: readonly (keyof State & string)[],
  ): RpcStreamDefinition<Input, State> => ({
    type: 'stream',
    input,
    tables,
  });
}

export const EmptyInput = z.strictObject({});
/** Calls and streams about one connected profile carry its id; effects are authorised against its mode. */
export const ProfileIdInput = z.strictObject({ profileId: z.string() });

/** `replica`: a replica or secondary if one can be read, and the primary otherwise. */
export const ReadPreferenceRole = z.enum(['primary', 'replica']);
export type ReadPreferenceRole = z.infer<typeof ReadPreferenceRole>;
