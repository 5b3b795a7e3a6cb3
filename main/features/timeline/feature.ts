// The timeline of both databases, and the previews of restores, reverts and the history of one value.

import { timelineContract } from '../../../shared/contract/timeline.ts';
import { dataLossEventId } from '../../../shared/timeline/marks.ts';
import type { Feature } from '../feature.ts';
import { type TimelineServices, openBackupPreviewStream } from './preview.ts';
import { withWorkOfOtherConsoles } from './other-consoles.ts';

export const feature: Feature<typeof timelineContract, TimelineServices> = {
  contract: timelineContract,
  async start(engine) {
    const { readRecentLosses, createBackupTimelineReader } = await import('../../backup/timeline.ts');
    const read = createBackupTimelineReader(engine);
    return {
      async 'timeline.read'(asked) {
        const { profileId } = asked;
        const timeline = await read((await engine.fleet.storesOf(profileId)).backups, asked);
        return engine.team.isShared(profileId)
          ? withWorkOfOtherConsoles(timeline, profileId, engine.runbooks)
          : timeline;
      },
      'timeline.losses': async ({ profileId }) =>
        (await readRecentLosses((await engine.fleet.storesOf(profileId)).backups, profileId, read, engine.clock.now()))
          .losses,
      async 'timeline.offers'({ profileId, marks }) {
        const { backups } = await engine.fleet.storesOf(profileId);
        const { losses } = await readRecentLosses(backups, profileId, read, engine.clock.now());
        const events = losses.filter((mark) => marks.includes(dataLossEventId(mark)));
        // A burst that has grown since has another id, and the screen asks again.
        return events.length === marks.length
          ? read.offersFor(backups, profileId, events)
          : { restore: null, revert: null };
      },
      async 'timeline.running'({ profileId, collections }, { signal }) {
        const { runningWrites } = await import('../../steps/running-writes.ts');
        return runningWrites(await engine.contextOf(profileId, signal), collections);
      },
      'timeline.preview': (request) =>
        openBackupPreviewStream(engine, request, async (context, report) =>
          request.database === 'mongo'
            ? (await import('./preview-mongo.ts')).previewMongoAtTime(context, request, report)
            : (await import('./preview-redis.ts')).previewRedisAtTime(context, request, report),
        ),
      'timeline.history': (request) =>
        openBackupPreviewStream(engine, request, async (context, report) =>
          (await import('../../backup/revert.ts')).valueHistory(context, request, report),
        ),
      'timeline.deleted': (request) =>
        openBackupPreviewStream(engine, request, async (context, report) =>
          (await import('../../backup/revert.ts')).deletedValues(context, request, report),
        ),
      'timeline.revert': (request) =>
        openBackupPreviewStream(engine, request, async (context, report) =>
          (await import('./revert.ts')).previewOfRevert(context, request.parameters, report),
        ),
      'timeline.ledger': (request) =>
        openBackupPreviewStream(engine, request, async (context) =>
          (await import('./revert.ts')).ledgersOfRevert(context, request.parameters),
        ),
      'timeline.reverted': async (request) =>
        (await import('../../backup/revert.ts')).readRevertedFamilies(
          (await engine.fleet.storesOf(request.profileId)).backups,
          request,
        ),
      'timeline.conflicts': async (request) =>
        (await import('../../backup/revert.ts')).readRevertConflicts(
          (await engine.fleet.storesOf(request.profileId)).backups,
          request,
        ),
    };
  },
};
