// One rehearsal, live or over: how it goes or how it ended in one sentence, the phases, the comparison, and the run on the lab.

import type { RehearsalState } from '../../../shared/model/runs/rehearsal.ts';
import { REHEARSAL_PHASES } from '../../../shared/model/runs/rehearsal.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { EmptyState, Notice, StreamLoader } from '../../components/States.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { StepStatusIcon } from '../../components/RunbookStepRow.tsx';
import { text } from '../../../shared/text.ts';
import { formatLocalisedDuration, formatNumber, formatSize } from '../../words/format.ts';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { useRunbook } from '../../stores/runbooks-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { RehearsalPlanDiff } from './RehearsalPlanDiff.tsx';
import en from './en.json';
import runEn from '../run/en.json';

export function RehearsalPanel({ rehearsalId }: { readonly rehearsalId: string }) {
  const t = useWords(en);
  const stream = useStream('rehearsal.watch', { rehearsalId });
  if (stream.error?.code === 'not_found' && stream.data === undefined) return <EmptyState title={t('lost')} />;
  return (
    <StreamLoader stream={stream} onRetry={() => streamStore('rehearsal.watch', { rehearsalId }).retry()}>
      {(state) => <Rehearsed state={state} />}
    </StreamLoader>
  );
}

function Rehearsed({ state }: { readonly state: RehearsalState }) {
  const t = useWords(en);
  const texts = useRunbook(state.rehearsal.runbookId)?.texts;
  const measures = Object.entries(state.measures);
  return (
    <div className="stack gap-18">
      <Outcome state={state} />
      <div className="grid grid-cols-[minmax(0,1.3fr)_minmax(0,1fr)] gap-24 max-[900px]:grid-cols-1">
        <section>
          <h3 className="small mb-6 font-semibold">{t('phases.title')}</h3>
          <Phases state={state} />
        </section>
        <section>
          <h3 className="small mb-6 font-semibold">{t('notes')}</h3>
          <ul className="stack gap-6 wrap-anywhere">
            {state.notes.map((note, index) => (
              <li key={index}>{sayText(note)}</li>
            ))}
          </ul>
        </section>
      </div>
      <section>
        <h3 className="small mb-6 font-semibold">{t('comparison.title')}</h3>
        <RehearsalPlanDiff state={state} texts={texts} />
      </section>
      {Object.keys(state.steps).length > 0 && (
        <section>
          <h3 className="small mb-6 font-semibold">{t('steps')}</h3>
          <LabSteps state={state} texts={texts} />
        </section>
      )}
      {measures.length > 0 && (
        <NameValueList
          title={t('measured')}
          facts={measures.map(([, { label, value, unit }]) => [
            sayText(label, texts),
            unit === 'ms' ? formatLocalisedDuration(value) : unit === 'bytes' ? formatSize(value) : formatNumber(value),
          ])}
        />
      )}
    </div>
  );
}

/** The one sentence, always at the same place. */
function Outcome({ state }: { readonly state: RehearsalState }) {
  const t = useWords(en);
  const run = useWords(runEn);
  const { rehearsal, targetPlan, labPlan, differences } = state;
  const name = targetPlan?.target ?? '';
  if (rehearsal.status === 'running') {
    const phase = REHEARSAL_PHASES.find((id) => state.phases[id]?.status === 'running') ?? 'lab';
    return <Notice title={t('running', { phase: t(`phases.${phase}`) })}>{t('runningText')}</Notice>;
  }
  if (rehearsal.status === 'cancelled') return <Notice title={t('cancelled')} health="attention" />;
  if (rehearsal.status === 'failed')
    return (
      <Notice title={t('failed')} health="critical">
        {Object.values(translateError(rehearsal.error)).filter(Boolean).join(' ')}
      </Notice>
    );
  if (rehearsal.result === null || labPlan?.blocked) {
    return (
      <Notice title={t('blocked')} health="attention">
        <Blocking state={state} />
      </Notice>
    );
  }
  if (rehearsal.result !== 'done')
    return (
      <Notice title={t('runEnded', { status: run(`status.${rehearsal.result}`) })} health="critical">
        {Object.values(translateError(rehearsal.runError)).filter(Boolean).join(' ')}
      </Notice>
    );
  const took = Math.max(0, (rehearsal.runEndedMs ?? 0) - (rehearsal.runStartedMs ?? 0));
  const isSame = Object.keys(differences).length === 0;
  return (
    <Notice title={t('done', { took })} health={isSame ? 'healthy' : 'attention'}>
      {isSame ? t('doneSame', { name }) : t('doneOther')}
    </Notice>
  );
}

function Blocking({ state: { labPlan, rehearsal } }: { readonly state: RehearsalState }) {
  const texts = useRunbook(rehearsal.runbookId)?.texts;
  const blocking = labPlan?.steps.find((step) => step.reading?.ok === false);
  if (blocking?.reading === undefined) return null;
  return `${sayText(blocking.title, texts)}: ${sayText(blocking.reading.text, texts)}`;
}

function Phases({ state }: { readonly state: RehearsalState }) {
  const t = useWords(en);
  return (
    <ol className="stack">
      {REHEARSAL_PHASES.map((id) => {
        const { status, startedMs, endedMs, detail } = state.phases[id]!;
        const took = startedMs === null || endedMs === null ? '' : ` · ${formatLocalisedDuration(endedMs - startedMs)}`;
        return (
          <li
            key={id}
            className="flex gap-12 items-start min-h-36 py-7 border-b border-line last:border-b-0 [&>svg]:flex-none"
            aria-current={status === 'running' ? 'step' : undefined}
          >
            <StepStatusIcon sign={status} />
            <span className="flex-1 min-w-0 wrap-anywhere">
              {t(`phases.${id}`)}
              {status === 'running' && detail !== null && (
                <span className="block text-muted text-[12px]">{sayText(text('words', detail))}</span>
              )}
            </span>
            <span className="small flex-none whitespace-nowrap">
              {t(`phases.status.${status}`)}
              {took}
            </span>
          </li>
        );
      })}
    </ol>
  );
}

function LabSteps({
  state,
  texts,
}: {
  readonly state: RehearsalState;
  readonly texts: RunbookInfo['texts'] | undefined;
}) {
  const run = useWords(runEn);
  const titles = new Map(state.labPlan?.steps.map(({ id, title }) => [id, title]));
  return (
    <ol className="stack">
      {Object.values(state.steps)
        .sort((a, b) => a.index - b.index)
        .map(({ id, status, startedMs, endedMs, reading }) => {
          const title = titles.get(id);
          const took =
            startedMs === null || endedMs === null ? '' : ` · ${formatLocalisedDuration(endedMs - startedMs)}`;
          return (
            <li
              key={id}
              className="flex gap-12 items-start min-h-36 py-7 border-b border-line last:border-b-0 [&>svg]:flex-none"
            >
              <StepStatusIcon sign={status} />
              <span className="flex-1 min-w-0 wrap-anywhere">
                {title === undefined ? id : sayText(title, texts)}
                {reading !== null && <span className="block text-muted text-[12px]">{sayText(reading, texts)}</span>}
              </span>
              <span className="small flex-none whitespace-nowrap">
                {run(`step.${status}`)}
                {took}
              </span>
            </li>
          );
        })}
    </ol>
  );
}
