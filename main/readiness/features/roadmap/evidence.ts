// Reads the evidence of a plan. Points and readings are read now; runs, probes, audits and measurements are looked up, and never started.
// What cannot be read is not known, and keeps nothing else from being read.

import { AppError } from '../../../../shared/errors.ts';
import type { RoadmapTaskEvidence } from '../../../../shared/model/readiness/roadmap.ts';
import type { ScorecardPointResult } from '../../../../shared/model/readiness/scorecard.ts';
import type { RunSummary } from '../../../../shared/model/run.ts';
import { inBothLanguages, say, type Wording } from '../../../../shared/text.ts';
import { isUrlOnSite } from '../../../fleet/profiles/site-of.ts';
import { errorWordingWithHint } from '../../../kit/app-error.ts';
import { mapConcurrently } from '../../../kit/at-once.ts';
import { waitForStreamState, withTimeout } from '../../../kit/within-time.ts';
import { READING_DEFINITIONS } from '../../../runbooks/readings/all-readings.ts';
import {
  evaluateComparison,
  isEqualityOperator,
  conditionComparison,
  compileReadingAssertion,
  judgeReading,
  readValueOrUnknown,
} from '../../../runbooks/files/conditions.ts';
import { durationMs, type ReadingCondition } from '../../../runbooks/files/format.ts';
import { describeAssertionResult } from '../../../runbooks/files/test-words.ts';
import type { RunbookContext } from '../../../runbooks/engine/runbook.ts';
import { readLatestCdnAudit } from '../../../web/features/cdn/kept-audit.ts';
import { findRunbookInfo } from '../../../runbooks/engine/runbook.ts';
import { earlierSecurityFindings } from '../security/probings.ts';
import { readWebVitalsHistory } from '../../../web/features/vitals/kept-measurements.ts';
import type { EvidenceRequirement, RoadmapPlanTask } from './plan-file.ts';
import { cdnAuditEvidence, DAY_MS, securityProbeEvidence, vitalsEvidence, type ExpiringEvidence } from './reports.ts';
import { roadmapWording } from './words.ts';
import {
  qualifiedRunbookId,
  unqualifiedRunbookId,
  runbookIdOfRun,
  shippedRunbookId,
} from '../../../../shared/runbook-id.ts';
import { judgeRun } from '../../../../shared/model/runs/verdict.ts';
import type { RoadmapServices } from './services.ts';

const PATIENCE_MS = 30_000;
const AT_ONCE = 4;
const RUN_DAYS = 90;
const REPORT_DAYS = 30;
const MAX_LINES = 6;

export interface RoadmapTaskWithEvidence {
  readonly task: RoadmapPlanTask;
  readonly evidence: readonly RoadmapTaskEvidence[];
  readonly atMs: number;
  readonly untilMs: number;
}

const unknown = (said: Wording): ExpiringEvidence => ({ state: 'unknown', says: [said], place: null });

/** Throws where the connection is not open. */
export async function readRoadmapEvidence(
  engine: RoadmapServices,
  profileId: string,
  tasks: readonly RoadmapPlanTask[],
  isShippedPlan: boolean,
  signal: AbortSignal,
): Promise<readonly RoadmapTaskWithEvidence[]> {
  const { clock } = engine;
  const context = await engine.contextOf(profileId, signal);
  const { profile } = context;
  const atMs = clock.now();
  const withEvidence = tasks.filter(({ evidence }) => evidence !== undefined);
  const all = new Map(
    withEvidence.flatMap(({ evidence = [] }) => evidence).map((asked) => [JSON.stringify(asked), asked]),
  );
  const points = [...all.values()].flatMap(({ point }) => point ?? []);
  let judged: Promise<readonly ScorecardPointResult[]> | undefined;

  async function read(asked: EvidenceRequirement): Promise<ExpiringEvidence> {
    const { point, reading, run, security, cdn, vitals, kit } = asked;
    const age = { nowMs: atMs, days: asked['within-days'] ?? (run === undefined ? REPORT_DAYS : RUN_DAYS) };
    if (point !== undefined) {
      judged ??= engine.self().call('scorecard.judge', { profileId, points }, { signal });
      return pointEvidence(point, await judged);
    }
    if (reading !== undefined) return readingEvidence({ ...asked, reading }, context);
    if (run !== undefined) return runEvidence(engine, context, isShippedPlan ? shippedRunbookId(run) : run, asked, age);
    if (kit !== undefined) return kitEvidence(engine, context, kit);
    if (security !== undefined) {
      const { report, loginPaths, origins } = await engine.self().call('security.last', { profileId }, { signal });
      const kinds = [
        ...(['redis', 'mongo'] as const).filter((kind) => profile[kind] !== undefined),
        ...(origins.length > 0 ? (['site'] as const) : []),
      ];
      return securityProbeEvidence(security, report, age, {
        kinds,
        loginPaths,
        earlier: await earlierSecurityFindings(engine, profile),
      });
    }
    if (cdn !== undefined) return cdnAuditEvidence(cdn, await readLatestCdnAudit(engine, profileId), age);
    const { site } = profile;
    const measurements = (await readWebVitalsHistory(engine, profileId)).filter(
      ({ address }) => site && isUrlOnSite(site, new URL(address)),
    );
    return vitalsEvidence(vitals ?? 'measured', measurements, age);
  }

  const readOrSayWhy = async ([key, asked]: readonly [string, EvidenceRequirement]): Promise<
    readonly [string, ExpiringEvidence]
  > => {
    try {
      return [key, await read(asked)];
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof AppError) return [key, unknown(errorWordingWithHint(error))];
      engine.report(error);
      return [key, unknown(roadmapWording('failed'))];
    }
  };
  const found = new Map(await mapConcurrently([...all], AT_ONCE, readOrSayWhy, signal));
  return withEvidence.map((task) => {
    const own = (task.evidence ?? []).map((asked) => found.get(JSON.stringify(asked))!);
    return {
      task,
      atMs,
      untilMs: Math.min(atMs + DAY_MS, ...own.flatMap(({ untilMs }) => untilMs ?? [])),
      evidence: own.map(({ state, says, place }) => ({ state, place, says: shortened(says) })),
    };
  });
}

