// All connections at a glance: one row each, on a screen and in a terminal.

import type { ConnectionsExport, ImportedConnection } from '../contract/fleet.ts';
import { isRpoLate } from '../backups/rpo.ts';
import { fleetHealth, type FleetState } from '../model/fleet.ts';
import type { Health, Problem } from '../model/health.ts';
import type { Profile } from '../model/profile.ts';
import { roundedAge, type Text } from '../text.ts';
import { sortProblemsByCause } from '../texts/problem-order.ts';
import { mongoMemberRows } from './mongo/members.ts';
import { redisNodeRows } from './redis/nodes.ts';
import { isBehind } from '../readings/reading.ts';
import { mostLaggingReplica, withLagLowerBound } from './servers.ts';
import en from './en.json' with { type: 'json' };
import { healthToColourTone, viewText, type NamedColumn, type ViewTextKey } from './view.ts';

export interface ConnectionRow extends Pick<Profile, 'id' | 'name' | 'environment'> {
  readonly health: Health;
  readonly problems: number;
  readonly worst: Problem | null;
  /** The largest of both databases. */
  readonly lagMs: number | null;
  readonly isBehind: boolean;
  /** How much a restore would lose now, of the database that would lose most. Null: there is no backup, or it is not known. */
  readonly rpoMs: number | null;
  /** Continuous backup saves both databases. Otherwise the RPO is the age of the last full backup. */
  readonly isContinuous: boolean;
}

/** `fleet`: null while the connection is not read. Then nothing is claimed of it. */
export function connectionRow({ id, name, environment }: Profile, fleet: FleetState | null): ConnectionRow {
  const problems = fleet ? sortProblemsByCause(fleet.problems) : [];
  const slowest = fleet && mostLaggingReplica([...redisNodeRows(fleet), ...mongoMemberRows(fleet)]);
  const lagMs = slowest && withLagLowerBound(slowest).lagMs;
  return {
    id,
    name,
    environment,
    health: fleet ? fleetHealth(fleet) : 'unknown',
    problems: problems.length,
    worst: problems[0] ?? null,
    lagMs: lagMs === null ? null : Math.round(lagMs),
    isBehind: slowest !== null && isBehind(withLagLowerBound(slowest)),
    ...(fleet ? rpoOf(fleet) : { rpoMs: null, isContinuous: false }),
  };
}

function rpoOf(fleet: FleetState): Pick<ConnectionRow, 'rpoMs' | 'isContinuous'> {
  const { backups, clock, trouble } = fleet;
  const saved = (['redis', 'mongo'] as const)
    .filter((side) => fleet[side] !== null || trouble[side] !== null)
    .map((side) => backups?.continuous?.find((each) => each.side === side)?.rpoMs ?? null);
  if (!backups?.lastSetMs || trouble.backup !== null) return { rpoMs: null, isContinuous: false };
  const known = saved.filter((rpoMs) => rpoMs !== null);
  return known.length > 0 && known.length === saved.length
    ? { rpoMs: Math.ceil(Math.max(...known) / 1000) * 1000, isContinuous: true }
    : { rpoMs: roundedAge(clock.atMs - backups.lastSetMs), isContinuous: false };
}

export const CONNECTION_COLUMNS = {
  name: { id: 'name', title: 'connections.name' },
  health: {
    id: 'health',
    title: 'health',
    value: ({ health }) => viewText(`health.${health}`),
    tone: ({ health }) => healthToColourTone(health),
  },
  lag: { id: 'lagMs', title: 'area.lag', as: 'ms', tone: (row) => (row.isBehind ? 'attention' : undefined) },
  rpo: {
    id: 'rpoMs',
    title: 'connections.rpo',
    as: 'ms',
    tone: ({ rpoMs, isContinuous }) => (isContinuous && isRpoLate(rpoMs ?? 0) ? 'attention' : undefined),
  },
} as const satisfies Readonly<Record<string, NamedColumn<ConnectionRow>>>;

export function describeExport(connections: ConnectionsExport['connections']): readonly Text[] {
  return [
    viewText('share.exported', { names: connections.map(({ name }) => name).join(', ') }),
    ...connections.flatMap(({ name, leftOut }) =>
      leftOut.length === 0 ? [] : viewText('share.leftOut', { name, fields: leftOut.join(', ') }),
    ),
  ];
}

export function describeImport(connections: readonly ImportedConnection[], isPreview: boolean): readonly Text[] {
  if (connections.length === 0) return [viewText('share.empty')];
  return connections.flatMap(({ name, outcome, environment, servers, refusal, leftOut, missingFiles }) => [
    viewText(`share.${isPreview && outcome === 'added' ? 'wouldAdd' : outcome}`, {
      name,
      environment,
      servers: servers.join(', ') || '–',
      ...(refusal && { refusal }),
    }),
    ...(outcome === 'added' && leftOut.length > 0 ? [viewText('share.noLocalCommands', { name })] : []),
    ...(outcome === 'added' && missingFiles.length > 0
      ? [viewText('share.missingFiles', { name, files: missingFiles.join(', ') })]
      : []),
  ]);
}

export function isImportComplete(connections: readonly ImportedConnection[]): boolean {
  return connections.every(({ outcome }) => outcome === 'added' || outcome === 'unchanged');
}

const LABS = ['lab', 'lab-sentinel', 'lab-secure', 'lab-new', 'class-lab'] as const;

/** Marsad names the connections of its labs, so it translates those. Undefined for a name that a user has typed. */
export function labNameKey({ id, name }: Pick<Profile, 'id' | 'name'>): ViewTextKey | undefined {
  const lab = LABS.find((each) => each === id && en[`labName.${each}`] === name);
  return lab && `labName.${lab}`;
}
