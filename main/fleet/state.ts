// What is known of a fleet: nothing before the first reading (`clock.tick` is 0 exactly until then), and after each tick what its
// readings make of the state before. Pure; it invents nothing.

import type { ErrorCode } from '../../shared/errors.ts';
import {
  isMongosRouterError,
  type FleetReadError,
  type FleetProfile,
  type FleetState,
} from '../../shared/model/fleet.ts';
import { worseHealth, type FleetEvent, type Health, type Problem, presentIn } from '../../shared/model/health.ts';
import type { Profile } from '../../shared/model/profile.ts';
import { roundedAge, text, someOf } from '../../shared/text.ts';
import { rowsOfTable } from '../../shared/wire/table.ts';
import { appError } from '../kit/app-error.ts';
import type { FleetArea, PollTick } from './areas/area.ts';
import { appServerProblems, isAppProblemUnanswered } from './areas/apps/problems.ts';
import { BACKUPS_FLEET_AREA } from './areas/backups/backups.ts';
import { createFleetEvent } from './areas/event.ts';
import {
  errorValuesInSentence,
  problemFinding,
  type BackupProblemContext,
  type ProblemFinding,
  type ProblemRule,
  type ProblemRuleContext,
} from './areas/finding.ts';
import { moveProblems } from './move/move-problems.ts';
import { scheduleProblems } from './areas/schedule-problems.ts';
import { customAlertRuleProblems } from './areas/own-rules.ts';
import { MONGO_FLEET_AREA } from './areas/mongo/mongo.ts';
import { replSetNotInitiatedProblem } from './areas/mongo/service-problems.ts';
import { REDIS_FLEET_AREA } from './areas/redis/redis.ts';
import type { ReadingOutcome } from './area-reader.ts';
import { formatAddress } from '../../shared/address.ts';
import { guideTo } from './diagnosis/common-rows.ts';
import { withPrecedingRun } from './diagnosis/clues.ts';
import { diagnose } from './diagnosis/diagnose.ts';
import { NO_PROBE, type Probe } from './diagnosis/probe.ts';
import { rankOf } from './diagnosis/links.ts';
import { isError, isErrorOf, isOrQuotesError } from '../../shared/errors/kinds.ts';
import { countsFor } from '../../shared/backups/stores/own-sets.ts';

export const FLEET_AREAS: readonly FleetArea[] = [REDIS_FLEET_AREA, MONGO_FLEET_AREA, BACKUPS_FLEET_AREA];

export function initialFleetState(profile: Profile, readOnly: boolean, intervalMs: number): FleetState {
  return {
    profile: toFleetProfile(profile, readOnly),
    clock: { tick: 0, atMs: 0, intervalMs, tookMs: 0 },
    redis: null,
    mongo: null,
    backups: null,
    trouble: { redis: null, mongo: null, backup: null },
    redisNodes: {},
    redisFigures: {},
    mongoMembers: {},
    mongoFigures: {},
    mongoCollections: {},
    appServers: {},
    problems: {},
    events: {},
  };
}

const MANY_SERVERS = 200;

/** True where there are so many servers that work for each of them would hold up the page. */
export function isLargeFleet({ redisNodes }: FleetState): boolean {
  return rowsOfTable(redisNodes).length >= MANY_SERVERS;
}

export function toFleetProfile({ id, name, environment, colour }: Profile, readOnly: boolean): FleetProfile {
  return { id, name, environment, colour, readOnly };
}

/** Problems and events are not touched here; they are found by comparing what this returns. */
export function applyPollToFleetState(before: FleetState, tick: PollTick): FleetState {
  const { startedMs, endedMs: atMs, intervalMs } = tick;
  const trouble = FLEET_AREAS.map(({ name, part }) => {
    const isFirstAnswerLate = tick[part].kind === 'late' && before[part] === null && before.trouble[name] === null;
    const outcome = isFirstAnswerLate ? NO_ANSWER_YET : tick[part];
    return [name, troubleAfter(before.trouble[name], outcome, atMs)];
  });
  return {
    ...before,
    clock: { tick: before.clock.tick + 1, atMs, intervalMs, tookMs: atMs - startedMs },
    trouble: Object.fromEntries(trouble) as FleetState['trouble'],
    ...(tick.apps?.kind === 'read' && {
      appServers: Object.fromEntries(tick.apps.reading.servers.map((app) => [app.name, app])),
      ...(tick.apps.reading.figures && { appFigures: tick.apps.reading.figures }),
    }),
    ...FLEET_AREAS.reduce<Partial<FleetState>>((parts, area) => ({ ...parts, ...area.join(before, tick) }), {}),
  };
}

/** Without it a profile whose servers are slow to answer would look as if it had none. */
const NO_ANSWER_YET: ReadingOutcome<never> = { kind: 'failed', error: appError('timeout', 'fleet.no-answer-yet') };

