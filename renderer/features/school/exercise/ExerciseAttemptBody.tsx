// An attempt: its steps, and beside them its goal, what must hold throughout, and the lab.

import type { ExerciseInvariantView, ExerciseAttemptView } from '../../../../shared/model/school/exercise.ts';
import { Button } from '../../../components/Button.tsx';
import { HealthLabel } from '../../../components/Health.tsx';
import { Markdown } from '../../../components/Markdown.tsx';
import { ProgressBar } from '../../../components/ProgressIndicator.tsx';
import { LayoutColumn, Panel } from '../../../components/Screen.tsx';
import { Notice } from '../../../components/States.tsx';
import { useStream } from '../../../stores/use-stream.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { LabDiagram } from '../diagram/LabDiagram.tsx';
import en from './en.json';
import { ExerciseStep, ExerciseFindingList } from './ExerciseStep.tsx';

export interface ExerciseAttemptBodyProps {
  readonly view: ExerciseAttemptView;
  readonly isFrozen: boolean;
  readonly onRebuild: () => void;
}

export function ExerciseAttemptBody({ view, isFrozen, onRebuild }: ExerciseAttemptBodyProps) {
  const t = useWords(en);
  const { attempt, goal, phase, doing, steps, always, shape } = view;
  const held = steps.filter(({ status }) => status === 'holds').length;
  return (
    <>
      {phase === 'preparing' && <Preparing view={view} />}
      {phase === 'no-lab' && (
        <Notice
          isUrgent
          health="critical"
          title={t('noLab')}
          action={
            <Button kind="primary" isDisabled={isFrozen} onPress={onRebuild}>
              {t('rebuild')}
            </Button>
          }
        >
          {doing ? sayWording(doing) : undefined}
        </Notice>
      )}
      <div
        className={`grid items-start gap-14 max-small:grid-cols-1 ${shape === null ? 'grid-cols-[minmax(0,1fr)_minmax(280px,30%)]' : 'grid-cols-[minmax(0,1fr)_minmax(410px,38%)]'}`}
      >
        <Panel title={t('steps')} aside={<output>{t('held', { held, all: steps.length })}</output>}>
          <ol>
            {steps.map((step) => (
              <ExerciseStep
                key={step.id}
                step={step}
                attempt={attempt}
                isOpen={step.id === attempt.step?.id && (phase === 'working' || phase === 'ended')}
                isLocked={isFrozen || phase !== 'working'}
                hasLab={shape !== null}
              />
            ))}
          </ol>
        </Panel>
        <LayoutColumn>
          <Panel title={t('goal')} aside={t('seed', { seed: String(attempt.seed) })}>
            <Markdown>{sayWording(goal)}</Markdown>
          </Panel>
          {always.length > 0 && <Always conditions={always} />}
          {shape !== null && (phase === 'working' || phase === 'ended') && <LabDiagram />}
        </LayoutColumn>
      </div>
    </>
  );
}

function Preparing({ view }: { readonly view: ExerciseAttemptView }) {
  const t = useWords(en);
  const building = useStream('classLab.watch', {}, ({ data }) => (data?.status === 'building' ? data.doing : null));
  const doing = building ?? view.doing;
  return (
    <Notice title={t(view.isDemo ? 'demo.preparing' : 'preparing')}>
      <output className="block mb-6">{doing ? sayWording(doing) : t('preparing.text')}</output>
      <ProgressBar share={null} label={t('preparing')} />
    </Notice>
  );
}

const HEALTH = { holds: 'healthy', broken: 'critical', 'cannot-tell': 'unknown' } as const;

function Always({ conditions }: { readonly conditions: readonly ExerciseInvariantView[] }) {
  const t = useWords(en);
  return (
    <Panel title={t('always')}>
      <ul className="stack gap-8">
        {conditions.map(({ title, status, findings, wrong }) => (
          <li key={title.en} className="stack gap-4">
            <div className="flex items-baseline justify-between gap-12">
              <span className="font-medium">{sayWording(title)}</span>
              <span className="flex-none">
                <HealthLabel health={HEALTH[status]}>{t(`always.${status}`)}</HealthLabel>
              </span>
            </div>
            {status !== 'holds' && <ExerciseFindingList findings={findings} />}
            {wrong && <Markdown>{sayWording(wrong)}</Markdown>}
          </li>
        ))}
      </ul>
    </Panel>
  );
}
