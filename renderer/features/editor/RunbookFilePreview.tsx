// The file as its reader will see it: step by step, in the chosen language. No server was asked for any of this.

import type { ReactNode } from 'react';
import type { CheckedRunbookFile, RunbookPreviewStep } from '../../../shared/model/runs/runbook-file.ts';
import { say, type Language, type Text } from '../../../shared/text.ts';
import { Code, CodeBlock } from '../../components/Code.tsx';
import { RunbookEffectLabel, Tag } from '../../components/Health.tsx';
import { Markdown } from '../../components/Markdown.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export interface RunbookFilePreviewProps {
  readonly preview: NonNullable<CheckedRunbookFile['preview']>;
  readonly language: Language;
}

export function RunbookFilePreview({ preview: { info, steps }, language }: RunbookFilePreviewProps) {
  const t = useWords(en);
  const catalogue = info.texts[language] ?? info.texts.en;
  const words = (text: Text): string => say(catalogue, text, language);
  return (
    <article className="stack gap-10 px-16 pt-14 pb-20" lang={language} dir={language === 'ar' ? 'rtl' : 'ltr'}>
      <h3 className="text-[16px]">{words({ key: 'title' })}</h3>
      <p className="text-muted">{words({ key: 'summary' })}</p>
      <p className="row flex-wrap gap-6">
        <RunbookEffectLabel effect={info.effect} byHand={info.guided} />
        {info.guided && <Tag tone="information">{t('guided')}</Tag>}
        {info.asksApproval && <Tag tone="attention">{t('approval')}</Tag>}
      </p>
      {info.fields.length > 0 && (
        <ul className="flex flex-wrap gap-x-16 gap-y-4" aria-label={t('parameters')}>
          {info.fields.map((field) => (
            <li key={field.name}>
              {words(field.label)} <Code>{field.name}</Code>
            </li>
          ))}
        </ul>
      )}
      <ol>
        {steps.map((step, index) => {
          const phase = step.phase === null ? null : words(step.phase);
          const before = steps[index - 1]?.phase ?? null;
          const isNew = phase !== null && (before === null || words(before) !== phase);
          return (
            <li key={step.id} className="stack relative gap-6 items-start py-12 border-t border-line">
              {isNew && <h4 className="small font-semibold">{phase}</h4>}
              <Step number={index + 1} step={step} words={words} />
            </li>
          );
        })}
      </ol>
    </article>
  );
}

interface StepProps {
  readonly number: number;
  readonly step: RunbookPreviewStep;
  readonly words: (text: Text) => string;
}

function Step({ number, step, words }: StepProps) {
  const t = useWords(en);
  const { guide } = step;
  return (
    <>
      <p className="row flex-wrap gap-8 font-semibold">
        <span className="text-muted tabular-nums">{number}</span>
        <span>{words(step.title)}</span>
        <Tag>{t(`kind.${step.kind}`)}</Tag>
        {step.forEach !== null && (
          <Tag tone="information">
            {t('forEach')} <Code>{step.forEach}</Code>
          </Tag>
        )}
      </p>
      {step.when.length > 0 && (
        <p className="text-muted">
          {t('when')}{' '}
          {step.when.map((condition) => (
            <Code key={condition}>{condition}</Code>
          ))}
        </p>
      )}
      {guide.how && <Markdown>{words(guide.how)}</Markdown>}
      {step.does.map((line) => (
        <Code key={line}>{line}</Code>
      ))}
      {step.commands.map(({ command }) => (
        <CodeBlock key={command}>{command}</CodeBlock>
      ))}
      {guide.why && <Told label={t('why')}>{words(guide.why)}</Told>}
      {guide.worked && <Told label={t('worked')}>{words(guide.worked)}</Told>}
      {guide.otherwise && <Told label={t('otherwise')}>{words(guide.otherwise)}</Told>}
      {step.answers.length > 0 && (
        <p className="row flex-wrap gap-6">
          {step.answers.map((answer) => (
            <span key={answer.value} className="px-10 py-4 border border-line-strong rounded-small">
              {words(answer.label)}
            </span>
          ))}
          {step.offers.map((offer) => (
            <span key={offer.runbookId} className="px-10 py-4 border border-line-strong rounded-small">
              {t('offer')} <Code>{offer.runbookId}</Code>
            </span>
          ))}
        </p>
      )}
    </>
  );
}

function Told({ label, children }: { readonly label: string; readonly children: string }): ReactNode {
  return (
    <div className="stack text-muted">
      <span className="text-text text-label font-semibold">{label}</span>
      <Markdown>{children}</Markdown>
    </div>
  );
}
