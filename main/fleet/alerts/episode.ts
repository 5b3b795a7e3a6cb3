// Decides when a notification is sent. An episode is the life of one alert: it begins with a problem that has lasted, takes in the problems
// that this one causes, and ends when all of them have been over for a while. A connection has an episode for each cause. Pure.

import type { Problem, AlertLevel } from '../../../shared/model/health.ts';
import { isNonClusterNodeId } from '../../../shared/model/redis.ts';
import type { NotificationChannel } from '../../../shared/model/schedule.ts';
import { sortProblemsBySeverity } from '../../../shared/texts/problem-order.ts';
import {
  canCause,
  isServerLoss,
  type ShardOfNode,
  alertPolicyForProblem,
  diagnosisRowOf,
  rankOf,
} from '../diagnosis/links.ts';
import { groupOf, headlineOf, isPage, levelOf } from './headline.ts';
import { isAftermath, isExplainedBy } from './causes.ts';

/** A problem that belongs to an alert. */
export interface NotifiedProblem {
  readonly problem: Problem;
  readonly atMs: number;
  /** It was the headline of a notification. */
  readonly named: boolean;
  /** Since when it is over. */
  readonly goneMs: number | null;
}

export interface AlertEpisode {
  readonly id: string;
  readonly sinceMs: number;
  /** The problem of the latest headline. */
  readonly cause: Problem;
  readonly level: AlertLevel;
  readonly toldMs: number;
  /** Since when an acknowledgement is awaited. Null once the alert has escalated for the lack of one. */
  readonly askedMs: number | null;
  /** Who has acknowledged the alert. */
  readonly answeredBy: string | null;
  /** The alert has gone to every channel, and so does all further news of it. */
  readonly isEscalated: boolean;
  readonly told: readonly NotifiedProblem[];
  /** The channels of the schedules that have failed in it. They hear of it beside those of the alerts. */
  readonly channels?: readonly NotificationChannel[] | undefined;
}

/** Since when a problem has had its present level. */
interface Standing {
  /** Null for a problem that raises no alert. */
  readonly level: AlertLevel | null;
  readonly sinceMs: number;
}

export interface AlertTrackingState {
  readonly beganMs: number;
  readonly episodes: readonly AlertEpisode[];
  readonly standing: Readonly<Record<string, Standing>>;
}

export interface AlertObservation {
  readonly problems: Readonly<Record<string, Problem>>;
  readonly nowMs: number;
  readonly shardOf: ShardOfNode;
  /** True for the loss of a server that is not in the topology now. */
  readonly isUnlisted: (problem: Problem) => boolean;
  /** True for a problem that a run of Marsad may have caused, until the run has verified its work. */
  readonly isExpected: (problem: Problem) => boolean;
  /** True for a problem of which this reading cannot show that it is over. */
  readonly lacksEvidence?: (problem: Problem) => boolean;
  /** True if no other reading follows soon, so that nothing has to last. */
  readonly isSingleReading?: boolean;
  /** True for a problem that has made a scheduled run fail, and so does not have to last. */
  readonly isProven?: (problem: Problem) => boolean;
  /** False in quiet hours. */
  readonly mayTell: (level: AlertLevel) => boolean;
  /** An urgent alert escalates if it is not acknowledged within this time. Null: never. */
  readonly answerMs: number | null;
}

/**
 * `began`: an alert opens on a connection that had none. `also`: one opens beside others. `worse`: an open one does more harm.
 * `unanswered`: it escalates. `still`: a reminder. `ended`: a problem is resolved, and others remain. `over`: the last one is resolved.
 */
export type AlertEpisodeEvent = 'began' | 'worse' | 'also' | 'unanswered' | 'still' | 'ended' | 'over';

export interface AlertEpisodeMessage {
  readonly news: AlertEpisodeEvent;
  /** The problem of the headline. */
  readonly cause: Problem;
  readonly episode: AlertEpisode;
}

const MINUTE_MS = 60_000;
/** With a shorter time, a problem that comes and goes would alert each time. */
const WELL_MS = 1.5 * MINUTE_MS;
/** Servers may be slow to answer at first. */
const SETTLES_MS = 20_000;
/** A problem that is not urgent, and was there when monitoring began, waits at least this long. */
const OLD_PROBLEM_MS = 5 * MINUTE_MS;
const REMIND_MS: Readonly<Record<AlertLevel, number>> = { page: 240 * MINUTE_MS, notify: 1440 * MINUTE_MS };
/** A problem that has been known for longer does not explain a new one. */
const EXPLAINS_MS = 60 * MINUTE_MS;
/** Some problems are found in the servers' counters, which are compared over this time. */
const COUNTED_MS = 10 * MINUTE_MS;

