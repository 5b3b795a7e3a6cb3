// The members of MongoDB as rows: everything that is known of one, under the names that `--json` gives it.

import { formatAddress } from '../../address.ts';
import type { FleetState } from '../../model/fleet.ts';
import { mongoFiguresByName, memberReachability, type MongoMember, type MongoSummary } from '../../model/mongo.ts';
import { MONGO_READINGS } from '../../readings/mongo.ts';
import type { Text } from '../../text.ts';
import {
  SERVER_HEALTH_COLUMN,
  REPLICATION_LAG_COLUMN,
  msSinceLastSeen,
  type LagUnavailableReason,
} from '../servers.ts';
import { columnsFromReadings, pickColumns, viewText, type ViewColumnsByField, type NamedColumn } from '../view.ts';

type Known = Pick<FleetState, 'mongo' | 'mongoMembers' | 'mongoFigures' | 'clock'>;
export type MongoMemberRow = ReturnType<typeof rowOf>;

/** In the order of the set's configuration, so that a failover changes no place. */
export function mongoMemberRows(fleet: Known): readonly MongoMemberRow[] {
  return Object.values(fleet.mongoMembers)
    .sort((a, b) => a.memberId - b.memberId)
    .map((member) => rowOf(fleet, member));
}

function rowOf({ mongo, mongoMembers, mongoFigures, clock }: Known, member: MongoMember) {
  const source = member.syncSource === null ? undefined : mongoMembers[member.syncSource];
  const figures = mongoFiguresByName(mongoFigures[member.key]);
  return {
    ...member,
    ...figures,
    figures,
    server: formatAddress(member),
    role: member.arbiter ? 'arbiter' : member.state.toLowerCase(),
    standing: memberReachability(member),
    follows: source ? formatAddress(source) : null,
    noFigure: figures.lagMs === null ? whyNoLag(member, mongo?.primary ?? null) : null,
    silentMs: msSinceLastSeen(member, clock),
  };
}

function whyNoLag(member: MongoMember, primary: string | null): LagUnavailableReason {
  const standing = memberReachability(member);
  if (standing !== 'live') return standing;
  if (member.arbiter) return 'arbiter';
  if (member.state === 'PRIMARY') return 'primary';
  if (primary === null) return 'no-primary';
  return member.state === 'SECONDARY' ? 'unknown' : 'not-replicating';
}

export const MONGO_COLUMNS: ViewColumnsByField<MongoMemberRow> = {
  ...columnsFromReadings<MongoMemberRow>(MONGO_READINGS),
  server: { title: 'server' },
  role: { title: 'role', as: 'tag' },
  health: SERVER_HEALTH_COLUMN,
  follows: { title: 'follows' },
  lagMs: REPLICATION_LAG_COLUMN,
};

/** What a member is in its set, beside how it is. */
export const MEMBER_COLUMNS: readonly NamedColumn<MongoMemberRow>[] = [
  ...pickColumns(MONGO_COLUMNS, 'server', 'role', 'health', 'lagMs', 'follows'),
  { id: 'priority', title: 'mongo.priority', as: 'ratio' },
  { id: 'votes', title: 'mongo.votes', as: 'number' },
  {
    id: 'hidden',
    title: 'mongo.kind',
    value: ({ hidden, delaySeconds }) =>
      delaySeconds > 0
        ? viewText('mongo.delayed', { delayMs: delaySeconds * 1000 })
        : hidden
          ? viewText('mongo.kind.hidden')
          : null,
  },
  { id: 'version', title: 'mongo.version', value: ({ version }) => version || null },
];

/** Says how long a member may be away. Only the window of a full oplog is a limit. */
export function oplogWindowSummary({
  mode,
  oplogWindowMs: windowMs,
  oplogSizeBytes: bytes,
  oplogFull,
  shortestOplog,
}: MongoSummary): Text | null {
  if (mode === 'standalone') return viewText('mongo.alone');
  if (shortestOplog && shortestOplog.sizeBytes !== bytes) {
    const { server, windowMs: shortestMs, sizeBytes } = shortestOplog;
    return viewText('mongo.oplogShortest', { server, windowMs: shortestMs, bytes: sizeBytes });
  }
  if (windowMs === null || bytes === null) return null;
  return viewText(oplogFull === true ? 'mongo.oplogFull' : 'mongo.oplogSoFar', { windowMs, bytes });
}
