// The runbooks there are, those that users write as files, and what one would do.

import { runbookFilesContract } from '../../../shared/contract/runs/runbook-files.ts';
import type { Feature } from '../feature.ts';
import type { RunbooksServices } from './handlers.ts';

export const feature: Feature<typeof runbookFilesContract, RunbooksServices> = {
  contract: runbookFilesContract,
  start: async (engine) => (await import('./handlers.ts')).runbookFilesHandlers(engine),
};