/** `episodes`: the alerts that are open already, perhaps from another console. */
export function initialAlertState(nowMs: number, episodes: readonly AlertEpisode[]): AlertTrackingState {
  return { beganMs: nowMs, episodes, standing: {} };
}

/** The problems of one reading that can raise an alert, the worst first. */
interface Candidates {
  /** Without those that a run explains. */
  readonly all: readonly Problem[];
  /** Those that have lasted half their time. A newer one may be gone at once, so it is no headline. */
  readonly serious: readonly Problem[];
  readonly due: readonly Problem[];
}

export type AlertStep = readonly [AlertTrackingState, readonly AlertEpisodeMessage[]];

export function advanceAlertEpisodes(before: AlertTrackingState, seen: AlertObservation): AlertStep {
  const standing = Object.fromEntries(
    Object.values(seen.problems).map((problem) => [problem.id, standingOf(problem, before, seen)]),
  );
  const candidates = candidatesOf({ ...before, standing }, seen);
  const episodes = new Map(before.episodes.map((episode) => [episode.id, withGone(episode, before, seen)]));
  const messages: AlertEpisodeMessage[] = [];
  const apply = (id: string, [episode, message]: Next): void => {
    if (episode === null) episodes.delete(id);
    else episodes.set(id, episode);
    if (message !== null) messages.push(message);
  };
  const known = new Set(before.episodes.flatMap(({ told }) => told.map(({ problem }) => problem.id)));
  for (const problem of candidates.due) {
    if (known.has(problem.id)) continue;
    const next = takeUp(problem, [...episodes.values()], candidates, seen);
    apply(next[0].id, next);
    for (const each of next[0].told) known.add(each.problem.id);
  }
  for (const episode of [...episodes.values()]) {
    if (messages.some((message) => message.episode.id === episode.id)) continue;
    const isLast = episodes.size === 1 && candidates.serious.length === 0;
    apply(episode.id, grow(episode, candidates, seen) ?? end(episode, isLast, seen) ?? remind(episode, seen));
  }
  return [{ beganMs: before.beganMs, episodes: [...episodes.values()], standing }, messages];
}

function candidatesOf(
  { beganMs, standing }: AlertTrackingState,
  { problems, nowMs, mayTell, isExpected, isSingleReading, isProven }: AlertObservation,
): Candidates {
  const hasLasted = (problem: Problem, part: number): boolean => {
    const { level, sinceMs } = standing[problem.id]!;
    const { lastsMs } = alertPolicyForProblem(problem)!;
    const isOld = level === 'notify' && sinceMs < beganMs + SETTLES_MS;
    if (isSingleReading || isProven?.(problem)) return true;
    return nowMs - sinceMs >= (isOld ? Math.max(lastsMs, OLD_PROBLEM_MS) : lastsMs) * part;
  };
  const all = sortProblemsBySeverity(problems).filter(
    (problem) => alertPolicyForProblem(problem) !== null && !isExpected(problem) && hasLasted(problem, 0),
  );
  const serious = all.filter((problem) => hasLasted(problem, 1 / 2));
  const due = serious.filter((problem) => hasLasted(problem, 1) && mayTell(alertPolicyForProblem(problem)!.level));
  return { all, serious, due };
}

function standingOf(
  problem: Problem,
  { beganMs, standing }: AlertTrackingState,
  { nowMs, isExpected }: AlertObservation,
): Standing {
  const { level, lastsMs } = alertPolicyForProblem(problem) ?? { level: null, lastsMs: 0 };
  const before = standing[problem.id];
  // A problem that alerts at once was counted over the last minutes, so it outlasts the run.
  if (isExpected(problem)) return { level, sinceMs: nowMs + (lastsMs > 0 ? 0 : COUNTED_MS) };
  if (before === undefined) return { level, sinceMs: Math.min(nowMs, Math.max(problem.sinceMs, beganMs)) };
  const isWorse = before.level === null || (level === 'page' && before.level === 'notify');
  return { level, sinceMs: isWorse ? nowMs : before.sinceMs };
}

const isOver = ({ goneMs }: NotifiedProblem, { nowMs, isSingleReading }: AlertObservation): boolean =>
  goneMs !== null && (isSingleReading === true || nowMs - goneMs >= WELL_MS);

