// Makes changes of the picture visible: a card that got another place glides there, and the tag of a role that moved travels
// from the node that had it to the node that has it now. Transforms only; nothing with reduced motion, and nothing out of view.

import { useLayoutEffect, useRef, type RefObject } from 'react';

interface Place {
  readonly x: number;
  readonly y: number;
}

interface Picture {
  readonly width: number;
  readonly cards: ReadonlyMap<string, Place>;
  readonly tags: ReadonlyMap<string, Place>;
}

const PAINTED_MS = 100;
const MOVE_MS = 250;
const EASING = 'cubic-bezier(0.3, 0, 0.2, 1)';

/**
 * Inside `container`, elements with `data-card="<id>"` are cards and elements with `data-tag="<role of what>"` are tags: each
 * name once. A tag lies in its card.
 */
export function useTopologyAnimations(container: RefObject<HTMLElement | null>): void {
  const before = useRef<Picture>(undefined);
  const changes = useRef<Changes>(undefined);

  useLayoutEffect(() => {
    changes.current = container.current ? watchChanges(container.current) : undefined;
    return changes.current?.stop;
  }, [container]);

  useLayoutEffect(() => {
    const root = container.current;
    if (!root) return undefined;
    const last = before.current;
    if (last !== undefined && changes.current?.take() === false) {
      // Only words changed, as in most ticks. To measure takes a while, so that waits until they are painted.
      const timer = setTimeout(() => (before.current = pictureOf(root)), PAINTED_MS);
      return () => clearTimeout(timer);
    }
    const { width, cards, tags } = (before.current = pictureOf(root));
    const isResize = last !== undefined && Math.abs(last.width - width) > 1;
    if (!last || isResize || window.matchMedia('(prefers-reduced-motion: reduce)').matches) return undefined;

    for (const card of seenIn(root, 'card')) {
      glide(card, difference(last.cards.get(card.dataset['card'] ?? ''), cards.get(card.dataset['card'] ?? '')));
    }
    for (const tag of seenIn(root, 'tag')) {
      const name = tag.dataset['tag'] ?? '';
      const card = tag.closest<HTMLElement>('[data-card]')?.dataset['card'] ?? '';
      const own = difference(last.tags.get(name), tags.get(name));
      const carried = difference(last.cards.get(card), cards.get(card));
      if (isMove(own) || isMove(carried)) glide(tag, { x: own.x - carried.x, y: own.y - carried.y });
    }
    return undefined;
  });
}

interface Changes {
  /** True if elements came, went or got other attributes since it was last asked. */
  take(): boolean;
  stop(): void;
}

function watchChanges(root: HTMLElement): Changes {
  let isChanged = false;
  const observer = new MutationObserver(() => (isChanged = true));
  observer.observe(root, { subtree: true, childList: true, attributeFilter: ['data-card', 'data-tag', 'class'] });
  return {
    take() {
      const was = isChanged;
      isChanged = false;
      return observer.takeRecords().length > 0 || was;
    },
    stop: () => observer.disconnect(),
  };
}

function pictureOf(root: HTMLElement): Picture {
  const origin = root.getBoundingClientRect();
  return { width: origin.width, cards: placesOf(root, 'card', origin), tags: placesOf(root, 'tag', origin) };
}

function seenIn(root: HTMLElement, kind: 'card' | 'tag'): NodeListOf<HTMLElement> {
  return root.querySelectorAll(`[data-${kind}]:not([data-unseen] *)`);
}

function placesOf(root: HTMLElement, kind: 'card' | 'tag', origin: DOMRect): Map<string, Place> {
  const places = new Map<string, Place>();
  for (const element of seenIn(root, kind)) {
    const box = offsetIn(element, root) ?? boxIn(element, origin);
    places.set(element.dataset[kind] ?? '', box);
  }
  return places;
}

/** Where the layout puts an element, without a movement that is under way. */
function offsetIn(element: HTMLElement, root: HTMLElement): Place | undefined {
  let x = 0;
  let y = 0;
  for (let each: HTMLElement | null = element; each !== root; each = each.offsetParent as HTMLElement | null) {
    if (each === null) return undefined;
    x += each.offsetLeft;
    y += each.offsetTop;
  }
  return { x, y };
}

function boxIn(element: HTMLElement, origin: DOMRect): Place {
  const box = element.getBoundingClientRect();
  return { x: box.left - origin.left, y: box.top - origin.top };
}

function difference(from: Place | undefined, to: Place | undefined): Place {
  return from && to ? { x: from.x - to.x, y: from.y - to.y } : { x: 0, y: 0 };
}

function isMove({ x, y }: Place): boolean {
  return Math.abs(x) > 1 || Math.abs(y) > 1;
}

function glide(element: HTMLElement, from: Place): void {
  if (!isMove(from)) return;
  element.animate(
    [
      { transform: `translate(${from.x}px, ${from.y}px)`, zIndex: 2 },
      { transform: 'none', zIndex: 2 },
    ],
    {
      duration: MOVE_MS,
      easing: EASING,
    },
  );
}
