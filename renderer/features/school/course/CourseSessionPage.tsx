// One session in its five stages. Every stage can be opened at any time: a trainer may skip, and a trainee may look back.

import { useEffect, useState } from 'react';
import { Presentation } from 'lucide-react';
import {
  allLessonSections,
  COURSE_SESSION_COUNT,
  COURSE_STAGES,
  completedCourseStages,
  courseSessionTimetable,
  type CourseSession,
  type TraineeLearningState,
  type CourseStage,
} from '../../../../shared/model/school/course.ts';
import { Button } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { Markdown } from '../../../components/Markdown.tsx';
import { LayoutColumn, Disclosure, Panel, ScreenHeader } from '../../../components/Screen.tsx';
import { StepStatusIcon } from '../../../components/RunbookStepRow.tsx';
import { call } from '../../../rpc/connection.ts';
import { sayWording, useWords } from '../../../words/words.ts';
import { LabDiagram } from '../diagram/LabDiagram.tsx';
import { COURSE_HREF, courseSessionHref } from './addresses.ts';
import en from './en.json';
import { HandoutMenu, MissedQuestionsPdfButton } from './Papers.tsx';
import { CourseSlideshow } from './CourseSlideshow.tsx';
import { Quiz } from './Quiz.tsx';
import { SessionExercises } from './SessionExercises.tsx';
import { CourseSessionText } from './CourseSessionText.tsx';
import { applyCourseProgress, saveCoursePosition } from './use-progress.ts';

export interface CourseSessionPageProps {
  readonly session: CourseSession;
  readonly stage: CourseStage;
  readonly section: number;
  readonly learning: TraineeLearningState;
}

export function CourseSessionPage({ session: shown, stage, section, learning }: CourseSessionPageProps) {
  const t = useWords(en);
  const { session, day, minutes, title, goal, sections } = shown;
  const [isPresenting, setPresenting] = useState(false);
  useEffect(() => saveCoursePosition({ session, stage, section }), [session, stage, section]);
  useEffect(() => void document.getElementById('screen')?.scrollTo(0, 0), [stage, section]);
  // The sections for study may be left for later, so the main text has a last page of its own.
  const isRead = stage === 'text' && [sections.length, allLessonSections(shown).length].includes(section);
  useEffect(
    () => void (isRead && applyCourseProgress(call('course.finish', { session, stage: 'text' }))),
    [session, isRead],
  );

  const next = COURSE_STAGES[COURSE_STAGES.indexOf(stage) + 1];
  const goOn = (): void => {
    if (stage !== 'text') applyCourseProgress(call('course.finish', { session, stage }));
    const after = session < COURSE_SESSION_COUNT ? courseSessionHref(session + 1) : COURSE_HREF;
    window.location.hash = next ? courseSessionHref(session, next) : after;
  };
  const isPractice = stage === 'guided' || stage === 'alone';
  const done = completedCourseStages(session, learning);
  const onward = (
    <Button kind={isPractice && !done.includes(stage) ? 'plain' : 'primary'} onPress={goOn}>
      {next ? t('next', { stage: t(`stage.${next}`) }) : t('finish')}
    </Button>
  );
  return (
    <>
      <ScreenHeader
        trail={
          <>
            <a href={COURSE_HREF}>{t('title')}</a> · {t(`day.${day as 1 | 2 | 3}`)} ·{' '}
            {t('hours', { count: minutes / 60 })}
          </>
        }
        title={t('session', { session, title })}
        subtitle={sayWording(goal)}
        actions={
          <div className="flex gap-10">
            <HandoutMenu session={session} />
            <Button onPress={() => setPresenting(true)}>
              <Presentation size={14} aria-hidden />
              {t('present')}
            </Button>
          </div>
        }
      />
      <Stages session={session} here={stage} done={done} />
      <div className="grid grid-cols-[minmax(0,1fr)_minmax(410px,38%)] items-start gap-14 max-small:grid-cols-1">
        <LayoutColumn>
          {stage === 'text' && <CourseSessionText session={shown} section={section} onward={onward} />}
          {isPractice && <SessionExercises session={session} later={shown.later} level={stage} learning={learning} />}
          {stage === 'review' && <Review session={shown} />}
          {stage === 'recall' && session === 1 && <HowItGoes />}
          {(stage === 'review' || (stage === 'recall' && session > 1)) && <Quiz session={session} round={stage} />}
          {stage !== 'text' && (
            <div className="flex flex-wrap justify-end gap-10">
              {stage === 'review' && learning.progress.missed > 0 && (
                <MissedQuestionsPdfButton missed={learning.progress.missed} />
              )}
              {onward}
            </div>
          )}
        </LayoutColumn>
        <LayoutColumn className="sticky top-0">
          <LabDiagram session={shown} lights={stage === 'text' ? allLessonSections(shown)[section - 1]!.lights : []} />
          {stage !== 'text' && <Timetable session={shown} learning={learning} />}
        </LayoutColumn>
      </div>
      {isPresenting && (
        <CourseSlideshow
          session={shown}
          firstSection={stage === 'text' ? Math.min(section, sections.length) : 0}
          onClose={() => setPresenting(false)}
        />
      )}
    </>
  );
}

