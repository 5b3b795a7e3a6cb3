// Where the run stands, in one sentence that is always in the same place: what it does now, or how it ended and what to do next.

import { holderOfRun } from '../../../shared/model/runs/shown-run.ts';
import {
  isRunActive,
  isRunFinished,
  type RunbookInfo,
  type RunState,
  type StepKind,
} from '../../../shared/model/run.ts';
import { HEALTH_BY_RUN_STATUS } from '../../../shared/model/runs/run-health.ts';
import { judgeRun } from '../../../shared/model/runs/verdict.ts';
import { HealthIcon } from '../../components/Health.tsx';
import { StepStatusIcon } from '../../components/RunbookStepRow.tsx';
import { ButtonLink } from '../../components/Button.tsx';
import { formatLocalisedDuration } from '../../words/format.ts';
import { translateError, sayText, type UiTranslator, useWords } from '../../words/words.ts';
import { rerunHref } from '../runbooks/plan-address.ts';
import { countSteps, type StepRow } from './step-rows.ts';
import { usePersonAt } from './team/people.ts';
import en from './en.json';
import teamEn from './team/en.json';
import { NextSteps } from './outcome/NextSteps.tsx';
import { Advice } from '../../components/advice/Advice.tsx';

export interface RunBannerProps {
  readonly state: RunState;
  readonly rows: readonly StepRow[];
  readonly texts: RunbookInfo['texts'] | undefined;
  readonly nowMs: number;
}

const EDGES: Readonly<Partial<Record<RunState['run']['status'], string>>> = {
  running: 'border-s-information',
  done: 'border-s-healthy',
  failed: 'border-s-critical',
};

export function RunBanner({ state, rows, texts, nowMs }: RunBannerProps) {
  const { run } = state;
  const { title, text } = useSentence(state, rows, texts, nowMs);
  const t = useWords(en);
  const team = useWords(teamEn);
  const who = usePersonAt()(holderOfRun(run), run.console);
  const isElsewhere = run.console !== undefined && isRunActive(run.status) && !state.outage;
  // Nobody may take it for a run that goes on by itself.
  const isStuck = run.status === 'waiting' || run.status === 'interrupted';
  const hasDoubt = run.status === 'done' && judgeRun(state).findings.length > 0;
  const { status } = run;
  const { conclusion } = state;
  const mayPlanAgain = isRunFinished(run.status) && !conclusion && (status !== 'done' || run.dryRun);
  return (
    <div
      data-run-status={run.status}
      className={`row flex-wrap gap-x-14 gap-y-8 min-h-60 px-16 py-9 border border-line border-s-3 rounded-panel transition-colors duration-(--slow) [&>svg]:size-14 ${isStuck || state.outage ? 'bg-attention/12' : 'bg-panel'} ${(hasDoubt || state.outage || run.changedNothing ? undefined : EDGES[status]) ?? 'border-s-attention'}`}
    >
      {run.status === 'running' ? (
        <StepStatusIcon sign="running" />
      ) : (
        <HealthIcon health={hasDoubt || run.changedNothing ? 'attention' : HEALTH_BY_RUN_STATUS[status]} decorative />
      )}
      <div className="flex-1 min-w-240">
        {conclusion && (
          <p className="mb-2 text-[16px] font-semibold wrap-break-word">{sayText(conclusion.sentence, texts)}</p>
        )}
        <p className={conclusion && status === 'done' && !hasDoubt ? 'text-muted' : 'font-semibold'}>{title}</p>
        <p className={`${conclusion ? '' : 'min-h-19'} text-muted whitespace-pre-line wrap-break-word`}>
          {isElsewhere ? team('has', { who }) : <Advice>{text}</Advice>}
        </p>
        <NextSteps state={state} texts={texts} />
      </div>
      {mayPlanAgain && <ButtonLink href={rerunHref(state)}>{t('banner.runAgain')}</ButtonLink>}
    </div>
  );
}

/** The panel below the banner has a table or a button for these. */
const SHOWN_IN_REVERT_RESULT = ['missing.newer', 'missing.take', 'missing.take.several'];

