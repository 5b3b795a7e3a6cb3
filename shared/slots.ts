// Slot arithmetic of Redis Cluster (https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/).

export const SLOT_COUNT = 16_384;

/** What a slot may have more or less of. */
export const SLOT_WEIGHT_METRICS = ['keys', 'memory', 'traffic'] as const;
export type SlotWeightMetric = (typeof SLOT_WEIGHT_METRICS)[number];

/** A run of slots, both ends included. */
export interface SlotRange {
  readonly from: number;
  readonly to: number;
}

/** The slot of a key: CRC16 (XMODEM) of the key, or of its hash tag, modulo 16384. */
export function slotOfKey(key: string | Uint8Array): number {
  const bytes = typeof key === 'string' ? utf8.encode(key) : key;
  return slotOfBytes(bytes, 0, bytes.length);
}

/** The same for a key that is a part of `bytes`. */
export function slotOfBytes(bytes: Uint8Array, start: number, end: number): number {
  let from = start;
  let to = end;
  for (let open = start; open < end; open += 1) {
    if (bytes[open] !== 0x7b) continue;
    let close = open + 1;
    while (close < end && bytes[close] !== 0x7d) close += 1;
    if (close > open + 1 && close < end) [from, to] = [open + 1, close];
    break;
  }
  let crc = 0;
  for (let at = from; at < to; at += 1) crc = ((crc << 8) & 0xffff) ^ CRC_OF_BYTE[(crc >> 8) ^ bytes[at]!]!;
  return crc % SLOT_COUNT;
}

/** Node and browsers have it; the types of this folder know neither. */
declare class TextEncoder {
  encode(text: string): Uint8Array;
}
const utf8 = new TextEncoder();

const CRC_OF_BYTE = Uint16Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 8;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1) & 0xffff;
  return crc;
});

/** The part of a key between the first `{` and the next `}`, when it is not empty: what decides the slot. */
export function hashTagOf(key: string): string | undefined {
  const open = key.indexOf('{');
  if (open < 0) return undefined;
  const close = key.indexOf('}', open + 1);
  return close > open + 1 ? key.slice(open + 1, close) : undefined;
}

export function countSlots(ranges: readonly SlotRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from + 1, 0);
}

export function hasSlot(ranges: readonly SlotRange[], slot: number): boolean {
  return ranges.some(({ from, to }) => slot >= from && slot <= to);
}

/** `0–5460, 10923`: ranges as people write them. */
export function formatSlotRanges(ranges: readonly SlotRange[]): string {
  return ranges.map(({ from, to }) => (from === to ? `${from}` : `${from}–${to}`)).join(', ');
}

/** Every slot of them, range by range. */
export function slotsInRanges(ranges: readonly SlotRange[]): number[] {
  return ranges.flatMap(({ from, to }) => Array.from({ length: to - from + 1 }, (_, index) => from + index));
}

/** Slots as the fewest ranges, ascending. */
export function toSlotRanges(slots: Iterable<number>): SlotRange[] {
  const ranges: { from: number; to: number }[] = [];
  for (const slot of [...new Set(slots)].sort((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last && last.to === slot - 1) last.to = slot;
    else ranges.push({ from: slot, to: slot });
  }
  return ranges;
}
