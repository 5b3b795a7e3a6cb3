// Exercises that check themselves on the class lab.

import { exercisesContract } from '../../../../shared/contract/school/exercises.ts';
import type { SchoolFeature } from '../school-engine.ts';

export const feature: SchoolFeature<typeof exercisesContract> = {
  contract: exercisesContract,
  start: async (engine) => (await import('./handlers.ts')).exerciseHandlers(engine),
};
