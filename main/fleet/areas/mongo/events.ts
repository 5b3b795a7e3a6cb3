// What happened to a replica set between two readings: elections, members, their states.

import { formatAddress } from '../../../../shared/address.ts';
import type { FleetState } from '../../../../shared/model/fleet.ts';
import type { FleetEvent } from '../../../../shared/model/health.ts';
import { createFleetEvent, serverLabelById, serverPresenceEvents } from '../event.ts';

/** An election says these; as state changes they would only repeat it. */
const ELECTION_STATES: ReadonlySet<string> = new Set(['PRIMARY', 'SECONDARY']);

export function mongoEvents(before: FleetState, after: FleetState): FleetEvent[] {
  const atMs = after.clock.atMs;
  return [
    ...(before.trouble.mongo === null ? [] : [createFleetEvent(atMs, 'healthy', 'mongo.reachable', 'all')]),
    ...serverPresenceEvents(atMs, 'mongo.member', before.mongoMembers, after.mongoMembers, () => 'attention'),
    ...electionEvents(before, after, atMs),
    ...stateEvents(before, after, atMs),
  ];
}

function electionEvents(before: FleetState, after: FleetState, atMs: number): FleetEvent[] {
  const [was, is] = [before.mongo!, after.mongo!];
  if (is.primary === null) {
    if (was.primary === null) return [];
    const from = serverLabelById(before.mongoMembers, was.primary);
    return [createFleetEvent(atMs, 'critical', 'mongo.no-primary', is.name, { from })];
  }
  // A reading from hellos alone knows no term (0): a term that comes or goes is no election.
  const isSameTerm = is.term === was.term || is.term === 0 || was.term === 0;
  if (is.primary === was.primary && isSameTerm) return [];
  const primary = serverLabelById(after.mongoMembers, is.primary);
  return is.term === 0
    ? [createFleetEvent(atMs, 'attention', 'mongo.primary', is.primary, { primary })]
    : [createFleetEvent(atMs, 'attention', 'mongo.election', is.primary, { primary, term: is.term })];
}

function stateEvents(before: FleetState, after: FleetState, atMs: number): FleetEvent[] {
  return Object.values(after.mongoMembers).flatMap((member) => {
    const was = before.mongoMembers[member.key];
    if (was === undefined || was.state === member.state || member.presence !== 'live' || was.presence !== 'live')
      return [];
    if (ELECTION_STATES.has(was.state) && ELECTION_STATES.has(member.state)) return [];
    const health = ELECTION_STATES.has(member.state) ? 'healthy' : 'attention';
    const values = { server: formatAddress(member), from: was.state, to: member.state };
    return [createFleetEvent(atMs, health, 'mongo.member-state', member.key, values)];
  });
}