function shortened(says: readonly Wording[]): readonly Wording[] {
  const more = says.length - MAX_LINES;
  return more > 1 ? [...says.slice(0, MAX_LINES), roadmapWording('more', { more })] : says;
}

const POINT_STATES: Readonly<Record<ScorecardPointResult['state'], RoadmapTaskEvidence['state']>> = {
  earned: 'holds',
  missing: 'missing',
  stale: 'missing',
  unknown: 'unknown',
  'not-used': 'not-used',
};

function pointEvidence(id: string, judged: readonly ScorecardPointResult[]): ExpiringEvidence {
  const point = judged.find((each) => each.id === id);
  if (point === undefined) return unknown(roadmapWording('gone', { name: id }));
  const { state, title, evidence, remedy, staleAtMs } = point;
  const earnsIt =
    'place' in remedy
      ? remedy.place
      : `#/runbooks/${remedy.runbookId}?${new URLSearchParams(remedy.parameters)}`.replace(/\?$/, '');
  return {
    state: POINT_STATES[state],
    says: [roadmapWording(`point.${state}`, { title }), ...evidence],
    place: POINT_STATES[state] === 'missing' ? earnsIt : '#/readiness?tab=scorecard',
    ...(staleAtMs !== null && { untilMs: staleAtMs }),
  };
}

async function kitEvidence(
  engine: RoadmapServices,
  context: RunbookContext,
  kind: NonNullable<EvidenceRequirement['kit']>,
): Promise<ExpiringEvidence> {
  const product = kind === 'redis' ? 'redis' : 'mongo';
  if (!context[product]) return { state: 'not-used', says: [roadmapWording(`without.${product}`)], place: null };
  const { profile, signal } = context;
  const { servers } = await engine.self().call('provision.compare', { profileId: profile.id, answers: {} }, { signal });
  const lines = servers.filter((server) => server.kind === kind).flatMap((server) => server.lines);
  const place = '#/readiness?tab=provisioning';
  for (const [state, evidence] of [
    ['differs', 'missing'],
    ['unknown', 'unknown'],
  ] as const) {
    const settings = [...new Set(lines.filter((line) => line.state === state).map(({ setting }) => setting))];
    if (settings.length > 0)
      return { state: evidence, says: [roadmapWording(`kit.${state}`, { settings: settings.join(', ') })], place };
  }
  return {
    state: lines.length > 0 ? 'holds' : 'unknown',
    says: [roadmapWording('kit.same', { count: lines.length })],
    place,
  };
}

