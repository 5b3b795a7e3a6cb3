// Beside the question: the time that is left, and every question as a small square.

import { useEffect } from 'react';
import type { AskedExamQuestion } from '../../../../shared/model/school/exam.ts';
import { MetricTile } from '../../../components/MetricTile.tsx';
import { useNow } from '../../../stores/now-store.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

const SOON_SECONDS = 5 * 60;

/** Only shows the time. The engine ends the sitting, so `onOver` asks it. */
export function ExamCountdown({ endsMs, onOver }: { readonly endsMs: number; onOver(): void }) {
  const t = useWords(en);
  const nowMs = useNow();
  const seconds = Math.max(0, Math.floor((endsMs - nowMs) / 1000));
  const isOver = nowMs >= endsMs;
  useEffect(() => {
    if (isOver) onOver();
    // oxlint-disable-next-line react-hooks/exhaustive-deps -- once for each end that the engine names
  }, [isOver, endsMs]);
  const isSoon = seconds < SOON_SECONDS;
  return (
    <div role="timer">
      <MetricTile
        parts={{ value: `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`, unit: '' }}
        tone={isSoon ? 'attention' : 'plain'}
        label={<output>{t(isSoon ? 'time.soon' : 'time')}</output>}
      />
    </div>
  );
}

interface QuestionMapProps {
  readonly questions: readonly AskedExamQuestion[];
  readonly here: number;
  onGo(number: number): void;
}

export function ExamQuestionNavigator({ questions, here, onGo }: QuestionMapProps) {
  const t = useWords(en);
  return (
    <nav aria-label={t('map')} className="grid grid-cols-8 gap-4">
      {questions.map(({ number, chosen, isMarked }) => (
        <button
          key={number}
          type="button"
          aria-current={number === here ? 'step' : undefined}
          aria-label={`${t(chosen === null ? 'map.open' : 'map.answered', { number })}${isMarked ? t('map.marked') : ''}`}
          onClick={() => onGo(number)}
          className={`relative h-28 p-0 border rounded-[5px] text-label cursor-pointer aria-[current]:ring-2 aria-[current]:ring-text ${chosen === null ? 'border-dashed border-line-strong bg-transparent text-muted' : 'border-accent-line bg-accent text-on-accent font-semibold'}`}
        >
          {number}
          {isMarked && <span className="absolute -top-3 -end-3 w-10 h-10 rotate-45 border border-panel bg-attention" />}
        </button>
      ))}
    </nav>
  );
}
