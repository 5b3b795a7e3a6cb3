// What a screen is made of: its head, rows that fill the height they are given, columns in them, panels, and frames that
// scroll.

import {
  memo,
  startTransition,
  useEffect,
  useEffectEvent,
  useId,
  useRef,
  useState,
  type ReactNode,
  type RefObject,
  Children,
  useLayoutEffect,
} from 'react';
import { ChevronRight } from 'lucide-react';
import { useRoute } from '../route.ts';
import { ErrorBoundary } from './States.tsx';

/** A component may fail before it has drawn its panel, so each part of a layout has a boundary too. */
function contained(children: ReactNode, visit?: number): ReactNode {
  return Children.map(children, (child) => child && <ErrorBoundary resetKey={visit}>{child}</ErrorBoundary>);
}

export function ScreenBody({ children }: { readonly children: ReactNode }) {
  // The tabs of a screen take turns in one boundary, and the fault of one must not hide the next.
  const { visit } = useRoute();
  return <div className="stack flex-[1_0_auto] gap-14 p-20">{contained(children, visit)}</div>;
}

export interface ScreenHeaderProps {
  readonly title: ReactNode;
  readonly subtitle?: ReactNode;
  /** A small line above the title: the way back. */
  readonly trail?: ReactNode;
  readonly actions?: ReactNode;
}

export function ScreenHeader({ title, subtitle, trail, actions }: ScreenHeaderProps) {
  return (
    <header className="flex flex-none items-end justify-between gap-16 min-h-44">
      <div className="min-w-0">
        {trail !== undefined && <div className="small [&_a]:hover:text-text">{trail}</div>}
        <h1 className="text-title font-title leading-[1.35]">{title}</h1>
        {subtitle !== undefined && <div className="text-muted">{subtitle}</div>}
      </div>
      {actions !== undefined && <div className="flex flex-wrap justify-end gap-10">{actions}</div>}
    </header>
  );
}

export interface NavigationTab {
  readonly name: string;
  readonly href: string;
  readonly isHere: boolean;
}

/** The rooms of a large place. They are links: each has an address, the back button works, and one can be another screen. */
export function NavigationTabs({ label, tabs }: { readonly label: string; readonly tabs: readonly NavigationTab[] }) {
  return (
    <nav aria-label={label} className="flex-none border-b border-line">
      <ul className="flex flex-wrap gap-x-4">
        {tabs.map(({ name, href, isHere }) => (
          <li key={href}>
            <a
              href={href}
              aria-current={isHere ? 'page' : undefined}
              className="block px-10 py-8 -mb-px border-b-2 border-transparent text-muted font-medium whitespace-nowrap transition-colors hover:text-text aria-[current]:border-accent aria-[current]:text-text -outline-offset-2"
            >
              {name}
            </a>
          </li>
        ))}
      </ul>
    </nav>
  );
}

/** Rows inside a row: they take the height that is left. */
export function LayoutRows({ children }: { readonly children: ReactNode }) {
  return <div className="stack flex-1 gap-14">{contained(children)}</div>;
}

export interface LayoutColumnsProps {
  /** Of `LayoutColumns`: says how wide each of them is, and when they go under each other. */
  readonly className?: string | undefined;
  readonly children: ReactNode;
}

export function LayoutColumns({ className = '', children }: LayoutColumnsProps) {
  return <div className={`grid flex-1 gap-14 ${className}`}>{contained(children)}</div>;
}

/** Panels under each other in one of the columns. */
export function LayoutColumn({ className = '', children }: LayoutColumnsProps) {
  return <div className={`stack gap-14 min-w-0 ${className}`}>{contained(children)}</div>;
}

export interface PanelProps {
  readonly title?: ReactNode;
  /** At the end of the title's line. */
  readonly aside?: ReactNode;
  readonly children: ReactNode;
  /** It takes the height it is given. */
  readonly fill?: boolean;
  /** Content to the edges, for lists and maps. */
  readonly flush?: boolean;
  readonly className?: string | undefined;
}

