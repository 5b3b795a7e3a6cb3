// Three questions. The answer to each comes at once, with the reason for every option.

import { useState } from 'react';
import type { AppError } from '../../../../shared/errors.ts';
import type { AskedQuizQuestion, QuizRound } from '../../../../shared/model/school/course.ts';
import { Button } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { HealthLabel, Tag } from '../../../components/Health.tsx';
import { Markdown } from '../../../components/Markdown.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { ErrorNote, ErrorState, Skeleton } from '../../../components/States.tsx';
import { call, toAppError } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { QuestionChoices } from '../QuestionChoices.tsx';
import en from './en.json';
import { applyCourseProgress } from './use-progress.ts';

interface QuizProps {
  readonly session: number;
  readonly round: QuizRound;
}

export function Quiz(on: QuizProps) {
  const t = useWords(en);
  const { data, error, ask } = useAnswer(`${on.session} ${on.round}`, (signal) =>
    call('course.questions', on, { signal }),
  );
  if (data?.length === 0) return null;
  return (
    <Panel title={t(`quiz.${on.round}`)}>
      <p className="mb-12 text-muted">{t('quiz.text')}</p>
      {error && <ErrorState error={error} onRetry={ask} />}
      {!data && !error && <Skeleton lines={6} height={22} />}
      {data && (
        <ol>
          {data.map((question) => (
            <OneQuestion key={question.id} asked={question} on={on} />
          ))}
        </ol>
      )}
    </Panel>
  );
}

function OneQuestion({ asked, on }: { readonly asked: AskedQuizQuestion; readonly on: QuizProps }) {
  const t = useWords(en);
  const [{ id, session, stem, options, returns, verdict }, setQuestion] = useState(asked);
  const [chosen, setChosen] = useState<string | null>(null);
  const [error, setError] = useState<AppError>();
  const answer = async (): Promise<void> => {
    try {
      const round = await call('course.answer', { ...on, questionId: id, option: Number(chosen) });
      setQuestion(round.find((one) => one.id === id) ?? asked);
      setError(undefined);
      applyCourseProgress(call('course.progress', {}));
    } catch (failure) {
      setError(toAppError(failure));
    }
  };
  const isRight = verdict?.chosen === verdict?.right;
  return (
    <li className="stack gap-8 py-14 border-t border-line last:pb-0">
      <div className="small row gap-8">
        {t('quiz.from', { session })}
        {returns && <Tag tone="attention">{t('quiz.returns')}</Tag>}
      </div>
      <div className="text-[14px] font-medium">
        <Markdown>{sayWording(stem)}</Markdown>
      </div>
      <QuestionChoices
        label={sayWording(stem)}
        value={verdict ? String(verdict.chosen) : chosen}
        onChange={setChosen}
        isReadOnly={verdict !== null}
        choices={options.map((words, index) => ({
          value: String(index),
          words: sayWording(words),
          ...(verdict && { why: sayWording(verdict.reasons[index]!), isRight: index === verdict.right }),
        }))}
      />
      {error && <ErrorNote error={error} />}
      <div className="row flex-wrap gap-x-12 min-h-30">
        {!verdict && (
          <Button isDisabled={chosen === null} onPress={() => void answer()}>
            {t('quiz.answer')}
          </Button>
        )}
        <output className="font-semibold">
          {verdict && (
            <HealthLabel health={isRight ? 'healthy' : 'attention'}>
              {t(isRight ? 'quiz.right' : 'quiz.wrong')}
            </HealthLabel>
          )}
        </output>
        {verdict && <Code className="small whitespace-normal! wrap-anywhere">{verdict.source.url}</Code>}
      </div>
    </li>
  );
}
