// Runs inside the page: when did which figure reach the screen, and how evenly do frames follow each other meanwhile.

export interface WatchOrder {
  readonly forMs: number;
  /** Where the figure stands that tells the tick: an element, and a pattern for its text. Null: the frames are timed instead.
   * Not both at once: a page that asks for every frame has always just had one, so each change would wait for the next. */
  readonly place: { readonly selector: string; readonly pattern: string } | null;
}

export interface WatchedScreen {
  /** Between one frame and the next. */
  readonly frameMs: readonly number[];
  /** The figure at the place, and when it was painted (ms since 1970). */
  readonly painted: readonly { readonly figure: string; readonly atMs: number }[];
}

/** It goes to the page as its own text, so it may use nothing from outside. */
export async function watchScreen({ forMs, place }: WatchOrder): Promise<WatchedScreen> {
  const frameMs: number[] = [];
  const painted: { figure: string; atMs: number }[] = [];
  const waiting = new Map<string, string>();

  // The browser says of a text with a name when it was first painted. So each new figure brings a tiny text of its own, in the same frame.
  // It stands at the place, in a box of its own, so that no more of the page is drawn for it.
  const box = document.createElement('div');
  const { top = 0, left = 0 } = (place && document.querySelector(place.selector)?.getBoundingClientRect()) ?? {};
  box.style.cssText = `position:absolute;top:${top}px;left:${left}px;width:12px;height:6px;contain:strict;font-size:4px`;
  box.setAttribute('aria-hidden', 'true');
  document.body.append(box);
  const paints = new PerformanceObserver((list) => {
    for (const entry of list.getEntries() as (PerformanceEntry & { identifier: string; renderTime: number })[]) {
      const figure = waiting.get(entry.identifier);
      if (figure !== undefined) painted.push({ figure, atMs: performance.timeOrigin + entry.renderTime });
    }
  });
  paints.observe({ type: 'element' });
  const pattern = new RegExp(place?.pattern ?? '');
  const figureNow = (): string | undefined =>
    pattern.exec((place && document.querySelector(place.selector)?.textContent) ?? '')?.[1];
  let last = figureNow(); // it was painted before anybody watched
  const changes = new MutationObserver(() => {
    const figure = figureNow();
    if (figure === last || figure === undefined) return;
    last = figure;
    const name = `figure ${figure} at ${performance.now()}`;
    waiting.set(name, figure);
    const sign = document.createElement('div');
    sign.setAttribute('elementtiming', name);
    sign.textContent = figure;
    box.replaceChildren(sign);
  });
  if (place !== null) {
    const screen = document.querySelector('#screen')!;
    changes.observe(screen, { subtree: true, childList: true, characterData: true });
  }

  const endMs = performance.now() + forMs;
  if (place !== null) await new Promise((resolve) => setTimeout(resolve, forMs));
  let beforeMs = await nextFrame();
  while (beforeMs < endMs) {
    const atMs = await nextFrame();
    frameMs.push(atMs - beforeMs);
    beforeMs = atMs;
  }
  changes.disconnect();
  paints.disconnect();
  box.remove();
  return { frameMs, painted };

  function nextFrame(): Promise<number> {
    return new Promise((resolve) => requestAnimationFrame(resolve));
  }
}
