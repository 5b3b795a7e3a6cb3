// Who is told of trouble, who sees to it, and people's own rules. The recorder, which watches all connections, tells it what it reads.

import { alertsContract } from '../../../shared/contract/notifications.ts';
import type { Feature, Services } from '../feature.ts';

export const feature: Feature<typeof alertsContract, Services<'alerts'>> = {
  contract: alertsContract,
  start: ({ alerts }) => ({
    'alerts.builtIn': async () => (await import('../../fleet/diagnosis/links.ts')).builtInAlerts(),
    'alerts.watch': () => ({ live: alerts.state }),
    'alerts.answer': async ({ profileId, alertId }) => {
      await alerts.answer(profileId, alertId);
      return null;
    },
    'alerts.saveRule': async ({ rule }) => {
      await alerts.saveRule(rule);
      return null;
    },
    'alerts.removeRule': async ({ id }) => {
      await alerts.removeRule(id);
      return null;
    },
  }),
};
