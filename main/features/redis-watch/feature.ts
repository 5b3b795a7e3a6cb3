// Watches the commands of Redis, or a channel, for a short while.

import { redisWatchContract } from '../../../shared/contract/redis/watch.ts';
import { toClientSafeError } from '../../kit/handlers.ts';
import type { Feature, Services } from '../feature.ts';

export const feature: Feature<typeof redisWatchContract, Services<'fleet' | 'log'>> = {
  contract: redisWatchContract,
  start: async ({ fleet, log }) => ({
    'redis.watch': async (input) =>
      (await import('./watch.ts')).openWatch(fleet.session(input.profileId), input, (error) =>
        toClientSafeError(error, 'redis.watch', log),
      ),
  }),
};
