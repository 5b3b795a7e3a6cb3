// The events as the Overview lists them. A resharding makes one at every reading, which would push all others out of sight. Pure.

import type { FleetEvent } from '../../../shared/model/health.ts';
import { eventOfKind } from '../../../shared/texts/texts.ts';

/** After a longer pause it is another migration. */
const PAUSE_MS = 60_000;

/** Newest first. Slots that moved between the same nodes, with no other kind of event in between, are added up. */
export function mergeSlotMigrationEvents(events: readonly FleetEvent[]): readonly FleetEvent[] {
  const lines: FleetEvent[] = [];
  const migrations = new Map<string, { readonly line: number; readonly sinceMs: number; readonly count: number }>();
  for (const event of [...events].sort((a, b) => b.atMs - a.atMs || (a.id < b.id ? 1 : -1))) {
    const { kind, facts = {} } = event;
    if (kind !== 'redis.slots-moved') {
      migrations.clear();
      lines.push(event);
      continue;
    }
    const pair = JSON.stringify([facts.from, facts.to]);
    const later = migrations.get(pair);
    if (later === undefined || later.sinceMs - event.atMs > PAUSE_MS) {
      migrations.set(pair, { line: lines.length, sinceMs: event.atMs, count: Number(facts.count) });
      lines.push(event);
    } else {
      const count = later.count + Number(facts.count);
      migrations.set(pair, { line: later.line, sinceMs: event.atMs, count });
      lines[later.line] = { ...lines[later.line]!, id: event.id, ...eventOfKind(kind, { ...facts, count }) };
    }
  }
  return lines;
}
