// Gives a failed scheduled run its alert. The run's result is the first notification of that alert, unless an open one has reported the
// cause already. Pure.

import type { Problem } from '../../../shared/model/health.ts';
import type { NotificationChannel } from '../../../shared/model/schedule.ts';
import { causesOfProblem, isAftermath, isExplainedBy } from './causes.ts';
import { beginEpisode, isReminderDue, type AlertEpisode } from './episode.ts';

export interface FailedRun {
  /** The failure of the schedule, and the questions that its run has left open. */
  readonly problems: readonly Problem[];
  /** Each of these has to hear of the cause once. */
  readonly channels: readonly NotificationChannel[];
  /** These hear of every alert. */
  readonly alertChannels: readonly NotificationChannel[];
  readonly nowMs: number;
}

export interface ResultDelivery {
  /** The channels that have not heard of the cause. */
  readonly channels: readonly NotificationChannel[];
  readonly episode?: AlertEpisode;
}

export function takeUpFailedRun(
  before: readonly AlertEpisode[],
  run: FailedRun,
): readonly [readonly AlertEpisode[], ResultDelivery] {
  let [open, delivery]: [readonly AlertEpisode[], ResultDelivery] = [before, { channels: [] }];
  for (const problem of run.problems) {
    const [episode, unaware] = takeUp(problem, open, run);
    open = open.some(({ id }) => id === episode.id)
      ? open.map((each) => (each.id === episode.id ? episode : each))
      : [...open, episode];
    delivery = {
      channels: [...new Set([...delivery.channels, ...unaware])],
      episode: delivery.channels.length > 0 ? delivery.episode! : episode,
    };
  }
  return [open, delivery];
}

/** Also those that seem to be over, because nobody has heard of their end yet. */
const problemsOf = ({ told }: AlertEpisode): readonly Problem[] => told.map(({ problem }) => problem);

function takeUp(
  problem: Problem,
  open: readonly AlertEpisode[],
  { channels, alertChannels, nowMs }: FailedRun,
): readonly [AlertEpisode, readonly NotificationChannel[]] {
  const causes = causesOfProblem(problem);
  const isSame = ({ id }: Problem): boolean => id === problem.id;
  const reportsCause = (other: Problem): boolean =>
    causes.length === 0 ? isSame(other) : causesOfProblem(other).some((cause) => causes.includes(cause));
  const reporting = open.filter((each) => problemsOf(each).some(reportsCause));
  const own = open.find(({ told }) => told.some((each) => isSame(each.problem))) ?? reporting[0];
  if (own === undefined) return [{ ...beginEpisode(problem, [], nowMs), channels }, channels];
  // An alert that no console follows any more sends no reminder, so the result takes its place.
  const recent = reporting.filter((each) => !isReminderDue({ ...each, level: 'notify' }, nowMs));
  const isKnown = causes.length === 0 ? recent.length > 0 : isExplainedBy(problem, recent.flatMap(problemsOf));
  const aware = isKnown ? [...alertChannels, ...recent.flatMap((each) => each.channels ?? [])] : [];
  const named = !isKnown || own.told.some((each) => isSame(each.problem) && each.named);
  const episode: AlertEpisode = {
    ...own,
    ...(!isKnown && { toldMs: nowMs }),
    ...((isSame(own.cause) || (!isKnown && own.level === 'notify')) && { cause: problem }),
    channels: [...new Set([...(own.channels ?? []), ...channels])],
    told: [...own.told.filter((each) => !isSame(each.problem)), { problem, atMs: nowMs, named, goneMs: null }],
  };
  return [episode, channels.filter((channel) => !aware.includes(channel))];
}

/** For a connection that leads to other servers now. Its stores and schedules are the same, so their alerts still get their end. */
export function withoutServerProblems(open: readonly AlertEpisode[]): readonly AlertEpisode[] {
  return open.flatMap((episode) => {
    const told = episode.told.filter(({ problem }) => isAftermath(problem));
    return told.length > 0 ? { ...episode, level: 'notify', told } : [];
  });
}
