// The 16,384 slots as pixels: one pixel a slot, 128 × 128, row by row. Pure, so that it can be measured and tested
// without a browser. It must never allocate per slot.

import { SLOT_COUNT } from '../../shared/slots.ts';
import { slotServingStatus, type RedisNode, type Shard } from '../../shared/model/redis.ts';

export const SLOT_MAP_SIDE_PX = 128;

/** Values of a {@link SlotOwners} entry above every shard index. */
export const UNOWNED_SLOT = 0x1fff;
/** Set on top of the owner: the slot is on its way out of, or into, a node. */
export const SLOT_MIGRATING_FLAG = 0x2000;
/** Set on top of the owner: it is down or loading, or it has just fallen silent. */
export const SLOT_UNSERVED_FLAG = 0x4000;
export const SLOT_OWNER_SILENT_FLAG = 0x8000;
const SERVICE = { served: 0, unserved: SLOT_UNSERVED_FLAG, unknown: SLOT_OWNER_SILENT_FLAG } as const;

/** Per slot the index of the owning shard, or {@link UNOWNED_SLOT}; with what is set on top of it. */
export type SlotOwners = Uint16Array;

/** Who owns what, from ranges: the number of a shard decides its colour. */
export function slotOwnersFromShards(
  shards: readonly Shard[],
  owners: SlotOwners = new Uint16Array(SLOT_COUNT),
): SlotOwners {
  owners.fill(UNOWNED_SLOT);
  for (const { index, primary } of shards) {
    for (const { from, to } of primary.ranges) owners.fill(index | SERVICE[slotServingStatus(primary)], from, to + 1);
  }
  for (const { primary } of shards) markMoving(primary, owners);
  return owners;
}

function markMoving(node: RedisNode, owners: SlotOwners): void {
  for (const { slot } of node.open) owners[slot] = (owners[slot] ?? UNOWNED_SLOT) | SLOT_MIGRATING_FLAG;
}

/** `#rrggbb` as the 32 bits of one ImageData pixel on a little-endian machine (every platform Electron and browsers run on). */
export function hexColourToPixel(colour: string): number {
  const value = Number.parseInt(colour.trim().slice(1), 16);
  const red = (value >> 16) & 0xff;
  const green = (value >> 8) & 0xff;
  const blue = value & 0xff;
  return ((0xff << 24) | (blue << 16) | (green << 8) | red) >>> 0;
}

export interface SlotPalette {
  /** One pixel value per shard; shards past the end start again. */
  readonly shards: readonly number[];
  readonly unowned: number;
  readonly moving: number;
  /** Slots whose owner is down. */
  readonly unserved: number;
  /** Slots whose owner has just fallen silent. */
  readonly silent: number;
}

/** Fills 16,384 pixels. `dim`: shard indexes drawn at a third of their strength (everything but the one hovered). */
export function paintSlots(
  pixels: Uint32Array,
  owners: SlotOwners,
  palette: SlotPalette,
  emphasis: number | null = null,
  strengths: SlotColourIntensities | null = null,
): void {
  const { shards, unowned, moving, unserved, silent } = palette;
  for (let slot = 0; slot < SLOT_COUNT; slot += 1) {
    const owner = owners[slot]!;
    if ((owner & SLOT_MIGRATING_FLAG) !== 0) {
      pixels[slot] = moving;
    } else if ((owner & (SLOT_UNSERVED_FLAG | SLOT_OWNER_SILENT_FLAG)) !== 0) {
      pixels[slot] = (owner & SLOT_UNSERVED_FLAG) !== 0 ? unserved : silent;
    } else if (owner === UNOWNED_SLOT) {
      pixels[slot] = unowned;
    } else {
      const pixel = shards[owner % shards.length]!;
      const strength = strengths === null ? 1 : strengths[slot]!;
      pixels[slot] = emphasis === null || emphasis === owner ? faded(pixel, strength) : faded(pixel, strength / 3);
    }
  }
}

function faded(pixel: number, strength: number): number {
  return strength === 1 ? pixel : ((pixel & 0x00ffffff) | (Math.round(strength * 0xff) << 24)) >>> 0;
}

/** How strongly each slot has its colour, 0–1. */
export type SlotColourIntensities = Float32Array;

const FAINTEST = 0.12;

/** Ten times as much is one step stronger, so that one huge slot does not make all others look empty. What is not known is faintest. */
export function slotColourIntensities(weights: readonly (number | null)[]): SlotColourIntensities {
  const most = weights.reduce<number>((max, weight) => Math.max(max, weight ?? 0), 0);
  const scale = (1 - FAINTEST) / Math.log1p(Math.max(1, most));
  return Float32Array.from(weights, (weight) => FAINTEST + Math.log1p(weight ?? 0) * scale);
}

/** Slot under a point given in fractions (0–1) of the map's width and height. */
export function slotAtMapPoint(x: number, y: number): number {
  const column = Math.min(SLOT_MAP_SIDE_PX - 1, Math.max(0, Math.floor(x * SLOT_MAP_SIDE_PX)));
  const row = Math.min(SLOT_MAP_SIDE_PX - 1, Math.max(0, Math.floor(y * SLOT_MAP_SIDE_PX)));
  return row * SLOT_MAP_SIDE_PX + column;
}

export interface ShardLabel {
  readonly index: number;
  readonly port: number;
  /** The middle of the shard's largest run, in rows of the map. */
  readonly row: number;
}

/** A name for every shard that has a run tall enough to carry one: the second cue beside colour. */
export function shardLabels(shards: readonly Shard[]): ShardLabel[] {
  return shards.flatMap(({ index, primary }) => {
    const largest = primary.ranges.reduce<{ from: number; to: number } | undefined>(
      (best, range) => (best === undefined || range.to - range.from > best.to - best.from ? range : best),
      undefined,
    );
    if (!largest || largest.to - largest.from < SLOT_MAP_SIDE_PX * LABEL_ROWS) return [];
    return [{ index, port: primary.port, row: (largest.from + largest.to) / 2 / SLOT_MAP_SIDE_PX }];
  });
}

const LABEL_ROWS = 8;

/** Where a slot's cell is, in cells. */
export function slotMapCell(slot: number): { readonly column: number; readonly row: number } {
  return { column: slot % SLOT_MAP_SIDE_PX, row: Math.floor(slot / SLOT_MAP_SIDE_PX) };
}

/** The slot an arrow key leads to; other keys give null. Rows wrap into the next, ends stop. */
export function slotAfterArrowKey(slot: number, key: string): number | null {
  const moves: Readonly<Record<string, number>> = {
    ArrowLeft: slot - 1,
    ArrowRight: slot + 1,
    ArrowUp: slot - SLOT_MAP_SIDE_PX,
    ArrowDown: slot + SLOT_MAP_SIDE_PX,
    PageUp: slot - SLOT_MAP_SIDE_PX * 16,
    PageDown: slot + SLOT_MAP_SIDE_PX * 16,
    Home: 0,
    End: SLOT_COUNT - 1,
  };
  const next = Object.hasOwn(moves, key) ? moves[key] : undefined;
  return next === undefined ? null : Math.min(SLOT_COUNT - 1, Math.max(0, next));
}
