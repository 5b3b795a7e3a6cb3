// One step of an exercise. The one that is to be done is open: what to do, what is seen, the sentence for a known mistake, and hints.

import { Lightbulb } from 'lucide-react';
import type {
  ExerciseFinding,
  ExerciseStepAnswer,
  ExerciseStepView,
} from '../../../../shared/model/school/exercise.ts';
import type { ExerciseAttempt } from '../../../../shared/model/school/progress.ts';
import { Button } from '../../../components/Button.tsx';
import { CodeBlock } from '../../../components/Code.tsx';
import { HealthIcon } from '../../../components/Health.tsx';
import { Markdown } from '../../../components/Markdown.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { StepStatusIcon, type StepDisplayStatus } from '../../../components/RunbookStepRow.tsx';
import { call } from '../../../rpc/connection.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { SingleChoiceAnswerInput, OrderingAnswerInput, MatchingAnswerInput } from './Answers.tsx';
import { CodeAnswerInput } from './CodeAnswerInput.tsx';
import en from './en.json';
import { GiveUpStepButton } from './GiveUpStepButton.tsx';
import { NextStepButton, OpenStepScreenButton } from './StepButtons.tsx';
import { useAsyncAction } from './use-act.ts';

export interface ExerciseStepProps {
  readonly step: ExerciseStepView;
  readonly attempt: ExerciseAttempt;
  readonly isOpen: boolean;
  /** Nothing can be answered now. */
  readonly isLocked: boolean;
  readonly hasLab: boolean;
}

const SIGNS: Readonly<Record<ExerciseStepView['status'], StepDisplayStatus>> = {
  holds: 'done',
  'given-up': 'skipped',
  'not-yet': 'running',
  'cannot-tell': 'unknown',
  later: 'pending',
};

export function ExerciseStep(props: ExerciseStepProps) {
  const t = useWords(en);
  const { step, attempt, isOpen } = props;
  const status = isOpen || step.status === 'holds' || step.status === 'given-up' ? step.status : 'later';
  const isMissed = isOpen && attempt.outcome !== 'working';
  return (
    <li className="stack gap-10 py-12 border-t border-line last:pb-0" aria-current={isOpen ? 'step' : undefined}>
      <div className="flex items-start gap-12">
        <StepStatusIcon sign={isMissed ? 'failed' : SIGNS[status]} />
        <h3 className={`flex-1 text-[14px] ${status === 'later' ? 'font-medium text-muted' : 'font-semibold'}`}>
          {sayWording(step.title)}
        </h3>
        <span className="small flex-none pt-2">{t(isMissed ? 'status.missed' : `status.${status}`)}</span>
      </div>
      {isOpen && <OpenStep {...props} />}
      {/* What the tests said of code that passed is worth a look, too. */}
      {status === 'holds' && step.question?.kind === 'code' && (
        <div className="ps-32">
          <ExerciseFindingList findings={step.findings} />
        </div>
      )}
    </li>
  );
}

function OpenStep({ step, attempt, isLocked, hasLab }: ExerciseStepProps) {
  const t = useWords(en);
  const { id: stepId, how, link, question, answer, findings, printed, wrong } = step;
  const act = useAsyncAction();
  const isButton = question?.kind === 'choose' && question.options.length === 1;
  const answering = {
    label: sayWording(step.title),
    given: answer,
    draftName: `${attempt.startedMs} ${stepId}`,
    isLocked,
    isPending: act.isPending,
    onAnswer: (given: ExerciseStepAnswer) =>
      act.run(call('school.answer', { stepId, answer: typeof given === 'string' ? given : [...given] })),
  };
  return (
    <div className="stack gap-12 min-w-0 ps-32">
      {how && (
        <div className="leading-[1.6]">
          <Markdown>{sayWording(how)}</Markdown>
        </div>
      )}
      {(link || isButton || (hasLab && !question)) && !isLocked && (
        <div className="flex flex-wrap gap-10">
          {(link || !question) && (
            <OpenStepScreenButton
              link={link ?? { screen: 'fleet', id: null, parameters: {} }}
              isMain={!question}
              hasLab={hasLab}
            />
          )}
          <NextStepButton step={step} />
          {!question && (
            <Button isPending={act.isPending} onPress={() => act.run(call('school.check', { settle: true }))}>
              {t(act.isPending ? 'checking' : 'check')}
            </Button>
          )}
        </div>
      )}
      {question?.kind === 'order' && <OrderingAnswerInput {...answering} parts={question.parts} />}
      {question?.kind === 'place' && <MatchingAnswerInput {...answering} {...question} />}
      {question?.kind === 'choose' && !isButton && (
        <SingleChoiceAnswerInput {...answering} options={question.options} />
      )}
      {question?.kind === 'code' && <CodeAnswerInput {...answering} starter={question.starter} />}
      {act.error && <ErrorNote error={act.error} />}
      <div role="status" className="empty:-mt-12">
        {wrong && (
          <div className="flex gap-10 px-12 py-10 border border-attention/40 rounded-small bg-attention/10 [&>svg]:mt-4">
            <HealthIcon health="attention" decorative />
            <Markdown>{sayWording(wrong)}</Markdown>
          </div>
        )}
      </div>
      <ExerciseFindingList findings={findings} />
      {printed !== '' && (
        <section className="stack gap-4">
          <h4 className="small font-medium">{t('code.printed')}</h4>
          <CodeBlock>{printed}</CodeBlock>
        </section>
      )}
      <Hints step={step} isLocked={isLocked} />
      {step.mayGiveUp && !isLocked && <GiveUpStepButton step={step} />}
    </div>
  );
}

export function ExerciseFindingList({ findings }: { readonly findings: readonly ExerciseFinding[] }) {
  const t = useWords(en);
  if (findings.length === 0) return null;
  return (
    <ul className="stack gap-4 text-muted" aria-label={t('findings')}>
      {findings.map(({ holds, words }, index) => (
        <li key={index} className="flex gap-8 whitespace-pre-line [&>svg]:mt-4">
          <HealthIcon health={holds === null ? 'unknown' : holds ? 'healthy' : 'attention'} />
          <Markdown>{sayWording(words)}</Markdown>
        </li>
      ))}
    </ul>
  );
}

/** The cost stands on the button: nobody learns it by paying it. */
function Hints({ step: { hints }, isLocked }: Pick<ExerciseStepProps, 'step' | 'isLocked'>) {
  const t = useWords(en);
  const act = useAsyncAction();
  const index = hints.findIndex(({ words }) => words === null);
  const next = hints[index];
  if (hints.length === 0) return null;
  return (
    <div className="stack items-start gap-8">
      <div className="stack gap-8 self-stretch empty:-mb-8" aria-live="polite">
        {hints.map(
          ({ words }, number) =>
            words && (
              <div key={number} className="flex gap-10 px-12 py-10 rounded-small bg-raised">
                <Lightbulb size={14} className="flex-none mt-3 text-information" aria-hidden />
                <Markdown>{sayWording(words)}</Markdown>
              </div>
            ),
        )}
      </div>
      {act.error && <ErrorNote error={act.error} />}
      {next && !isLocked && (
        <Button kind="quiet" isPending={act.isPending} onPress={() => act.run(call('school.hint', {}))}>
          <Lightbulb size={14} aria-hidden />
          {t('hint', { number: index + 1, all: hints.length })} ·{' '}
          {next.costs === 0 ? t('hint.free') : t('hint.costs', { count: next.costs })}
        </Button>
      )}
    </div>
  );
}
