// The timeline of both databases, and the previews of restores, reverts and the history of one value.

import { timelineContract } from '../../../shared/contract/timeline.ts';
import type { Feature } from '../feature.ts';
import { openPreview } from './preview.ts';

export const feature: Feature<typeof timelineContract> = {
  contract: timelineContract,
  async start(engine) {
    const { recentLosses, timelineReader } = await import('./read-timeline.ts');
    const read = timelineReader(engine);
    return {
      'timeline.read': async (asked) => read((await engine.fleet.storesOf(asked.profileId)).backups, asked),
      'timeline.losses': async ({ profileId }) =>
        recentLosses((await engine.fleet.storesOf(profileId)).backups, profileId, read, engine.clock.now()),
      'timeline.preview': (request) =>
        openPreview(engine, request, async (context, report) =>
          request.database === 'mongo'
            ? (await import('./preview-mongo.ts')).previewMongo(context, request, report)
            : (await import('./preview-redis.ts')).previewRedis(context, request, report),
        ),
      'timeline.history': (request) =>
        openPreview(engine, request, async (context, report) =>
          (await import('./value-history.ts')).valueHistory(context, request, report),
        ),
      'timeline.revert': (request) =>
        openPreview(engine, request, async (context, report) =>
          (await import('./revert.ts')).previewOfRevert(context, request.parameters, report),
        ),
      'timeline.conflicts': async (request) =>
        (await import('./revert.ts')).readConflicts((await engine.fleet.storesOf(request.profileId)).backups, request),
    };
  },
};
