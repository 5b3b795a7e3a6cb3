// One step as a page of its own: where it stands, why, what to do, what it says now, how to know that it worked, what to do if
// not, and the answers.

import type { ReactNode } from 'react';
import { isRunFinished, type PlannedCommand, type RunbookInfo, type RunState } from '../../../../shared/model/run.ts';
import { ButtonLink, CopyButton } from '../../../components/Button.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { ProgressBar, useProgressFormatter } from '../../../components/ProgressIndicator.tsx';
import { StepStatusIcon } from '../../../components/RunbookStepRow.tsx';
import { Tag } from '../../../components/Health.tsx';
import { formatLocalisedDuration } from '../../../words/format.ts';
import { translateError, sayText, useWords } from '../../../words/words.ts';
import { rerunFromStepHref } from '../../runbooks/plan-address.ts';
import { RunNoteList, type RunNoteDrafts } from '../notes/RunNotes.tsx';
import { StepProgressBreakdown, StepGuideView, useStepStatusLabel } from '../StepDetails.tsx';
import { progressFraction, stepDisplayStatus, type StepRow } from '../step-rows.ts';
import { manualStepAnswerLabel } from './answer-label.ts';
import { Code } from '../../../components/Code.tsx';
import { ManualStepAnswerBar } from './ManualStepAnswerBar.tsx';
import { OfferedRunbooks } from './OfferedRunbooks.tsx';
import en from './en.json';
import runEn from '../en.json';

export interface GuidedStepProps {
  readonly state: RunState;
  readonly row: StepRow;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly drafts: RunNoteDrafts;
  readonly nowMs: number;
}

export function GuidedStep({ state, row, rows, texts, drafts, nowMs }: GuidedStepProps) {
  const t = useWords(en);
  const run = useWords(runEn);
  const wordOf = useStepStatusLabel();
  const { planned } = row;
  const guide = planned.guide;
  return (
    <Panel className="gap-14 px-24 pt-18 pb-24 text-[14px]">
      <header className="flex flex-wrap gap-x-14 gap-y-2 text-[12px] text-muted [&>:first-child]:font-semibold [&>:first-child]:text-text">
        <span>{t('position', { position: row.position, total: rows.length })}</span>
        {row.phase !== undefined && <span>{sayText(row.phase, texts)}</span>}
        <span className="flex-1" />
        {row.tookMs !== null && <Timer label={t('stepTime')} ms={row.tookMs} />}
        <Timer label={t('runTime')} ms={Math.max(0, (state.run.endedMs ?? nowMs) - state.run.startedMs)} />
      </header>
      <div className="flex items-start gap-14 [&>svg]:w-28 [&>svg]:h-28">
        <StepStatusIcon sign={stepDisplayStatus(row)} />
        <h2 className="text-[22px] font-title leading-[1.28] wrap-anywhere focus:outline-none" tabIndex={-1}>
          {sayText(row.title, texts)}
        </h2>
      </div>
      <p className="row flex-wrap gap-x-12 gap-y-4 -mt-6 ps-42 text-muted text-[12px]">
        <Tag tone={row.status === 'waiting' ? 'attention' : row.status === 'failed' ? 'critical' : 'plain'}>
          {wordOf(row)}
        </Tag>
        <span>{run(`kind.${row.kind}`)}</span>
        {planned.limitMs !== undefined && <span>{t('limit', { limit: planned.limitMs })}</span>}
        {row.attempt > 1 && <span>{t('attempt', { attempt: row.attempt, tries: planned.tries ?? row.attempt })}</span>}
      </p>
      {guide !== undefined && <StepGuideView guide={guide} texts={texts} parts={['why', 'how']} />}
      <StepCommands commands={planned.commands} />
      <StepReading row={row} error={state.run.error} texts={texts} />
      {guide !== undefined && <StepGuideView guide={guide} texts={texts} parts={['worked', 'otherwise']} />}
      <OfferedRunbooks state={state} offers={planned.offers ?? []} />
      <Answer row={row} texts={texts} />
      <RunNoteList notes={Object.values(state.notes).filter((note) => note.stepId === row.id)} />
      {isRunFinished(state.run.status) && (
        <div>
          <ButtonLink href={rerunFromStepHref(state, row.id)}>{run('steps.runFrom')}</ButtonLink>
        </div>
      )}
      {state.waitingFor === row.id && !state.run.console && (
        <ManualStepAnswerBar state={state} row={row} texts={texts} drafts={drafts} />
      )}
    </Panel>
  );
}