/** No problem is found in an area that cannot be read, and no value on a server that is down. What was wrong there is not over. */
function isUnreadable({ area, subject, measured }: Problem, problems: AlertObservation['problems']): boolean {
  if (`${area}.unreachable` in problems) return true;
  const server = measured && subject.server;
  return (
    server !== undefined &&
    Object.values(problems).some((other) => isServerLoss(other) && other.subject.server === server)
  );
}

function withGone(episode: AlertEpisode, { beganMs }: AlertTrackingState, seen: AlertObservation): AlertEpisode {
  const { problems, nowMs, isUnlisted, lacksEvidence, isSingleReading } = seen;
  // Outside a cluster, a primary forgets a dead replica at once, so a console that has started since cannot find it.
  const isStillMissing = ({ problem, atMs, goneMs }: NotifiedProblem): boolean =>
    atMs < beganMs &&
    goneMs === null &&
    episode.answeredBy === null &&
    problem.area === 'redis' &&
    isNonClusterNodeId(problem.subject.id ?? '') &&
    isUnlisted(problem);
  const notified = episode.told.map((each) => {
    const isGone = !(each.problem.id in problems) && !isUnreadable(each.problem, problems) && !isStillMissing(each);
    const goneMs = each.goneMs ?? (isSingleReading ? nowMs : Math.max(nowMs, beganMs + SETTLES_MS));
    return { ...each, goneMs: isGone && !lacksEvidence?.(each.problem) ? goneMs : null };
  });
  return { ...episode, told: notified.filter((each) => each.named || !isOver(each, seen)) };
}

type Next = readonly [AlertEpisode | null, AlertEpisodeMessage | null];
type Open = readonly [AlertEpisode, AlertEpisodeMessage | null];

/** Gives a problem that is due an alert: the open one that explains it, or a new one. */
function takeUp(problem: Problem, open: readonly AlertEpisode[], candidates: Candidates, seen: AlertObservation): Open {
  const { nowMs, shardOf } = seen;
  const known = new Set(open.flatMap(({ told }) => told.map((each) => each.problem.id)));
  const fresh = candidates.all.filter(({ id }) => !known.has(id));
  const group = groupOf(problem, fresh, candidates.serious, shardOf);
  const cause = headlineOf(problem, group, candidates.serious, shardOf);
  const reporting = open.find((episode) => isExplainedBy(problem, openProblemsOf(episode)));
  if (reporting && !isPage(problem))
    return [{ ...reporting, told: withOthers(reporting.told, [problem], nowMs) }, null];
  if (reporting?.level === 'notify') return worsen(reporting, cause, group, nowMs);
  const explains = (episode: AlertEpisode, effect: Problem): boolean =>
    episode.told.some((each) => nowMs - each.atMs < EXPLAINS_MS && canCause(each.problem, effect, shardOf));
  const explaining = open.find((episode) => explains(episode, cause));
  if (explaining && isWorse(cause, explaining)) return worsen(explaining, cause, group, nowMs);
  // An effect joins without a notification. What else is linked to it still gets one when it is due.
  const joined = explaining && open.find((episode) => explains(episode, problem));
  if (joined) {
    const effects = group.filter((each) => candidates.due.includes(each) && explains(joined, each));
    return [{ ...joined, told: withOthers(joined.told, effects, nowMs) }, null];
  }
  return explaining ? begin(problem, [problem], open, nowMs) : begin(cause, group, open, nowMs);
}

/** An effect is worth a notification if it is urgent and the alert is not, or harms more than all that the alert has. */
function isWorse(problem: Problem, { level, told }: AlertEpisode): boolean {
  if (levelOf(problem) !== level) return isPage(problem);
  return told.every((each) => rankOf(problem) < rankOf(each.problem));
}

function begin(cause: Problem, group: readonly Problem[], open: readonly AlertEpisode[], nowMs: number): Open {
  const episode = beginEpisode(cause, group, nowMs);
  return [episode, { news: open.length === 0 ? 'began' : 'also', cause, episode }];
}

export function beginEpisode(cause: Problem, group: readonly Problem[], nowMs: number): AlertEpisode {
  const isEscalated = cause.tell?.escalates === true;
  return {
    id: `${nowMs}-${cause.id}`,
    sinceMs: cause.sinceMs,
    cause,
    level: levelOf(cause),
    toldMs: nowMs,
    askedMs: isEscalated ? null : nowMs,
    answeredBy: null,
    isEscalated,
    told: withHeadline([], cause, group, nowMs),
  };
}

function worsen(before: AlertEpisode, cause: Problem, group: readonly Problem[], nowMs: number): Open {
  const episode: AlertEpisode = {
    ...before,
    cause,
    level: levelOf(cause),
    toldMs: nowMs,
    askedMs: nowMs,
    answeredBy: null, // whoever acknowledged something smaller has not acknowledged this
    told: withHeadline(before.told, cause, group, nowMs),
  };
  return [episode, { news: 'worse', cause, episode }];
}