/** A card: a title, what stands beside it, and the content. */
export function Panel({ title, aside, children, fill = false, flush = false, className = '' }: PanelProps) {
  const titleId = useId();
  return (
    <section
      className={`stack min-w-0 border border-line rounded-panel bg-panel ${flush ? 'pt-16' : 'p-16'} ${fill ? 'flex-1 min-h-0' : ''} ${className}`}
      aria-labelledby={title === undefined ? undefined : titleId}
    >
      {title !== undefined && (
        <header className={`row flex-wrap gap-x-12 gap-y-6 min-h-20 mb-12 ${flush ? 'px-16' : ''}`}>
          <h2 id={titleId} className="flex-[1_0_auto] max-w-full text-body font-semibold">
            {title}
          </h2>
          {aside !== undefined && <div className="small font-medium">{aside}</div>}
        </header>
      )}
      <ErrorBoundary>{children}</ErrorBoundary>
    </section>
  );
}

export interface ScrollableProps {
  /** Said to screen readers on the way through it. */
  readonly label: string;
  /** What the content is; the role and its name then stand whether it scrolls or not. A mere group otherwise. */
  readonly role?: 'log' | 'document';
  /** Who moves it by hand holds it. */
  readonly frame?: RefObject<HTMLDivElement | null>;
  readonly className?: string | undefined;
  readonly dir?: 'ltr' | 'rtl';
  readonly lang?: string;
  readonly 'data-print'?: string;
  readonly children: ReactNode;
}

/**
 * A frame that scrolls by itself. While its content is larger than it, the keyboard can reach it, to scroll it; otherwise it is no stop
 * on the way.
 */
export function Scrollable({ label, role, frame, children, ...props }: ScrollableProps) {
  const own = useRef<HTMLDivElement>(null);
  const place = frame ?? own;
  // Known one frame after the content has grown. A log grows all the time, so the keyboard can always reach it.
  const scrolls = useOverflow(place);
  return (
    <div
      {...props}
      ref={place}
      {...(role || scrolls ? { role: role ?? 'group', 'aria-label': label } : {})}
      {...(scrolls || role === 'log' ? { tabIndex: 0 } : {})}
    >
      {children}
    </div>
  );
}

/** True if the content is larger than its frame, along or across. */
function useOverflow(frame: RefObject<HTMLDivElement | null>): boolean {
  const [overflows, setOverflows] = useState(false);
  useEffect(() => {
    const element = frame.current;
    if (!element) return undefined;
    const sizes = new ResizeObserver(look);
    const children = new MutationObserver(watchChildren);
    function look(): void {
      const { scrollWidth, clientWidth, scrollHeight, clientHeight } = element!;
      setOverflows(scrollWidth > clientWidth || scrollHeight > clientHeight);
    }
    function watchChildren(): void {
      sizes.disconnect();
      for (const watched of [element!, ...element!.children]) sizes.observe(watched);
    }
    children.observe(element, { childList: true });
    watchChildren();
    return () => {
      sizes.disconnect();
      children.disconnect();
    };
  }, [frame]);
  return overflows;
}

// A row of a long list, or all of it. What is in view is drawn at once; what is not follows a moment later, so that it holds up nothing that somebody
// sees. Nothing stays old: a screen reader and a search on the page find every row as it is.

/** By then the rows in view have reached the screen, and the next tick is far. */
const LATER_MS = 130;
const BETWEEN_MS = 35;
const FEW_ROWS = 20;

export interface DeferOffscreenProps {
  readonly as: 'tr' | 'li' | 'div';
  /** How many the list has. A short one costs nothing, and is always drawn at once. */
  readonly rows: number;
  readonly className?: string | undefined;
  readonly 'data-selected'?: boolean | undefined;
  readonly children: () => ReactNode;
}

export function DeferOffscreen({ as: Tag, rows, children: draw, ...props }: DeferOffscreenProps) {
  const element = useRef<HTMLTableRowElement & HTMLLIElement & HTMLDivElement>(null);
  const isUnseen = useIsUnseen(element, rows > FEW_ROWS);
  const [due, setDue] = useState(() => draw);
  const isWaiting = isUnseen && due !== draw;
  const catchUp = useEffectEvent(() => setDue(() => draw));
  // It keeps its place in the queue when a newer tick comes: else the last rows might never have their turn.
  // oxlint-disable-next-line react/exhaustive-effect-dependencies
  useEffect(() => (isWaiting ? later(() => catchUp()) : undefined), [isWaiting, due]);
  return (
    <Tag {...props} ref={element} data-unseen={isUnseen || undefined}>
      <Drawn draw={draw} isWaiting={isWaiting} />
    </Tag>
  );
}

