// Three days, nine sessions, and the one thing to do next.

import type { ExerciseList } from '../../../../shared/model/school/exercise.ts';
import {
  COURSE_STAGES,
  completedCourseStages,
  type CourseSession,
  type TraineeLearningState,
} from '../../../../shared/model/school/course.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { Tag } from '../../../components/Health.tsx';
import { ProgressBar } from '../../../components/ProgressIndicator.tsx';
import { Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { Notice } from '../../../components/States.tsx';
import { href } from '../../../route.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { DemoLink } from '../exercise/StepButtons.tsx';
import { courseSessionHref } from './addresses.ts';
import en from './en.json';
import { HandoutMenu, MissedQuestionsPdfButton } from './Papers.tsx';

const DAYS = [1, 2, 3] as const;

export interface CourseDaysProps {
  readonly sessions: readonly CourseSession[];
  readonly learning: TraineeLearningState;
  readonly broken: ExerciseList['broken'];
}

export function CourseDays({ sessions, learning, broken }: CourseDaysProps) {
  const t = useWords(en);
  const { missed } = learning.progress;
  const done = sessions.filter(
    ({ session }) => completedCourseStages(session, learning).length === COURSE_STAGES.length,
  ).length;
  return (
    <>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle', { done, all: sessions.length })}
        actions={
          <>
            {missed > 0 && <MissedQuestionsPdfButton missed={missed} />}
            <DemoLink />
            <HandoutMenu />
          </>
        }
      />
      <NextStep sessions={sessions} learning={learning} isOver={done === sessions.length} />
      {broken.map(({ fileName }) => (
        <Notice key={fileName} health="attention" title={t('broken')}>
          <Code>{fileName}</Code> {t('broken.text')}
        </Notice>
      ))}
      <div className="grid grid-cols-3 gap-14 max-small:grid-cols-1">
        {DAYS.map((day) => (
          <Panel key={day} title={t(`day.${day}`)} flush>
            <ol className="grid flex-1 auto-rows-fr">
              {sessions
                .filter((session) => session.day === day)
                .map((session) => (
                  <SessionCard key={session.session} session={session} learning={learning} />
                ))}
            </ol>
          </Panel>
        ))}
      </div>
    </>
  );
}

function NextStep({ sessions, learning, isOver }: Omit<CourseDaysProps, 'broken'> & { readonly isOver: boolean }) {
  const t = useWords(en);
  const { place } = learning.progress;
  const primary = (address: string, words: string) => (
    <ButtonLink kind="primary" href={address}>
      {words}
    </ButtonLink>
  );
  if (isOver)
    return (
      <Notice
        health="healthy"
        title={t('over')}
        action={primary(href('school', undefined, { tab: 'exam' }), t('toExam'))}
      />
    );
  if (place === null)
    return (
      <Notice
        title={t('first')}
        action={
          <>
            <ButtonLink href={href('school', undefined, { tab: 'lab', check: 'now' })}>{t('first.check')}</ButtonLink>
            {primary(courseSessionHref(1), t('first.begin'))}
          </>
        }
      >
        {t('first.text')}
      </Notice>
    );
  const { session, stage, section } = place;
  return (
    <Notice
      title={t('session', { session, title: sessions[session - 1]!.title })}
      action={primary(courseSessionHref(session, stage, section), t('goOn'))}
    >
      {t('goOn.text', { stage: t(`stage.${stage}`) })}
    </Notice>
  );
}

function SessionCard({
  session,
  learning,
}: {
  readonly session: CourseSession;
  readonly learning: TraineeLearningState;
}) {
  const t = useWords(en);
  const done = completedCourseStages(session.session, learning);
  const next = COURSE_STAGES.find((stage) => !done.includes(stage));
  const count = learning.exercises.filter((exercise) => exercise.session === session.session).length;
  const far = t('stagesDone', { done: done.length, all: COURSE_STAGES.length });
  return (
    <li className="stack relative gap-6 px-16 py-14 border-t border-line transition-colors hover:bg-raised last:rounded-b-panel">
      <div className="flex items-baseline gap-8">
        <span className="text-muted font-semibold">{session.session}</span>
        <h3 className="flex-1 text-[14px] font-semibold">
          {/* The whole card can be pressed. */}
          <a className="after:absolute after:inset-0" href={courseSessionHref(session.session, next)}>
            {sayWording(session.title)}
          </a>
        </h3>
        {next === undefined && <Tag tone="healthy">{t('done')}</Tag>}
      </div>
      <p className="flex-1 text-muted">{sayWording(session.goal)}</p>
      <div className="small row justify-between gap-8 mt-4">
        <span>
          {t('hours', { count: session.minutes / 60 })} · {t('exercises', { count })}
        </span>
        <span aria-hidden>{far}</span>
      </div>
      <ProgressBar share={done.length / COURSE_STAGES.length} label={sayWording(session.title)} words={far} />
    </li>
  );
}
