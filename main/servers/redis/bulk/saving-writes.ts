// Stands before the writes of a `KeyWriter`, and saves what they replace. It holds them until they fill a page of the undo log, and sends them
// in their order once that page is durable.

import type { Clock } from '../../../../shared/clock.ts';
import { discardAs } from '../../../../shared/errors/discard.ts';
import { limits } from '../../../../shared/limits.ts';
import type { KeyEdit, SavedKey, SaveEdits, UndoPage } from '../../undo.ts';
import { respCommandHeader } from '../wire/command-writer.ts';
import type { KeyCommand, KeyToWrite } from './command-batch.ts';
import type { KeyReader } from './key-reader.ts';
import type { OnWritten } from './refused-keys.ts';
import { isSameKey, observedKey, readKeysToSave } from './saved-keys.ts';
import { unknownIf } from '../../../kit/evidence.ts';
import { isCommandRefused } from '../errors.ts';

export interface WriteToSave extends Omit<KeyToWrite, 'expiresAtMs'> {
  /** Undefined for a value that is too large to hold. */
  readonly after: SavedKey | null | undefined;
  readonly onResult: OnWritten;
}

/** `looks` read the key, and belong directly before the write. */
export type SendWrite = (
  write: WriteToSave,
  onResult: OnWritten,
  looks: readonly KeyCommand[],
) => Promise<void> | undefined;

/** A write whose page is durable. Its result must go to `onResult`. */
interface SavedWrite<Write> {
  readonly write: Write;
  readonly onResult: OnWritten;
  readonly looks: readonly KeyCommand[];
  readonly page: UndoPage<KeyEdit>;
}

const [PTTL, DUMP] = [respCommandHeader('PTTL', 2), respCommandHeader('DUMP', 2)];
/** The servers write one page while the next is saved. */
const PAGES_AT_ONCE = 3;
/** The console's clock dates the replies here, so a smaller difference says nothing about the expiry. */
const SAME_EXPIRY_MS = 60_000;

export class SavingWrites {
  readonly #save: SaveEdits<KeyEdit>;
  readonly #reader: KeyReader;
  readonly #clock: Clock;
  #held: (WriteToSave & { readonly send: SendWrite })[] = [];
  #heldBytes = 0;
  /** Each waits for the one before it. */
  readonly #sending: Promise<void>[] = [];
  #correcting: Promise<unknown> = Promise.resolve();

