// A line of a list under the charts: its time is the cursor in them, and leads closer.

import type { ReactNode } from 'react';
import { createStore } from 'zustand/vanilla';
import { useStore } from 'zustand';
import type { Health } from '../../../shared/model/health.ts';
import { Button } from '../../components/Button.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { href } from '../../route.ts';
import { formatTimeOrDateTime } from '../../words/format.ts';
import { useWords } from '../../words/words.ts';
import { timeRangeAround, type AbsoluteTimeRange } from './range.ts';
import en from './en.json';

export interface TimestampedRowProps {
  readonly atMs: number;
  readonly health: Health;
  readonly onLook: (span: AbsoluteTimeRange) => void;
  readonly children: ReactNode;
}

export function TimestampedRow({ atMs, health, onLook, children }: TimestampedRowProps) {
  const t = useWords(en);
  const when = formatTimeOrDateTime(atMs);
  return (
    <li
      className="row gap-14 min-h-34 py-4 border-b border-line last:border-b-0"
      onPointerEnter={() => setChartCursor(atMs)}
      onPointerLeave={() => setChartCursor(null)}
    >
      <Button kind="quiet" aria-label={t('events.look', { when })} onPress={() => onLook(timeRangeAround(atMs))}>
        <time
          className="w-104 text-start text-muted font-code text-[12px]"
          dir="auto"
          dateTime={new Date(atMs).toISOString()}
        >
          {when}
        </time>
      </Button>
      <HealthIcon health={health} />
      {children}
    </li>
  );
}

/** Where the cause of what was slow is told. */
const CAUSES: Readonly<Record<string, string>> = {
  'log.slow-query': href('mongo', undefined, { tab: 'queries' }),
  'log.slow': href('redis', undefined, { tab: 'slowlog' }),
};

export function EventCauseLink({ kind = '' }: { readonly kind?: string | undefined }) {
  const t = useWords(en);
  if (CAUSES[kind] === undefined) return null;
  return (
    <a className="text-information font-medium hover:underline" href={CAUSES[kind]}>
      {t('events.cause')}
    </a>
  );
}

const TYPING_MS = 300;

/** People type on: only what they stop at is asked for. */
export async function debounceTyping(signal: AbortSignal): Promise<boolean> {
  await new Promise((resolve) => setTimeout(resolve, TYPING_MS));
  return !signal.aborted;
}

// The moment under the pointer, which all charts of the recorder share.

const cursorStore = createStore<{ readonly atMs: number | null }>(() => ({ atMs: null }));

export function setChartCursor(atMs: number | null): void {
  cursorStore.setState({ atMs });
}

export function useChartCursor(): number | null {
  return useStore(cursorStore, ({ atMs }) => atMs);
}
