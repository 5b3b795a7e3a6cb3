// The picture of all 16,384 slots. The canvas is 128 × 128, one pixel a slot, stretched by the browser; it is painted again only when
// owners, theme or emphasis change.

import { useEffect, useRef } from 'react';
import { useUi } from '../stores/ui-store.ts';
import { shardColoursOfTheme, themeColour } from './shard-colour.ts';
import {
  slotMapCell,
  SLOT_MAP_SIDE_PX,
  SLOT_MIGRATING_FLAG,
  paintSlots,
  hexColourToPixel,
  type SlotOwners,
  type SlotPalette,
  type SlotColourIntensities,
} from './slot-raster.ts';
import styles from './SlotMap.module.css';

/** Paints are marked under this name, for the benchmark and the browser's own profiler. */
export const SLOT_MAP_PERFORMANCE_MARK = 'marsad:slot-map';

export interface SlotMapCanvasProps {
  readonly owners: SlotOwners;
  /** Shard index that keeps its strength while the others fade; null: all keep it. */
  readonly emphasis?: number | null;
  /** Null: all slots alike. */
  readonly strengths?: SlotColourIntensities | null;
}

/** Fills the nearest positioned element. */
export function SlotMapCanvas({ owners, emphasis = null, strengths = null }: SlotMapCanvasProps) {
  const theme = useUi((state) => state.theme);
  const still = useRef<HTMLCanvasElement>(null);
  const shimmer = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    performance.clearMeasures(SLOT_MAP_PERFORMANCE_MARK);
    const startMs = performance.now();
    paint(still.current, shimmer.current, owners, coloursOf(theme), { emphasis, strengths });
    performance.measure(SLOT_MAP_PERFORMANCE_MARK, { start: startMs, end: performance.now() });
    return shimmer.current?.hidden === false ? letShimmer(shimmer.current) : undefined;
  }, [owners, emphasis, strengths, theme]);
  return (
    <>
      <canvas ref={still} className={styles.canvas} width={SLOT_MAP_SIDE_PX} height={SLOT_MAP_SIDE_PX} aria-hidden />
      <canvas
        ref={shimmer}
        className={`${styles.canvas} ${styles.shimmer}`}
        width={SLOT_MAP_SIDE_PX}
        height={SLOT_MAP_SIDE_PX}
        aria-hidden
      />
    </>
  );
}

const SHIMMER = { afterMs: 100, lastsMs: 600, everyMs: 1500, opacity: 0.55 };

/** Returns what stops it. It rests while a tick is drawn and when the next is due: while anything moves, a change has to wait for its frame. */
function letShimmer(element: HTMLElement): (() => void) | undefined {
  if (window.matchMedia('(prefers-reduced-motion: reduce)').matches) return undefined;
  let timer = setTimeout(shimmer, SHIMMER.afterMs);
  function shimmer(): void {
    element.animate({ opacity: [0, SHIMMER.opacity, 0] }, { duration: SHIMMER.lastsMs, easing: 'steps(8)' });
    timer = setTimeout(shimmer, SHIMMER.everyMs);
  }
  return () => clearTimeout(timer);
}

/** The still map, and above it only the moving slots, which shimmer. */
function paint(
  still: HTMLCanvasElement | null,
  shimmer: HTMLCanvasElement | null,
  owners: SlotOwners,
  { palette, bright }: Colours,
  { emphasis, strengths }: Required<Omit<SlotMapCanvasProps, 'owners'>>,
): void {
  const context = still?.getContext('2d');
  const over = shimmer?.getContext('2d');
  if (!context || !over) return;
  const image = context.createImageData(SLOT_MAP_SIDE_PX, SLOT_MAP_SIDE_PX);
  const pixels = new Uint32Array(image.data.buffer);
  paintSlots(pixels, owners, palette, emphasis, strengths);
  context.putImageData(image, 0, 0);

  // The shimmer is drawn many times a second, so it covers only the rows in which slots move.
  const isMoving = (owner: number): boolean => (owner & SLOT_MIGRATING_FLAG) !== 0;
  let [first, last] = [-1, -1];
  for (let slot = 0; slot < owners.length; slot += 1) {
    if ((owners[slot]! & SLOT_MIGRATING_FLAG) === 0) continue;
    last = slot;
    if (first < 0) first = slot;
  }
  over.canvas.hidden = first < 0;
  if (first < 0) return;
  const top = slotMapCell(first).row;
  const rows = slotMapCell(last).row - top + 1;
  for (let slot = top * SLOT_MAP_SIDE_PX; slot < (top + rows) * SLOT_MAP_SIDE_PX; slot += 1)
    pixels[slot] = isMoving(owners[slot]!) ? bright : 0;
  over.canvas.height = rows;
  over.canvas.style.top = `${(top / SLOT_MAP_SIDE_PX) * 100}%`;
  over.canvas.style.height = `${(rows / SLOT_MAP_SIDE_PX) * 100}%`;
  over.putImageData(image, 0, -top);
}

interface Colours {
  readonly palette: SlotPalette;
  readonly bright: number;
}

const themes = new Map<string, Colours>();

/** Read once for each theme: asking makes the browser work out the styles of the whole page. */
function coloursOf(theme: string): Colours {
  const colours = themes.get(theme) ?? {
    palette: {
      shards: shardColoursOfTheme().map(hexColourToPixel),
      unowned: hexColourToPixel(themeColour('line')),
      moving: hexColourToPixel(themeColour('attention')),
      unserved: hexColourToPixel(themeColour('critical')),
      silent: hexColourToPixel(themeColour('unknown')),
    },
    bright: hexColourToPixel(themeColour('text')),
  };
  themes.set(theme, colours);
  return colours;
}
