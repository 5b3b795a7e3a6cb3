// Who uses the servers, and for what.

import { applicationsContract } from '../../../shared/contract/applications.ts';
import { readInventory } from '../../inventory/inventory.ts';
import { appError } from '../../kit/app-error.ts';
import type { Feature, Services } from '../feature.ts';

export const feature: Feature<typeof applicationsContract, Services<'fleet' | 'declarations' | 'contextOf'>> = {
  contract: applicationsContract,
  start: ({ fleet, declarations, contextOf }) => ({
    'applications.read': async ({ profileId, isWatched, withData, systems }, { signal }) => {
      await fleet.connect(profileId, {});
      return readInventory(await contextOf(profileId, signal), {
        depth: !withData ? 'applications' : isWatched ? 'usage' : 'data',
        withRecords: withData,
        ...(systems && { systems }),
      });
    },
    async 'applications.mark'({ onProfile, purpose, ...data }) {
      const name = data.members.find((member) => data.system === 'mongo' && !/^[^.\s*]+\.[^*]+$/.test(member));
      if (name !== undefined) throw appError('bad_request', 'mongo.mark-needs-namespace', { name });
      await declarations.set(fleet.profile(onProfile).id, data, purpose);
      return null;
    },
  }),
};
