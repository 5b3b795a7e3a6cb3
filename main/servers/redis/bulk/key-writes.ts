// The writes of one round of a `KeyWriter`. A value is rewritten for an older server, and is sent only if it is within the server's size
// limits and fits below maxmemory. Writes are pipelined in no order: `flush` is the boundary between those that must come first and the rest.

import { buffer } from 'node:stream/consumers';
import { slotOfKey } from '../../../../shared/slots.ts';
import { toRedisError } from '../errors.ts';
import type { SlotOwners } from '../keys/slot-owners.ts';
import {
  canServerReadRdbType,
  restorePayloadVersion,
  valueForServer,
  type EncodedRdbValue,
} from '../rdb/older-form.ts';
import {
  buildRestorePayload,
  DUMP_PAYLOAD_OVERHEAD_BYTES,
  decodeDumpPayload,
  restoreCommandParts,
} from '../rdb/restore-payload.ts';
import type { RedisAccess, RedisBufferReply, RedisCommand } from '../redis-access.ts';
import { RespErrorReply } from '../wire/resp.ts';
import {
  removeKeyCommand,
  restoreKeyCommand,
  type KeyCommand,
  type KeyPlace,
  type KeyReplyHandler,
  type KeyToWrite,
} from './command-batch.ts';
import type { KeyCommandBatcher } from './key-batches.ts';
import type { KeyReader } from './key-reader.ts';
import { MemoryAdmission, memoryNeedOf, NO_MEMORY, type TargetMemory } from './memory-admission.ts';
import { refusalOf, refusedKeyError, type KeyRefusal, type OnWritten } from './refused-keys.ts';
import { ALWAYS_ACCEPTED_BYTES, settingsToRaise, type SizeLimits, type TargetRdbFormat } from './write-limits.ts';
import type { SavedKey } from '../../undo.ts';
import type { SavingWrites, SendWrite } from './saving-writes.ts';

export interface WriteTarget extends TargetMemory {
  readonly redis: RedisAccess;
  readonly owners: SlotOwners;
  readonly form: TargetRdbFormat | null;
  readonly sizes: SizeLimits;
}

/** A value that is too large to hold. `parts` has `bytes` in all, without the type and the footer of a payload. */
export interface StreamedValue extends Omit<EncodedRdbValue, 'value'>, Pick<KeyToWrite, 'expiresAtMs'> {
  readonly bytes: number;
  readonly parts: AsyncIterable<Buffer>;
}

type KeyOfTransaction = KeyToWrite & { readonly value: EncodedRdbValue | null; readonly onResult: OnWritten };

const savedKeyOf = ({ expiresAtMs }: KeyToWrite, { type, value, rdbVersion }: EncodedRdbValue): SavedKey => ({
  dump: buildRestorePayload(type, value, restorePayloadVersion(type, rdbVersion)),
  expiresAtMs,
});

/** A large value that must be rewritten is held in memory as a whole. */
const MAX_REWRITTEN_BYTES = 64 * 1024 * 1024;
/** Every later key would get the same answer. */
const STOPPING = /^(?:MISCONF|NOAUTH|NOREPLICAS)$/;

/** A method that returns a promise has enough to do. The caller waits for it, and until then lends it the key and the value. */
export class KeyWrites {
  readonly reader: KeyReader;
  readonly #target: WriteTarget;
  readonly #batches: KeyCommandBatcher;
  readonly #memory: MemoryAdmission;
  readonly #saving: SavingWrites | null;
  readonly #doubtful: ReadonlySet<number> | null;
  #last: { readonly onResult: OnWritten; readonly handler: KeyReplyHandler } | undefined;

  /** `doubtful` has the slots whose writes an earlier round may have lost. Null means all keys. */
  constructor(
    target: WriteTarget,
    batches: KeyCommandBatcher,
    reader: KeyReader,
    saving: SavingWrites | null,
    doubtful: ReadonlySet<number> | null,
  ) {
    this.#saving = saving;
    this.#doubtful = doubtful;
    this.#target = target;
    this.#batches = batches;
    this.reader = reader;
    this.#memory = new MemoryAdmission(target, batches, reader);
  }

