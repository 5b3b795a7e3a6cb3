// Compares two connections.

import { compareContract, type ComparisonState } from '../../../shared/contract/compare.ts';
import { createLiveState } from '../../kit/live.ts';
import type { Feature, Services } from '../feature.ts';

const PROGRESS_EVERY_MS = 250;

export const feature: Feature<typeof compareContract, Services<'fleet' | 'contextOf' | 'lifetime'>> = {
  contract: compareContract,
  start: ({ fleet, contextOf, lifetime }) => ({
    async 'compare.watch'({ profileId, otherId, ...request }) {
      const [work, failed] = [new AbortController(), new AbortController()];
      const state = createLiveState<ComparisonState>({ compared: 0, result: null }, []);
      let shownMs = 0;
      const onCompared = (compared: number): void => {
        if (performance.now() - shownMs < PROGRESS_EVERY_MS) return;
        shownMs = performance.now();
        state.update(() => ({ compared, result: null }));
      };
      const open = async (id: string) => {
        await fleet.connect(id, {});
        return contextOf(id, work.signal);
      };
      const compare = async (): Promise<void> => {
        const [{ compareConnections }, here, other] = await Promise.all([
          import('../../between/compare.ts'),
          open(profileId),
          open(otherId),
        ]);
        // A connection that is edited meanwhile keeps its session until the end.
        const leave = [profileId, otherId].map((id) => fleet.renewals.keep(id));
        try {
          const result = await compareConnections(here, other, request, work.signal, onCompared);
          state.update(() => ({ compared: result.documents + result.keys, result }));
        } finally {
          await Promise.all(leave.map((each) => each()));
        }
      };
      const ended = compare().catch((error: unknown) => failed.abort(error));
      const forget = lifetime.add(() => {
        work.abort();
        return ended;
      });
      void ended.then(forget);
      return { live: state, ended: failed.signal, close: () => work.abort() };
    },
  }),
};
