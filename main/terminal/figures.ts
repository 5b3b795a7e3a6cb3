// Figures in words for the terminal, and back: `–` where there is none, never a guess.

import { formatBytes, formatDuration } from '../../shared/text.ts';
import { spokenLanguage } from './words.ts';
import { appError } from '../kit/app-error.ts';
import { dateTimeText } from '../../shared/input/date-time.ts';
import { parseDuration } from '../../shared/input/numbers.ts';

const NONE = '–';

export function formatCliCount(value: number | null): string {
  return value === null ? NONE : new Intl.NumberFormat('en', { maximumFractionDigits: 1 }).format(value);
}

export function formatCliPercent(value: number | null): string {
  return value === null ? NONE : `${(value * 100).toFixed(1)} %`;
}

export function formatCliBytes(value: number | null): string {
  return value === null ? NONE : formatBytes(value, spokenLanguage());
}

export function formatCliDuration(ms: number | null): string {
  return ms === null ? NONE : formatDuration(ms, spokenLanguage());
}

/** `2026-11-20 06:40:00`, in the time zone of this machine. */
export function formatCliDateTime(ms: number | null): string {
  return ms === null || Number.isNaN(ms) ? NONE : dateTimeText(ms);
}

// A length of time as people type it.

/** History is kept for two years. */
const MAX_MS = 730 * 86_400_000;

/** `30m`, `24h`, `7d`, in ms. Throws `bad_request`. */
export function parseDurationOption(text: string): number {
  const ms = Math.round(parseDuration(text) ?? 0);
  if (ms > 0 && ms <= MAX_MS) return ms;
  throw appError('bad_request', 'recorder.time-not-understood', { text });
}
