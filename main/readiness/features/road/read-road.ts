// Reads what the stations of the road are judged by. Servers that cannot be read leave their stations unknown, and the others stand.

import { formatAddress } from '../../../../shared/address.ts';
import { AppError } from '../../../../shared/errors.ts';
import type { RoadToClusterProgress } from '../../../../shared/model/readiness/road.ts';
import { isRunActive } from '../../../../shared/model/run.ts';
import { shippedRunbookIdOfRun } from '../../../../shared/runbook-id.ts';
import { errorWording } from '../../../kit/app-error.ts';
import { appsReading } from '../../../runbooks/readings/app-servers.ts';
import { mongoReading, redisReading } from '../../../steps/shared-reading.ts';
import type { RunbookContext } from '../../../runbooks/engine/runbook.ts';
import { findRecentBackup, readAppDriverModes } from '../../runbooks/road-parts.ts';
import { evaluateScaleOutSteps, type ScaleOutFacts, type ValueOrReadFailure } from './stations.ts';
import type { Services } from '../../../features/feature.ts';

export type RoadServices = Services<'clock' | 'labBuiltMs' | 'runbooks' | 'contextOf'>;

async function attempt<T>(work: Promise<T>): Promise<ValueOrReadFailure<T>> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof AppError) || error.code === 'cancelled') throw error;
    return { unread: errorWording(error) };
  }
}

export async function readScaleOutProgress(
  engine: RoadServices,
  profileId: string,
  signal: AbortSignal,
): Promise<RoadToClusterProgress> {
  const context = await engine.contextOf(profileId, signal);
  const { apps: tier, localCommands } = context.profile;
  const sinceMs = engine.labBuiltMs(profileId) ?? 0;
  const runs = Object.values(engine.runbooks.runs.get().state.runs).filter(
    (run) => run.profileId === profileId && shippedRunbookIdOfRun(run).startsWith('road.') && !run.dryRun,
  );
  const starts = runs.map(({ startedMs }) => startedMs).filter((startedMs) => startedMs >= sinceMs);
  const lastDoneMs = (...ids: string[]): number =>
    Math.max(
      0,
      ...runs.map((run) => (run.status === 'done' && ids.includes(shippedRunbookIdOfRun(run)) ? run.startedMs : 0)),
    );
  const [mongo, redis, backup, apps, spares] = await Promise.all([
    context.mongo && attempt(mongoFacts(context)),
    context.redis && attempt(redisFacts(context)),
    attempt(backupFacts(context)),
    appFacts(context),
    context.lab?.places(),
  ]);
  const stations = evaluateScaleOutSteps({
    mongo,
    redis,
    backup,
    apps,
    labPlaces: spares ?? null,
    nginx: tier?.nginx && tier.balancer && localCommands ? tier.balancer : null,
    wereSwitched: lastDoneMs('road.switch-apps') > lastDoneMs('road.replica-set', 'road.cluster-mode'),
  });
  return {
    atMs: engine.clock.now(),
    stations,
    next: stations.find(({ state }) => state === 'open' || state === 'unknown')?.id ?? null,
    unfinishedRunId: runs.find(({ status }) => isRunActive(status) || status === 'interrupted')?.id ?? null,
    sinceMs,
    begunMs: starts.length === 0 ? null : Math.min(...starts),
  };
}

async function mongoFacts(context: RunbookContext) {
  const { summary, members } = await mongoReading(context);
  const all = Object.values(members);
  return {
    name: summary.mode === 'replica-set' ? summary.name : null,
    addresses: all.map(formatAddress),
    serving: all.filter(({ state }) => ['PRIMARY', 'SECONDARY', 'ARBITER'].includes(state)).length,
  };
}

async function redisFacts(context: RunbookContext) {
  const { summary, nodes } = await redisReading(context);
  const all = Object.values(nodes);
  const live = all.filter(({ presence }) => presence === 'live');
  const primaries = live.filter(({ role }) => role === 'primary');
  return {
    mode: summary.sentinel === undefined ? summary.mode : ('sentinel' as const),
    addresses: all.map(formatAddress),
    primaries: primaries.length,
    copied: primaries.filter(({ id }) => live.some(({ primary }) => primary === id)).length,
    owners: all.filter(({ role, ranges }) => role === 'primary' && ranges.length > 0).length,
  };
}

async function backupFacts(context: RunbookContext) {
  const kinds = (['mongo', 'redis'] as const).filter((kind) => context[kind] !== null);
  const sets = await Promise.all(kinds.map((kind) => findRecentBackup(context, kind)));
  return {
    atMs: sets.includes(undefined) || sets.length === 0 ? null : Math.min(...sets.map((set) => set!.finishedMs)),
  };
}

async function appFacts(context: RunbookContext): Promise<ScaleOutFacts['apps']> {
  const instances = context.profile.apps?.instances ?? [];
  if (instances.length === 0) return [];
  const [servers, uses] = await Promise.all([
    appsReading(context),
    Promise.all(instances.map((app) => readAppDriverModes(context, app))),
  ]);
  return servers.map(({ name, state, traffic }, index) => ({
    name,
    address: instances[index]!.upstream ?? '',
    uses: uses[index]!,
    isSilent: state === 'unknown',
    isServing: state === 'healthy' && traffic !== 'drained',
  }));
}
