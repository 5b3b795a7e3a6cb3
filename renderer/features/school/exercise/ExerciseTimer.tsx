// The clock of an attempt. It ticks by itself, so that nothing around it is drawn anew each second.

import type { ExerciseAttemptView } from '../../../../shared/model/school/exercise.ts';
import { useNow } from '../../../stores/now-store.ts';
import { Stopwatch } from '../Stopwatch.tsx';

export function ExerciseTimer({ view: { usedMs, runningSinceMs, allowedMs } }: { readonly view: ExerciseAttemptView }) {
  const runMs = useNow((nowMs) => (runningSinceMs === null ? 0 : Math.max(0, nowMs - runningSinceMs)));
  return <Stopwatch usedMs={usedMs + runMs} allowedMs={allowedMs} />;
}