function Stages(props: {
  readonly session: number;
  readonly here: CourseStage;
  readonly done: readonly CourseStage[];
}) {
  const t = useWords(en);
  const { session, here, done } = props;
  return (
    <nav aria-label={t('stages')}>
      <ol className="grid grid-cols-5 gap-4 p-4 border border-line rounded-panel bg-panel">
        {COURSE_STAGES.map((stage) => (
          <li key={stage}>
            <a
              className="row justify-center gap-8 h-full px-8 py-6 rounded-small font-medium text-muted transition-colors hover:text-text aria-[current]:bg-hover aria-[current]:font-semibold aria-[current]:text-text"
              href={courseSessionHref(session, stage)}
              aria-current={stage === here ? 'step' : undefined}
            >
              <StepStatusIcon sign={done.includes(stage) ? 'done' : 'pending'} />
              {t(`stage.${stage}`)}
              {done.includes(stage) && <span className="sr-only">{t('done')}</span>}
            </a>
          </li>
        ))}
      </ol>
    </nav>
  );
}

function Timetable({ session, learning }: Pick<CourseSessionPageProps, 'session' | 'learning'>) {
  const t = useWords(en);
  return (
    <Panel title={t('timetable')} aside={t('hours', { count: session.minutes / 60 })}>
      <dl className="stack gap-4">
        {courseSessionTimetable(session, learning.exercises).map(({ part, minutes }) => (
          <div key={part} className="row justify-between gap-12">
            <dt>{t(`timetable.${part}`)}</dt>
            <dd className="text-muted">{t('minutes', { count: minutes })}</dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
}

/** The first session has no earlier ones to ask about. */
function HowItGoes() {
  const t = useWords(en);
  return (
    <Panel title={t('how')}>
      <p className="mb-12 text-[14px]">{t('how.text')}</p>
      <dl className="grid grid-cols-[auto_minmax(0,1fr)] gap-x-20 gap-y-10 text-[14px]">
        {COURSE_STAGES.map((stage) => (
          <div key={stage} className="contents">
            <dt className="font-semibold">{t(`stage.${stage}`)}</dt>
            <dd className="text-muted">{t(`about.${stage}`)}</dd>
          </div>
        ))}
      </dl>
    </Panel>
  );
}

function Review({ session: { review, sources } }: { readonly session: CourseSession }) {
  const t = useWords(en);
  return (
    <Panel title={t('review')}>
      <ul className="stack gap-12 mb-12">
        {review.map(({ ask, answer }) => (
          <li key={ask.en}>
            <Markdown>{sayWording(ask)}</Markdown>
            <Disclosure summary={t('review.answer')}>
              <Markdown>{sayWording(answer)}</Markdown>
            </Disclosure>
          </li>
        ))}
      </ul>
      <div className="pt-10 border-t border-line">
        <Disclosure summary={t('sources')}>
          <ul className="stack gap-4">
            {sources.map((url) => (
              <li key={url}>
                <Code className="whitespace-normal! wrap-anywhere">{url}</Code>
              </li>
            ))}
          </ul>
        </Disclosure>
      </div>
    </Panel>
  );
}
