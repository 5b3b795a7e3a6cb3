// The one health grammar: a shape, a colour and a word. Each health has its own shape, so that colour is never alone. Beside it, what
// speaks the same way: what a runbook may do to the servers, small words on a ground, and what a colour on a map stands for.

import type { ReactNode } from 'react';
import type { Health } from '../../shared/model/health.ts';
import type { RunbookInfo } from '../../shared/model/run.ts';
import { useWords } from '../words/words.ts';
import runbooksEn from '../features/runbooks/en.json';
import commonEn from '../words/en.json';

/** Colours that mean something. */
export const COLOUR_TONE_CLASSES = {
  plain: 'text-muted',
  healthy: 'text-healthy',
  attention: 'text-attention',
  critical: 'text-critical',
  unknown: 'text-unknown',
  information: 'text-information',
};
export type ColourTone = keyof typeof COLOUR_TONE_CLASSES;

const HEALTH_SHAPES: Readonly<Record<Health, string>> = {
  healthy: 'M6 2a4 4 0 1 1 0 8 4 4 0 0 1 0-8Z',
  attention: 'M6 1.2 11.2 10.4H.8Z',
  critical: 'M6 .8 11.2 6 6 11.2.8 6Z',
  unknown: 'M6 2.6a3.4 3.4 0 1 1 0 6.8 3.4 3.4 0 0 1 0-6.8Z',
};

/** The shape alone; its word is read aloud unless `decorative`, where the word stands beside it anyway. */
export function HealthIcon({ health, decorative = false }: { readonly health: Health; readonly decorative?: boolean }) {
  const t = useWords(commonEn);
  const label = decorative ? { 'aria-hidden': true } : { role: 'img', 'aria-label': t(`health.${health}`) };
  const drawn = health === 'unknown' ? { stroke: 'currentcolor', strokeWidth: 1.6, strokeDasharray: '2.4 1.6' } : {};
  return (
    <svg
      {...label}
      className={`flex-none transition-colors duration-(--slow) ${COLOUR_TONE_CLASSES[health]}`}
      data-health={health}
      viewBox="0 0 12 12"
      width="12"
      height="12"
      fill={health === 'unknown' ? 'none' : 'currentcolor'}
    >
      <path d={HEALTH_SHAPES[health]} {...drawn} />
    </svg>
  );
}

/** Shape and word. `children` replaces the plain word with a better one, for example "1 replica behind". */
export function HealthLabel({ health, children }: { readonly health: Health; readonly children?: string | undefined }) {
  const t = useWords(commonEn);
  return (
    <span className="inline-flex items-baseline gap-6 [&>svg]:self-center">
      <HealthIcon health={health} decorative />
      <span className="text-text">{children ?? t(`health.${health}`)}</span>
    </span>
  );
}

/** An eye, a pencil, a triangle. */
const EFFECTS: Readonly<Record<RunbookInfo['effect'], { readonly tone: ColourTone; readonly shape: string }>> = {
  read: {
    tone: 'plain',
    shape: 'M1 6s2-3.5 5-3.5S11 6 11 6 9 9.5 6 9.5 1 6 1 6Zm5 1.4a1.4 1.4 0 1 0 0-2.8 1.4 1.4 0 0 0 0 2.8Z',
  },
  write: { tone: 'information', shape: 'M2 10l.6-2.6 5.5-5.5 2 2-5.5 5.5ZM6.9 3.1l2 2' },
  destroy: { tone: 'attention', shape: 'M6 1.5 11 10.3H1ZM6 4.8v2.4m0 1.5v.01' },
};

export interface RunbookEffectLabelProps {
  readonly effect: RunbookInfo['effect'];
  /** Steps by hand may change what the runbook itself does not. */
  readonly byHand?: boolean;
  /** The list warns that its runbook could lose data, and this plan cannot. */
  readonly keepsData?: boolean;
}

/** What a runbook may do to the servers: a shape, a colour and the same three sentences everywhere. */
export function RunbookEffectLabel({ effect, byHand = false, keepsData = false }: RunbookEffectLabelProps) {
  const t = useWords(runbooksEn);
  const { tone, shape } = EFFECTS[effect];
  return (
    <span
      className={`inline-flex items-center gap-6 text-label font-medium whitespace-nowrap ${COLOUR_TONE_CLASSES[tone]}`}
    >
      <svg viewBox="0 0 12 12" width="12" height="12" fill="none" stroke="currentcolor" aria-hidden>
        <path d={shape} strokeWidth={1.2} strokeLinecap="round" strokeLinejoin="round" />
      </svg>
      {t(keepsData ? 'effect.keepsData' : byHand && effect === 'read' ? 'effect.byHand' : `effect.${effect}`)}
    </span>
  );
}

/** A small word on a ground: a role, a kind, a state. Not see-through: it is readable on a selected line, too. */
export function Tag({ tone = 'plain', children }: { readonly tone?: ColourTone; readonly children: ReactNode }) {
  return (
    <span
      className={`inline-flex items-center px-7 py-1 rounded-[5px] bg-[color-mix(in_srgb,currentcolor_10%,var(--panel))] text-[11px] font-medium leading-[1.5] whitespace-nowrap ${COLOUR_TONE_CLASSES[tone]}`}
    >
      {children}
    </span>
  );
}

/** What a colour stands for: the colour as a small square, and its name beside it. */
export function LegendSwatch({ colour, children }: { readonly colour: string; readonly children: ReactNode }) {
  return (
    <span className="inline-flex items-baseline gap-8 [&>svg]:self-center">
      <span className="flex-none w-11 h-11 rounded-[3px]" style={{ background: colour }} aria-hidden />
      {children}
    </span>
  );
}
