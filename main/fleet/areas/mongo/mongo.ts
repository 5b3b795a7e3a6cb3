// MongoDB in the fleet.

import type { FleetState } from '../../../../shared/model/fleet.ts';
import { presentIn } from '../../../../shared/model/health.ts';
import { mongoFigure } from '../../../../shared/model/mongo.ts';
import { sumIgnoringNulls } from '../../../../shared/readings/cache-totals.ts';
import { MONGO_READINGS, type MongoFigure } from '../../../../shared/readings/mongo.ts';
import { chartedFiguresIn, type FleetArea, type ChartSample, type PollTick } from '../area.ts';
import { floorToStepMs } from '../finding.ts';
import { LATE_SERVER_PRESENCE, roundFigureRows, markServersUnresponsive, updateServerPresence } from '../rows.ts';
import { mongoEvents } from './events.ts';
import { mongoProblems } from './problems.ts';
import { mongoServiceProblems } from './service-problems.ts';
import { errorWording } from '../../../kit/app-error.ts';

/** Of a member that left its set. */
const GONE = { state: 'REMOVED', syncSource: null, electionId: null, electedMs: null } as const;

export const MONGO_FLEET_AREA: FleetArea = {
  name: 'mongo',
  part: 'mongo',
  join: (before, tick) => ({
    ...joinMembers(before, tick),
    ...(tick.collections.kind === 'read' && { mongoCollections: tick.collections.reading }),
  }),
  problems: [mongoProblems, mongoServiceProblems],
  events: mongoEvents,
  charts: {
    'mongo-lag': (state) => plotted(state, 'lagMs'),
    'mongo-ops': (state) =>
      state.mongo === null
        ? []
        : chartedFiguresIn(MONGO_READINGS, 'mongo-ops').map((figure): ChartSample => [
            'cluster',
            figure,
            wholeSum(plotted(state, figure)),
          ]),
  },
};

/** The oplog window grows all the time, and is judged in minutes. A new set has only seconds to tell. */
const roundWindow = (windowMs: number): number => floorToStepMs(windowMs, windowMs < 60_000 ? 1_000 : 60_000);

function joinMembers(
  { mongo: summary, mongoMembers, clock }: FleetState,
  { mongo, endedMs }: PollTick,
): Partial<FleetState> {
  switch (mongo.kind) {
    case 'read': {
      const { members, figures } = mongo.reading;
      const { oplogWindowMs, shortestOplog } = mongo.reading.summary;
      return {
        mongo: {
          ...mongo.reading.summary,
          oplogWindowMs: oplogWindowMs && roundWindow(oplogWindowMs),
          ...(shortestOplog && { shortestOplog: { ...shortestOplog, windowMs: roundWindow(shortestOplog.windowMs) } }),
        },
        mongoMembers: updateServerPresence(mongoMembers, members, { beforeMs: clock.atMs, nowMs: endedMs }, GONE),
        mongoFigures: roundFigureRows(figures, Object.values(MONGO_READINGS)),
      };
    }
    case 'failed': {
      const down = { presence: 'down', trouble: errorWording(mongo.error), cutOffHere: null } as const;
      return {
        mongo: summary && { ...summary, health: 'unknown' },
        mongoMembers: markServersUnresponsive(mongoMembers, down, clock.atMs),
        mongoFigures: {},
      };
    }
    case 'late':
      return {
        mongoMembers: markServersUnresponsive(mongoMembers, LATE_SERVER_PRESENCE, clock.atMs),
        mongoFigures: {},
      };
    case 'same':
      return {};
  }
}

function plotted({ mongoMembers, mongoFigures }: FleetState, figure: MongoFigure): ChartSample[] {
  const members = presentIn(mongoMembers).filter(({ arbiter }) => !arbiter);
  const keys = members.map(({ key }) => key).sort();
  return keys.map((key) => [key, figure, mongoFigure(mongoFigures[key], figure)]);
}

/** Null as soon as one member is missing, so that a chart shows a gap and not a dip. */
function wholeSum(figures: readonly ChartSample[]): number | null {
  const values = figures.map(([, , value]) => value);
  return values.includes(null) ? null : sumIgnoringNulls(values);
}
