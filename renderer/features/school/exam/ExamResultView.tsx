// A sitting that has ended: the verdict with its uncertainty, the topics, and each question with every reason and its source.

import { useState } from 'react';
import { PASS_MARK, type ExamReview } from '../../../../shared/model/school/exam.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { SegmentedControl } from '../../../components/Field.tsx';
import { MetricTile } from '../../../components/MetricTile.tsx';
import { HealthLabel, Tag } from '../../../components/Health.tsx';
import { ProgressBar } from '../../../components/ProgressIndicator.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { EmptyState, ErrorState, Skeleton } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { formatDateTime } from '../../../words/format.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { courseSessionHref } from '../course/addresses.ts';
import en from './en.json';
import { TextWithInlineCode } from './TextWithInlineCode.tsx';

export function ExamResultView({ sitting }: { readonly sitting: number }) {
  const t = useWords(en);
  const [which, setWhich] = useState<'missed' | 'all'>('missed');
  const { data, error, ask } = useAnswer(String(sitting), (signal) => call('exam.review', { sitting }, { signal }));
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (!data) return <Skeleton lines={6} height={22} />;
  const shown = data.questions.filter(({ isRight }) => which === 'all' || !isRight);
  return (
    <>
      <div className="grid grid-cols-[minmax(0,3fr)_minmax(0,2fr)] gap-14">
        <Verdict review={data} />
        <Panel title={t('byTopic')}>
          <div className="stack gap-10">
            {data.topics.map(({ topic, name, right, asked }) => (
              <div key={topic} className="stack gap-4">
                <div className="row justify-between">
                  <span>{sayWording(name)}</span>
                  <span className="text-muted">{t('rightOf', { right, asked })}</span>
                </div>
                <ProgressBar
                  share={asked === 0 ? 0 : right / asked}
                  label={sayWording(name)}
                  className="h-5 bg-raised"
                />
              </div>
            ))}
            <p className="small">{t('byTopic.few')}</p>
          </div>
        </Panel>
      </div>
      <Panel
        title={t('answers')}
        aside={
          <SegmentedControl
            label={t('answers')}
            value={which}
            onChange={setWhich}
            choices={(['missed', 'all'] as const).map((value) => ({ value, label: t(`answers.${value}`) }))}
          />
        }
      >
        {shown.length === 0 && <EmptyState title={t('answers.noneMissed')} />}
        {shown.map((question) => (
          <Reviewed key={question.id} question={question} />
        ))}
      </Panel>
    </>
  );
}

function Verdict({ review }: { readonly review: ExamReview }) {
  const t = useWords(en);
  const { number, endedMs, percent, low, high, isPassed, remarks } = review;
  return (
    <Panel title={t('sitting', { number })} aside={<bdi>{formatDateTime(endedMs)}</bdi>}>
      <div className="stack gap-8">
        <MetricTile
          parts={{ value: String(percent), unit: '%' }}
          tone={isPassed ? 'healthy' : 'attention'}
          label={<strong className="text-body text-text">{sayWording(remarks[0]!)}</strong>}
        />
        {/* The sentences below say the same. */}
        <div aria-hidden dir="ltr" className="relative h-44 mt-8 small">
          <div className="absolute top-7 inset-x-0 h-6 rounded-[3px] bg-line" />
          <div
            className="absolute top-7 h-6 rounded-[3px] bg-information/50"
            style={{ left: `${low}%`, width: `${high - low}%` }}
          />
          <div className="absolute top-0 w-2 h-20 bg-text" style={{ left: `${PASS_MARK}%` }} />
          <div className="absolute top-3 w-14 h-14 -ml-7 rounded-full bg-information" style={{ left: `${percent}%` }} />
          <span className="absolute top-22 left-0">0</span>
          <span className="absolute top-22 -translate-x-1/2 whitespace-nowrap" style={{ left: `${PASS_MARK}%` }}>
            {t('rules.mark')}
          </span>
          <span className="absolute top-22 right-0">100</span>
        </div>
        {remarks.slice(1).map((remark) => (
          <p key={remark.en} className="text-muted">
            {sayWording(remark)}
          </p>
        ))}
      </div>
    </Panel>
  );
}

function Reviewed({ question }: { readonly question: ExamReview['questions'][number] }) {
  const t = useWords(en);
  const { number, stem, options, chosen, isRight, source, session, section } = question;
  return (
    <article className="stack gap-8 py-14 border-t border-line">
      <div className="flex items-baseline justify-between gap-16">
        <h3 className="text-[14px] font-semibold">
          {number}. <TextWithInlineCode words={stem} />
        </h3>
        <span className="flex-none">
          <HealthLabel health={isRight ? 'healthy' : 'attention'}>
            {t(isRight ? 'right' : chosen === null ? 'unanswered' : 'wrong')}
          </HealthLabel>
        </span>
      </div>
      <ul className="stack gap-6">
        {options.map((option, place) => (
          <li
            key={place}
            className={`ps-12 border-s-3 ${option.isRight ? 'border-healthy' : place === chosen ? 'border-attention' : 'border-line'}`}
          >
            <div className="row flex-wrap gap-8">
              <span>
                <TextWithInlineCode words={option.words} />
              </span>
              {option.isRight && <Tag tone="healthy">{t('rightAnswer')}</Tag>}
              {place === chosen && <Tag>{t('yourAnswer')}</Tag>}
            </div>
            <p className="text-muted">
              <TextWithInlineCode words={option.why} />
            </p>
          </li>
        ))}
      </ul>
      {!isRight && (
        <div className="flex">
          <ButtonLink href={courseSessionHref(session, 'text', section)}>{t('toSection', { session })}</ButtonLink>
        </div>
      )}
      <p className="small">
        {source.checked === null
          ? t('source.unchecked', { session, version: source.version })
          : t('source', { session, version: source.version, day: source.checked })}{' '}
        <Code className="wrap-anywhere whitespace-normal! select-all">{source.url}</Code>
      </p>
    </article>
  );
}
