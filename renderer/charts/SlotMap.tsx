// All 16,384 slots as one picture to point at. One slider-like control reads and moves the chosen slot for keyboard and screen
// reader. Dragging, or Shift with the same keys, selects a range up to the chosen slot.

import { useMemo, type KeyboardEvent, type PointerEvent } from 'react';
import type { Shard } from '../../shared/model/redis.ts';
import { SLOT_COUNT, type SlotRange } from '../../shared/slots.ts';
import { useWords } from '../words/words.ts';
import { SlotMapCanvas } from './SlotMapCanvas.tsx';
import {
  slotMapCell,
  SLOT_MAP_SIDE_PX,
  slotOwnersFromShards,
  shardLabels,
  slotAfterArrowKey,
  slotAtMapPoint,
  type SlotColourIntensities,
} from './slot-raster.ts';
import slotsEn from '../features/slots/en.json';
import styles from './SlotMap.module.css';

export interface SlotMapProps {
  readonly shards: readonly Shard[];
  /** The slot in the inspector; null: none. */
  readonly chosen: number | null;
  /** `extending`: the range that began at the slot chosen before goes on to this one. */
  readonly onChoose: (slot: number, extending: boolean) => void;
  /** The selected range, if more than one slot is. */
  readonly selected?: SlotRange | null;
  /** The slot under the pointer; null when it left. */
  readonly onPoint?: (slot: number | null) => void;
  /** Shard index that keeps its strength while the others fade; null: all keep it. */
  readonly emphasis?: number | null;
  /** How strongly each slot has its colour; null: all alike. */
  readonly strengths?: SlotColourIntensities | null;
  /** What the chosen slot is, in words: read aloud as the value. */
  readonly chosenText: string;
}

export function SlotMap({
  shards,
  chosen,
  onChoose,
  onPoint,
  selected = null,
  emphasis = null,
  strengths = null,
  chosenText,
}: SlotMapProps) {
  const t = useWords(slotsEn);
  const owners = useMemo(() => slotOwnersFromShards(shards), [shards]);

  const slotUnder = (event: PointerEvent<HTMLElement>): number => {
    const box = event.currentTarget.getBoundingClientRect();
    return slotAtMapPoint((event.clientX - box.left) / box.width, (event.clientY - box.top) / box.height);
  };
  const onPointerMove = (event: PointerEvent<HTMLElement>): void => {
    const slot = slotUnder(event);
    onPoint?.(slot);
    if (event.buttons === 1 && slot !== chosen) onChoose(slot, true);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const next = slotAfterArrowKey(chosen ?? 0, event.key);
    if (next === null) return;
    event.preventDefault();
    onChoose(next, event.shiftKey);
  };

  return (
    <div
      className="relative w-full aspect-square outline-offset-3 cursor-crosshair touch-none"
      dir="ltr"
      role="slider"
      tabIndex={0}
      aria-label={t('mapLabel')}
      aria-valuemin={0}
      aria-valuemax={SLOT_COUNT - 1}
      aria-valuenow={chosen ?? 0}
      aria-valuetext={chosenText}
      onKeyDown={onKeyDown}
      onPointerMove={onPointerMove}
      onPointerLeave={() => onPoint?.(null)}
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        onChoose(slotUnder(event), event.shiftKey);
      }}
    >
      <SlotMapCanvas owners={owners} emphasis={emphasis} strengths={strengths} />
      {selected && <Selection range={selected} />}
      {shardLabels(shards).map(({ index, port, row }) => (
        <span key={index} className={styles.label} style={{ top: `${(row / SLOT_MAP_SIDE_PX) * 100}%` }} aria-hidden>
          {index + 1} · :{port}
        </span>
      ))}
      {chosen !== null && <Cursor slot={chosen} />}
    </div>
  );
}

function Cursor({ slot }: { readonly slot: number }) {
  const { column, row } = slotMapCell(slot);
  const percent = (cells: number): string => `${(cells / SLOT_MAP_SIDE_PX) * 100}%`;
  return <div className={styles.cursor} style={{ left: percent(column + 0.5), top: percent(row + 0.5) }} aria-hidden />;
}

/** The outline of a range: it begins and ends within a row, and fills the rows between. */
function Selection({ range }: { readonly range: SlotRange }) {
  const first = slotMapCell(range.from);
  const last = slotMapCell(range.to);
  const rows = Array.from({ length: last.row - first.row + 1 }, (_, index) => first.row + index);
  const cells = rows.map((row) => {
    const from = row === first.row ? first.column : 0;
    const to = row === last.row ? last.column + 1 : SLOT_MAP_SIDE_PX;
    return `M${from} ${row}H${to}V${row + 1}H${from}Z`;
  });
  return (
    <svg className={styles.selection} viewBox={`0 0 ${SLOT_MAP_SIDE_PX} ${SLOT_MAP_SIDE_PX}`} aria-hidden>
      <path d={cells.join('')} />
    </svg>
  );
}
