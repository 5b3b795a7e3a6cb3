// Tells the receiver that slots are its own now.
//
// It announces every slot that it takes while it imports it, and each announcement makes every other node go through all 16,384 slots. A group of
// 32 would stop all of them for milliseconds. So it takes the group in one transaction, in which only the last slot is marked as importing. That one
// raises its epoch and announces all.

import { toRedisError } from '../../../redis/errors.ts';
import { parseInfo, type Info } from '../../../redis/reading/parse-info.ts';
import type { CommandPipe } from '../../../redis/redis-access.ts';
import { encodeCommand, encodeCommands, ErrorReply } from '../../../redis/wire/resp.ts';
import { isOlder } from '../nodes/outsider.ts';
import type { Route } from './migrate-keys.ts';

/** It has a way of its own to move slots, and may delete keys of slots that it neither owns nor imports. */
const FIRST_UNTRIED = '8.4';

export class Handover {
  readonly #route: Route;
  readonly #pipe: CommandPipe;
  #takesGroups: boolean | undefined;

  constructor(route: Route, pipe: CommandPipe) {
    this.#route = route;
    this.#pipe = pipe;
  }

  /** Call it only when their old owner has no key of them left. Throws the first refusal. */
  async give(slots: readonly number[]): Promise<void> {
    const { redis, from, to } = this.#route;
    const own = (slot: number): readonly string[] => setSlot(slot, 'NODE', to);
    const last = slots.at(-1)!;
    const commands =
      slots.length > 1 && (await this.#beginGroup())
        ? [
            ...slots.slice(0, -1).flatMap((slot) => [setSlot(slot, 'STABLE'), own(slot)]),
            ...[setSlot(last, 'IMPORTING', from), own(last), ['EXEC']],
          ]
        : slots.map(own);
    await sendAll(this.#pipe, commands, (error) => toRedisError(error, redis.endpoint(to)));
  }

  /**
   * True if a transaction is open now. It is asked for by itself, because a user may lack the right. Cut off outside one, the receiver would own slots
   * with its old epoch, lose them again and delete their keys.
   */
  async #beginGroup(): Promise<boolean> {
    const ask = async (...words: string[]) => (await this.#pipe.exchange(encodeCommand(words), 1))[0];
    if (this.#takesGroups === undefined) {
      const info = await ask('INFO', 'server');
      this.#takesGroups = !(info instanceof ErrorReply) && takesGroups(parseInfo(String(info)));
    }
    this.#takesGroups &&= !((await ask('MULTI')) instanceof ErrorReply);
    return this.#takesGroups;
  }
}

/** Valkey has its replicas confirm each CLUSTER SETSLOT, which cannot wait inside a transaction. */
export function takesGroups(info: Info): boolean {
  const version = info.get('redis_version');
  return version !== undefined && !info.has('valkey_version') && isOlder(version, FIRST_UNTRIED);
}

export function setSlot(slot: number, ...words: readonly string[]): readonly string[] {
  return ['CLUSTER', 'SETSLOT', String(slot), ...words];
}

/** Throws what `errorOf` makes of the first refusal, also of one inside a transaction. */
export async function sendAll(
  pipe: CommandPipe,
  commands: readonly (readonly string[])[],
  errorOf: (refusal: Error) => Error,
): Promise<void> {
  if (commands.length === 0) return;
  const replies = await pipe.exchange(encodeCommands(commands), commands.length);
  const refusal = replies.flat().find((reply) => reply instanceof ErrorReply);
  if (refusal) throw errorOf(new Error(refusal.message));
}
