// How far something is, how fast it goes and how long it will take.

import type { Progress as ProgressData } from '../../shared/model/runs/progress.ts';
import { formatNumber, formatSize } from '../words/format.ts';
import { useWords } from '../words/words.ts';
import commonEn from '../words/en.json';

/** In words: how much of how much, how fast, how long still. Only what is known. */
export function useProgressFormatter(): (progress: ProgressData) => string {
  const t = useWords(commonEn);
  return ({ done, total, unit, perSecond, remainingMs }) => {
    const amount = (value: number): string => {
      if (unit === 'bytes') return formatSize(value);
      return unit === 'percent' ? t('progress.percent', { percent: formatNumber(value) }) : formatNumber(value, 0);
    };
    return [
      total === null || unit === 'percent'
        ? amount(done)
        : t('progress.of', { done: amount(done), total: amount(total) }),
      perSecond === null || unit === 'percent' ? null : t('progress.perSecond', { rate: amount(perSecond) }),
      remainingMs === null ? null : t('progress.left', { left: remainingMs }),
    ]
      .filter((word) => word !== null)
      .join(' · ');
  };
}

/** For anything that lasts over a second. */
export function ProgressIndicator({ progress, label }: { readonly progress: ProgressData; readonly label: string }) {
  const words = useProgressFormatter()(progress);
  const { done, total } = progress;
  return (
    <div className="stack gap-4">
      <ProgressBar
        share={total === null || total === 0 ? null : Math.min(1, done / total)}
        label={label}
        words={words}
        className="h-5 bg-raised"
      />
      <div className="small">{words}</div>
    </div>
  );
}

export interface ProgressBarProps {
  /** 0 … 1, or null: goes on, end unknown. */
  readonly share: number | null;
  readonly label: string;
  /** How far it is, for screen readers; the share itself where left out. */
  readonly words?: string;
  readonly className?: string;
}

/** A line. Where no end is known it moves, and measures nothing. */
export function ProgressBar({ share, label, words, className = 'h-3 bg-line-strong' }: ProgressBarProps) {
  const value = share === null ? {} : { value: share };
  return (
    <>
      <progress className="sr-only" aria-label={label} aria-valuetext={words} max={1} {...value} />
      <div className={`overflow-hidden rounded-[3px] ${className}`} aria-hidden>
        <div
          className={`h-full rounded-[inherit] bg-information ${share === null ? 'w-3/10 animate-wander' : 'transition-[inline-size] duration-(--slow) ease-linear'}`}
          style={share === null ? undefined : { inlineSize: `${share * 100}%` }}
        />
      </div>
    </>
  );
}
