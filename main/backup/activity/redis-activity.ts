// Tells the recorder what a command of the replication stream is. Most are decided by the length and first letter of their name.

import { WriteActivityRecorder } from './recorder.ts';
import { KEY_FAMILY_BUFFER, writeKeyFamilyFastPath } from '../../redis/keys/key-family.ts';
import { hashOfBytes } from './bulk-detector.ts';
import { OVERWRITING_COMMANDS } from './write-shapes.ts';

const NO_WRITES = ['ping', 'select', 'multi', 'exec', 'replconf', 'publish', 'spublish', 'script'];
const NAMES = [...NO_WRITES, 'del', 'unlink', 'flushall', 'flushdb', 'restore-asking'].map((name) => ({
  name,
  letters: Buffer.from(name),
}));
const LOWER_CASE = 0x20;
const COLON = 0x3a;

/** By length and first letter. */
const CANDIDATES = Array.from({ length: 16 * 32 }, (_, index) =>
  NAMES.filter(({ letters }) => letters.length * 32 + (letters[0]! & 31) === index),
);

export class RedisWriteActivityRecorder extends WriteActivityRecorder {
  /** By a hash of their bytes, so that only the first command of each name allocates. */
  readonly #names = new Map<number, { readonly name: string; readonly atMs: number }>();
  /** The scanner puts the beginning of a command's first argument here. */
  readonly key = Buffer.alloc(128);

  /** The names of the commands since they were last taken, in upper case, each with the time of its first. */
  takeNames(): readonly { readonly name: string; readonly atMs: number }[] {
    const names = [...this.#names.values()];
    this.#names.clear();
    return names;
  }

  /** The name of the command is `bytes[from, to)`. `parts` counts the name and its arguments. */
  command(bytes: Uint8Array, from: number, to: number, parts: number, atMs: number, keyBytes: number): void {
    const hash = hashOfBytes(bytes, from, to);
    if (!this.#names.has(hash))
      this.#names.set(hash, { name: String.fromCharCode(...bytes.subarray(from, to)).toUpperCase(), atMs });
    const command = this.#names.get(hash)!.name;
    if (OVERWRITING_COMMANDS.has(command))
      this.#overwrite(hash, Math.min(keyBytes, this.key.length), command === 'MSET' ? parts >> 1 : 1, atMs);
    const name = knownName(bytes, from, to);
    if (name === undefined) this.count(atMs, 1, 0);
    else if (name === 'del' || name === 'unlink') {
      this.count(atMs, parts - 1, parts - 1);
      // Redis replicates an expiry or eviction as DEL or UNLINK of one key, in capitals. A client that writes the same looks the same.
      if (parts > 2 || (bytes[to - 1]! & LOWER_CASE) !== 0) this.deleted(atMs, parts - 1);
    } else if (name === 'flushall' || name === 'flushdb' || name === 'restore-asking') {
      this.count(atMs, 1, 0);
      this.mark(name === 'restore-asking' ? 'slot-move' : name, atMs);
    }
  }

  #overwrite(command: number, keyBytes: number, keys: number, atMs: number): void {
    const length = writeKeyFamilyFastPath(this.key, 0, keyBytes);
    const prefix = length > 0 || keyBytes === 0 ? 0 : this.key.lastIndexOf(COLON, keyBytes - 1);
    if (length === 0 && prefix <= 0) return;
    const shape = hashOfBytes(length > 0 ? KEY_FAMILY_BUFFER : this.key, 0, length + prefix, command);
    this.bulk.write(shape, 'unknown', hashOfBytes(this.key, 0, keyBytes), atMs, keys);
  }
}

function knownName(bytes: Uint8Array, from: number, to: number): string | undefined {
  const candidates = CANDIDATES[(to - from) * 32 + (bytes[from]! & 31)];
  if (candidates === undefined) return undefined;
  for (const { name, letters } of candidates) {
    let at = 0;
    while (at < letters.length && (bytes[from + at]! | LOWER_CASE) === letters[at]) at += 1;
    if (at === letters.length) return name;
  }
  return undefined;
}
