// How an event is written down: an id that is the same whoever computes it, and the newest 200 kept.

import { formatAddress, type Address } from '../../../shared/address.ts';
import type { FleetSubsystem, FleetEvent, Health } from '../../../shared/model/health.ts';
import { type TextPlaceholderValue } from '../../../shared/text.ts';
import { eventOfKind, type FleetEventKind } from '../../../shared/texts/texts.ts';
import { indexById, mutableTableCopy, putRow, changedRowIds, type RowsById } from '../../../shared/wire/table.ts';
import type { ObservedServer } from './rows.ts';

export const MAX_FLEET_EVENTS = 200;

type AreaEventKind = Extract<FleetEventKind, `${FleetSubsystem}.${string}`>;

/** `subject` tells events of one kind and moment apart. A kind begins with its area. */
export function createFleetEvent(
  atMs: number,
  health: Health,
  kind: AreaEventKind,
  subject: string,
  values: Readonly<Record<string, TextPlaceholderValue>> = {},
): FleetEvent {
  const area = kind.split('.', 1)[0] as FleetSubsystem;
  return { id: `${atMs}-${kind}-${subject}`, atMs, area, health, ...eventOfKind(kind, values) };
}

/** The table with `added` in it, without the oldest where they are too many. */
export function appendFleetEvents(
  events: Readonly<Record<string, FleetEvent>>,
  added: readonly FleetEvent[],
): Readonly<Record<string, FleetEvent>> {
  if (added.length === 0) return events;
  const all = mutableTableCopy(events);
  for (const one of added) putRow(all, one.id, one);
  const newest = Object.values(all)
    .sort((a, b) => a.atMs - b.atMs)
    .slice(-MAX_FLEET_EVENTS);
  return indexById(newest);
}

/** Servers that came, went and came back. `downKind` words the loss of one that may still run. */
export function serverPresenceEvents<Row extends ObservedServer & Address>(
  atMs: number,
  server: 'redis.node' | 'mongo.member',
  before: RowsById<Row>,
  after: RowsById<Row>,
  downHealth: (row: Row) => Health,
  downKind: (row: Row) => AreaEventKind = () => `${server}-down`,
): FleetEvent[] {
  return changedRowIds(after, before).flatMap((id) => {
    const [was, row] = [before[id], after[id]!];
    const reported = (health: Health, what: 'new' | 'gone' | 'down' | 'back'): FleetEvent[] => [
      createFleetEvent(atMs, health, what === 'down' ? downKind(row) : `${server}-${what}`, id, {
        server: formatAddress(row),
      }),
    ];
    if (was === undefined || was.presence === 'gone') return row.presence === 'gone' ? [] : reported('healthy', 'new');
    if (row.presence === 'gone') return reported('attention', 'gone');
    if (row.isMissed && !was.isMissed) return reported(downHealth(row), 'down');
    return was.isMissed && !row.isMissed ? reported('healthy', 'back') : [];
  });
}

/** A server as people name it, by its id; the id itself where it is not known any more. */
export function serverLabelById(rows: RowsById<Address>, id: string): string {
  return rows[id] === undefined ? id : formatAddress(rows[id]);
}
