// The loop of CRC-64 over many bytes, in WebAssembly: it counts in 64 bits, which JavaScript does not, and is several times as fast.
// The few instructions it takes are written down here, so that nothing has to be built.

/** Where things lie in its memory. */
const TABLE_BYTES = 256 * 8;
const SLICES = 16;
const CHECKSUM_AT = SLICES * TABLE_BYTES;
const INPUT_AT = CHECKSUM_AT + 8;
const PAGE_BYTES = 64 * 1024;
const PAGES = 3;
const INPUT_BYTES = PAGES * PAGE_BYTES - INPUT_AT;
/** So few bytes are copied faster one by one than through a view of them. */
const SHORT_BYTES = 64;

const I32 = 0x7f;
const I64 = 0x7e;
const FUNCTION = 0x60;
const NO_RESULT = 0x40;
const ALIGNED_64 = 3;
const ANY_ALIGNMENT = 0;
const END = 0x0b;

/** Numbers as the format writes them: seven bits a byte, the lowest first; the last byte of a signed one tells the sign. */
function signed(value: number): number[] {
  const bytes: number[] = [];
  for (let rest = value; ; rest >>= 7) {
    const isLast = (rest >> 6 === 0 && (rest & 64) === 0) || (rest >> 6 === -1 && (rest & 64) !== 0);
    bytes.push((rest & 127) | (isLast ? 0 : 128));
    if (isLast) return bytes;
  }
}
function unsigned(value: number): number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...unsigned(value >>> 7)];
}
const sized = (bytes: readonly number[]): number[] => [...unsigned(bytes.length), ...bytes];
const listed = (items: readonly (readonly number[])[]): number[] => [...unsigned(items.length), ...items.flat()];

const get = (local: number): number[] => [0x20, local];
const set = (local: number): number[] => [0x21, local];
const i32 = (value: number): number[] => [0x41, ...signed(value)];
const i64 = (value: number): number[] => [0x42, ...signed(value)];
const load64 = (offset: number, alignment = ANY_ALIGNMENT): number[] => [0x29, alignment, ...unsigned(offset)];
const load8 = (offset: number): number[] => [0x2d, ANY_ALIGNMENT, ...unsigned(offset)];
const store64 = (offset: number): number[] => [0x37, ALIGNED_64, ...unsigned(offset)];
const AND_32 = [0x71];
const ADD_32 = [0x6a];
const SHIFT_LEFT_32 = [0x74];
const LESS_OR_SAME = [0x4d];
const LESS = [0x49];
const XOR_64 = [0x85];
const SHIFT_RIGHT_64 = [0x88];
const TO_32 = [0xa7];
const FROM_32 = [0xad];
const repeatWhile = (condition: readonly number[], body: readonly number[]): number[] => [
  ...[0x02, NO_RESULT, 0x03, NO_RESULT], // a block around a loop
  ...[...condition, 0x45, 0x0d, 1], // leaves the block where the condition is zero
  ...[...body, 0x0c, 0, END, END],
];

const AT = 0;
const TO = 1;
const CHECKSUM = 2;
const WORD = 3;

/** What a byte of a word changes `slice` bytes later. */
const lookUp = (word: number, byte: number, slice: number): number[] => [
  ...get(word),
  ...(byte === 0 ? [...TO_32, ...i32(3), ...SHIFT_LEFT_32] : [...i64(byte * 8 - 3), ...SHIFT_RIGHT_64, ...TO_32]),
  ...[...i32(255 * 8), ...AND_32, ...load64(slice * TABLE_BYTES, ALIGNED_64)],
];
const lookUpWord = (word: number, firstSlice: number): number[] =>
  Array.from({ length: 8 }, (_, byte) => [
    ...lookUp(word, byte, firstSlice - byte),
    ...(byte === 0 ? [] : XOR_64),
  ]).flat();
const goOn = (bytes: number): number[] => [...get(AT), ...i32(bytes), ...ADD_32, ...set(AT)];