function troubleAfter(
  before: FleetReadError | null,
  outcome: ReadingOutcome<unknown>,
  nowMs: number,
): FleetReadError | null {
  if (outcome.kind === 'read') return null;
  if (outcome.kind !== 'failed') return before;
  const { code, id, facts, message, hint = null, text, hintText } = outcome.error;
  return {
    code,
    message,
    hint,
    ...(id && { id }),
    ...(facts && { facts }),
    ...(text && { text }),
    ...(hintText && { hintText }),
    sinceMs: before?.sinceMs ?? nowMs,
  };
}

/** The state with its problems, each with since when it stands, and every area's health no better than the worst of them. */
export function withFleetProblems(state: FleetState, known: BackupProblemContext, look: Probe = NO_PROBE): FleetState {
  const { atMs: nowMs } = state.clock;
  const before = state.problems;
  const view = { ...known, state, nowMs, wasProblem: (id: string) => Object.hasOwn(before, id) };
  const readable = FLEET_AREAS.filter(({ name }) => state.trouble[name] === null);
  const rules = [
    unreachableProblems,
    scheduleProblems,
    halfDoneRunProblems,
    moveProblems,
    clockProblems,
    customAlertRuleProblems,
    outlookProblems,
    appServerProblems,
    ...readable.flatMap((area) => area.problems),
  ];
  const problems: Record<string, Problem> = {};
  const redisBackups = Object.values(look.views.redis.length > 0 ? (known.backups?.sets ?? {}) : {})
    .filter((set) => set.redis !== null && countsFor(set, state.profile.id))
    .toSorted((a, b) => b.finishedMs - a.finishedMs);
  const evidence = {
    ...look.views,
    state,
    isResharding: Boolean(known.slotWork?.length),
    redisBackups,
    restarts: known.restarts,
  };
  for (const { beganMs = nowMs, ...found } of diagnose(
    rules.flatMap((rule) => rule(view)),
    evidence,
    look.earlier,
  ))
    problems[found.id] = withPrecedingRun(
      { ...found, rank: rankOf(found), sinceMs: before[found.id]?.sinceMs ?? Math.min(beganMs, nowMs) },
      known,
    );
  for (const [id, stood] of Object.entries(before))
    if (!(id in problems) && (isUnanswered(stood, state) || isAppProblemUnanswered(id, state, known.rules)))
      problems[id] = stood;
  const summaries = FLEET_AREAS.flatMap(({ name, part }) => {
    const summary = state[part];
    const own = Object.values(problems).filter(({ area }) => area === name);
    return summary === null
      ? []
      : [
          [
            part,
            {
              ...summary,
              health: own.reduce<Health>((worst, { health }) => worseHealth(worst, health), summary.health),
            },
          ],
        ];
  });
  return { ...state, problems, ...(Object.fromEntries(summaries) as Partial<FleetState>) };
}

/** One such problem speaks of several servers, and its id names none of them. */
const OF_ANY_SERVER: readonly Problem['kind'][] = ['redis.own-rule', 'mongo.own-rule', 'redis.no-max-memory'];

/** A server that is late has said nothing new: what stood of it stands on. */
function isUnanswered({ kind, area, subject }: Problem, { redisNodes, mongoMembers }: FleetState): boolean {
  const servers: Readonly<Record<string, { readonly presence: string }>> = area === 'redis' ? redisNodes : mongoMembers;
  const isLate = ({ presence }: { readonly presence: string }): boolean => presence === 'late';
  if (OF_ANY_SERVER.includes(kind)) return Object.values(servers).some(isLate);
  const server = servers[subject.id ?? ''];
  return server !== undefined && isLate(server);
}

/** Codes that have an advice of their own in the texts, for errors that bring none. */
const ADVISED: readonly string[] = ['unreachable', 'timeout', 'denied'] satisfies readonly ErrorCode[];

const isOfSignIn = (error: FleetReadError): boolean =>
  isErrorOf(error, 'sign-in') ||
  isError(
    error,
    'kubernetes.not-signed-in',
    'kubernetes.plugin-failed',
    'kubernetes.plugin-unconfirmed',
    'kubernetes.no-plugin',
    'kubernetes.plugin-late',
    'kubernetes.plugin-terminal',
  );
const isOfKubernetesApi = (error: FleetReadError): boolean =>
  isErrorOf(error, 'kubernetes') && !isError(error, 'kubernetes.no-pod', 'kubernetes.not-found', 'kubernetes.refused');

