// The exercises of a session at one level, and how each has gone.

import { bestExerciseAttempt, type TraineeLearningState } from '../../../../shared/model/school/course.ts';
import type { ExerciseAttempt } from '../../../../shared/model/school/progress.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { EmptyState } from '../../../components/States.tsx';
import { StepStatusIcon } from '../../../components/RunbookStepRow.tsx';
import { sayWording, useWords } from '../../../words/words.ts';
import { exerciseHref } from './addresses.ts';
import en from './en.json';

export interface SessionExercisesProps {
  readonly session: number;
  /** Those that are left for after class. */
  readonly later: readonly string[];
  readonly level: ExerciseAttempt['level'];
  readonly learning: TraineeLearningState;
}

export function SessionExercises({ session, later, level, learning: { exercises, attempts } }: SessionExercisesProps) {
  const t = useWords(en);
  const own = exercises.filter((exercise) => exercise.session === session);
  const next = own.find(({ id }) => !bestExerciseAttempt(attempts, id, level));
  return (
    <Panel title={t(`stage.${level}`)}>
      <p className="mb-8 text-muted">{t(`about.${level}`)}</p>
      {own.length === 0 && <EmptyState title={t('noExercises')} />}
      <ol>
        {own.map(({ id, title, minutes, steps }) => {
          const best = bestExerciseAttempt(attempts, id, level);
          const isWorking = attempts.some(
            (attempt) => attempt.exerciseId === id && attempt.level === level && attempt.outcome === 'working',
          );
          const standing = isWorking ? t('working') : best && t('passed', { points: best.points });
          return (
            <li key={id} className="row gap-14 py-12 border-t border-line last:pb-0">
              <StepStatusIcon sign={isWorking ? 'running' : best ? 'done' : 'pending'} />
              <div className="flex-1 min-w-0">
                <h3 className="text-[14px] font-semibold">{sayWording(title)}</h3>
                <p className="text-muted">
                  {[
                    t('minutes', { count: minutes }),
                    t('steps', { count: steps }),
                    later.includes(id) && t('later'),
                    standing,
                  ]
                    .filter(Boolean)
                    .join(' · ')}
                </p>
              </div>
              <ButtonLink kind={id === next?.id ? 'primary' : 'plain'} href={exerciseHref(id, level)}>
                {t('open')}
                <span className="sr-only"> {sayWording(title)}</span>
              </ButtonLink>
            </li>
          );
        })}
      </ol>
    </Panel>
  );
}
