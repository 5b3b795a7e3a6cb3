// Shows the moves of this machine, and follows them. A console with a window or a page follows while it is open, and the command line when told to.

import { moveContract } from '../../../shared/contract/move.ts';
import type { Feature } from '../feature.ts';
import type { MoveServices } from './follow-move.ts';

export const feature: Feature<typeof moveContract, MoveServices> = {
  contract: moveContract,
  start: async (engine) => (await import('./handlers.ts')).moveHandlers(engine),
};
