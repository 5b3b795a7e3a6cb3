// Chooses the events of the servers' logs that are worth a notification. Each is sent once.

import type { FleetState } from '../../../shared/model/fleet.ts';
import type { FleetEvent } from '../../../shared/model/health.ts';
import { sortProblemsBySeverity } from '../../../shared/texts/problem-order.ts';
import { boardStepsFor } from '../../../shared/views/cures.ts';
import { diagnosisRowOf } from '../diagnosis/links.ts';

const DAY_MS = 86_400_000;
/** A server that goes on failing writes the same line again and again. Each rollback is one of its own: it took other writes. */
const SAME_LINE_MS = 3_600_000;

/** `isMongoHeld`: a run is at work on MongoDB. */
export function createLogAlertFilter(beganMs: number) {
  const sentEvents = new Set<string>();
  const sentLines = new Map<string, number>();
  return (profileId: string, events: readonly FleetEvent[], board: FleetState['problems'], isMongoHeld: boolean) =>
    events.flatMap((event) => {
      // What servers wrote while nobody watched is news, too. Where it cannot be recorded, it is read again and again.
      if (event.health !== 'critical' || event.atMs < beganMs - DAY_MS || sentEvents.has(event.id)) return [];
      sentEvents.add(event.id);
      const { kind, facts: { server } = {} } = event;
      // People are called for what is known to harm, never for any line that a server calls an error.
      if (kind === 'log.line') return [];
      // A run may let a member copy all data, and waits for it.
      if (kind === 'log.copy-failed' && isMongoHeld) return [];
      const line = `${profileId} ${kind} ${server}`;
      const lastMs = sentLines.get(line);
      const isAgain = lastMs !== undefined && Math.abs(event.atMs - lastMs) < SAME_LINE_MS;
      if (isAgain && kind !== 'log.rollback') return [];
      sentLines.set(line, event.atMs);
      const problem = sortProblemsBySeverity(board).find(
        (each) => each.subject.server === server && diagnosisRowOf(each).find,
      );
      return { event, steps: problem ? boardStepsFor(problem, board) : [] };
    });
}
