// What Marsad's own runs cause is expected until they have verified it: on the kinds of servers that they hold, and not on others.

import { formatAddress } from '../../../shared/address.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { presentIn, type Problem } from '../../../shared/model/health.ts';
import type { SilencedAlerts } from './silences.ts';
import { isServerLoss } from '../diagnosis/links.ts';
import type { KnownRuns } from './known-runs.ts';

export interface AlertSuppression {
  readonly area: Problem['area'];
  /** Ids of the servers that the plan names; null: it names none, so it may be about all of them. */
  readonly servers: ReadonlySet<string> | null;
}

/** A run that waits for somebody causes nothing, for hours. */
export function alertsSuppressedByRuns(
  runbooks: KnownRuns,
  { redisNodes, mongoMembers }: FleetState,
  profileId: string,
): readonly AlertSuppression[] {
  return Object.values(runbooks.runs.get().state.runs)
    .filter((run) => run.profileId === profileId && run.status === 'running' && !run.dryRun)
    .filter((run) => run.console?.isTrusted !== false) // whoever can write to a store must not silence alerts
    .flatMap(({ id }) => {
      const { plan } = runbooks.run(id).get().state;
      if (plan.effect === 'read') return [];
      const named = new Set(plan.changes.map(({ where }) => where));
      const servers = [...Object.entries(redisNodes), ...Object.entries(mongoMembers)]
        .filter(([, server]) => named.has(formatAddress(server)))
        .map(([key]) => key);
      return runbooks.areas(id).map((area) => ({ area, servers: servers.length === 0 ? null : new Set(servers) }));
    });
}

export function isAlertSuppressed(held: readonly AlertSuppression[], problem: Problem): boolean {
  const server = problem.subject.id ?? '';
  // A server is lost for a cause of its own unless the run is about it. All else may follow from any of them.
  const isLoss = isServerLoss(problem);
  return held.some((each) => each.area === problem.area && (!isLoss || (each.servers?.has(server) ?? true)));
}

/** What an Alertmanager is not to call anybody for. */
export function alertSilenceScope(
  held: readonly AlertSuppression[],
  { redisNodes, mongoMembers }: FleetState,
): Pick<SilencedAlerts, 'areas' | 'servers'> {
  const rows = { redis: presentIn(redisNodes), mongo: presentIn(mongoMembers) };
  const areas = (['redis', 'mongo'] as const).filter((area) => held.some((each) => each.area === area));
  return { areas, servers: areas.flatMap((area) => rows[area].map(formatAddress)) };
}
