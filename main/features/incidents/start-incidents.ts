// Starts incidents and joins them with what they watch: the fleet's sessions, the runs and the audit log.

import { AppError } from '../../../shared/errors.ts';
import { machineName } from '../../kit/platform/process-table.ts';
import type { AuditEntry } from '../../kit/audit/audit-log.ts';
import type { Fleet } from '../../fleet/fleet.ts';
import type { Session } from '../../fleet/session.ts';
import { findRunbookInfo } from '../../runbooks/engine/runbook.ts';
import { openIncidentOnFailedDrill } from './drill-alarm.ts';
import { createIncidents, type Incidents } from './incidents.ts';
import { startIncidentTimelineWriter } from './timeline-writer.ts';
import type { IncidentsServices } from './services.ts';
import { isDataLoss } from '../../../shared/model/health.ts';
import { isServerLoss } from '../../fleet/diagnosis/links.ts';
import { INCIDENT_LOOKBACK_MS } from '../../../shared/model/alerting/incident.ts';

const MAX_AUDIT_ENTRIES = 500;

const started = new WeakMap<IncidentsServices, Promise<Incidents>>();

/** The same for every feature of a console. */
export function getIncidentService(engine: IncidentsServices): Promise<Incidents> {
  if (!started.has(engine)) started.set(engine, startIncidents(engine));
  return started.get(engine)!;
}

async function startIncidents(engine: IncidentsServices): Promise<Incidents> {
  const { host, clock, lifetime, fleet, library, runbooks, audit, operator, reportFile: report } = engine;
  const sessionOf = (profileId: string): Session | undefined => connectedSession(fleet, profileId);
  const shared = { dataFolder: host.paths.data, clock, lifetime, report };
  const incidents = await createIncidents({
    ...shared,
    team: engine.team,
    machine: machineName(),
    operator,
    contacts: () => engine.notifier.state.get().state.settings.alerts.contacts ?? [],
    profileName: (profileId) => fleet.profile(profileId).name,
    findProfileName: (profileId) => fleet.profiles.get().state.profiles[profileId]?.profile.name,
    troubleSince: (profileId) => troubleSince(sessionOf(profileId)),
    audit: async (action, profileId, subject, why) => {
      const about = { who: operator(), action, target: profileId, subject, why };
      await audit.append({ ...about, runId: null, planHash: null, result: 'done' });
    },
  });
  startIncidentTimelineWriter({
    ...shared,
    incidents,
    sessionOf,
    runs: runbooks.runs,
    changesServers: (runbookId) => findRunbookInfo(library, runbookId)?.effect !== 'read',
    auditSince: auditSince(engine),
  });
  openIncidentOnFailedDrill(incidents, engine);
  return incidents;
}

/** Reads backwards from the end of the log, and no further than it must. */
function auditSince({
  audit,
  team,
}: IncidentsServices): (profileId: string, fromMs: number) => Promise<readonly AuditEntry[]> {
  return async (profileId, fromMs) => {
    const { entries } = await audit.search({ profileId, fromMs }, { limit: MAX_AUDIT_ENTRIES, cursor: null, team });
    return entries;
  };
}

/** When the oldest critical problem began. A lost server or lost data counts too, if the incident's timeline reaches back to it. */
function troubleSince(session: Session | undefined): number | null {
  if (session === undefined) return null;
  const { problems, clock } = session.fleet.get().state;
  const isRecent = (atMs: number): boolean => clock.atMs - atMs <= INCIDENT_LOOKBACK_MS;
  const failures = Object.values(problems).filter(
    (problem) =>
      problem.health === 'critical' || isDataLoss(problem) || (isServerLoss(problem) && isRecent(problem.sinceMs)),
  );
  return failures.length === 0 ? null : Math.min(...failures.map(({ sinceMs }) => sinceMs));
}

/** Undefined while the profile is not connected, or gone. */
function connectedSession(fleet: Fleet, profileId: string): Session | undefined {
  try {
    return fleet.session(profileId);
  } catch (error) {
    if (error instanceof AppError && error.code === 'not_found') return undefined;
    throw error;
  }
}
