// Runs in a table: when, what, how it ended, how long it took, who and why.

import { isRunActive, type RunSummary } from '../../../shared/model/run.ts';
import { HEALTH_BY_RUN_STATUS } from '../../../shared/model/runs/run-health.ts';
import { findRunbook, runbookIdOfRun } from '../../../shared/runbook-id.ts';
import { DataTable } from '../../components/DataTable.tsx';
import { HealthLabel, Tag } from '../../components/Health.tsx';
import { formatLocalisedDuration, formatTimeOrDateTime } from '../../words/format.ts';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { href } from '../../route.ts';
import { useRunbook, useRunbooks } from '../../stores/runbooks-store.ts';
import { StepStatusIcon } from '../../components/RunbookStepRow.tsx';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { ButtonLink } from '../../components/Button.tsx';
import { Notice } from '../../components/States.tsx';
import { useStream } from '../../stores/use-stream.ts';
import { countSteps, stepRows } from './step-rows.ts';
import { WorkerLocationTag } from './worker/WorkerParts.tsx';
import { waitingKeyOf } from './RunAttention.tsx';
import { useOwnNames, usePersonAt } from './team/people.ts';
import en from './en.json';
import workerEn from './worker/en.json';
import { shownRunStatus, type ShownRunStatus } from '../../../shared/model/runs/shown-run.ts';

export interface RunTableProps {
  readonly caption: string;
  readonly runs: readonly RunSummary[];
  /** The worker of these runs is connected now. */
  readonly hearsWorker?: boolean;
}

export function RunTable({ caption, runs, hearsWorker = false }: RunTableProps) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const textsOf = (run: RunSummary) => findRunbook(runbooks, runbookIdOfRun(run))?.texts;
  return (
    <DataTable
      caption={caption}
      rows={runs}
      rowKey={(run) => run.id}
      columns={[
        {
          id: 'started',
          header: t('list.started'),
          width: '120px',
          cell: (run) => (
            <time dateTime={new Date(run.startedMs).toISOString()}>{formatTimeOrDateTime(run.startedMs)}</time>
          ),
        },
        {
          id: 'what',
          header: t('list.what'),
          isRowHeader: true,
          cell: (run) => (
            <>
              <a className="font-medium hover:underline" href={href('runs', run.id)}>
                {sayText(run.title, textsOf(run))}
              </a>{' '}
              {run.dryRun && <Tag tone="information">{t('dryRun')}</Tag>} <WorkerLocationTag run={run} />
            </>
          ),
        },
        {
          id: 'result',
          header: t('list.result'),
          width: '190px',
          cell: (run) => <Result run={run} isCurrent={run.on === undefined || hearsWorker} />,
        },
        {
          id: 'took',
          header: t('list.took'),
          numeric: true,
          width: '90px',
          cell: (run) =>
            run.endedMs === null ? '' : formatLocalisedDuration(Math.max(0, run.endedMs - run.startedMs)),
        },
        {
          id: 'operator',
          header: t('list.operator'),
          width: '140px',
          cell: ({ operator, console, handedOverBy }) => (
            <>
              {operator}
              {console && !handedOverBy && <span className="small block wrap-anywhere">{console.machine}</span>}
            </>
          ),
        },
        {
          id: 'reason',
          header: t('list.reason'),
          cell: (run) => (run.reason === '' ? <span className="text-muted">{t('list.noReason')}</span> : run.reason),
        },
      ]}
    />
  );
}

function Result({ run, isCurrent }: { readonly run: RunSummary; readonly isCurrent: boolean }) {
  const [t, worker] = [useWords(en), useWords(workerEn)];
  if (!isCurrent && isRunActive(run.status))
    return <HealthLabel health="unknown">{worker('lastSeen', { status: t(`status.${run.status}`) })}</HealthLabel>;
  return (
    <span title={run.error === null ? undefined : Object.values(translateError(run.error)).join(' ')}>
      <RunStatusLabel status={shownRunStatus(run)} />
    </span>
  );
}

/** The result of a run in the one health grammar: shape and word. A run that goes on is neither well nor unwell: it moves. */
export function RunStatusLabel({ status }: { readonly status: ShownRunStatus }) {
  const t = useWords(en);
  if (status === 'unchanged') return <span className="text-muted">{t('status.unchanged')}</span>;
  if (status === 'running') {
    return (
      <span className="inline-flex items-center gap-6 [&>svg]:size-13">
        <StepStatusIcon sign="running" />
        {t('status.running')}
      </span>
    );
  }
  return <HealthLabel health={HEALTH_BY_RUN_STATUS[status]}>{t(`status.${status}`)}</HealthLabel>;
}

/** A run the console did not finish: what is known of it, and the way to where its end is decided. It stands above everything else. */
export function InterruptedRun({ run }: { readonly run: RunSummary }) {
  const t = useWords(en);
  const texts = useRunbook(runbookIdOfRun(run))?.texts;
  const ownNames = useOwnNames();
  const personAt = usePersonAt();
  const state = useStream('run.watch', { runId: run.id }, ({ data }) => data);
  return (
    <Notice
      health="attention"
      title={t(run.awaitsAnswer ? waitingKeyOf(run, ownNames) : 'list.interruptedTitle', {
        operator: run.operator,
        title: sayText(run.title, texts),
      })}
      action={
        <ButtonLink kind="primary" href={href('runs', run.id)}>
          {t(run.console && run.awaitsAnswer ? 'attention.open.waiting' : 'list.decide')}
        </ButtonLink>
      }
    >
      {run.console && `${personAt(run.console.operator, run.console)} · `}
      <RelativeTime atMs={run.startedMs} />
      {' · '}
      {state === undefined
        ? t('list.interruptedAsking')
        : t('list.interruptedKnown', { ...countSteps(stepRows(state, 0)) })}
    </Notice>
  );
}
