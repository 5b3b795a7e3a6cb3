// The exam before, during and after a sitting. The engine knows which it is, so a reload comes back to the same place.

import { useState } from 'react';
import { EXAM_QUESTIONS_PER_TOPIC, EXAM_DURATION_MS, PASS_MARK } from '../../../../shared/model/school/exam.ts';
import { EXAM_TOPICS } from '../../../../shared/model/school/questions.ts';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { SegmentedControl } from '../../../components/Field.tsx';
import { NameValueList, MetricTile } from '../../../components/MetricTile.tsx';
import { LayoutColumns, Panel } from '../../../components/Screen.tsx';
import { ErrorState, Skeleton } from '../../../components/States.tsx';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';
import { ExamResultView } from './ExamResultView.tsx';
import { ExamInProgressView } from './ExamInProgressView.tsx';

export function TakeExamView() {
  const t = useWords(en);
  const [asking, setAsking] = useState<'start' | 'forget'>();
  const [picked, setPicked] = useState<string>();
  const { data, error, ask } = useAnswer('exam', async (signal) => {
    const state = await call('exam.state', {}, { signal });
    // By the page's own clock, which may differ from the engine's.
    return { ...state, endsMs: Date.now() + (state.sitting?.leftMs ?? 0) };
  });
  if (error) return <ErrorState error={error} onRetry={ask} />;
  if (!data) return <Skeleton lines={6} height={22} />;
  const { sitting, results, endsMs } = data;
  if (sitting) return <ExamInProgressView key={sitting.number} sitting={sitting} endsMs={endsMs} onStale={ask} />;

  const shown = picked ?? String(results.length);
  const act = async (): Promise<void> => {
    await (asking === 'start' ? call('exam.start', {}) : call('exam.forget', {}));
    setPicked(undefined);
    ask();
  };
  return (
    <>
      {results.length === 0 ? (
        <Rules onStart={() => setAsking('start')} />
      ) : (
        <>
          <div className="row flex-wrap gap-10">
            {results.length > 1 && (
              <SegmentedControl
                label={t('sittings')}
                value={shown}
                onChange={setPicked}
                choices={results.map((_, index) => ({
                  value: String(index + 1),
                  label: t('sitting', { number: index + 1 }),
                }))}
              />
            )}
            <Button aria-haspopup="dialog" onPress={() => setAsking('start')}>
              {t('start.again')}
            </Button>
            <Button kind="quiet" aria-haspopup="dialog" onPress={() => setAsking('forget')}>
              {t('forget')}
            </Button>
          </div>
          <ExamResultView sitting={Number(shown)} />
        </>
      )}
      {asking && (
        <ConfirmActionDialog
          isQuestion
          title={t(`${asking}.title`)}
          action={t(`${asking}.action`)}
          kind={asking === 'start' ? 'primary' : 'danger'}
          onAct={act}
          onClose={() => setAsking(undefined)}
        >
          <p>{t(`${asking}.text`)}</p>
        </ConfirmActionDialog>
      )}
    </>
  );
}

function Rules({ onStart }: { readonly onStart: () => void }) {
  const t = useWords(en);
  const questions = EXAM_TOPICS.reduce((sum, topic) => sum + EXAM_QUESTIONS_PER_TOPIC[topic], 0);
  return (
    <LayoutColumns className="grid-cols-[minmax(0,2fr)_minmax(0,1fr)] items-start content-start">
      <Panel title={t('rules')}>
        <div className="stack gap-16 items-start">
          <div className="flex gap-48">
            <MetricTile parts={{ value: String(questions), unit: '' }} label={t('rules.questions')} />
            <MetricTile parts={{ value: String(EXAM_DURATION_MS / 60_000), unit: '' }} label={t('rules.minutes')} />
            <MetricTile parts={{ value: String(PASS_MARK), unit: '%' }} label={t('rules.mark')} />
          </div>
          <ul className="stack gap-6 ps-18 list-disc">
            {(['one', 'clock', 'after', 'again'] as const).map((rule) => (
              <li key={rule}>{t(`rules.${rule}`)}</li>
            ))}
          </ul>
          <Button kind="primary" onPress={onStart}>
            {t('start')}
          </Button>
        </div>
      </Panel>
      <Panel title={t('rules.topics')}>
        <NameValueList facts={EXAM_TOPICS.map((topic) => [t(`topic.${topic}`), EXAM_QUESTIONS_PER_TOPIC[topic]])} />
      </Panel>
    </LayoutColumns>
  );
}
