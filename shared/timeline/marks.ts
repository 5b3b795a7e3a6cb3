// From the marks of slices to the events that an operator sees, and from an event to the restore that undoes it.

import { msOfMoment } from '../backups/moment.ts';
import type { Lane, Mark, Period } from '../model/timeline.ts';
import type { Text } from '../text.ts';
import { viewText } from '../views/view.ts';
import { joinMarks, SAME_EVENT_MS, type ActivityMark } from './activity.ts';

/** Long enough to type FLUSHALL at one shard after the other. */
const SAME_FLUSH_MS = 60_000;
/** `dropDatabase` drops each collection, waits for a majority, and only then writes its own entry. */
const DROP_DATABASE_MS = 10_000;

/** Of all slices of one database, oldest first. */
export function eventsOf(marks: readonly ActivityMark[], lane: Pick<Lane, 'database' | 'spans'>): readonly Mark[] {
  const ofKinds = (withinMs: number, ...kinds: readonly ActivityMark['kind'][]): ActivityMark[] =>
    joinMarks(
      marks.filter(({ kind }) => kinds.includes(kind)),
      withinMs,
    );
  const moves = ofKinds(SAME_EVENT_MS, 'slot-move');
  const isMove = ({ atMs, toMs }: ActivityMark): boolean =>
    moves.some((move) => atMs >= move.atMs - SAME_EVENT_MS && toMs <= move.toMs + SAME_EVENT_MS);
  const drops = new Set(ofKinds(SAME_EVENT_MS, 'drop'));
  const databases = ofKinds(SAME_EVENT_MS, 'drop-database').map((mark) => {
    const own = [...drops].filter(({ atMs, toMs }) => atMs <= mark.toMs && mark.atMs - toMs <= DROP_DATABASE_MS);
    for (const drop of own) drops.delete(drop);
    return own[0] && own[0].atMs <= mark.atMs ? { ...mark, atMs: own[0].atMs, before: own[0].before } : mark;
  });
  return [
    ...ofKinds(SAME_FLUSH_MS, 'flushall', 'flushdb'),
    ...ofKinds(SAME_EVENT_MS, 'deletes').filter((mark) => !isMove(mark)),
    ...ofKinds(SAME_EVENT_MS, 'rename'),
    ...drops,
    ...databases,
  ]
    .map((mark) => {
      const isRestorable = covers(lane.spans, mark.before ? msOfMoment(mark.before) : mark.atMs);
      return { ...mark, kind: mark.kind as Mark['kind'], database: lane.database, isRestorable };
    })
    .sort((a, b) => a.atMs - b.atMs);
}

export function covers(spans: readonly Period[], atMs: number): boolean {
  return spans.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
}

/** The last point in time that has nothing of the event, as a restore takes it. */
export function timeBefore({ before, atMs }: Mark): string {
  return before ?? new Date(atMs).toISOString();
}

/** The parameters of `backup.restore` for at most one event of each database. Each goes back to just before its own. */
export function restoreBefore(marks: readonly Mark[]): Readonly<Record<string, string>> {
  const mongo = marks.find(({ database }) => database === 'mongo');
  const redis = marks.find(({ database }) => database === 'redis');
  // Only the names that are known are replaced. Without them it goes beside, and no collection loses its later writes.
  const place = mongo?.collections && { mode: 'in-place', collections: mongo.collections.join(', ') };
  return {
    what: mongo && redis ? 'all' : mongo ? 'mongo' : 'redis',
    ...(mongo && { until: timeBefore(mongo), ...place }),
    ...(redis && { [mongo ? 'redisUntil' : 'until']: timeBefore(redis) }),
    ...(redis && redis.kind !== 'deletes' && { redisStop: 'flush' }),
    // FLUSHDB and deletes leave other keys, whose later writes must stay.
    ...(redis?.kind === 'flushall' && { redisConflict: 'replace' }),
  };
}

export function markWords({ database, kind, count, collections }: Mark): Text {
  const key = kind === 'deletes' ? (`timeline.mark.deletes.${database}` as const) : (`timeline.mark.${kind}` as const);
  return viewText(key, { deleted: count, names: collections?.join(', ') ?? 'MongoDB' });
}
