// Times the steps of restores, and so of drills and proofs. main/backup/restore/timing.ts keeps the timings and estimates from them.

import { TIMED_RESTORE_STEPS } from '../../../../shared/backups/rto/restore-time.ts';
import { recordRestoreStepTiming } from '../../restore/timing.ts';
import { nullOnErrorOrTimeout } from '../../recovery/rto-files.ts';
import type { RestorePlanData } from '../../restore/plan/choice.ts';
import { isRestoreIncomplete } from '../../restore/run/journal.ts';
import type { Step } from '../job.ts';

/** A longer wait for `untilContinued` was a pause. */
const PAUSE_MS = 1000;

export function withRestoreStepTiming(step: Step, data: RestorePlanData): Step {
  const id = TIMED_RESTORE_STEPS.find((each) => each === step.id);
  // Drills and proofs replay Redis outside that step, so the replay times itself.
  if (step.kind !== 'act' || id === undefined || id === 'redis-replay' || data.bytesPerSecond) return step;
  return {
    ...step,
    async act(context) {
      const { clock, recorded } = context;
      let isTypical = !(id === 'mongo-replay' && recorded('replay-begun'));
      const untilContinued = async (): Promise<void> => {
        const askedMs = performance.now();
        await context.untilContinued();
        if (performance.now() - askedMs > PAUSE_MS) isTypical = false;
      };
      const startedMs = performance.now();
      const reading = await step.act({ ...context, untilContinued });
      if (isTypical && !isRestoreIncomplete(context))
        await nullOnErrorOrTimeout(recordRestoreStepTiming(context, data, id, performance.now() - startedMs), clock);
      return reading;
    },
  };
}
