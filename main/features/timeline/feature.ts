// The timeline of both databases, and a look at a point in time before it is restored.

import { timelineContract } from '../../../shared/contract/timeline.ts';
import type { Feature } from '../feature.ts';

export const feature: Feature<typeof timelineContract> = {
  contract: timelineContract,
  async start(engine) {
    const { timelineReader } = await import('./read-timeline.ts');
    return {
      'timeline.read': timelineReader(engine),
      'timeline.preview': async (request) => (await import('./preview.ts')).openPreview(engine, request),
    };
  },
};
