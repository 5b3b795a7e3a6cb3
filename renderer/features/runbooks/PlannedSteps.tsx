// The plan as the steps it will take, under their phases: checks with their live reading, acts with their first command, steps
// by hand with the answers they wait for, and what is to be read about each.

import type { Plan, PlannedStep, RunbookInfo } from '../../../shared/model/run.ts';
import { Disclosure } from '../../components/Screen.tsx';
import { RunbookStepRow } from '../../components/RunbookStepRow.tsx';
import { Tag } from '../../components/Health.tsx';
import { formatLocalisedDuration } from '../../words/format.ts';
import { sayText, useWords } from '../../words/words.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { StepCommandSummary } from '../run/PlanChangesPanel.tsx';
import { StepsByPhase, StepGuideView } from '../run/StepDetails.tsx';
import { translateWithFieldLabels, type RunbookFormInfo } from './form/advice.ts';
import { OfferedRunbookLinks } from './OfferedRunbookLinks.tsx';
import runEn from '../run/en.json';
import en from './en.json';
import guidedEn from '../run/guided/en.json';

export interface PlannedStepsProps {
  readonly plan: Pick<Plan, 'steps'>;
  readonly texts: RunbookInfo['texts'];
  /** Of the form beside it. */
  readonly fields?: RunbookInfo['fields'];
}

export function PlannedSteps({ plan, texts, fields = [] }: PlannedStepsProps) {
  return (
    <StepsByPhase steps={plan.steps} texts={texts}>
      {(step) => <Step key={step.id} step={step} fields={fields} texts={texts} />}
    </StepsByPhase>
  );
}

function Step({ step, fields, texts }: RunbookFormInfo & { readonly step: PlannedStep }) {
  const t = useWords(runEn);
  const words = useWords(en);
  const guided = useWords(guidedEn);
  const kind = t(`kind.${step.kind}`);
  return (
    <RunbookStepRow
      sign={signOf(step)}
      title={sayText(step.title, texts)}
      detail={
        step.reading === undefined ? (
          <StepCommandSummary commands={step.commands} />
        ) : (
          translateWithFieldLabels(step.reading.text, { fields, texts })
        )
      }
      kind={
        step.limitMs === undefined ? kind : words('plan.atMost', { kind, limit: formatLocalisedDuration(step.limitMs) })
      }
      word={words(`plan.${wordOf(step)}`)}
      more={
        <>
          <OfferedRunbookLinks offers={step.reading?.offers ?? []} texts={texts} />
          <Answers step={step} texts={texts} />
          {step.guide !== undefined && (
            <Disclosure summary={guided('guide.title')}>
              <StepGuideView guide={step.guide} texts={texts} />
            </Disclosure>
          )}
        </>
      }
    />
  );
}

/** What the run will wait for, and which runbooks it will offer there. */
function Answers({ step, texts }: { readonly step: PlannedStep; readonly texts: RunbookInfo['texts'] }) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  if (step.kind !== 'manual') return null;
  const titleOf = (id: string): string => {
    const runbook = runbooks.find((each) => each.id === id);
    return runbook === undefined ? id : sayText({ key: 'title' }, runbook.texts);
  };
  return (
    <p className="row small flex-wrap gap-x-6 gap-y-4">
      <span>{t('plan.answers')}</span>
      {step.answers?.map(({ value, label, outcome }) => (
        <Tag key={value} tone={outcome === 'stop' ? 'critical' : 'plain'}>
          {sayText(label, texts)}
        </Tag>
      ))}
      {step.offers !== undefined && step.offers.length > 0 && <span>{t('plan.offers')}</span>}
      {step.offers?.map(({ runbookId }, index) => (
        <Tag key={index} tone="information">
          {titleOf(runbookId)}
        </Tag>
      ))}
    </p>
  );
}

function signOf({ reading }: PlannedStep): 'done' | 'unmet' | 'unproven' | 'failed' | 'pending' {
  if (reading === undefined) return 'pending';
  if (!reading.ok) return 'failed';
  return reading.verdict === undefined || reading.verdict === 'met' ? 'done' : reading.verdict;
}

function wordOf({ reading, kind }: PlannedStep): 'ok' | 'unmet' | 'unproven' | 'blocks' | 'toCome' | 'waits' {
  if (reading === undefined) return kind === 'manual' ? 'waits' : 'toCome';
  if (!reading.ok) return 'blocks';
  return reading.verdict === undefined || reading.verdict === 'met' ? 'ok' : reading.verdict;
}
