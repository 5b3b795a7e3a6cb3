// This screen shows one run, active or finished: its steps and their results, how to stop it or roll it back, and its report.

import { type ReactNode, useEffect, useRef, useState } from 'react';
import {
  isRunActive,
  type RunbookArea,
  type RunbookInfo,
  type RunState,
  type RunStatus,
} from '../../../shared/model/run.ts';
import { findRunbook, runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { EmptyState, Notice, Skeleton, StreamLoader } from '../../components/States.tsx';
import {
  LayoutColumn,
  LayoutColumns,
  Panel,
  LayoutRows,
  ScreenBody,
  ScreenHeader,
  FoldList,
  Fold,
} from '../../components/Screen.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { Tag } from '../../components/Health.tsx';
import { sayText, useWords } from '../../words/words.ts';
import type { DetailScreenProps } from '../../screens.ts';
import { href } from '../../route.ts';
import { useRunbook, useRunbooks, useRunTexts } from '../../stores/runbooks-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { selectAndRememberProfile } from '../profiles/use-chosen-profile.ts';
import { GuidedRun } from './guided/GuidedRun.tsx';
import { RunNotes, useRunNoteDrafts } from './notes/RunNotes.tsx';
import { PlanChangesPanel } from './PlanChangesPanel.tsx';
import { RunActions } from './RunActions.tsx';
import { RunAftermath } from './RunAftermath.tsx';
import { RunBanner } from './RunBanner.tsx';
import { RunSteps } from './RunSteps.tsx';
import { RunMetricsPanel } from './RunMetricsPanel.tsx';
import { usePersonAt } from './team/people.ts';
import { isTakenOver, RunRecoveryPanel } from './ways/RunRecoveryPanel.tsx';
import { WorkerUnreachableNotice, WorkerLocationTag } from './worker/WorkerParts.tsx';
import { type RunStatusSnapshot, stepStatusChanges, type StepRow, stepRows, countSteps } from './step-rows.ts';
import en from './en.json';
import guidedEn from './guided/en.json';
import { RevertResult } from '../backups/revert/RevertResult.tsx';
import { useFleet, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { judgeRun } from '../../../shared/model/runs/verdict.ts';
import { NewPasswords } from './outcome/NewPasswords.tsx';
import { StaleCaches } from './outcome/StaleCaches.tsx';
import { LabMachines } from '../topology/machine/LabMachine.tsx';
import { Advice } from '../../components/advice/Advice.tsx';
import { hasUndoConflicts } from '../../../shared/model/runs/shown-run.ts';

export function RunScreen({ id: runId }: Pick<DetailScreenProps, 'id'>) {
  const t = useWords(en);
  const stream = useStream('run.watch', { runId });
  const missing = stream.error?.code === 'not_found' && stream.data === undefined;
  return (
    <ScreenBody>
      {stream.data?.run.on && stream.error && <WorkerUnreachableNotice error={stream.error} />}
      {missing ? (
        <EmptyState
          title={t('notFound.title')}
          text={t('notFound.text')}
          action={<ButtonLink href={href('runs')}>{t('notFound.action')}</ButtonLink>}
        />
      ) : (
        <StreamLoader stream={stream} onRetry={() => streamStore('run.watch', { runId }).retry()} waiting={<Waiting />}>
          {(state) => <Run state={state} isLive={stream.status === 'live'} />}
        </StreamLoader>
      )}
    </ScreenBody>
  );
}

function Run({ state, isLive }: { readonly state: RunState; readonly isLive: boolean }) {
  const t = useWords(en);
  const { run, plan } = state;
  const runbook = useRunbook(runbookIdOfRun(run));
  const texts = useRunTexts(runbookIdOfRun(run));
  const nowMs = useRunNow(isLive ? run.status : null, run.startedMs);
  const rows = stepRows(state, nowMs);
  const drafts = useRunNoteDrafts(run.id);
  const [view, setView] = useRunView();
  const isGuided = plan.steps.some((step) => step.kind === 'manual');
  const isOneStep = isGuided && view === 'one';
  const profile = useSelectedProfileRow()?.profile;
  const replaced = profile?.id === run.profileId && profile.redis ? state.conclusion?.replaced : undefined;
  // The steps stay unfolded for a health check, a guide or a dry run, because they are its result.
  const isFolded =
    judgeRun(state).findings.length === 0 &&
    ((state.conclusion !== undefined && !state.conclusion.showsSteps) ||
      (run.status === 'done' && plan.effect !== 'read' && !isGuided && !run.dryRun));
  const showsMetrics = isFolded && Object.keys(state.measures).length > 0 && !replaced;
  const details = (
    <LayoutColumns className="grid-cols-[minmax(0,1.6fr)_minmax(340px,1fr)] items-stretch max-[1100px]:grid-cols-[minmax(0,1fr)_minmax(300px,340px)]">
      {/* The steps take the height there is on one side, the plan on the other. */}
      <LayoutColumn className="first:*:flex-auto first:*:shrink-0">
        <RunSteps state={state} rows={rows} texts={texts} drafts={drafts} />
        <WayBack state={state} texts={texts} area={runbook?.area} />
      </LayoutColumn>
      <LayoutColumn className="last:*:flex-auto last:*:shrink-0">
        {!showsMetrics && <RunMetricsPanel state={state} nowMs={nowMs} texts={texts} />}
        <RunNotes state={state} texts={texts} drafts={drafts} />
        {!isTakenOver(state) && <PlanChangesPanel plan={plan} texts={texts} />}
      </LayoutColumn>
    </LayoutColumns>
  );
  return (
    <LayoutRows>
      {profile?.id !== run.profileId && <OtherConnectionNotice profileId={run.profileId} />}
      <ScreenHeader
        trail={<Trail state={state} />}
        title={<Title state={state} texts={texts} />}
        actions={
          <>
            {isGuided && <ViewSwitch view={view} onChange={setView} />}
            <RunActions state={state} rows={rows} texts={texts} />
            {run.status === 'done' && run.runbookId.startsWith('road.') && (
              <ButtonLink kind="primary" href={href('readiness', undefined, { tab: 'road' })}>
                {t('toRoad')}
              </ButtonLink>
            )}
          </>
        }
      />
      <RunBanner state={state} rows={rows} texts={texts} nowMs={nowMs} />
      {state.conclusion?.newUsers && !run.console && <NewPasswords key={run.id} run={run} />}
      {replaced && <StaleCaches run={run} replaced={replaced} />}
      {run.status === 'waiting' && !run.console && <LabMachines />}
      {(state.outputs['revert'] === state.run.id || hasUndoConflicts(state)) && state.run.endedMs !== null && (
        <RevertResult state={state} />
      )}
      <RunAftermath state={state} texts={texts} />
      <RunRecoveryPanel state={state} texts={texts} />
      {isOneStep ? (
        <>
          <GuidedRun state={state} rows={rows} texts={texts} drafts={drafts} nowMs={nowMs} />
          <div className="grid grid-cols-[repeat(auto-fit,minmax(300px,1fr))] gap-14 items-start">
            <RunNotes state={state} texts={texts} drafts={drafts} />
            <WayBack state={state} texts={texts} area={runbook?.area} />
          </div>
        </>
      ) : isFolded ? (
        <>
          {showsMetrics && <RunMetricsPanel state={state} nowMs={nowMs} texts={texts} />}
          <FoldList>
            <Fold title={t('details')} aside={t('details.count', { ...countSteps(rows) })}>
              {details}
            </Fold>
          </FoldList>
        </>
      ) : (
        details
      )}
      <RunAnnouncer status={run.status} rows={rows} texts={texts} />
    </LayoutRows>
  );
}

/** The top bar and the links of this screen belong to the selected connection, which a link to a run does not change. */
function OtherConnectionNotice({ profileId }: { readonly profileId: string }) {
  const t = useWords(en);
  const name = useStream('profiles.watch', {}, ({ data }) => data?.profiles[profileId]?.profile.name);
  if (name === undefined) return null;
  return (
    <Notice
      health="attention"
      title={t('otherConnection', { name })}
      action={
        <Button onPress={() => selectAndRememberProfile(profileId)}>{t('otherConnection.switch', { name })}</Button>
      }
    />
  );
}

function ViewSwitch({
  view,
  onChange,
}: {
  readonly view: RunStepsViewMode;
  readonly onChange: (view: RunStepsViewMode) => void;
}) {
  const t = useWords(guidedEn);
  return (
    <SegmentedControl
      label={t('view.label')}
      value={view}
      onChange={onChange}
      choices={[
        { value: 'one', label: t('view.one') },
        { value: 'all', label: t('view.all') },
      ]}
    />
  );
}

interface HeadProps {
  readonly state: RunState;
  readonly texts: RunbookInfo['texts'] | undefined;
}

function Trail({ state: { run } }: Pick<HeadProps, 'state'>): ReactNode {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const parent = useStream('runs.watch', {}, ({ data }) => data?.runs[run.parentRunId ?? '']);
  const runbook = findRunbook(runbooks, runbookIdOfRun(run));
  const parentTexts = runbooks.find((each) => each.id === parent?.runbookId)?.texts;
  return (
    <>
      <a href={href('runbooks')}>{t('trailRunbooks')}</a>
      {' / '}
      <a href={href('runbooks', runbook?.id ?? runbookIdOfRun(run))}>
        {runbook ? sayText({ key: 'title' }, runbook.texts) : run.runbookId}
      </a>
      {parent !== undefined && (
        <>
          {' · '}
          <a className="underline" href={href('runs', parent.id)}>
            {t('banner.partOf', { title: sayText(parent.title, parentTexts) })}
          </a>
        </>
      )}
    </>
  );
}

function Title({ state: { run }, texts }: HeadProps): ReactNode {
  const t = useWords(en);
  const personAt = usePersonAt();
  return (
    <>
      {sayText(run.title, texts)} {run.dryRun && <Tag tone="information">{t('dryRun')}</Tag>}{' '}
      <WorkerLocationTag run={run} /> {run.console && <Tag>{personAt(run.console.operator, run.console)}</Tag>}
    </>
  );
}

const STOPWATCH_TICK_MS = 200;
/** The clock shows tenths of a second only for this long. They matter in a failover, and each tick redraws the whole screen. */
const STOPWATCH_MS = 15_000;
const WAITING_TICK_MS = 1_000;

/** Returns the current time, updated often enough for a stopwatch. It stops when the run has ended or its status is unknown. */
function useRunNow(status: RunStatus | null, startedMs: number): number {
  const [nowMs, setNowMs] = useState(() => Date.now());
  const isStopwatch = status === 'running' && nowMs - startedMs < STOPWATCH_MS;
  const tickMs = isStopwatch ? STOPWATCH_TICK_MS : status && isRunActive(status) ? WAITING_TICK_MS : null;
  useEffect(() => {
    if (tickMs === null) return undefined;
    const timer = setInterval(() => setNowMs(Date.now()), tickMs);
    return () => clearInterval(timer);
  }, [tickMs]);
  return nowMs;
}

function Waiting() {
  return (
    <LayoutRows>
      <Skeleton lines={2} height={24} />
      <LayoutColumns className="grid-cols-[minmax(0,1.6fr)_minmax(340px,1fr)] items-stretch max-[1100px]:grid-cols-[minmax(0,1fr)_minmax(300px,340px)]">
        <Skeleton lines={7} height={46} />
        <Skeleton lines={3} height={80} />
      </LayoutColumns>
    </LayoutRows>
  );
}

export interface RollbackAdviceProps {
  readonly state: Pick<RunState, 'plan'>;
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly area: RunbookArea | undefined;
}

/** Shows how to roll the run back. The panel is visible from the plan to the report, and not only after a failure. */
function WayBack({ state: { plan }, texts, area }: RollbackAdviceProps) {
  const t = useWords(en);
  const isCluster = useFleet(({ data }) => data?.redis?.mode === 'cluster');
  return (
    <Panel title={t('wayBack.title')}>
      <p className="max-w-[90ch]">
        {plan.wayBack === null ? (
          t(plan.effect === 'read' ? 'wayBack.none' : 'wayBack.unnamed')
        ) : (
          <Advice>{sayText(plan.wayBack, texts)}</Advice>
        )}
      </p>
      <div className="flex flex-wrap gap-10 mt-12">
        {area === 'redis' && isCluster && <ButtonLink href={href('slots')}>{t('wayBack.openSlots')}</ButtonLink>}
        {area !== 'backup' && <ButtonLink href={href('topology')}>{t('wayBack.openTopology')}</ButtonLink>}
        {area === 'backup' && <ButtonLink href={href('backups')}>{t('wayBack.openBackups')}</ButtonLink>}
      </div>
    </Panel>
  );
}

export interface RunAnnouncerProps {
  readonly status: RunStatus;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
}

/** Announces to screen readers, in a polite live region, which steps begin, end or fail, and how the run ends. Nothing is visible. */
function RunAnnouncer({ status, rows, texts }: RunAnnouncerProps) {
  const t = useWords(en);
  const before = useRef<RunStatusSnapshot | null>(null);
  const [words, setWords] = useState('');
  useEffect(() => {
    const now: RunStatusSnapshot = { status, rows };
    const changes = stepStatusChanges(before.current, now);
    before.current = now;
    if (changes.length === 0) return;
    const sentences = changes.map((change) =>
      change.kind === 'run'
        ? t(`status.${change.status}`)
        : `${t('steps.stepOf', { position: change.position, total: change.total })}, ${t('steps.stepDone', {
            step: sayText(change.row.title, texts),
            status: t(`step.${change.row.status}`),
          })}`,
    );
    setWords(sentences.join('. '));
  }, [status, rows, texts, t]);
  return (
    <output className="sr-only" aria-live="polite">
      {words}
    </output>
  );
}

export type RunStepsViewMode = 'one' | 'all';

const REMEMBERED = 'marsad.runView';

/** Remembers whether the user last viewed one step at a time or all steps. */
function useRunView(): readonly [view: RunStepsViewMode, setView: (view: RunStepsViewMode) => void] {
  const [view, setView] = useState<RunStepsViewMode>(() =>
    localStorage.getItem(REMEMBERED) === 'all' ? 'all' : 'one',
  );
  return [
    view,
    (next) => {
      localStorage.setItem(REMEMBERED, next);
      setView(next);
    },
  ];
}