/** Nothing else is judged in an area that cannot be read at all. */
const unreachableProblems: ProblemRule = ({ state }) =>
  FLEET_AREAS.flatMap(({ name }): ProblemFinding[] => {
    const trouble = state.trouble[name];
    if (trouble === null) return [];
    const notInitiated = replSetNotInitiatedProblem(trouble);
    if (notInitiated !== null) return [notInitiated];
    const { code, hint } = trouble;
    const cause = hint !== null ? 'hinted' : ADVISED.includes(code) ? code : 'other';
    const values = errorValuesInSentence(trouble);
    if (isError(trouble, 'redis.script'))
      return [
        problemFinding('critical', 'redis.unreachable', {
          cause,
          values,
          runbook: { id: 'redis.kill-script', parameters: {} },
        }),
      ];
    const isExpired = isOrQuotesError(trouble, 'connect.expired');
    if (isMongosRouterError(trouble)) return [problemFinding('unknown', 'mongo.router', { values })];
    const found = problemFinding('critical', `${name}.unreachable`, { cause, values });
    if (name === 'backup') return [found];
    // Otherwise nothing says that the servers are down, so the way out of a total failure would mislead.
    if (code !== 'denied' && code !== 'limited' && !isExpired && !isOfSignIn(trouble) && !isOfKubernetesApi(trouble))
      return [{ ...found, runbook: guideTo('emergency.total-failure') }];
    if (isOrQuotesError(trouble, 'redis.clients'))
      return [{ ...found, title: text('problem.redis.unreachable.title.full') }];
    if (isOfSignIn(trouble)) return [{ ...found, title: text(`problem.${name}.unreachable.title.sign-in`) }];
    if (!isExpired) return [found];
    const runbook = name === 'mongo' ? guideTo('mongo.renew-certificates') : undefined;
    return [{ ...found, title: text(`problem.${name}.unreachable.title.expired`), ...(runbook && { runbook }) }];
  });

/** What happened between two consecutive states. Nothing is news before there was something to compare with. */
export function fleetEventsBetween(before: FleetState, after: FleetState, agreed = before): FleetEvent[] {
  const unreachable = FLEET_AREAS.flatMap(({ name }) => {
    const trouble = after.trouble[name];
    if (trouble === null || before.trouble[name] !== null || before.clock.tick === 0) return [];
    return [
      createFleetEvent(after.clock.atMs, 'critical', `${name}.unreachable`, 'all', {
        message: errorValuesInSentence(trouble).message,
      }),
    ];
  });
  const comparable = FLEET_AREAS.filter(
    ({ name, part }) => before[part] !== null && after[part] !== null && after.trouble[name] === null,
  );
  return [...unreachable, ...comparable.flatMap((area) => area.events(before, after, agreed))];
}

// What has filled up steadily for hours, and will be full within a day.

const DAY_MS = 86_400_000;
/** It is reckoned anew all the time, and must not come and go with each reckoning. */
const STILL_MS = 2 * DAY_MS;

/** A server that went away has no disk to fill. */
const outlookProblems: ProblemRule = ({ state, outlook = [], nowMs, wasProblem }) =>
  outlook.flatMap(({ kind, subject, fullAtMs }): ProblemFinding[] => {
    const about = kind === 'disk' ? 'mongo.disk-soon' : 'redis.memory-soon';
    const server = state.redisNodes[subject] ?? state.mongoMembers[subject];
    const leftMs = fullAtMs - nowMs;
    const mostMs = wasProblem(`${about}/${subject}`) ? STILL_MS : DAY_MS;
    if (server?.presence !== 'live' || leftMs <= 0 || leftMs > mostMs) return [];
    return [
      problemFinding('attention', about, {
        subject,
        values: { server: formatAddress(server), leftMs: roundedAge(leftMs) },
      }),
    ];
  });

function halfDoneRunProblems({ halfDone = [] }: ProblemRuleContext): ProblemFinding[] {
  return halfDone.map(({ id: runId, runbookId }) =>
    problemFinding('attention', 'run.half-done', { subject: runId, runId, values: { runbookId, runId } }),
  );
}

/** Marsad sees only differences. Where all servers agree with each other, this machine's clock is the likely one. */
function clockProblems({ state }: ProblemRuleContext): ProblemFinding[] {
  const off = [state.redis, state.mongo].flatMap((summary) => summary?.clocksOff ?? []);
  if (off.length === 0) return [];
  const rows = [...presentIn(state.redisNodes), ...presentIn(state.mongoMembers)];
  const answering = rows.filter(({ presence }) => presence !== 'down').length;
  return [...Map.groupBy(off, ({ aheadMs }) => (aheadMs < 0 ? 'clock.ahead' : 'clock.behind'))].map(
    ([kind, servers]) => {
      const offMs = Math.max(...servers.map(({ aheadMs }) => Math.abs(aheadMs)));
      const values = { offMs, servers: someOf(servers.map(({ address }) => address)) };
      return problemFinding('attention', kind, { cause: servers.length < answering ? 'some' : 'all', values });
    },
  );
}
