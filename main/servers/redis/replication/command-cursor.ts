// Walks over the commands of a replication stream. It runs for every command of a replay, so it allocates only for a name that is new.

import { damaged } from '../../../kit/damage.ts';

const [STAR, DOLLAR, RETURN, ZERO] = [0x2a, 0x24, 0x0d, 0x30];
const NOTHING = Buffer.alloc(0);
/** `$0`, and two line ends. */
const LEAST_WORD_BYTES = 6;
/** A renamed command may have a long random name. */
export const MAX_COMMAND_NAME_BYTES = 256;
/** More than any server has. */
const MAX_NAMES = 2000;
const NAME_BUCKETS = 1024;

interface KnownName {
  readonly bytes: Buffer;
  readonly name: string;
  /** The cursor stops at the next command of this name. */
  stops: boolean;
  /** Another one in the same bucket. */
  readonly next: KnownName | null;
}

export class ReplicationCommandCursor {
  /** Of the current command, in upper case. */
  name = '';
  /** The stream calls it by another name. */
  isRenamed = false;
  from = 0;
  to = 0;
  /** Where its first argument lies. It costs much less than `words`. */
  argumentFrom = 0;
  argumentTo = 0;
  /** The commands before the current one, including those that were passed over. */
  count = 0;
  #bytes: Buffer = NOTHING;
  #unfinished: Buffer[] = [];
  /** At least so many bytes of the unfinished command are still to come. */
  #missing = 0;
  #nameCount = 0;
  readonly #names = Array.from({ length: NAME_BUCKETS }, (): KnownName | null => null);
  readonly #watched: Pick<ReadonlySet<string>, 'has'>;
  readonly #renamed = new Map<string, string>();

  /** It stops at each command in `watched`, and at the first one of any other name. By default it stops at all. */
  constructor(watched: Pick<ReadonlySet<string>, 'has'> = { has: () => true }) {
    this.#watched = watched;
  }

  /** From now on `name` and `words` give these commands their real names. Both in upper case. */
  rename(renamed: Readonly<Record<string, string>>): void {
    for (const [alias, name] of Object.entries(renamed)) this.#renamed.set(alias, name);
  }

  /** Returns the bytes that `from` and `to` refer to: what was left of an unfinished command, and then `arrived`. */
  begin(arrived: Buffer): Buffer {
    this.#unfinished.push(arrived);
    this.#missing -= arrived.length;
    this.#bytes = NOTHING;
    this.from = this.to = 0;
    if (this.#missing > 0) return NOTHING;
    this.#bytes = this.#unfinished.length === 1 ? arrived : Buffer.concat(this.#unfinished);
    this.#unfinished = [];
    return this.#bytes;
  }

  /** False where no whole command is left; `from` is then the end of the last one. Throws `damaged`. */
  next(): boolean {
    if (this.to > this.from) this.count += 1;
    for (; (this.from = this.to) < this.#bytes.length; this.count += 1) {
      const known = this.#read(null);
      if (known === null) {
        this.#unfinished.push(this.#bytes.subarray(this.from));
        break;
      }
      if (!known.stops) continue;
      this.name = this.#renamed.get(known.name) ?? known.name;
      this.isRenamed = this.name !== known.name;
      known.stops = this.isRenamed || this.#watched.has(this.name);
      return true;
    }
    return false;
  }

  /** Of the current command, its name first. They lie in the bytes that were given. */
  words(): Buffer[] {
    const words: Buffer[] = [];
    this.#read(words);
    return this.isRenamed ? words.with(0, Buffer.from(this.name)) : words;
  }

  /** Moves `to` past the command at `from`. Null if the bytes end inside it. */
  #read(words: Buffer[] | null): KnownName | null {
    const bytes = this.#bytes;
    const end = bytes.length;
    let at = this.from;
    let known: KnownName | null = null;
    // Line 0 counts the words, and each further one gives the length of a word.
    for (let line = 0, count = 0; line <= count; line += 1) {
      if (at < end && bytes[at] !== (line === 0 ? STAR : DOLLAR)) throw this.#malformed();
      let number = 0;
      for (at += 1; at < end && bytes[at] !== RETURN; at += 1) {
        const digit = bytes[at]! - ZERO;
        if (digit < 0 || digit > 9) throw this.#malformed();
        number = number * 10 + digit;
      }
      const wordAt = at + 2;
      at = line === 0 ? wordAt : wordAt + number + 2;
      if (at > end) {
        // Not to join and read a large command again for every piece of it.
        this.#missing = (wordAt > end ? 1 : at - end) + (count - line) * LEAST_WORD_BYTES;
        return null;
      }
      if (line === 0) count = number;
      else words?.push(bytes.subarray(wordAt, wordAt + number));
      if (line === 1) known = this.#nameAt(wordAt, number);
      if (line <= 2) this.argumentTo = (this.argumentFrom = wordAt) + (line === 2 ? number : 0);
    }
    if (known === null) throw this.#malformed();
    this.to = at;
    return known;
  }

  #nameAt(from: number, length: number): KnownName {
    const bytes = this.#bytes;
    const bucket = (bytes[from]! * 961 + bytes[from + length - 1]! * 31 + length) % NAME_BUCKETS;
    const first = this.#names[bucket] ?? null;
    for (let known = first; known !== null; known = known.next) {
      if (known.bytes.length !== length) continue;
      let same = 0;
      while (same < length && known.bytes[same] === bytes[from + same]) same += 1;
      if (same === length) return known;
    }
    if (length > MAX_COMMAND_NAME_BYTES || (this.#nameCount += 1) > MAX_NAMES) throw this.#malformed();
    const own = Buffer.from(bytes.subarray(from, from + length));
    return (this.#names[bucket] = { bytes: own, name: own.toString('latin1').toUpperCase(), stops: true, next: first });
  }

  #malformed(): Error {
    return damaged('damage.aof-malformed', { number: this.count + 1 });
  }
}