  /** False if the servers have kept what an earlier round wrote to this key. Whatever differs there now is a client's doing. */
  mayBeLost(key: Buffer): boolean {
    return this.#doubtful === null || this.#doubtful.has(slotOfKey(key));
  }

  ownerOf(key: Buffer): string {
    return this.#target.owners.of(key);
  }

  /** Returns the value as the servers read it, or why they cannot take it. */
  forServer(value: EncodedRdbValue): EncodedRdbValue | KeyRefusal {
    const { form } = this.#target;
    const written = valueForServer(form, value);
    return written === null ? { why: 'form', detail: form!.name } : (this.#tooLarge(written.value.length) ?? written);
  }

  restore(place: KeyToWrite, given: EncodedRdbValue, onResult: OnWritten): Promise<void> | undefined {
    const value = this.forServer(given);
    if ('why' in value) return void onResult(value, () => place.key, false);
    if (this.#saving === null) return this.#restore(place, value, onResult);
    const { key, database, replaces } = place;
    const [after, send] = [savedKeyOf(place, value), this.#restoreSaved];
    return this.#saving.add({ key: Buffer.from(key), database, replaces, after, onResult, send });
  }

  /** All writes share it, because thousands wait for their page, and the garbage collector copies whatever each of them holds. */
  readonly #restoreSaved: SendWrite = ({ key, database, replaces, after }, onResult, looks) => {
    const { expiresAtMs, dump } = after!;
    return this.#restore({ key, database, expiresAtMs, replaces }, decodeDumpPayload(dump), onResult, looks);
  };

  #restore(
    place: KeyToWrite,
    value: EncodedRdbValue,
    onResult: OnWritten,
    looks: readonly KeyCommand[] = [],
  ): Promise<void> | undefined {
    const { length } = value.value;
    if (length > ALWAYS_ACCEPTED_BYTES && !this.#target.sizes.areKnown) {
      const streamed = { ...value, expiresAtMs: place.expiresAtMs, bytes: length };
      return this.#restoreLarge(place, (use) => use({ ...streamed, parts: partsOf(value.value) }), onResult);
    }
    const onReply = this.#handlerOf(onResult);
    if (this.#memory.admits(place.key, () => memoryNeedOf(place.key, value)))
      return this.#add(looks, restoreKeyCommand(place, value, onReply));
    const [own, copy] = [
      { ...place, key: Buffer.from(place.key) },
      { ...value, value: Buffer.from(value.value) },
    ];
    const send = () => this.#add(looks, restoreKeyCommand(own, copy, onReply));
    const restores = { replaces: place.replaces, payloadBytes: length };
    return this.#memory.wait({ ...own, needBytes: memoryNeedOf(own.key, copy), restores, send, onResult }, length);
  }

  /** `open` reads the value from its start, and is called for each try. It passes null if the value is gone. */
  async restoreLarge(
    place: Omit<KeyToWrite, 'expiresAtMs'>,
    open: (use: (value: StreamedValue | null) => Promise<void>) => Promise<void>,
    onResult: OnWritten,
  ): Promise<void> {
    if (this.#saving === null) return this.#restoreLarge(place, open, onResult);
    const saving = this.#saving;
    await saving.around([{ ...place, after: undefined, onResult }], async ([saved]) => {
      if (!saved) return;
      await this.#restoreLarge(place, open, saved.onResult);
      await saving.learnAfter(saved);
    });
  }

  async #restoreLarge(...[place, open, onResult]: Parameters<KeyWrites['restoreLarge']>): Promise<void> {
    const { key, replaces } = place;
    const refuse = (refusal: KeyRefusal): void => onResult(refusal, () => key, false);
    let lastBytes = 0;
    const isAnswered = await this.#batches.sendAlone(place, this.#handlerOf(onResult), (send) =>
      open(async (given) => {
        const value = given && (await this.#streamForServer(given));
        if (value === null) return;
        if ('why' in value) return refuse(value);
        const { bytes, parts } = value;
        const rest = parts[Symbol.asyncIterator]();
        const first: Buffer = (await rest.next()).value;
        const needBytes = memoryNeedOf(key, { ...value, value: first }, (lastBytes = bytes));
        const restores = { replaces, payloadBytes: bytes };
        if (await this.#memory.admitNow({ ...place, needBytes, restores, onResult }))
          await send(restoreCommandParts({ ...value, key, replaces }, bytes, partsOf(first, rest)));
      }),
    );
    if (!isAnswered) refuse({ why: 'large', detail: settingsToRaise(this.#target.sizes, lastBytes).join(', ') });
  }

  remove(place: KeyPlace, onResult: OnWritten): Promise<void> | undefined {
    if (!this.mayBeLost(place.key)) return undefined;
    if (this.#saving === null) return this.#remove(place, onResult);
    const [key, { database }] = [Buffer.from(place.key), place];
    return this.#saving.add({ key, database, replaces: true, after: null, onResult, send: this.#remove });
  }

  readonly #remove = (place: KeyPlace, onResult: OnWritten, looks: readonly KeyCommand[] = []) =>
    this.#add(looks, removeKeyCommand(place, this.#handlerOf(onResult)));

  #add(looks: readonly KeyCommand[], command: KeyCommand): Promise<void> | undefined {
    for (const look of looks) void this.#batches.add(look);
    return this.#batches.add(command);
  }

  /** Sends commands on one key that make it grow by about `grownBytes`, all of them or none. They are not borrowed. */
  change(
    place: KeyPlace,
    commands: readonly Pick<KeyCommand, 'head' | 'rest'>[],
    grownBytes: () => number,
    onResult: OnWritten,
  ): Promise<void> | undefined {
    const onReply = this.#handlerOf(onResult);
    const send = (): Promise<void> | undefined => {
      const sending = commands.flatMap((each) => this.#batches.add({ ...place, ...each, onReply }) ?? []);
      return sending.length === 0 ? undefined : Promise.all(sending).then(() => undefined);
    };
    return this.#memory.admits(place.key, grownBytes)
      ? send()
      : this.#memory.wait({ ...place, needBytes: grownBytes(), send, onResult }, 0);
  }

  /**
   * Writes keys of one slot and database in one transaction, after everything before it. One without `value` is removed. Whatever the
   * transaction cannot write is sent by itself, and a key then waits for the earlier keys of another type.
   */
  async together(keys: readonly KeyOfTransaction[]): Promise<void> {
    await this.flush();
    if (this.#saving === null) return this.#together(keys);
    const writes = keys.map((each) => {
      const { value, replaces } = each;
      return { ...each, replaces: replaces || value === null, after: value && savedKeyOf(each, value) };
    });
    await this.#saving.around(writes, (saved) =>
      this.#together(saved.map(({ write, onResult }) => ({ ...write, onResult }))),
    );
  }

  async #together(keys: readonly KeyOfTransaction[]): Promise<void> {
    if (keys.length === 0) return;
    const values = keys.map(({ value }) => value && this.forServer(value));
    const commands = values.flatMap((value, at) => {
      const onReply = this.#handlerOf(keys[at]!.onResult);
      if (value === null) return removeKeyCommand(keys[at]!, onReply);
      return 'why' in value ? [] : restoreKeyCommand(keys[at]!, value, onReply);
    });
    const needBytes = values.reduce(
      (sum, value, at) => sum + (value && !('why' in value) ? memoryNeedOf(keys[at]!.key, value) : 0),
      0,
    );
    const { sizes } = this.#target;
    // The queued commands of a transaction count towards the limit of the query buffer.
    const fits = commands.length === keys.length && (await this.#memory.hasRoom(keys[0]!.key, needBytes));
    const replies = fits ? await this.#batches.transaction(commands, sizes.bySetting['client-query-buffer-limit']) : [];
    for (const [at, { value, onResult, ...place }] of keys.entries()) {
      const reply = replies[at];
      if (reply !== undefined && !(reply instanceof RespErrorReply))
        commands[at]!.onReply(reply, () => place.key, false);
      else {
        if (value?.type !== keys[at - 1]?.value?.type) await this.flush();
        const own = values[at];
        if (own && 'why' in own) onResult(own, () => place.key, false);
        else if (own) await this.#restore(place, own, onResult);
        else if (this.mayBeLost(place.key)) await this.#remove(place, onResult);
      }
    }
  }

  /**
   * Sends commands to one node as they are, for a job that needs the replies and follows the slots itself. Errors come back in place.
   * Throws before anything is sent if the value of a RESTORE among them would not fit.
   */
  async exchange(
    node: string,
    database: number,
    commands: readonly RedisCommand[],
  ): Promise<(RedisBufferReply | Error)[]> {
    let needBytes = 0;
    const restores = commands.filter(([name]) => name === 'RESTORE') as [string, Buffer, string, Buffer][];
    for (const [, key, , payload] of restores) {
      const refusal = this.#tooLarge(payload.length - DUMP_PAYLOAD_OVERHEAD_BYTES);
      if (refusal) throw refusedKeyError(refusal, key);
      needBytes += memoryNeedOf(key, decodeDumpPayload(payload));
    }
    const key = restores[0]?.[1];
    if (key && !(await this.#memory.hasRoom(key, needBytes))) throw refusedKeyError(NO_MEMORY, key);
    const asError = ({ message }: RespErrorReply) =>
      toRedisError(new Error(message), this.#target.redis.endpoint(node));
    const replies = await this.#batches.exchange(node, database, commands);
    return replies.map((reply) => (reply instanceof RespErrorReply ? asError(reply) : (reply as RedisBufferReply)));
  }

  /** Waits until everything that was given has its result. */
  async flush(): Promise<void> {
    await this.#saving?.drain();
    await this.#memory.flush();
    await this.#batches.finish();
    await this.#saving?.settle();
  }

  #tooLarge(valueBytes: number): KeyRefusal | null {
    const [{ sizes }, bytes] = [this.#target, valueBytes + DUMP_PAYLOAD_OVERHEAD_BYTES];
    return bytes > sizes.valueBytes ? { why: 'large', detail: settingsToRaise(sizes, bytes).join(', ') } : null;
  }

  async #streamForServer(given: StreamedValue): Promise<StreamedValue | KeyRefusal> {
    const [{ form }, { type, rdbVersion, bytes, parts }] = [this.#target, given];
    if (form === null || canServerReadRdbType(type, rdbVersion, form))
      return this.#tooLarge(bytes) ?? { ...given, rdbVersion: restorePayloadVersion(type, rdbVersion) };
    if (bytes > MAX_REWRITTEN_BYTES) return { why: 'form', detail: form.name };
    const value = this.forServer({ type, rdbVersion, value: await buffer(parts) });
    return 'why' in value ? value : { ...given, ...value, bytes: value.value.length, parts: partsOf(value.value) };
  }

  /** Most callers pass one function for all of their keys, so it is wrapped once. With an undo log each key has its own, which a map would slow down. */
  #handlerOf(onResult: OnWritten): KeyReplyHandler {
    if (this.#last?.onResult === onResult) return this.#last.handler;
    const handler: KeyReplyHandler = (reply, key, again) => {
      if (!(reply instanceof RespErrorReply)) return onResult(typeof reply === 'number' ? reply : 1, key, again);
      if (reply.word === 'BUSYKEY') return onResult('exists', key, again);
      // An old primary answers NOREPLICAS during a failover, which a caller that sends once waits for by itself.
      const mayWait = this.#batches.sendsOnce && reply.word === 'NOREPLICAS';
      if (STOPPING.test(reply.word) && !mayWait) throw refusedKeyError(refusalOf(reply), key());
      onResult(refusalOf(reply), key, again);
    };
    this.#last = { onResult, handler };
    return handler;
  }
}

async function* partsOf(first: Buffer, rest?: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  if (rest) yield* { [Symbol.asyncIterator]: () => rest };
}
