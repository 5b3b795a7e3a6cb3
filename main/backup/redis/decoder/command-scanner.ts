// Finds the commands in a replication stream that comes in portions of any size. It keeps no value, so a value of any size passes, and
// it allocates only for a name that is new. The follower uses it; what reads a saved stream uses command-cursor.ts.

import type { SlotRange } from '../../../../shared/slots.ts';
import { appError } from '../../../kit/app-error.ts';
import { hashOfBytes } from '../../activity/bulk-detector.ts';
import { MAX_COMMAND_NAME_BYTES } from '../../../servers/redis/replication/command-cursor.ts';
import { commandKind, type CommandKind } from '../../../servers/redis/replication/commands.ts';

const [ARRAY, BULK, LINE_FEED, ZERO, NINE] = [0x2a, 0x24, 0x0a, 0x30, 0x39];
/** This much of a key tells its family. */
const KEY_BYTES = 128;

/** The commands of one name and spelling. */
export interface ScannedCommand {
  /** In upper case. */
  readonly name: string;
  readonly kind: CommandKind;
  /** A hash of its spelling. */
  readonly hash: number;
  readonly isUpperCase: boolean;
  /** When the first one arrived. */
  readonly atMs: number;
  /** Where the last one ends. */
  offset: number;
}

export interface ScannedShard {
  /** The selected database. A stream that is joined in the middle tells it only with its next SELECT. */
  database?: number;
  /** Its slots now. A server outside a cluster has none. */
  readonly ranges: () => readonly SlotRange[];
}

export interface ScannedCommandListener {
  command(
    command: ScannedCommand,
    parts: number,
    atMs: number,
    key: Buffer,
    keyBytes: number,
    shard: ScannedShard,
  ): void;
}

export class ReplicationCommandScanner {
  /** The offset of the last byte it was given. */
  offset: number;
  /** The offset at which the last whole command ends. */
  commandEnd: number;
  /** Counts commands other than CLUSTER SETSLOT, and the PING that an idle primary sends. */
  writes = 0;
  /** The first and last command of atomic slot migrations, since somebody emptied the list. */
  readonly migrations: { readonly atMs: number; readonly offset: number }[] = [];
  readonly #listener: ScannedCommandListener;
  readonly #shard: ScannedShard;
  readonly #commands = new Map<number, ScannedCommand>();
  readonly #key = Buffer.alloc(KEY_BYTES);
  readonly #name = Buffer.alloc(MAX_COMMAND_NAME_BYTES);
  #nameBytes = 0;
  #keyBytes = 0;
  #parts = 0;
  #partsLeft = 0;
  /** Of the current argument, with its line end. */
  #bytesLeft = 0;
  /** The digits so far of a count or a length; -1 before its line has begun. */
  #number = -1;

  /** `offset` must be the end of a command. */
  constructor(offset: number, listener: ScannedCommandListener, ranges: ScannedShard['ranges'] = () => []) {
    this.offset = offset;
    this.commandEnd = offset;
    this.#listener = listener;
    this.#shard = { ranges };
  }

  /** Returns the commands since the last call. */
  takeCommands(): readonly ScannedCommand[] {
    const commands = [...this.#commands.values()];
    this.#commands.clear();
    return commands;
  }

  /** Throws `unsupported` if the bytes are not commands. */
  push(bytes: Buffer, atMs: number): void {
    const name = this.#name;
    const key = this.#key;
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
          let place = this.#keyBytes + 2 - bytesLeft;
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
          else if (partsLeft === this.#parts - 1) this.#keyBytes = number;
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
    const nameBytes = Math.min(this.#nameBytes, this.#name.length);
    const hash = hashOfBytes(this.#name, 0, nameBytes);
    let command = this.#commands.get(hash);
    if (command === undefined) {
      const spelled = this.#name.toString('latin1', 0, nameBytes);
      const name = spelled.toUpperCase();
      command = { name, kind: commandKind(name), hash, isUpperCase: spelled === name, atMs, offset };
      this.#commands.set(hash, command);
    }
    command.offset = offset;
    if (command.name === 'PING' || (command.name === 'CLUSTER' && this.#keyBytes === 'SETSLOT'.length)) return;
    if (command.kind === 'slots') this.migrations[Math.min(1, this.migrations.length)] = { atMs, offset };
    if (command.name === 'SELECT') this.#shard.database = Number(this.#key.toString('latin1', 0, this.#keyBytes));
    this.writes += 1;
    this.#listener.command(command, this.#parts, atMs, this.#key, Math.min(this.#keyBytes, KEY_BYTES), this.#shard);
  }
}
