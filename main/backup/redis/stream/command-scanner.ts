// Finds the commands in a replication stream that comes in portions of any size. It keeps no value, so a value of any size passes, and
// it allocates nothing.

import { appError } from '../../../kit/app-error.ts';
import type { RedisWriteActivityRecorder } from '../../activity/redis-activity.ts';
import { MAX_COMMAND_NAME_BYTES } from '../replay/command-cursor.ts';

const [ARRAY, BULK, LINE_FEED, ZERO, NINE] = [0x2a, 0x24, 0x0a, 0x30, 0x39];
const PING = Buffer.from('ping').readUInt32BE();
/** A stream holds CLUSTER SYNCSLOTS, CLUSTER FLUSHSLOT and TRIMSLOTS, and from Valkey also the harmless CLUSTER SETSLOT. */
const [CLUSTER, TRIMSLOTS] = ['clus', 'trim'].map((start) => Buffer.from(start).readUInt32BE());
const LOWER_CASE = 0x20202020;

export class ReplicationCommandScanner {
  /** The offset of the last byte it was given. */
  offset: number;
  /** The offset at which the last whole command ends. */
  commandEnd: number;
  /** Counts commands other than CLUSTER SETSLOT, and the PING that an idle primary sends. */
  writes = 0;
  /** The first and last command of atomic slot migrations, since somebody emptied the list. */
  readonly migrations: { readonly atMs: number; readonly offset: number }[] = [];
  readonly #activity: RedisWriteActivityRecorder;
  readonly #name = Buffer.alloc(MAX_COMMAND_NAME_BYTES);
  #nameBytes = 0;
  #subcommandBytes = 0;
  #parts = 0;
  #partsLeft = 0;
  /** Of the current argument, with its line end. */
  #bytesLeft = 0;
  /** The digits so far of a count or a length; -1 before its line has begun. */
  #number = -1;

  /** `offset` must be the end of a command. */
  constructor(offset: number, activity: RedisWriteActivityRecorder) {
    this.offset = offset;
    this.commandEnd = offset;
    this.#activity = activity;
  }

  /** Throws `unsupported` if the bytes are not commands. */
  push(bytes: Buffer, atMs: number): void {
    const name = this.#name;
    const { key } = this.#activity;
    const end = bytes.length;
    let partsLeft = this.#partsLeft;
    let bytesLeft = this.#bytesLeft;
    let number = this.#number;
    let at = 0;
    while (at < end) {
      if (bytesLeft > 0) {
        const next = Math.min(end, at + bytesLeft);
        if (partsLeft === this.#parts) {
          let place = this.#nameBytes + 2 - bytesLeft;
          for (let from = at; from < next && place < name.length; from += 1) name[place++] = bytes[from]!;
        } else if (partsLeft === this.#parts - 1) {
          let place = this.#subcommandBytes + 2 - bytesLeft;
          for (let from = at; from < next && place < key.length; from += 1) key[place++] = bytes[from]!;
        }
        bytesLeft -= next - at;
        at = next;
        if (bytesLeft === 0 && (partsLeft -= 1) === 0) this.#endCommand(this.offset + at, atMs);
        continue;
      }
      const byte = bytes[at++]!;
      if (number < 0) {
        if (byte !== (partsLeft === 0 ? ARRAY : BULK)) throw appError('unsupported', 'backup.stream-not-commands');
        number = 0;
      } else if (byte >= ZERO && byte <= NINE) number = number * 10 + byte - ZERO;
      else if (byte === LINE_FEED) {
        if (partsLeft === 0) this.#parts = partsLeft = number;
        else {
          if (partsLeft === this.#parts) this.#nameBytes = number;
          else if (partsLeft === this.#parts - 1) this.#subcommandBytes = number;
          bytesLeft = number + 2;
        }
        number = -1;
      }
    }
    this.#partsLeft = partsLeft;
    this.#bytesLeft = bytesLeft;
    this.#number = number;
    this.offset += end;
  }

  #endCommand(offset: number, atMs: number): void {
    this.commandEnd = offset;
    const start = this.#name.readUInt32BE() | LOWER_CASE;
    if (start === PING && this.#nameBytes === 4) return;
    const isOfCluster = start === CLUSTER && this.#nameBytes === 7;
    if (isOfCluster && this.#subcommandBytes === 'SETSLOT'.length) return;
    if (isOfCluster || (start === TRIMSLOTS && this.#nameBytes === 9))
      this.migrations[Math.min(1, this.migrations.length)] = { atMs, offset };
    this.writes += 1;
    this.#activity.command(
      this.#name,
      0,
      Math.min(this.#nameBytes, this.#name.length),
      this.#parts,
      atMs,
      this.#subcommandBytes,
    );
  }
}
