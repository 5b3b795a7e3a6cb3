// The steps of a run in order, under their phases, each with its sign, its word, its reading and its time; the one that waits
// is answered right here.

import { EllipsisVertical } from 'lucide-react';
import { type RefObject, useEffect, useRef } from 'react';
import { isRunFinished, type RunbookInfo, type RunState } from '../../../shared/model/run.ts';
import { Panel, Disclosure } from '../../components/Screen.tsx';
import { Code } from '../../components/Code.tsx';
import { MenuButton } from '../../components/Menu.tsx';
import { useProgressFormatter } from '../../components/ProgressIndicator.tsx';
import { RunbookStepRow } from '../../components/RunbookStepRow.tsx';
import { formatLocalisedDuration, formatTimeOrDateTime } from '../../words/format.ts';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { rerunFromStepHref } from '../runbooks/plan-address.ts';
import { progressFraction, stepDisplayStatus, type StepRow } from './step-rows.ts';
import { manualStepAnswerLabel } from './guided/answer-label.ts';
import { ManualStepAnswerBar } from './guided/ManualStepAnswerBar.tsx';
import { OfferedRunbooks } from './guided/OfferedRunbooks.tsx';
import { RunNoteList, type RunNoteDrafts } from './notes/RunNotes.tsx';
import { StepsByPhase, StepProgressBreakdown, StepGuideView, useStepStatusLabel } from './StepDetails.tsx';
import { PlannedChangeTable, StepCommandSummary } from './PlanChangesPanel.tsx';
import en from './en.json';
import guidedEn from './guided/en.json';

export interface RunStepsProps {
  readonly state: RunState;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly drafts: RunNoteDrafts;
}

export function RunSteps(props: RunStepsProps) {
  const { state, rows, texts } = props;
  const t = useWords(en);
  const list = useFollowed(rows.find((row) => row.status === 'waiting' || row.status === 'running')?.id);
  return (
    <Panel title={t('steps.title')} aside={<Origin state={state} />}>
      <StepsByPhase steps={rows} texts={texts} list={list}>
        {(row) => <Step key={row.id} row={row} {...props} />}
      </StepsByPhase>
    </Panel>
  );
}

function Step({ row, state, texts, drafts }: RunStepsProps & { readonly row: StepRow }) {
  const t = useWords(en);
  const wordOf = useStepStatusLabel();
  const tries = row.attempt > 1 ? t('steps.attempt', { attempt: row.attempt }) : null;
  const took = row.tookMs === null ? null : formatLocalisedDuration(row.tookMs);
  return (
    <RunbookStepRow
      sign={stepDisplayStatus(row)}
      title={sayText(row.title, texts)}
      detail={<Detail row={row} error={state.run.error} texts={texts} />}
      kind={t(`kind.${row.kind}`)}
      word={[wordOf(row), tries, took].filter(Boolean).join(' · ')}
      share={row.status === 'running' && row.progress !== null ? progressFraction(row.progress) : undefined}
      more={<More row={row} state={state} texts={texts} drafts={drafts} />}
      actions={isRunFinished(state.run.status) ? <StepMenu row={row} state={state} /> : undefined}
    />
  );
}

function More({ row, state, texts, drafts }: Omit<RunStepsProps, 'rows'> & { readonly row: StepRow }) {
  const t = useWords(guidedEn);
  const tr = useWords(en);
  const isWaiting = row.status === 'waiting';
  const notes = Object.values(state.notes).filter((note) => note.stepId === row.id);
  return (
    <>
      {row.status === 'running' && row.progress !== null && <StepProgressBreakdown progress={row.progress} />}
      {row.planned.guide !== undefined && (
        <Disclosure summary={t('guide.title')} isOpen={isWaiting}>
          <StepGuideView guide={row.planned.guide} texts={texts} />
        </Disclosure>
      )}
      {row.answer !== null && row.answer.note !== '' && (
        <p className="text-muted italic whitespace-pre-wrap wrap-anywhere">“{row.answer.note}”</p>
      )}
      {row.foreseen.length > 0 && (
        <Disclosure summary={tr('steps.foreseen')} isOpen>
          <PlannedChangeTable caption={tr('steps.foreseen')} changes={row.foreseen} texts={texts} />
        </Disclosure>
      )}
      <RunNoteList notes={notes} />
      {row.wasReached && <OfferedRunbooks state={state} offers={row.planned.offers ?? []} />}
      {isWaiting && !state.run.console && (
        <div className="mt-6 px-24">
          <ManualStepAnswerBar state={state} row={row} texts={texts} drafts={drafts} />
        </div>
      )}
    </>
  );
}