const Drawn = memo(
  ({ draw }: { readonly draw: () => ReactNode; readonly isWaiting: boolean }) => draw(),
  (before, now) => now.isWaiting || now.draw === before.draw,
);

function useIsUnseen(element: RefObject<Element | null>, isWatched: boolean): boolean {
  const [isUnseen, setUnseen] = useState(false);
  useEffect(() => {
    if (!isWatched) return undefined;
    const observer = new IntersectionObserver((changes) => setUnseen(!changes.at(-1)!.isIntersecting));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, [element, isWatched]);
  return isWatched && isUnseen;
}

const waiting = new Set<() => void>();
let timer: ReturnType<typeof setTimeout> | undefined;

/** One timer for all, which nobody puts off. Returns what takes `catchUp` back. */
function later(catchUp: () => void): () => void {
  waiting.add(catchUp);
  timer ??= setTimeout(catchUpSome, LATER_MS);
  return () => void waiting.delete(catchUp);
}

/** No more than fit into a frame. */
function catchUpSome(): void {
  const some = [...waiting].slice(0, FEW_ROWS);
  for (const catchUp of some) waiting.delete(catchUp);
  startTransition(() => some.forEach((catchUp) => catchUp()));
  timer = waiting.size > 0 ? setTimeout(catchUpSome, BETWEEN_MS) : undefined;
}

// More to read, behind one press. The browser's own: it opens by keyboard, and a search on the page finds what is inside.

export interface DisclosureProps {
  readonly summary: ReactNode;
  readonly children: ReactNode;
  readonly isOpen?: boolean;
}

export function Disclosure({ summary, children, isOpen = false }: DisclosureProps) {
  return (
    <details open={isOpen}>
      <summary className="small inline-flex items-center gap-4 font-medium list-none cursor-pointer hover:text-text [&::-webkit-details-marker]:hidden">
        <ChevronRight
          size={13}
          aria-hidden
          className="transition-transform in-[[open]>summary]:rotate-90 rtl:rotate-180 rtl:in-[[open]>summary]:rotate-90"
        />
        {summary}
      </summary>
      <div className="pt-8 pb-4">{children}</div>
    </details>
  );
}

export interface FoldProps {
  readonly title: string;
  readonly aside?: ReactNode;
  /** It opens when this becomes true, and only the reader closes it. */
  readonly opens?: boolean;
  readonly children: ReactNode;
}

/** One line of a `FoldList`: a title and a short fact, with the rest behind a press. */
export function Fold({ title, aside, opens = false, children }: FoldProps) {
  const details = useRef<HTMLDetailsElement>(null);
  useLayoutEffect(() => {
    if (opens) details.current!.open = true;
  }, [opens]);
  return (
    <section aria-label={title} className="not-first:border-t border-line">
      <details ref={details}>
        <summary className="row gap-8 min-h-36 list-none cursor-pointer [&::-webkit-details-marker]:hidden">
          <ChevronRight
            size={14}
            aria-hidden
            className="flex-none text-muted transition-transform in-[[open]>summary]:rotate-90 rtl:rotate-180 rtl:in-[[open]>summary]:rotate-90"
          />
          <h2 className="flex-[1_0_auto] text-body font-semibold">{title}</h2>
          <span className="truncate text-muted">{aside}</span>
        </summary>
        <div className="stack gap-12 pb-12">
          <ErrorBoundary>{children}</ErrorBoundary>
        </div>
      </details>
    </section>
  );
}

/** `inRow`: closed folds share one line, and an open one takes the whole width. */
export function FoldList({ children, inRow = false }: { readonly children: ReactNode; readonly inRow?: boolean }) {
  const row = inRow ? 'flex flex-wrap gap-x-12 *:min-w-0 *:border-none *:has-[[open]]:basis-full' : '';
  return <div className={`px-16 py-2 border border-line rounded-panel bg-panel ${row}`}>{children}</div>;
}
