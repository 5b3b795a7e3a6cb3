// What is told of steps wherever they are shown: under their phases, with their guide, their word and what they work on.

import { type ReactNode, type Ref, useState } from 'react';
import type { PlannedStep, RunbookInfo, StepGuide } from '../../../shared/model/run.ts';
import type { Progress, ProgressPart } from '../../../shared/model/runs/progress.ts';
import { sayText, useWords } from '../../words/words.ts';
import { Markdown } from '../../components/Markdown.tsx';
import { Code } from '../../components/Code.tsx';
import { ProgressBar, useProgressFormatter } from '../../components/ProgressIndicator.tsx';
import { formatNumber } from '../../words/format.ts';
import { groupStepsByPhase, progressFraction, stepDisplayStatus, type StepRow } from './step-rows.ts';
import guidedEn from './guided/en.json';
import en from './en.json';

export interface StepsByPhaseProps<Row> {
  readonly steps: readonly Row[];
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly list?: Ref<HTMLDivElement>;
  /** One step, as an item of a list. */
  readonly children: (row: Row) => ReactNode;
}

export function StepsByPhase<Row extends Pick<PlannedStep, 'phase'>>({
  steps,
  texts,
  list,
  children,
}: StepsByPhaseProps<Row>) {
  return (
    <div ref={list}>
      {groupStepsByPhase(steps).map(({ phase, rows }, index) => (
        <section key={index} className="group">
          {phase !== null && (
            <h3 className="small pt-14 pb-6 border-b border-line font-semibold group-first:pt-0">
              {sayText(phase, texts)}
            </h3>
          )}
          <ol className="group-last:last:*:border-b-0">{rows.map(children)}</ol>
        </section>
      ))}
    </div>
  );
}

const EDGES: Readonly<Record<keyof StepGuide, string>> = {
  why: 'border-line-strong',
  how: 'border-line-strong',
  worked: 'border-healthy',
  otherwise: 'border-attention',
};
/** What the operator is told beside a step: why, how, how to know that it worked, what to do if it did not. */
const GUIDE_PARTS = Object.keys(EDGES) as readonly (keyof StepGuide)[];

export interface StepGuideViewProps {
  readonly guide: StepGuide;
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly parts?: readonly (keyof StepGuide)[];
}

export function StepGuideView({ guide, texts, parts = GUIDE_PARTS }: StepGuideViewProps) {
  const t = useWords(guidedEn);
  return (
    <dl className="stack gap-10 min-w-0">
      {parts.map((part) => {
        const text = guide[part];
        if (text === undefined) return null;
        return (
          <div key={part} className={`ps-12 border-s-2 ${EDGES[part]}`}>
            <dt className="small font-semibold">{t(`guide.${part}`)}</dt>
            <dd>
              <Markdown>{sayText(text, texts)}</Markdown>
            </dd>
          </div>
        );
      })}
    </dl>
  );
}

/**
 * What a running step works on just now, one line each: a collection, a shard, with its own amount, rate and remaining time. Room
 * that was taken stays taken while the step runs, so that nothing jumps when one ends before the next begins.
 */
export function StepProgressBreakdown({ progress }: { readonly progress: Progress }) {
  const t = useWords(en);
  const parts = progress.parts ?? [];
  const [most, setMost] = useState(0);
  if (parts.length > most) setMost(parts.length);
  if (most === 0) return null;
  return (
    <ul className="mt-4" aria-label={t('steps.parts')} style={{ minBlockSize: `${most * LINE_PX}px` }}>
      {parts.map((part) => (
        <Part key={part.name} part={part} progress={progress} />
      ))}
    </ul>
  );
}

const LINE_PX = 24;

function Part({ part, progress }: { readonly part: ProgressPart; readonly progress: Progress }) {
  const t = useWords(en);
  const progressWords = useProgressFormatter();
  const { name, items } = part;
  const amount = { ...part, unit: progress.unit, detail: null };
  const share = progressFraction(amount);
  const count =
    items === null ? null : t(`steps.${items.unit}`, { count: items.done, shown: formatNumber(items.done, 0) });
  const words = [progressWords(amount), count].filter(Boolean).join(' · ');
  return (
    <li className="small grid grid-cols-[minmax(0,9rem)_4rem_minmax(0,1fr)] items-center gap-12 h-24">
      <span className="truncate" title={name}>
        <Code>{name}</Code>
      </span>
      <ProgressBar share={share} label={name} />
      <span className="truncate tabular-nums" title={words}>
        {words}
      </span>
    </li>
  );
}

/** A step's state in a word. */
export function useStepStatusLabel(): (row: Pick<StepRow, 'status' | 'wasReached' | 'reading'>) => string {
  const t = useWords(en);
  return (row) => t(row.status === 'skipped' && !row.wasReached ? 'step.notReached' : `step.${stepDisplayStatus(row)}`);
}
