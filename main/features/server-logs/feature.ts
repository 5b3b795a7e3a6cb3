// The servers' own logs as one: on the command line, and for any log shipper.

import { serverLogsContract } from '../../../shared/contract/recorder.ts';
import type { Feature, Services } from '../feature.ts';
import { engineText } from '../../../shared/texts/texts.ts';

export const feature: Feature<typeof serverLogsContract, Services<'clock' | 'fleet'>> = {
  contract: serverLogsContract,
  async start({ fleet, clock }) {
    const { readServerLogs } = await import('./read-logs.ts');
    return {
      async 'logs.explainStart'({ log }) {
        const failure = (await import('../../fleet/diagnosis/start-failures.ts')).findStartFailure(log);
        return {
          advice: engineText(failure ? `exit.${failure.name}` : 'diagnosis.log-unknown'),
          line: failure?.line ?? null,
        };
      },
      'logs.read': ({ profileId, ...asked }, { signal }) =>
        readServerLogs(fleet.session(profileId), asked, clock.now(), signal),
    };
  },
};
