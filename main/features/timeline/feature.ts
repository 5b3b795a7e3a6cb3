// The timeline of both databases, and a look at a point in time before it is restored.

import { timelineContract } from '../../../shared/contract/timeline.ts';
import type { Feature } from '../feature.ts';

export const feature: Feature<typeof timelineContract> = {
  contract: timelineContract,
  async start(engine) {
    const { recentLosses, timelineReader } = await import('./read-timeline.ts');
    const read = timelineReader(engine);
    return {
      'timeline.read': async (asked) => read((await engine.fleet.storesOf(asked.profileId)).backups, asked),
      'timeline.losses': async ({ profileId }) =>
        recentLosses((await engine.fleet.storesOf(profileId)).backups, profileId, read, engine.clock.now()),
      'timeline.preview': async (request) => (await import('./preview.ts')).openPreview(engine, request),
    };
  },
};
