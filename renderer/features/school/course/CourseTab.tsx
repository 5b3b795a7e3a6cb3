// The course: its three days, one session, or one exercise. The address says which.

import { allLessonSections, COURSE_STAGES } from '../../../../shared/model/school/course.ts';
import { ButtonLink } from '../../../components/Button.tsx';
import { EmptyState, ErrorState, Skeleton, StreamLoader } from '../../../components/States.tsx';
import { useRoute } from '../../../route.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { useStream } from '../../../stores/use-stream.ts';
import { useWords } from '../../../words/words.ts';
import { ExercisePage } from '../exercise/ExercisePage.tsx';
import { useEnableSchoolBanners } from '../exercise/SchoolBannerHost.tsx';
import { COURSE_HREF } from './addresses.ts';
import { CourseDays } from './CourseDays.tsx';
import en from './en.json';
import { CourseSessionPage } from './CourseSessionPage.tsx';
import { useCourseProgress } from './use-progress.ts';

export function CourseTab() {
  const t = useWords(en);
  const { parameters } = useRoute();
  const material = useAnswer('course', async (signal) => {
    const [sessions, list] = await Promise.all([
      call('course.sessions', {}, { signal }),
      call('school.exercises', {}, { signal }),
    ]);
    return { sessions, list };
  });
  const progress = useCourseProgress();
  const school = useStream('school.watch', {});
  useEnableSchoolBanners(school.data?.current?.attempt.outcome === 'working');

  if (material.error) return <ErrorState error={material.error} onRetry={material.ask} />;
  if (progress.error) return <ErrorState error={progress.error} onRetry={progress.ask} />;
  if (!material.data || !progress.data) return <Skeleton lines={6} height={22} />;
  const { sessions, list } = material.data;
  const known = progress.data;
  const session = sessions.find((one) => String(one.session) === parameters['session']);
  const exercise = list.exercises.find(({ id }) => id === parameters['exercise']);
  if ((!session && parameters['session'] !== undefined) || (!exercise && parameters['exercise'] !== undefined))
    return <EmptyState title={t('notFound')} action={<ButtonLink href={COURSE_HREF}>{t('toCourse')}</ButtonLink>} />;

  return (
    <StreamLoader stream={school}>
      {(state) => {
        const learning = { progress: known, exercises: list.exercises, attempts: state.attempts };
        if (exercise) {
          const level = parameters['level'] === 'alone' ? 'alone' : 'guided';
          return <ExercisePage key={`${exercise.id} ${level}`} exercise={exercise} level={level} school={state} />;
        }
        if (!session) return <CourseDays sessions={sessions} learning={learning} broken={list.broken} />;
        const stage = COURSE_STAGES.find((name) => name === parameters['stage']) ?? 'recall';
        const asked = parameters['section'];
        const section =
          allLessonSections(session).findIndex(({ id }, index) => asked === id || asked === String(index + 1)) + 1 || 1;
        return (
          <CourseSessionPage
            key={session.session}
            session={session}
            stage={stage}
            section={section}
            learning={learning}
          />
        );
      }}
    </StreamLoader>
  );
}
