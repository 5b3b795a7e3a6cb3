// The picture of all 16,384 slots. The canvas is 128 × 128, one pixel a slot, stretched by the browser; it is painted again only when
// owners, theme or emphasis change.

import { useEffect, useRef } from 'react';
import { useUi } from '../stores/ui-store.ts';
import { shardColoursOfTheme, themeColour } from './shard-colour.ts';
import {
  cellOf,
  MAP_SIDE,
  MOVING,
  paintSlots,
  pixelOf,
  type SlotOwners,
  type SlotPalette,
  type SlotStrengths,
} from './slot-raster.ts';
import styles from './SlotMap.module.css';

/** Paints are marked under this name, for the benchmark and the browser's own profiler. */
export const PAINT_MARK = 'marsad:slot-map';

export interface SlotPictureProps {
  readonly owners: SlotOwners;
  /** Shard index that keeps its strength while the others fade; null: all keep it. */
  readonly emphasis?: number | null;
  /** Null: all slots alike. */
  readonly strengths?: SlotStrengths | null;
}

/** Fills the nearest positioned element. */
export function SlotPicture({ owners, emphasis = null, strengths = null }: SlotPictureProps) {
  const theme = useUi((state) => state.theme);
  const still = useRef<HTMLCanvasElement>(null);
  const shimmer = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    performance.clearMeasures(PAINT_MARK);
    const startMs = performance.now();
    paint(still.current, shimmer.current, owners, coloursOf(theme), { emphasis, strengths });
    performance.measure(PAINT_MARK, { start: startMs, end: performance.now() });
    return shimmer.current?.hidden === false ? letShimmer(shimmer.current) : undefined;
  }, [owners, emphasis, strengths, theme]);
  return (
    <>
      <canvas ref={still} className={styles.canvas} width={MAP_SIDE} height={MAP_SIDE} aria-hidden />
      <canvas
        ref={shimmer}
        className={`${styles.canvas} ${styles.shimmer}`}
        width={MAP_SIDE}
        height={MAP_SIDE}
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
  { emphasis, strengths }: Required<Omit<SlotPictureProps, 'owners'>>,
): void {
  const context = still?.getContext('2d');
  const over = shimmer?.getContext('2d');
  if (!context || !over) return;
  const image = context.createImageData(MAP_SIDE, MAP_SIDE);
  const pixels = new Uint32Array(image.data.buffer);
  paintSlots(pixels, owners, palette, emphasis, strengths);
  context.putImageData(image, 0, 0);

  // The shimmer is drawn many times a second, so it covers only the rows in which slots move.
  const isMoving = (owner: number): boolean => (owner & MOVING) !== 0;
  let [first, last] = [-1, -1];
  for (let slot = 0; slot < owners.length; slot += 1) {
    if ((owners[slot]! & MOVING) === 0) continue;
    last = slot;
    if (first < 0) first = slot;
  }
  over.canvas.hidden = first < 0;
  if (first < 0) return;
  const top = cellOf(first).row;
  const rows = cellOf(last).row - top + 1;
  for (let slot = top * MAP_SIDE; slot < (top + rows) * MAP_SIDE; slot += 1)
    pixels[slot] = isMoving(owners[slot]!) ? bright : 0;
  over.canvas.height = rows;
  over.canvas.style.top = `${(top / MAP_SIDE) * 100}%`;
  over.canvas.style.height = `${(rows / MAP_SIDE) * 100}%`;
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
      shards: shardColoursOfTheme().map(pixelOf),
      unowned: pixelOf(themeColour('line')),
      moving: pixelOf(themeColour('attention')),
      unserved: pixelOf(themeColour('critical')),
      silent: pixelOf(themeColour('unknown')),
    },
    bright: pixelOf(themeColour('text')),
  };
  themes.set(theme, colours);
  return colours;
}
