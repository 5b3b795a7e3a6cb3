// Reads what a module wrote into an RDB, item by item. Each item tells its kind, so a layout that has changed is noticed.

import type { RdbCursor } from '../../../servers/redis/rdb/rdb-cursor.ts';

/** The module wrote something else than its known versions do. The file is not damaged. */
export class UnknownModuleLayout extends Error {}

const KIND = { end: 0, signed: 1, unsigned: 2, double: 4, string: 5 } as const;
const VERSION_MASK = 1023n;

export class ModuleItems {
  /** The encoding version of the module's data type. */
  readonly version: number;
  readonly #cursor: RdbCursor;

  /** The cursor stands before the id of the data type. */
  constructor(cursor: RdbCursor) {
    this.#cursor = cursor;
    this.version = Number(cursor.number64() & VERSION_MASK);
  }

  isAt(kind: keyof typeof KIND): boolean {
    const next = this.#cursor.byte();
    this.#cursor.at -= 1;
    return next === KIND[kind];
  }

  integer(): number {
    return Number(this.#integer64());
  }

  double(): number {
    this.#take('double');
    return this.#cursor.bytes.readDoubleLE(this.#cursor.skip(8));
  }

  /** In latin1. */
  bytes(): string {
    this.#take('string');
    return this.#cursor.string().toString('latin1');
  }

  /** Without the NUL that ends a string in C. */
  text(): string {
    const bytes = this.bytes();
    return bytes.endsWith('\0') ? bytes.slice(0, -1) : bytes;
  }

  /** A count, and that many elements. */
  list<Element>(read: () => Element): Element[] {
    const elements: Element[] = [];
    for (let left = this.integer(); left > 0; left -= 1) elements.push(read());
    return elements;
  }

  oneOf(names: Readonly<Record<number, string>>): string {
    const name = names[this.integer()];
    if (name === undefined) throw new UnknownModuleLayout();
    return name;
  }

  /** All up to the next string, exactly. */
  numbers(): string[] {
    const numbers: string[] = [];
    while (!this.isAt('string') && !this.isAt('end'))
      numbers.push(String(this.isAt('double') ? this.double() : this.#integer64()));
    return numbers;
  }

  /** All up to the next number. */
  strings(): string[] {
    const strings = [this.bytes()];
    while (this.isAt('string')) strings.push(this.bytes());
    return strings;
  }

  end(): void {
    this.#take('end');
  }

  #integer64(): bigint {
    this.#take(this.isAt('signed') ? 'signed' : 'unsigned');
    return BigInt.asIntN(64, this.#cursor.number64());
  }

  #take(kind: keyof typeof KIND): void {
    if (this.#cursor.byte() !== KIND[kind]) throw new UnknownModuleLayout();
  }
}

/** `from`: where the id of the data type begins. Leaves the cursor where it is. Returns null for an unknown layout. */
export function peekModuleItems<Result>(
  cursor: RdbCursor,
  from: number,
  read: (items: ModuleItems) => Result,
): Result | null {
  const { at } = cursor;
  cursor.at = from;
  try {
    return read(new ModuleItems(cursor));
  } catch (error) {
    if (error instanceof UnknownModuleLayout) return null;
    throw error;
  } finally {
    cursor.at = at;
  }
}
