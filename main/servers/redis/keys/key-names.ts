// Names of keys as a server sent them: bytes in one piece of memory. A scan sees millions of them, and an object for each would cost more
// time than the server needs to find it.

export class PackedKeyNames {
  readonly bytes: Buffer;
  /** Where each name begins and ends in `bytes`. */
  readonly starts: readonly number[];
  readonly ends: readonly number[];

  constructor(bytes: Buffer, starts: readonly number[], ends: readonly number[]) {
    this.bytes = bytes;
    this.starts = starts;
    this.ends = ends;
  }

  static of(...names: readonly Buffer[]): PackedKeyNames {
    let end = 0;
    const ends = names.map(({ length }) => (end += length));
    return new PackedKeyNames(
      Buffer.concat(names),
      ends.map((each, index) => each - names[index]!.length),
      ends,
    );
  }

  get length(): number {
    return this.starts.length;
  }

  /** A copy: it does not keep the others in memory. */
  at(index: number): Buffer {
    return Buffer.from(this.bytes.subarray(this.starts[index], this.ends[index]));
  }

  /** No copies: each keeps all of the names in memory. */
  borrowAll(): Buffer[] {
    return this.starts.map((start, index) => this.bytes.subarray(start, this.ends[index]));
  }

  slice(from: number, to?: number): PackedKeyNames {
    return new PackedKeyNames(this.bytes, this.starts.slice(from, to), this.ends.slice(from, to));
  }

  filter(wanted: (name: Buffer) => boolean): PackedKeyNames {
    const places = this.starts.flatMap((start, index) =>
      wanted(this.bytes.subarray(start, this.ends[index])) ? [index] : [],
    );
    return new PackedKeyNames(
      this.bytes,
      places.map((place) => this.starts[place]!),
      places.map((place) => this.ends[place]!),
    );
  }
}
