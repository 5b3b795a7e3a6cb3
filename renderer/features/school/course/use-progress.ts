// How far the trainee has come. It is asked for when the course opens; every call that changes it answers with the new one.

import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { CoursePosition, CourseProgress } from '../../../../shared/model/school/course.ts';
import { showErrorToast } from '../../../components/toasts.ts';
import { call } from '../../../rpc/connection.ts';
import { useAnswer, type Answer } from '../../../rpc/use-answer.ts';

const store = createStore<{ readonly progress?: CourseProgress; readonly unsaved: CoursePosition | null }>(() => ({
  unsaved: null,
}));

export function useCourseProgress(): Answer<CourseProgress> {
  const answer = useAnswer('progress', async (signal) =>
    store.setState({ progress: await call('course.progress', {}, { signal }) }),
  );
  const { progress, unsaved } = useStore(store);
  return { ...answer, data: progress && unsaved ? { ...progress, place: unsaved } : progress };
}

/** The place counts at once: on a slow disk, "Continue" would otherwise lead to the page before. */
export function saveCoursePosition(place: CoursePosition): void {
  store.setState({ unsaved: place });
  applyCourseProgress(
    call('course.visit', place).finally(() => store.getState().unsaved === place && store.setState({ unsaved: null })),
  );
}

/** `keep(call('course.finish', done))` */
export function applyCourseProgress(change: Promise<CourseProgress>): void {
  change.then((progress) => store.setState({ progress }), showErrorToast);
}