/** `update(at, to)` */
const BODY = [
  ...[...i32(0), ...load64(CHECKSUM_AT, ALIGNED_64), ...set(CHECKSUM)],
  ...repeatWhile(
    [...get(AT), ...i32(16), ...ADD_32, ...get(TO), ...LESS_OR_SAME],
    [
      ...[...get(AT), ...load64(0), ...get(CHECKSUM), ...XOR_64, ...set(CHECKSUM)],
      ...[...get(AT), ...load64(8), ...set(WORD)],
      ...[...lookUpWord(CHECKSUM, 15), ...lookUpWord(WORD, 7), ...XOR_64, ...set(CHECKSUM)],
      ...goOn(16),
    ],
  ),
  ...repeatWhile(
    [...get(AT), ...get(TO), ...LESS],
    [
      ...[...get(AT), ...load8(0), ...FROM_32, ...get(CHECKSUM), ...XOR_64, ...set(WORD)],
      ...[...get(CHECKSUM), ...i64(8), ...SHIFT_RIGHT_64, ...lookUp(WORD, 0, 0), ...XOR_64, ...set(CHECKSUM)],
      ...goOn(1),
    ],
  ),
  ...[...i32(0), ...get(CHECKSUM), ...store64(CHECKSUM_AT)],
];

const nameOf = (text: string): number[] => sized([...Buffer.from(text)]);
const section = (id: number, items: readonly (readonly number[])[]): number[] => [id, ...sized(listed(items))];
const MODULE = Uint8Array.from([
  ...[0, ...Buffer.from('asm'), 1, 0, 0, 0],
  ...section(1, [[FUNCTION, ...listed([[I32], [I32]]), ...listed([])]]),
  ...section(3, [[0]]),
  ...section(5, [[0, PAGES]]),
  ...section(7, [
    [...nameOf('memory'), 2, 0],
    [...nameOf('update'), 0, 0],
  ]),
  ...section(10, [sized([...listed([[2, I64]]), ...BODY, END])]),
]);

/** Node has it, but only the types of browsers tell of it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: unknown };
};

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  update(at: number, to: number): void;
}

export interface Crc64Loop {
  /** The checksum so far, in two halves: the lower one first. */
  readonly checksum: Int32Array;
  update(bytes: Uint8Array, from: number, to: number): void;
}

/** `polynomial`: reflected. */
export function crc64Loop(polynomial: bigint): Crc64Loop {
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(MODULE));
  const { memory, update } = exports as Exports;
  const all = new Uint8Array(memory.buffer);
  fillTables(new BigUint64Array(memory.buffer, 0, SLICES * 256), polynomial);
  return {
    checksum: new Int32Array(memory.buffer, CHECKSUM_AT, 2),
    update(bytes, from, to) {
      if (to - from <= SHORT_BYTES) {
        for (let at = from; at < to; at += 1) all[INPUT_AT + at - from] = bytes[at]!;
        return update(INPUT_AT, INPUT_AT + Math.max(0, to - from));
      }
      for (let at = from; at < to; at += INPUT_BYTES) {
        const part = bytes.subarray(at, Math.min(to, at + INPUT_BYTES));
        all.set(part, INPUT_AT);
        update(INPUT_AT, INPUT_AT + part.length);
      }
    },
  };
}

/** `tables[slice * 256 + byte]`: how a byte changes the checksum `slice` bytes later. */
function fillTables(tables: BigUint64Array, polynomial: bigint): void {
  for (let byte = 0; byte < 256; byte += 1) {
    let checksum = BigInt(byte);
    for (let bit = 0; bit < 8; bit += 1) checksum = (checksum >> 1n) ^ (checksum & 1n ? polynomial : 0n);
    tables[byte] = checksum;
  }
  for (let index = 256; index < tables.length; index += 1) {
    const before = tables[index - 256]!;
    tables[index] = (before >> 8n) ^ tables[Number(before & 255n)]!;
  }
}
