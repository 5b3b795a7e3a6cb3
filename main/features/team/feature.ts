// The consoles that share a connection's history, and which of them this one trusts.

import { teamContract } from '../../../shared/contract/team.ts';
import { runAudited } from '../../kit/audit/audited.ts';
import type { Feature, Services } from '../feature.ts';

export const feature: Feature<typeof teamContract, Services<'team' | 'audit' | 'operator'>> = {
  contract: teamContract,
  start: ({ team, audit, operator }) => ({
    'team.watch': () => ({ live: team.state }),
    'team.sync': ({ profileId, isPatient }) => team.sync(profileId, isPatient),
    async 'team.trust'({ consoleId, isTrusted }) {
      const { profileId = '' } =
        Object.values(team.state.get().state.connections).find(({ consoles }) =>
          consoles.some(({ id }) => id === consoleId),
        ) ?? {};
      const action = { action: isTrusted ? 'team.trust' : 'team.distrust', profileId, subject: consoleId };
      await runAudited({ audit, operator }, action, () => team.setTrusted(consoleId, isTrusted));
      return null;
    },
  }),
};
