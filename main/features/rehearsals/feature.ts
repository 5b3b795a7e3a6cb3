// A runbook tried on a lab of the target's shape.

import { rehearsalsContract } from '../../../shared/contract/runs/rehearsals.ts';
import type { Feature } from '../feature.ts';
import type { RehearsalsServices } from './handlers.ts';

export const feature: Feature<typeof rehearsalsContract, RehearsalsServices> = {
  contract: rehearsalsContract,
  start: async (engine) => (await import('./handlers.ts')).rehearsalsHandlers(engine),
};
