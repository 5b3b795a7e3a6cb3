// When somebody is told. What goes wrong at one time on one connection is one episode: it begins with a problem that has lasted, is named after its
// cause, and ends when all that people were told of has been over for a while. So there is one message for a cause, not one for each symptom. Pure.

import type { Problem } from '../../../shared/model/health.ts';
import { alertPolicyForProblem, type AlertLevel } from '../../../shared/texts/alert-level.ts';
import { problemImpactRank, isSymptomProblem, sortProblemsBySeverity } from '../../../shared/texts/problem-order.ts';

/** A problem that people know of. */
export interface NotifiedProblem {
  readonly problem: Problem;
  readonly atMs: number;
  /** It had a message of its own; others came along with one. */
  readonly named: boolean;
  /** Since when it is over. */
  readonly goneMs: number | null;
}

export interface AlertEpisode {
  readonly id: string;
  readonly sinceMs: number;
  /** What people were told of last: the worst of it, and of the same harm the one that causes others. */
  readonly cause: Problem;
  readonly level: AlertLevel;
  readonly toldMs: number;
  /** Since when an answer is waited for; null: all were told that nobody answers. */
  readonly askedMs: number | null;
  /** Who said that they see to it. */
  readonly answeredBy: string | null;
  readonly told: readonly NotifiedProblem[];
}

/** Since when a problem is as bad as it is, as far as that counts. */
interface Standing {
  /** Null: nobody is told. */
  readonly level: AlertLevel | null;
  readonly sinceMs: number;
}

export interface AlertTrackingState {
  readonly beganMs: number;
  readonly episode: AlertEpisode | null;
  readonly standing: Readonly<Record<string, Standing>>;
}

export interface AlertObservation {
  readonly problems: Readonly<Record<string, Problem>>;
  readonly nowMs: number;
  /** A run of Marsad works there: what it causes is expected until it has verified its work. */
  readonly isExpected: (problem: Problem) => boolean;
  /** False in quiet hours. */
  readonly mayTell: (level: AlertLevel) => boolean;
  /** How long an answer is waited for before everybody is told; null: for ever. */
  readonly answerMs: number | null;
}

/**
 * `worse`: what could wait cannot any more. `also`: another trouble with a cause of its own. `unanswered`: for everybody. `still`: a reminder.
 * `ended`: one trouble is over, another one is not. `over`: all is well.
 */
export type AlertEpisodeEvent = 'began' | 'worse' | 'also' | 'unanswered' | 'still' | 'ended' | 'over';

export interface AlertEpisodeMessage {
  readonly news: AlertEpisodeEvent;
  /** What it is about. */
  readonly cause: Problem;
  readonly episode: AlertEpisode;
}

const MINUTE_MS = 60_000;
/** Shorter, and one that comes and goes would be told each time. */
const WELL_MS = 1.5 * MINUTE_MS;
/** Servers that are slow to answer at first. */
const SETTLES_MS = 20_000;
/** What can wait and stood when Marsad began to watch is told together. */
const TOGETHER_MS = 5 * MINUTE_MS;
/** What can wait is no reason to call people again the same day. */
const REMIND_MS: Readonly<Record<AlertLevel, number>> = { page: 240 * MINUTE_MS, notify: 1440 * MINUTE_MS };
/** What people have known of for longer does not explain what follows now. */
const EXPLAINS_MS = 60 * MINUTE_MS;

/** How far back the servers' own counts are looked at. */
const COUNTED_MS = 10 * MINUTE_MS;

/** Before the first reading. `episode`: what people were told of earlier, perhaps by another console, and not yet that it is over. */
export function initialAlertState(nowMs: number, episode: AlertEpisode | null): AlertTrackingState {
  return { beganMs: nowMs, episode, standing: {} };
}