/** Null unless a problem of the alert has become urgent itself. */
function grow(episode: AlertEpisode, { due }: Candidates, { nowMs }: AlertObservation): Next | null {
  const cause = due.find(
    (problem) =>
      isPage(problem) &&
      episode.told.some(
        (each) => each.problem.id === problem.id && !isPage(each.problem) && (each.named || episode.level === 'notify'),
      ),
  );
  return cause ? worsen(episode, cause, [], nowMs) : null;
}

function withHeadline(
  notified: readonly NotifiedProblem[],
  cause: Problem,
  others: readonly Problem[],
  atMs: number,
): readonly NotifiedProblem[] {
  const known = notified.filter(({ problem }) => problem.id !== cause.id);
  return withOthers([...known, { problem: cause, atMs, named: true, goneMs: null }], others, atMs);
}

function withOthers(
  notified: readonly NotifiedProblem[],
  others: readonly Problem[],
  atMs: number,
): readonly NotifiedProblem[] {
  const known = new Set(notified.map(({ problem }) => problem.id));
  const fresh = others.filter(({ id }) => !known.has(id));
  return [...notified, ...fresh.map((problem) => ({ problem, atMs, named: false, goneMs: null }))];
}

/** The problem of an alert that is not over: its latest headline, or else the first of the others. */
export function unresolvedNotifiedProblem(notified: readonly NotifiedProblem[]): Problem | undefined {
  const here = notified.filter(({ goneMs }) => goneMs === null);
  return (here.findLast(({ named }) => named) ?? here[0])?.problem;
}

const openProblemsOf = ({ told }: AlertEpisode): readonly Problem[] =>
  told.flatMap(({ problem, goneMs }) => (goneMs === null ? problem : []));

/**
 * Every headline gets its end. An effect that outlasts it becomes the headline, but the end of a bad night waits until its backups are made
 * up for. Null if nothing is ending.
 */
function end(before: AlertEpisode, isLast: boolean, seen: AlertObservation): Next | null {
  const { mayTell } = seen;
  const { told: notified } = before;
  const here = notified.filter(({ goneMs }) => goneMs === null);
  if (here.length === 0) {
    if (!notified.every((each) => isOver(each, seen)) || !mayTell(before.level)) return [before, null];
    return [null, { news: isLast ? 'over' : 'ended', cause: before.cause, episode: before }];
  }
  const ended = notified.find((each) => isOver(each, seen))?.problem;
  if (ended === undefined || !mayTell(levelOf(ended))) return null;
  const cause = unresolvedNotifiedProblem(notified)!;
  const level = here.some(({ problem }) => isPage(problem)) ? 'page' : 'notify';
  const left = notified.filter(({ problem }) => problem !== ended);
  const named = left.map((each) => (each.problem === cause ? { ...each, named: true } : each));
  if (here.every(({ problem }) => isAftermath(problem))) return [{ ...before, level, told: named }, null];
  const episode: AlertEpisode = { ...before, cause, level, told: named };
  return [episode, { news: 'ended', cause: ended, episode }];
}

export const isReminderDue = ({ cause, toldMs, level }: AlertEpisode, nowMs: number): boolean =>
  !diagnosisRowOf(cause).isAskedOnce && nowMs - toldMs >= REMIND_MS[level];

function remind(before: AlertEpisode, { problems, nowMs, answerMs, mayTell }: AlertObservation): Next {
  const { askedMs, answeredBy, level } = before;
  if (answeredBy !== null || !mayTell(level)) return [before, null];
  const isUnanswered = level === 'page' && answerMs !== null && askedMs !== null && nowMs - askedMs >= answerMs;
  // An outage that has just ended is no reason for an urgent reminder of its effects.
  const urgency = openProblemsOf(before).every(isAftermath) ? 'notify' : level;
  if (!isUnanswered && !isReminderDue({ ...before, level: urgency }, nowMs)) return [before, null];
  const episode: AlertEpisode = { ...before, toldMs: nowMs, ...(isUnanswered && { askedMs: null, isEscalated: true }) };
  // A reminder gives the value of now.
  const standing =
    openProblemsOf(before).find(({ id }) => id === before.cause.id) ?? unresolvedNotifiedProblem(before.told)!;
  const cause = problems[standing.id] ?? standing;
  return [episode, { news: isUnanswered ? 'unanswered' : 'still', cause, episode }];
}
