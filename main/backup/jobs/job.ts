// A job of this library plans one kind of work and hands out its steps. A runbook adds the name, the form and the words.

import type { z } from 'zod';
import type * as steps from '../../steps/step.ts';
import type { JobContext } from '../context.ts';

export type StepContext = JobContext & steps.StepRun;
export type CheckStep = steps.CheckStep<JobContext>;
export type ActStep = steps.ActStep<JobContext>;
export type VerifyStep = steps.VerifyStep<JobContext>;
export type Step = steps.Step<JobContext>;

export function defineJob<Parameters extends z.ZodType, Data>(
  job: steps.Job<JobContext, Parameters, Data>,
): typeof job {
  return job;
}
