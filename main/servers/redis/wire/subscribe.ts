// Reads the messages of a channel for a short while. Of a long message it keeps only the beginning.

import type { Lifetime } from '../../../../shared/lifetime.ts';
import type { ListeningEnd, RedisSocketOptions, SubscribeOptions } from '../redis-access.ts';
import { listenForAWhile } from './monitor.ts';
import { RespErrorReply, type FlatRespReply } from './resp.ts';

const MAX_KEPT_BYTES = 4096;
const LINE_FEED = 10;

/** Rejects with an AppError. */
export function sampleChannel(
  place: RedisSocketOptions,
  lifetime: Lifetime,
  { command, channel, onMessage, ...options }: SubscribeOptions,
): Promise<ListeningEnd> {
  const reader = new PushReader();
  return listenForAWhile(place, lifetime, options, {
    start: [command, channel],
    // Only RESP3 lets a subscriber send other commands.
    prepare: [['HELLO', '3']],
    read: (portion, onReply) =>
      reader.push(portion, (value) => {
        const items = Array.isArray(value) ? value : [];
        const kind = String(items[0]);
        // The server ends the subscription of a shard channel whose slot has moved.
        if (kind === 'sunsubscribe') throw new Error('Connection is closed.');
        if (!/^[ps]?message$/.test(kind)) return onReply(Array.isArray(value) ? null : value);
        onMessage({ channel: items.at(-2) as Buffer, start: items.at(-1) as Buffer, bytes: reader.lastBulkBytes });
      }),
  });
}

type Value = Exclude<FlatRespReply, readonly unknown[]> | Value[];

/** Reads RESP2 and RESP3 as they come. The reader of replies takes no lists in lists, and holds a whole value in memory. */
class PushReader {
  lastBulkBytes = 0;
  readonly #open: { readonly items: Value[]; readonly length: number }[] = [];
  #kept: Buffer = Buffer.alloc(0);
  /** Of the bulk string that is being read, with its line end. */
  #left = 0;

  push(portion: Buffer, onValue: (value: Value) => void): void {
    for (let start = 0; start < portion.length;) {
      const isBulk = this.#left > 0;
      const end = isBulk
        ? Math.min(portion.length, start + this.#left)
        : portion.indexOf(LINE_FEED, start) + 1 || portion.length;
      this.#kept = Buffer.concat([
        this.#kept,
        portion.subarray(start, Math.min(end, start + MAX_KEPT_BYTES - this.#kept.length)),
      ]);
      if (isBulk) this.#left -= end - start;
      start = end;
      if (isBulk ? this.#left > 0 : portion[end - 1] !== LINE_FEED) return;
      const value = isBulk ? this.#kept.subarray(0, this.lastBulkBytes) : this.#line(this.#kept.toString().trimEnd());
      this.#kept = Buffer.alloc(0);
      if (value !== undefined) this.#add(value, onValue);
    }
  }

  /** Undefined if the line begins a value that is yet to come. */
  #line(line: string): Value | undefined {
    const [type, rest] = [line[0]!, line.slice(1)];
    const count = Number(rest);
    if (type === '-') return new RespErrorReply(rest);
    if (!'$=*>~%'.includes(type)) return type === ':' ? count : Buffer.from(rest);
    if (count < 0) return null;
    if ('$='.includes(type)) this.#left = (this.lastBulkBytes = count) + 2;
    else if (count === 0) return [];
    else this.#open.push({ items: [], length: type === '%' ? 2 * count : count });
    return undefined;
  }

  #add(value: Value, onValue: (value: Value) => void): void {
    const list = this.#open.at(-1);
    if (list === undefined) onValue(value);
    else if (list.items.push(value) === list.length) this.#add(this.#open.pop()!.items, onValue);
  }
}