export function advanceAlertEpisode(
  before: AlertTrackingState,
  seen: AlertObservation,
): [AlertTrackingState, AlertEpisodeMessage | null] {
  const { problems, nowMs, mayTell } = seen;
  const { beganMs } = before;
  const counted = sortProblemsBySeverity(problems).filter((problem) => alertPolicyForProblem(problem) !== null);
  const standing = Object.fromEntries(
    Object.values(problems).map((problem) => [problem.id, standingOf(problem, before, seen)]),
  );
  const hasLasted = (problem: Problem, part: number): boolean => {
    const { level, sinceMs } = standing[problem.id]!;
    const { lastsMs } = alertPolicyForProblem(problem)!;
    const isOld = level === 'notify' && sinceMs < beganMs + SETTLES_MS;
    return nowMs - sinceMs >= (isOld ? Math.max(lastsMs, TOGETHER_MS) : lastsMs) * part;
  };
  /** One that has only just come may be gone at once: it is neither told nor called the cause of another. */
  const serious = counted.filter((problem) => hasLasted(problem, 1 / 2));
  const due = serious.filter((problem) => hasLasted(problem, 1) && mayTell(alertPolicyForProblem(problem)!.level));
  const [episode, message] =
    before.episode === null
      ? begin(serious, due, nowMs)
      : goOn(withGone(before.episode, before, seen), serious, due, seen);
  return [{ beganMs, episode, standing }, message];
}

function standingOf(
  problem: Problem,
  { beganMs, standing }: AlertTrackingState,
  { nowMs, isExpected }: AlertObservation,
): Standing {
  const { level, lastsMs } = alertPolicyForProblem(problem) ?? { level: null, lastsMs: 0 };
  const before = standing[problem.id];
  // What is told at once was counted over the last minutes, so it stands on for a while after the run.
  if (isExpected(problem)) return { level, sinceMs: nowMs + (lastsMs > 0 ? 0 : COUNTED_MS) };
  if (before === undefined) return { level, sinceMs: Math.min(nowMs, Math.max(problem.sinceMs, beganMs)) };
  const isWorse = before.level === null || (level === 'page' && before.level === 'notify');
  return { level, sinceMs: isWorse ? nowMs : before.sinceMs };
}

const isOver = ({ goneMs }: NotifiedProblem, nowMs: number): boolean => goneMs !== null && nowMs - goneMs >= WELL_MS;

/** While an area cannot be read nothing is found in it, and what stood there is not over. */
function withGone(
  episode: AlertEpisode,
  { beganMs }: AlertTrackingState,
  { problems, nowMs }: AlertObservation,
): AlertEpisode {
  const notified = episode.told.map((each) => {
    const { id } = each.problem;
    const isGone = !(id in problems) && !(`${id.split('.', 1)[0]}.unreachable` in problems);
    return { ...each, goneMs: isGone ? (each.goneMs ?? Math.max(nowMs, beganMs + SETTLES_MS)) : null };
  });
  return { ...episode, told: notified.filter((each) => each.named || !isOver(each, nowMs)) };
}

type Next = [AlertEpisode | null, AlertEpisodeMessage | null];

const isPage = (problem: Problem): boolean => alertPolicyForProblem(problem)?.level === 'page';

function begin(serious: readonly Problem[], due: readonly Problem[], nowMs: number): Next {
  if (due.length === 0) return [null, null];
  const cause = serious.find(isPage) ?? serious[0]!;
  const level = isPage(cause) ? 'page' : 'notify';
  const episode: AlertEpisode = {
    id: `${nowMs}-${cause.id}`,
    sinceMs: cause.sinceMs,
    cause,
    level,
    toldMs: nowMs,
    askedMs: nowMs,
    answeredBy: null,
    told: withNews([], cause, serious, nowMs),
  };
  return [episode, { news: 'began', cause, episode }];
}

function withNews(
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
  const isKnown = ({ id }: Problem): boolean => notified.some(({ problem }) => problem.id === id);
  const fresh = others.filter((problem) => !isKnown(problem));
  return [...notified, ...fresh.map((problem) => ({ problem, atMs, named: false, goneMs: null }))];
}

