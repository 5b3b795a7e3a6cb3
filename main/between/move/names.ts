// A set of names of keys or documents.

/** A space is a numbered database or a namespace. A name is the bytes of a key or an _id, in latin1. */
export class Names {
  size = 0;
  readonly spaces = new Map<string, Set<string>>();

  add(space: string, name: string): void {
    let names = this.spaces.get(space);
    if (!names) this.spaces.set(space, (names = new Set()));
    const { size } = names;
    this.size += names.add(name).size - size;
  }

  delete(space: string, name: string): void {
    if (this.spaces.get(space)?.delete(name)) this.size -= 1;
  }

  *[Symbol.iterator](): Generator<readonly [space: string, name: string]> {
    for (const [space, names] of this.spaces) for (const name of names) yield [space, name];
  }

  /** At most `size` names at a time, all of one space. */
  *pages(size: number): Generator<readonly [space: string, names: readonly string[]]> {
    for (const [space, names] of this.spaces) {
      const all = [...names];
      for (let at = 0; at < all.length; at += size) yield [space, all.slice(at, at + size)];
    }
  }
}