async function readingEvidence(condition: ReadingCondition, context: RunbookContext): Promise<ExpiringEvidence> {
  const definition = READING_DEFINITIONS.get(condition.reading);
  if (definition === undefined) return unknown(roadmapWording('gone', { name: condition.reading }));
  const absent = (['redis', 'mongo'] as const).find((kind) => definition.name.startsWith(`${kind}.`) && !context[kind]);
  if (absent !== undefined) return { state: 'not-used', says: [roadmapWording(`without.${absent}`)], place: null };
  const test = compileReadingAssertion(condition, {});
  const { clock, signal } = context;
  const found = await readValueOrUnknown(() =>
    withTimeout(definition.read(context, test.of), { clock, signal, timeoutMs: PATIENCE_MS }),
  );
  const holds = test.operator === null ? null : judgeReading(found, test.operator, test.value);
  const said = describeAssertionResult(test, definition, found, holds === true);
  const lines = { en: said.en.split('\n'), ar: said.ar.split('\n') };
  return {
    state: holds ? 'holds' : holds === null ? 'unknown' : 'missing',
    says: lines.en.map((_, index) => inBothLanguages((language) => lines[language][index]?.trim() ?? '')),
    place: null,
  };
}

/**
 * The newest run that came to an end decides, and a dry run is none. Where a parameter is asked for, only runs that were done count:
 * a load that failed at 50,000 users says nothing against 1,000.
 */
async function runEvidence(
  engine: RoadmapServices,
  { profile, signal }: RunbookContext,
  named: string,
  asked: EvidenceRequirement,
  { nowMs, days }: { readonly nowMs: number; readonly days: number },
): Promise<ExpiringEvidence> {
  const found = findRunbookInfo(engine.library, named);
  const { id: runbookId = unqualifiedRunbookId(named), texts } = found ?? {};
  const isOfIt = (run: RunSummary): boolean =>
    found ? runbookIdOfRun(run) === qualifiedRunbookId(found) : run.runbookId === runbookId;
  const { parameter } = asked;
  const comparison = conditionComparison(asked);
  const ends = parameter === undefined ? ['done', 'failed', 'incomplete'] : ['done'];
  const runs = (await engine.runbooks.history({ profileId: profile.id, runbookIds: [runbookId] })).filter(
    (run) => isOfIt(run) && !run.dryRun && ends.includes(run.status),
  );

  const limit = { holds: () => true, late: 'kit.no-answer-time', timeoutMs: PATIENCE_MS, signal } as const;
  const stateOf = (runId: string) => waitForStreamState(engine.self(), 'run.watch', { runId }, limit);

  async function fits({ id: runId }: RunSummary): Promise<boolean> {
    if (parameter === undefined || comparison === null) return true;
    const { parameters } = (await stateOf(runId)).plan;
    const { operator, value } = comparison;
    const given = Object.hasOwn(parameters, parameter) ? parameters[parameter]!.split(/[\s,]+/).filter(Boolean) : [];
    const wanted = typeof value === 'object' ? value.map(String) : String(value);
    return given.some((one) =>
      isEqualityOperator(operator)
        ? evaluateComparison(one, operator, wanted)
        : evaluateComparison(Number(one), operator, Number(wanted)),
    );
  }

  const shortestMs = asked.lasted === undefined ? 0 : durationMs(asked.lasted);
  async function isTooShort({ id: runId, status }: RunSummary): Promise<boolean> {
    if (shortestMs === 0 || status !== 'done') return false;
    // The time between the steps does not count, because a run can be paused there.
    const stepsMs = Object.values((await stateOf(runId)).steps).map(({ startedMs, endedMs }) =>
      startedMs === null || endedMs === null ? 0 : endedMs - startedMs,
    );
    return stepsMs.reduce((sum, ms) => sum + ms, 0) < shortestMs;
  }

  const title = inBothLanguages((language) =>
    texts ? say(texts[language] ?? texts.en, { key: 'title' }, language) : runbookId,
  );
  const runbook =
    parameter === undefined || comparison === null
      ? roadmapWording('run.name', { title })
      : roadmapWording(`run.${comparison.operator}`, { title, parameter, value: [comparison.value].flat().join(', ') });
  const place = `#/runbooks/${runbookId}`;
  for (const run of runs) {
    if (!(await fits(run)) || (await isTooShort(run))) continue;
    const about = { runbook, atMs: run.endedMs ?? run.startedMs, by: run.operator, days };
    const untilMs = about.atMs + days * DAY_MS;
    if (run.status !== 'done')
      return { state: 'missing', says: [roadmapWording('run.failed', about)], place: `#/runs/${run.id}` };
    if (judgeRun(await stateOf(run.id)).checklistShortfall)
      return { state: 'missing', says: [roadmapWording('run.unmet', about)], place: `#/runs/${run.id}` };
    if (untilMs <= nowMs) return { state: 'missing', says: [roadmapWording('run.old', about)], place };
    return { state: 'holds', says: [roadmapWording('run.done', about)], place: `#/runs/${run.id}`, untilMs };
  }
  const none = roadmapWording(shortestMs === 0 ? 'run.none' : 'run.none-lasted', { runbook, shortestMs });
  return { state: 'missing', says: [none], place };
}
