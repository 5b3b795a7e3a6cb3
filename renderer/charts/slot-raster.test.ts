import { deepEqual, equal, ok } from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import type { RedisNode, Shard } from '../../shared/model/redis.ts';
import { SLOT_COUNT } from '../../shared/slots.ts';
import { primaryRow } from '../../test/fixtures/redis-rows.ts';
import {
  slotMapCell,
  SLOT_MIGRATING_FLAG,
  slotOwnersFromShards,
  paintSlots,
  slotColourIntensities,
  hexColourToPixel,
  shardLabels,
  slotAfterArrowKey,
  slotAtMapPoint,
  UNOWNED_SLOT,
} from './slot-raster.ts';

const node = (fields: Partial<RedisNode>): RedisNode => primaryRow({ ranges: [], ...fields });
const shards: Shard[] = [
  {
    index: 0,
    primary: node({ ranges: [{ from: 0, to: 5460 }], open: [{ slot: 5460, kind: 'migrating', peer: 'b' }] }),
    replicas: [],
  },
  { index: 1, primary: node({ ranges: [{ from: 5461, to: 10_921 }] }), replicas: [] },
];

test('owners follow the ranges, and what nobody serves says so', () => {
  const owners = slotOwnersFromShards(shards);
  equal(owners[0], 0);
  equal(owners[5460], 0 | SLOT_MIGRATING_FLAG);
  equal(owners[5461], 1);
  equal(owners[10_922], UNOWNED_SLOT);
  equal(owners[16_383], UNOWNED_SLOT);
});

test('a slot imported before anybody owns it is marked as moving', () => {
  const owners = slotOwnersFromShards([
    { index: 0, primary: node({ open: [{ slot: 7, kind: 'importing', peer: 'x' }] }), replicas: [] },
  ]);
  equal(owners[7], UNOWNED_SLOT | SLOT_MIGRATING_FLAG);
});

test('every pixel is painted, and the emphasised shard keeps its strength', () => {
  const pixels = new Uint32Array(SLOT_COUNT);
  const palette = {
    shards: [hexColourToPixel('#4f9cf0'), hexColourToPixel('#b48cf2')],
    unowned: hexColourToPixel('#1e2833'),
    moving: hexColourToPixel('#e0a63a'),
    unserved: hexColourToPixel('#ef6461'),
    silent: hexColourToPixel('#8696a7'),
  };
  paintSlots(pixels, slotOwnersFromShards(shards), palette, 0);
  ok(pixels.every((pixel) => pixel !== 0));
  equal(pixels[0], palette.shards[0]);
  equal(pixels[5460], palette.moving);
  equal(pixels[6000]! >>> 24, 0x55);
  equal(pixels[16_000], palette.unowned);
});

test('slots of an owner that is down, or silent, do not look served', () => {
  const half = (from: number, fields: Partial<RedisNode>): Shard => ({
    index: from === 0 ? 0 : 1,
    primary: node({ ranges: [{ from, to: from + 8191 }], ...fields }),
    replicas: [],
  });
  const pixels = new Uint32Array(SLOT_COUNT);
  const palette = { shards: [1, 2], unowned: 3, moving: 4, unserved: 5, silent: 6 };
  paintSlots(pixels, slotOwnersFromShards([half(0, { presence: 'down' }), half(8192, { presence: 'late' })]), palette);
  deepEqual([pixels[0], pixels[8191], pixels[8192], pixels[16_383]], [5, 5, 6, 6]);
  paintSlots(pixels, slotOwnersFromShards([half(0, { loadingMs: 0 }), half(8192, {})]), palette);
  deepEqual([pixels[0], pixels[16_383]], [5, 2]);
});

test('colours become pixels byte by byte', () => equal(hexColourToPixel('#123456'), 0xff563412));

test('a point leads to the slot whose cell it is in', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: SLOT_COUNT - 1 }), (slot) => {
      const { column, row } = slotMapCell(slot);
      equal(slotAtMapPoint((column + 0.5) / 128, (row + 0.5) / 128), slot);
    }),
  );
  equal(slotAtMapPoint(-1, -1), 0);
  equal(slotAtMapPoint(2, 2), SLOT_COUNT - 1);
});

test('keys move through the map and stop at its ends', () => {
  equal(slotAfterArrowKey(127, 'ArrowRight'), 128);
  equal(slotAfterArrowKey(0, 'ArrowUp'), 0);
  equal(slotAfterArrowKey(16_383, 'PageDown'), 16_383);
  equal(slotAfterArrowKey(5, 'Enter'), null);
  equal(slotAfterArrowKey(5, 'toString'), null);
});

test('only a run tall enough carries the name of its shard', () => {
  deepEqual(
    shardLabels([...shards, { index: 2, primary: node({ ranges: [{ from: 16_000, to: 16_383 }] }), replicas: [] }]).map(
      ({ index }) => index,
    ),
    [0, 1],
  );
});

test('a slot with more has a stronger colour, and one huge slot does not empty the others', () => {
  const [empty, some, most, unknown] = slotColourIntensities([0, 100, 1_000_000, null]);
  ok(empty! > 0 && some! > empty! * 2 && most! > some!);
  equal(unknown, empty);
  ok(Math.abs(most! - 1) < 1e-6);
  deepEqual(new Set(slotColourIntensities([0, 0])).size, 1);
});

test('with more shards than a byte can tell, each still has its own slots, and none of them looks moved or lost', () => {
  const many = Array.from({ length: 1000 }, (_, index) => ({
    index,
    primary: node({ ranges: [{ from: index * 16, to: index * 16 + 15 }] }),
    replicas: [],
  }));
  const owners = slotOwnersFromShards(many);
  deepEqual([owners[255 * 16], owners[256 * 16], owners[999 * 16]], [255, 256, 999]);
  equal(owners[16_383], UNOWNED_SLOT);
});