  constructor(save: SaveEdits<KeyEdit>, reader: KeyReader, clock: Clock) {
    [this.#save, this.#reader, this.#clock] = [save, reader, clock];
  }

  /** After a failure, no page may be sent behind the back of the next try. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.#sending, this.#correcting]);
  }

  /** Nothing in `write` may be borrowed. */
  add(write: WriteToSave & { readonly send: SendWrite }): Promise<void> | undefined {
    this.#heldBytes += write.after?.dump.length ?? 0;
    if (this.#held.push(write) < limits.undoPageEdits && this.#heldBytes < limits.undoPageBytes) return undefined;
    this.#sendHeld();
    return this.#sending.length < PAGES_AT_ONCE ? undefined : this.#sending.shift();
  }

  /** Waits until every write has been handed on. */
  async drain(): Promise<void> {
    if (this.#held.length > 0) this.#sendHeld();
    await Promise.all(this.#sending.splice(0));
  }

  /** Waits until the pages say what the answered writes did. */
  async settle(): Promise<void> {
    await this.#correcting;
  }

  /** For writes that are sent in a way of their own. `send` gets those that could be saved. */
  async around<Write extends WriteToSave>(
    writes: readonly Write[],
    send: (saved: readonly SavedWrite<Write>[]) => Promise<void>,
  ): Promise<void> {
    const saved: SavedWrite<Write>[] = [];
    for await (const page of this.#saving(writes)) saved.push(...page);
    await send(saved);
  }

  /** A streamed value is read back, so that an undo can tell it from a client's. One above the limit stays unknown. */
  async learnAfter({ write: { database, key }, page }: SavedWrite<WriteToSave>): Promise<void> {
    await this.settle();
    const [edit] = await page.read();
    for await (const [read] of readKeysToSave(this.#reader, database, edit ? [{ keys: [key] }] : []))
      if (!(read![1] instanceof Error)) await page.replace([{ ...edit!, after: read![1][0] }]);
  }

  /** Yields each page of writes once it is durable. Those that cannot be saved get their refusal instead. */
  async *#saving<Write extends WriteToSave>(writes: readonly Write[]): AsyncGenerator<readonly SavedWrite<Write>[]> {
    for (const [database, own] of Map.groupBy(writes, (write) => write.database)) {
      if (own.some(({ replaces }) => replaces)) {
        const items = own.map((write) => ({ write, keys: [write.key] }));
        for await (const batch of readKeysToSave(this.#reader, database, items))
          yield await this.#savePage(
            batch.flatMap(([{ write }, values]) => {
              if (!(values instanceof Error))
                return { write, before: values[0]!, mayAct: write.replaces || !values[0] };
              return (write.onResult({ why: 'refused', detail: values.message }, () => write.key, false), []);
            }),
          );
      } else {
        // A key that exists is left alone. If the run is killed, the log must not call it new.
        const keys = own.map(({ key }) => key);
        const exist = await this.#reader.exist(database, keys).catch(unknownIf(isCommandRefused));
        yield await this.#savePage(own.map((write, at) => ({ write, before: null, mayAct: !exist?.[at] })));
      }
    }
  }

  #sendHeld(): void {
    const [writes, earlier] = [this.#held, this.#sending.at(-1)];
    [this.#held, this.#heldBytes] = [[], 0];
    const sending = (async () => {
      for await (const page of this.#saving(writes)) {
        await earlier;
        for (const { write, onResult, looks } of page) {
          const waiting = write.send(write, onResult, looks);
          if (waiting) await waiting;
        }
      }
    })();
    sending.catch(discardAs('reported')); // `add` or `drain` throws it
    this.#sending.push(sending);
  }

  async #savePage<Write extends WriteToSave>(
    read: readonly { readonly write: Write; readonly before: SavedKey | null; readonly mayAct: boolean }[],
  ): Promise<readonly SavedWrite<Write>[]> {
    const editOf = ({ database, key, after }: Write, before: SavedKey | null): KeyEdit | null =>
      isSameKey(before, after) ? null : { database, key, before, after };
    const edits = read.map(({ write, before, mayAct }) => (mayAct ? editOf(write, before) : null));
    const page = await this.#save(edits.filter((edit) => edit !== null));
    let [unanswered, isAsSaved] = [read.length, true];
    return read.map(({ write, before: saved }, index) => {
      const { key, database, replaces } = write;
      let [before, ttlMs]: [SavedKey | null, unknown] = [replaces ? saved : null, undefined];
      // A look that is sent again may see the write itself.
      const onDump: KeyCommand['onReply'] = (dump, _key, again) => {
        if (!again) before = observedKey(saved, dump, ttlMs, this.#clock.now(), SAME_EXPIRY_MS);
      };
      const looks: readonly KeyCommand[] = replaces
        ? [
            { key, database, head: PTTL, staysWithNext: true, onReply: (reply) => void (ttlMs = reply) },
            { key, database, head: DUMP, staysWithNext: true, replyBytes: saved?.dump.length ?? 0, onReply: onDump },
          ]
        : [];
      const onResult: OnWritten = (result, keyOf, again) => {
        const isInDoubt = again && typeof result !== 'object' && result !== 1;
        const [was, edit] = [edits[index], result === 1 ? editOf(write, before) : null];
        if (!isInDoubt && (edit?.before !== was?.before || !edit !== !was)) [edits[index], isAsSaved] = [edit, false];
        if ((unanswered -= 1) === 0 && !isAsSaved) {
          this.#correcting = Promise.all([this.#correcting, page.replace(edits.filter((each) => each !== null))]);
          this.#correcting.catch(discardAs('reported')); // `settle` throws it
        }
        write.onResult(result, keyOf, again);
      };
      return { write, onResult, looks, page };
    });
  }
}