function goOn(
  before: AlertEpisode,
  serious: readonly Problem[],
  due: readonly Problem[],
  seen: AlertObservation,
): Next {
  const { nowMs } = seen;
  const cause = due.find((problem) => isNews(problem, before, nowMs));
  if (cause === undefined) {
    const known = { ...before, told: withOthers(before.told, due, nowMs) }; // all is well only when what followed is over, too
    return end(known, serious, seen) ?? remind(known, seen);
  }
  const isWorse = isPage(cause) && before.level === 'notify';
  const episode: AlertEpisode = {
    ...before,
    cause,
    level: isWorse ? 'page' : before.level,
    toldMs: nowMs,
    askedMs: nowMs,
    answeredBy: null, // whoever answered to something smaller, or to something else, has not answered to this
    told: withNews(before.told, cause, serious, nowMs),
  };
  return [episode, { news: isWorse ? 'worse' : 'also', cause, episode }];
}

/**
 * People hear of a problem that they were not told of when it has a cause of its own, and of what follows from another one when it harms more
 * than anything they know of. They hear again of one that cannot wait any more.
 */
function isNews(problem: Problem, { told: notified }: AlertEpisode, nowMs: number): boolean {
  const known = notified.find((each) => each.problem.id === problem.id);
  if (known !== undefined) return isPage(problem) && !isPage(known.problem);
  if (!isSymptomProblem(problem)) return true;
  return notified
    .filter(({ problem: { area }, atMs, goneMs }) => area === problem.area && (goneMs ?? nowMs) - atMs < EXPLAINS_MS)
    .every(
      (each) =>
        (isPage(problem) || !isPage(each.problem)) && problemImpactRank(problem) < problemImpactRank(each.problem),
    );
}

/** What people know of and still stands: the last that had a message of its own, else the first. */
export function unresolvedNotifiedProblem(notified: readonly NotifiedProblem[]): Problem | undefined {
  const here = notified.filter(({ goneMs }) => goneMs === null);
  return (here.findLast(({ named }) => named) ?? here[0])?.problem;
}

/** Null: nothing that had a message of its own is over while something else stands. */
function end(before: AlertEpisode, serious: readonly Problem[], { nowMs, mayTell }: AlertObservation): Next | null {
  const { told: notified } = before;
  const here = notified.filter(({ goneMs }) => goneMs === null);
  if (here.length === 0) {
    if (!notified.every((each) => isOver(each, nowMs)) || !mayTell(before.level)) return [before, null];
    return [null, { news: serious.length === 0 ? 'over' : 'ended', cause: before.cause, episode: before }];
  }
  const ended = notified.find((each) => isOver(each, nowMs))?.problem;
  if (ended === undefined || !mayTell(alertPolicyForProblem(ended)?.level ?? 'notify')) return null;
  const cause = unresolvedNotifiedProblem(notified)!;
  const level = here.some(({ problem }) => isPage(problem)) ? 'page' : 'notify';
  const left = notified.filter(({ problem }) => problem !== ended);
  const named = left.map((each) => (each.problem === cause ? { ...each, named: true } : each));
  const episode: AlertEpisode = { ...before, cause, level, told: named };
  return [episode, { news: 'ended', cause: ended, episode }];
}

/** While nothing else went wrong. */
function remind(before: AlertEpisode, { nowMs, answerMs, mayTell }: AlertObservation): Next {
  const { toldMs, askedMs, answeredBy, level, cause } = before;
  if (answeredBy !== null || !mayTell(level)) return [before, null];
  const isUnanswered = level === 'page' && answerMs !== null && askedMs !== null && nowMs - askedMs >= answerMs;
  if (!isUnanswered && nowMs - toldMs < REMIND_MS[level]) return [before, null];
  const episode: AlertEpisode = { ...before, toldMs: nowMs, askedMs: isUnanswered ? null : askedMs };
  return [episode, { news: isUnanswered ? 'unanswered' : 'still', cause, episode }];
}
