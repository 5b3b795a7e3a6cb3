// Below the outcome: what changes, and one click away the checks, the steps and the exact commands.

import { useState, type ReactNode } from 'react';
import { ChevronRight } from 'lucide-react';
import { Panel } from '../../../components/Screen.tsx';
import { useWords } from '../../../words/words.ts';
import { plannedWriteCommands, PlanChanges, PlanCommands, PlanTarget } from '../../run/PlanChangesPanel.tsx';
import { PlannedSteps } from '../PlannedSteps.tsx';
import { countPlanChecks, type PlanOutcomeProps } from './PlanOutcome.tsx';
import en from '../en.json';

export function PlanDetails({ plan, runbook: { texts, fields, guided } }: PlanOutcomeProps) {
  const t = useWords(en);
  // Steps by hand refer to the checks between them, so they stay together.
  const checks = guided ? [] : plan.steps.filter(({ reading }) => reading !== undefined);
  const steps = plan.steps.filter((step) => !checks.includes(step));
  const commands = plannedWriteCommands(plan).length;
  const isAllThereIs = plan.changes.length === 0;
  // Where data could be lost, the checks count and name it, unless the plan's own outcome does.
  const isPreview = plan.effect === 'destroy' && plan.outcome === undefined;
  return (
    <>
      {!isAllThereIs && (
        <Panel title={t('plan.changes')} aside={<PlanTarget plan={plan} />}>
          <PlanChanges plan={plan} texts={texts} />
        </Panel>
      )}
      <div className="px-16 py-2 border border-line rounded-panel bg-panel">
        {checks.length > 0 && (
          <Fold
            title={t('plan.checks')}
            aside={t('plan.checksPass', countPlanChecks(plan))}
            startsOpen={isAllThereIs || isPreview}
          >
            <PlannedSteps plan={{ steps: checks }} fields={fields} texts={texts} />
          </Fold>
        )}
        {steps.length > 0 && (
          <Fold
            title={t('plan.title')}
            aside={t('plan.summary', { count: steps.length })}
            startsOpen={isAllThereIs || guided}
          >
            <PlannedSteps plan={{ steps }} fields={fields} texts={texts} />
          </Fold>
        )}
        <Fold
          title={t('plan.exactly')}
          aside={commands > 0 ? t('plan.commands', { commands }) : <PlanTarget plan={plan} />}
          startsOpen={false}
        >
          <PlanCommands plan={plan} />
        </Fold>
      </div>
    </>
  );
}

interface FoldProps {
  readonly title: string;
  readonly aside: ReactNode;
  readonly startsOpen: boolean;
  readonly children: ReactNode;
}

function Fold({ title, aside, startsOpen, children }: FoldProps) {
  // A newer plan must not close what somebody is reading.
  const [isOpen] = useState(startsOpen);
  return (
    <section aria-label={title} className="not-first:border-t border-line">
      <details open={isOpen}>
        <summary className="row gap-8 min-h-38 list-none cursor-pointer [&::-webkit-details-marker]:hidden">
          <ChevronRight
            size={14}
            aria-hidden
            className="text-muted transition-transform in-[[open]>summary]:rotate-90 rtl:rotate-180 rtl:in-[[open]>summary]:rotate-90"
          />
          <span className="flex-1 font-semibold">{title}</span>
          <span className="text-muted">{aside}</span>
        </summary>
        <div className="pb-12">{children}</div>
      </details>
    </section>
  );
}