/** What can be done with a step once the run is over. */
function StepMenu({ row, state }: { readonly row: StepRow; readonly state: RunState }) {
  const t = useWords(en);
  return (
    <MenuButton
      label={t('steps.menu', { position: row.position })}
      icon={<EllipsisVertical size={15} aria-hidden />}
      actions={[
        {
          id: 'again',
          label: t('steps.runFrom'),
          onAction: () => (window.location.hash = rerunFromStepHref(state, row.id)),
        },
      ]}
    />
  );
}

/** Who confirmed which plan, and why. */
function Origin({ state: { run } }: { readonly state: RunState }) {
  const t = useWords(en);
  return (
    <span className="flex flex-wrap justify-end gap-x-14">
      <span>
        {t('steps.plan')}{' '}
        <span title={run.planHash}>
          <Code>{shortHash(run.planHash)}</Code>
        </span>
      </span>
      <span>{formatTimeOrDateTime(run.startedMs)}</span>
      {run.operator !== '' && <span>{t('steps.by', { operator: run.operator })}</span>}
      {run.approvedBy !== null && <span>{t('steps.approvedBy', { name: run.approvedBy })}</span>}
      {run.reason !== '' && (
        <span className="truncate max-w-[40ch]" title={run.reason}>
          {t('steps.reason', { reason: run.reason })}
        </span>
      )}
    </span>
  );
}

interface DetailProps {
  readonly row: StepRow;
  /** Why the run failed: said at the failed step where that said nothing itself. */
  readonly error: RunState['run']['error'];
  readonly texts: RunStepsProps['texts'];
}

function Detail({ row, error, texts }: DetailProps) {
  const t = useWords(guidedEn);
  const progressWords = useProgressFormatter();
  if (row.status === 'running' && row.progress !== null) {
    const detail = row.progress.detail ?? row.reading;
    return [progressWords(row.progress), detail === null ? null : sayText(detail, texts)].filter(Boolean).join(' · ');
  }
  const answer = manualStepAnswerLabel(row, texts);
  if (answer !== null && row.answer !== null) return `${answer} · ${t('answered', { by: row.answer.by })}`;
  if (row.reading !== null) return sayText(row.reading, texts);
  if (row.status === 'failed' && error !== null) return translateError(error).message;
  return row.kind === 'act' || row.kind === 'manual' ? <StepCommandSummary commands={row.commands} /> : null;
}

function shortHash(hash: string): string {
  return hash.length > 8 ? `${hash.slice(0, 4)}…${hash.slice(-2)}` : hash;
}

const CURRENT = '[aria-current="step"]';

/** `currentId` is the step that runs now; the returned ref belongs on the list. */
function useFollowed(currentId: string | undefined): RefObject<HTMLDivElement | null> {
  const list = useRef<HTMLDivElement>(null);
  const wasInSight = useRef(true);
  const lastId = useRef<string>(undefined);

  useEffect(() => {
    const wasRunning = lastId.current !== undefined;
    lastId.current = currentId;
    const current = list.current?.querySelector(CURRENT);
    // Over: back to the sentence that says how it ended.
    if (wasRunning && currentId === undefined && wasInSight.current)
      list.current?.closest('main')?.scrollTo({ top: 0 });
    if (currentId === undefined || current === null || current === undefined) return undefined;
    if (wasInSight.current) current.scrollIntoView({ block: 'nearest' });
    const observer = new IntersectionObserver(([entry]) => {
      wasInSight.current = entry?.isIntersecting ?? true;
    });
    observer.observe(current);
    return () => observer.disconnect();
  }, [currentId]);

  return list;
}
