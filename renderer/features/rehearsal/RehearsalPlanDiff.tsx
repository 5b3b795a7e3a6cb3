// The plan on the target and the plan on the lab: the same, or in what they differ, side by side.

import type { PlanDifference, RehearsalState } from '../../../shared/model/runs/rehearsal.ts';
import type { RunbookInfo } from '../../../shared/model/run.ts';
import { Code } from '../../components/Code.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { sayText, useWords } from '../../words/words.ts';
import en from './en.json';

export interface RehearsalPlanDiffProps {
  readonly state: RehearsalState;
  readonly texts: RunbookInfo['texts'] | undefined;
}

export function RehearsalPlanDiff({ state: { targetPlan, labPlan, differences }, texts }: RehearsalPlanDiffProps) {
  const t = useWords(en);
  const found = Object.values(differences);
  if (labPlan === null || targetPlan === null)
    return <p className="text-muted text-[12px]">{t('comparison.toCome')}</p>;
  if (found.length === 0) {
    return (
      <p className="row gap-8">
        <HealthIcon health="healthy" decorative />
        {t('comparison.same', { count: targetPlan.steps.length })}
      </p>
    );
  }
  return (
    <ul className="stack gap-12">
      {found.map((difference) => (
        <li key={difference.id}>
          <Difference difference={difference} name={targetPlan.target} texts={texts} />
        </li>
      ))}
    </ul>
  );
}

interface DifferenceProps {
  readonly difference: PlanDifference;
  readonly name: string;
  readonly texts: RehearsalPlanDiffProps['texts'];
}

function Difference({ difference, name, texts }: DifferenceProps) {
  const t = useWords(en);
  const { kind, stepTitle, stepId, target, lab } = difference;
  const step = stepTitle === null ? (stepId ?? '') : sayText(stepTitle, texts);
  return (
    <>
      <p className="row gap-8 font-semibold">
        <HealthIcon health="attention" decorative />
        {t(`comparison.${kind}`, { step, name })}
      </p>
      <div className="grid grid-cols-[repeat(auto-fit,minmax(260px,1fr))] gap-10 mt-6">
        <Side title={t('comparison.target', { name })} lines={target} isCheck={kind === 'check'} />
        <Side title={t('comparison.lab', { name })} lines={lab} isCheck={kind === 'check'} />
      </div>
    </>
  );
}

function Side({
  title,
  lines,
  isCheck,
}: {
  readonly title: string;
  readonly lines: readonly string[];
  readonly isCheck: boolean;
}) {
  const t = useWords(en);
  return (
    <div className="stack gap-4 px-12 py-8 border border-line rounded-[8px] bg-raised">
      <p className="text-muted text-[12px]">{title}</p>
      {lines.length === 0 && <p>{t('comparison.nothing')}</p>}
      {lines.map((line, index) =>
        isCheck ? (
          <p key={index}>{t(line === 'holds' ? 'comparison.holds' : 'comparison.blocks')}</p>
        ) : (
          <Code key={index} className="wrap-anywhere whitespace-pre-wrap">
            {line}
          </Code>
        ),
      )}
    </div>
  );
}