function Timer({ label, ms }: { readonly label: string; readonly ms: number }) {
  return (
    <span>
      {label}{' '}
      <bdi className="font-semibold text-text">
        {formatLocalisedDuration(ms < 60_000 ? Math.floor(ms / 1_000) * 1_000 : ms)}
      </bdi>
    </span>
  );
}

interface StepReadingProps {
  readonly row: StepRow;
  readonly error: RunState['run']['error'];
  readonly texts: GuidedStepProps['texts'];
}

/** What the servers say: live while the step runs, kept afterwards. */
function StepReading({ row, error, texts }: StepReadingProps) {
  const t = useWords(en);
  const progressWords = useProgressFormatter();
  const words = row.reading === null ? null : sayText(row.reading, texts);
  const failure = row.status === 'failed' && error !== null ? Object.values(translateError(error)) : [];
  if (words === null && failure.length === 0 && row.progress === null) return null;
  return (
    <Box title={t(row.status === 'running' ? 'reading' : 'readingThen')} isFailure={row.status === 'failed'} isLive>
      {words !== null && <p className="text-[15px] font-semibold wrap-anywhere whitespace-pre-line">{words}</p>}
      {failure.map((sentence) => sentence !== words && <p key={sentence}>{sentence}</p>)}
      {row.progress !== null && row.status === 'running' && (
        <>
          <p>{progressWords(row.progress)}</p>
          <ProgressBar share={progressFraction(row.progress)} label={t('reading')} className="h-6 bg-line-strong" />
          <StepProgressBreakdown progress={row.progress} />
        </>
      )}
    </Box>
  );
}

function Answer({ row, texts }: { readonly row: StepRow; readonly texts: GuidedStepProps['texts'] }) {
  const t = useWords(en);
  const label = manualStepAnswerLabel(row, texts);
  if (row.answer === null || label === null) return null;
  return (
    <Box title={t('answered', { by: row.answer.by })}>
      <p className="text-[15px] font-semibold wrap-anywhere whitespace-pre-line">{label}</p>
      {row.answer.note !== '' && <p className="whitespace-pre-wrap wrap-anywhere">{row.answer.note}</p>}
    </Box>
  );
}

interface BoxProps {
  readonly title: string;
  readonly isFailure?: boolean;
  /** Read aloud when it changes. */
  readonly isLive?: boolean;
  readonly children: ReactNode;
}

function Box({ title, isFailure = false, isLive = false, children }: BoxProps) {
  return (
    <section
      className={`px-14 py-10 border rounded-small ${isFailure ? 'border-danger-line bg-critical/8' : 'border-line bg-raised'}`}
      aria-live={isLive ? 'polite' : undefined}
    >
      <h3 className="small font-medium">{title}</h3>
      {children}
    </section>
  );
}

/** The commands of a step, each where it is typed and with a button that copies it alone. */
function StepCommands({ commands }: { readonly commands: readonly PlannedCommand[] }) {
  const t = useWords(en);
  if (commands.length === 0) return null;
  return (
    <ul className="overflow-hidden border border-line rounded-small bg-raised" aria-label={t('commands')}>
      {commands.map(({ where, command }, index) => (
        <li key={index} className="row justify-between gap-8 ps-12 pe-6 py-6 not-first:border-t border-line">
          <div className="stack flex-1 items-start min-w-0">
            <Code className="text-muted text-[11px]">{where}</Code>
            <code dir="ltr" className="text-[13px] text-start whitespace-pre-wrap wrap-anywhere">
              {command}
            </code>
          </div>
          <CopyButton kind="quiet" label={t('copyCommand')} iconOnly text={command} />
        </li>
      ))}
    </ul>
  );
}
