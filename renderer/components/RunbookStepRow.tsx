// One step, planned or running: sign, title, one line of what it says, and at the end its kind, its word and its time.
// Its height stays the same while it runs, so that nothing jumps.

import type { ReactNode } from 'react';
import type { RunStep } from '../../shared/model/run.ts';
import { COLOUR_TONE_CLASSES, type ColourTone } from './Health.tsx';
import { ProgressBar } from './ProgressIndicator.tsx';

/** `waiting`: the run waits here for an answer. `unmet`: it only reports, and what it found is not well. `unproven`: it lacks its evidence. */
export type StepDisplayStatus = RunStep['status'] | 'waiting' | 'unmet' | 'unproven';

const QUESTION_MARK = 'M8 8.2c.2-1 1-1.6 2-1.6 1.2 0 2.1.8 2.1 1.8 0 1.5-2 1.5-2.1 3m0 1.9v.01';

const SIGNS: Readonly<Record<StepDisplayStatus, { readonly tone: ColourTone; readonly path?: string }>> = {
  pending: { tone: 'plain' },
  running: { tone: 'information' },
  waiting: { tone: 'attention', path: 'M8 7v6m4-6v6' },
  done: { tone: 'healthy', path: 'm6.6 10.3 2.3 2.3 4.6-5' },
  unmet: { tone: 'attention', path: 'M10 6v4.6m0 2.9v.01' },
  failed: { tone: 'critical', path: 'm7.2 7.2 5.6 5.6m0-5.6-5.6 5.6' },
  skipped: { tone: 'plain', path: 'M7 10h6' },
  'not-done': { tone: 'plain' },
  unknown: { tone: 'attention', path: QUESTION_MARK },
  unproven: { tone: 'attention', path: QUESTION_MARK },
};

/** The sign of a step: a shape of its own for every status, so that colour is never alone. The word stands beside it. */
export function StepStatusIcon({ sign }: { readonly sign: StepDisplayStatus }) {
  const { tone, path } = SIGNS[sign];
  const ring =
    sign === 'pending'
      ? 'stroke-line-strong [stroke-dasharray:2.4_2.6]'
      : `stroke-current/60 ${tone === 'plain' ? '' : 'fill-current/14'}`;
  return (
    <svg className={`flex-none w-20 h-20 ${COLOUR_TONE_CLASSES[tone]}`} viewBox="0 0 20 20" fill="none" aria-hidden>
      <circle className={ring} cx="10" cy="10" r="9" />
      {path !== undefined && (
        <path d={path} stroke="currentcolor" strokeWidth={1.8} strokeLinecap="round" strokeLinejoin="round" />
      )}
      {sign === 'running' && (
        <>
          <circle fill="currentcolor" cx="10" cy="10" r="2.6" />
          <circle
            className="origin-center animate-sweep"
            stroke="currentcolor"
            strokeWidth={1.6}
            strokeDasharray="14 100"
            cx="10"
            cy="10"
            r="9"
          />
        </>
      )}
    </svg>
  );
}

export interface RunbookStepRowProps {
  readonly sign: StepDisplayStatus;
  readonly title: string;
  /** The reading, the command, or nothing yet. */
  readonly detail?: ReactNode;
  readonly kind: string;
  /** The status in a word, with the time it took. */
  readonly word: string;
  /** 0 … 1, null for "goes on, end unknown"; absent where there is no progress. */
  readonly share?: number | null | undefined;
  /** Under the line: what to read about the step. */
  readonly more?: ReactNode;
  /** At the very end: what can be done with the step. */
  readonly actions?: ReactNode;
}

export function RunbookStepRow({ sign, title, detail, kind, word, share, more, actions }: RunbookStepRowProps) {
  const isRunning = sign === 'running';
  const isToCome = sign === 'pending' || sign === 'skipped';
  return (
    <li
      className="relative grid grid-cols-[auto_minmax(0,1fr)_auto] gap-x-15 items-start min-h-57 pt-9 pb-10 border-b border-line [&>svg]:mt-1"
      aria-current={isRunning || sign === 'waiting' ? 'step' : undefined}
    >
      <StepStatusIcon sign={sign} />
      <div>
        <div className={isToCome ? 'font-medium text-muted' : 'font-semibold'}>{title}</div>
        {/* Readings of a running step come and go: they keep to one line, so that nothing below moves. */}
        <div
          className={`min-h-19 text-muted wrap-anywhere ${isRunning ? 'truncate' : 'whitespace-pre-line'} in-[:has(>.more:not(:empty))]:empty:hidden`}
          title={typeof detail === 'string' ? detail : undefined}
        >
          {detail}
        </div>
      </div>
      <div className="flex gap-6 items-start [&>button]:-mt-4">
        <div className="small leading-[19px] text-end whitespace-nowrap">
          <div>{kind}</div>
          <div
            className={
              sign === 'done'
                ? ''
                : `${COLOUR_TONE_CLASSES[SIGNS[sign].tone]} ${sign === 'waiting' ? 'font-semibold' : ''}`
            }
          >
            {word}
          </div>
        </div>
        {actions}
      </div>
      {more !== undefined && <div className="more stack col-[2/-1] gap-8 mt-4 empty:hidden">{more}</div>}
      {share !== undefined && (
        <ProgressBar share={share} label={title} className="absolute start-35 end-0 -bottom-1 h-3 bg-line-strong" />
      )}
    </li>
  );
}