function useSentence(
  state: RunState,
  rows: readonly StepRow[],
  texts: RunBannerProps['texts'],
  nowMs: number,
): { readonly title: string; readonly text: string } {
  const t = useWords(en);
  const team = useWords(teamEn);
  const { run } = state;
  const took = Math.max(0, (run.endedMs ?? nowMs) - run.startedMs);
  const runningAt = rows.findIndex((row) => row.status === 'running');
  // Between two steps the harm check may take seconds.
  const isBetween = runningAt < 0 && rows.some((row) => row.wasReached);
  const currentIndex = isBetween ? rows.findIndex((row) => row.status === 'pending') : runningAt;
  const current = rows[currentIndex];
  const error = run.error;
  const isHarmed = (state.aftermath?.harm.length ?? 0) > 0;
  const hasRolledBack = state.aftermath?.rollback.some(({ done }) => done !== null);
  const missing = Object.values(state.missing).map((what) => sayText(what, texts));
  const titleOf = (stepId: string | null | undefined): string => {
    const step = rows.find((row) => row.id === stepId);
    return step === undefined ? '' : sayText(step.title, texts);
  };
  switch (run.status) {
    case 'running':
      if (state.outage)
        return {
          title: sayText(state.outage.what, texts),
          text: t('banner.outageText', { left: Math.max(0, Math.round((state.outage.untilMs - nowMs) / 1000) * 1000) }),
        };
      if (current === undefined)
        return { title: t(isBetween ? 'banner.finishing' : 'banner.starting'), text: formatLocalisedDuration(took) };
      return {
        title: t(isBetween ? 'banner.next' : 'banner.running', {
          position: currentIndex + 1,
          total: rows.length,
          step: sayText(current.title, texts),
        }),
        text: isBetween ? formatLocalisedDuration(took) : cancelText(state, current.id, t),
      };
    case 'waiting':
      return { title: t('banner.waiting', { step: titleOf(state.waitingFor) }), text: t('banner.waitingText') };
    case 'paused': {
      const runningIndex = rows.findIndex((row) => row.status === 'running');
      const index = runningIndex >= 0 ? runningIndex : rows.findIndex((row) => row.status === 'pending');
      const where = { position: index + 1, total: rows.length, step: titleOf(rows[index]?.id) };
      return { title: t(runningIndex >= 0 ? 'banner.pausedIn' : 'banner.paused', where), text: t('banner.pausedText') };
    }
    case 'done': {
      const unmet = judgeRun(state).findings;
      if (unmet.length === 0)
        return {
          title: run.changedNothing ? t('banner.unchanged') : t('banner.done', { took }),
          text: doneText(state, texts, t),
        };
      const said = unmet.map((step) => `${sayText(step.title, texts)}: ${sayText(step.said, texts)}`);
      return { title: t('banner.doneUnmet', { took, unmet: unmet.length }), text: said.join('\n') };
    }
    case 'incomplete':
      if (state.outputs['revert'] === run.id && !isHarmed && !error) {
        const doubts = Object.values(state.missing).filter(({ key }) => !SHOWN_IN_REVERT_RESULT.includes(key));
        return {
          title: t('banner.incomplete', { took }),
          text:
            doubts.length > 0
              ? doubts.map((what) => sayText(what, texts)).join('\n')
              : t(state.outputs['take'] ? 'banner.revertedUnsure' : 'banner.revertedText'),
        };
      }
      return {
        title: isHarmed ? t('banner.harmed') : t('banner.incomplete', { took }),
        text: [
          isHarmed ? translateError(error).hint : translateError(error).message,
          ...missing,
          ...keyReadings(state, texts),
          ...judgeRun(state).findings.map((step) => `${sayText(step.title, texts)}: ${sayText(step.said, texts)}`),
        ]
          .filter(Boolean)
          .join('\n'),
      };
    case 'blocked':
      return { title: t('banner.blocked'), text: sentence(...Object.values(translateError(error))) };
    case 'failed':
      return {
        title: translateError(error).message ?? t('banner.failed', { took }),
        text: sentence(
          ...missing,
          hasRolledBack && run.runbookId !== 'backup.revert' ? t('banner.rolledBack') : undefined,
          translateError(error).hint ?? t('banner.failed', { took }),
        ),
      };
    case 'cancelled':
      return {
        title: t('banner.cancelled', { took }),
        text: sentence(...missing, state.conclusion ? undefined : t('banner.cancelledText')),
      };
    case 'stopped':
      return { title: t('banner.stopped'), text: t('banner.stoppedText') };
    case 'interrupted': {
      const from = run.console && { machine: run.console.machine, operator: run.operator };
      if (run.awaitsAnswer)
        return { title: t('banner.awaits'), text: from ? team('awaitsText', from) : t('banner.awaitsText') };
      const { done, total, unknown } = countSteps(rows);
      return {
        title: translateError(error).message ?? (from ? team('gone', from) : t('banner.interrupted')),
        text: sentence(
          t('banner.interruptedText', { done, total }),
          unknown > 0 ? t('banner.interruptedUnknown', { count: unknown }) : undefined,
          t('banner.interruptedNext'),
        ),
      };
    }
  }
}

function keyReadings(
  { steps, conclusion }: Pick<RunState, 'steps' | 'conclusion'>,
  texts: RunBannerProps['texts'],
): readonly string[] {
  return (conclusion?.keySteps ?? []).flatMap((id) => (steps[id]?.reading ? sayText(steps[id].reading, texts) : []));
}

const SHOWN_READINGS = 2;

/** What the last actions reported, and what was read from the servers after them. Only a verification that ran counts as checked. */
function doneText(
  { run, plan, steps, conclusion }: RunState,
  texts: RunBannerProps['texts'],
  t: UiTranslator<typeof en>,
): string {
  if (run.dryRun) return t('banner.dryRunText');
  if (plan.steps.some((step) => step.kind === 'manual')) return t('banner.doneByHand');
  if (conclusion?.keySteps) return keyReadings({ steps, conclusion }, texts).join('\n');
  const lastOf = (wanted: StepKind): string[] =>
    plan.steps
      .filter(({ id, kind }) => kind === wanted && steps[id]?.status === 'done')
      // Below a conclusion, an act adds something only by what it reported.
      .filter(({ id, kind }) => !conclusion || kind !== 'act' || (conclusion.showsActs && steps[id]!.reading))
      .map(({ id, title }) =>
        [title, steps[id]!.reading].flatMap((each) => (each ? sayText(each, texts) : [])).join(' · '),
      );
  const checked = lastOf('verify')
    .slice(conclusion ? -1 : -SHOWN_READINGS)
    .map((what) => t('banner.checked', { what }));
  return [...lastOf('act').slice(-SHOWN_READINGS), ...checked].join('\n');
}

/** What a cancel would do now: said before the button is pressed. */
function cancelText(state: RunState, stepId: string, t: UiTranslator<typeof en>): string {
  if (!state.canCancel) return t('cancel.never');
  const planned = state.plan.steps.find((step) => step.id === stepId);
  if (!planned?.cancellable) return t('cancel.afterStepText');
  return t(planned.kind === 'act' ? 'cancel.nowText' : 'cancel.readsText');
}

function sentence(...parts: readonly (string | undefined)[]): string {
  return parts.filter(Boolean).join(' ');
}
