// What could be better in a cache, and what an expiry would do.

import { cacheAdviceContract } from '../../../shared/contract/redis/cache-advice.ts';
import type { Feature, Services } from '../feature.ts';
import { createMarkedCaches } from './marked-caches.ts';

export const feature: Feature<
  typeof cacheAdviceContract,
  Services<'clock' | 'fleet' | 'host' | 'lifetime' | 'reportFile' | 'contextOf'>
> = {
  contract: cacheAdviceContract,
  start: async ({ fleet, clock, host, lifetime, reportFile, contextOf }) => {
    const { readCacheReport } = await import('./read-report.ts');
    const marked = createMarkedCaches({ folder: host.paths.settings, lifetime, report: reportFile });
    return {
      async 'redis.cacheCandidates'({ profileId, ...replaced }, { signal }) {
        if (fleet.profile(profileId).redis === undefined) return { families: [], isWhole: true };
        const { findCacheCandidates } = await import('./cache-candidates.ts');
        await fleet.connect(profileId, {});
        return findCacheCandidates(await contextOf(profileId, signal), replaced, await marked.of(profileId));
      },
      'redis.markCache': ({ onProfile, family, isCache }) =>
        marked.mark(fleet.profile(onProfile).id, family, isCache).then(() => null),
      'redis.cacheReport': ({ profileId, ...wanted }, { signal }) =>
        readCacheReport(fleet.session(profileId), clock, signal, wanted),
    };
  },
};
