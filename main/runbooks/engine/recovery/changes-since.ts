// Finds out whether somebody has changed the target of an interrupted run: another run, on this machine or another, or a person by hand. Such a
// run is not resumed, because its plan was confirmed for servers that no longer exist in that state.

import { formatAddress } from '../../../../shared/address.ts';
import { journalKey, type StepJournal } from '../../../../shared/model/runs/journal-key.ts';
import { matchesWildcard } from '../../../../shared/name-patterns.ts';
import { someOf, type Wording } from '../../../../shared/text.ts';
import { isStagingCollection } from '../../../backup/staging.ts';
import { errorPart } from '../../../kit/app-error.ts';
import { unknownIf, isServerFailure } from '../../../kit/evidence.ts';
import { readCollectionsOfDatabases } from '../../../servers/mongo/collections/list-collections.ts';
import type { MongoAccess } from '../../../servers/mongo/mongo-access.ts';
import { addToMongoRunList, mongoRunsAfter } from '../../lease/mongo-run-list.ts';
import { continuityKey } from '../harm/continuity/watch.ts';
import type { RunRecord } from '../records/run-record.ts';
import type { ActStep, Runbook, RunbookContext, Step } from '../runbook.ts';
import { journalOfRun, type RunExecutionContext } from '../step-context.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import { claimOf, doClaimsCollide, replacedCollectionsOf, type RunClaim } from './claim.ts';
import { countRedisTraces, redisTraceKindOf } from './redis-traces.ts';

/** A part is null if the run does not need it, or if the servers did not tell. */
interface TargetAtStart {
  readonly isListedInMongo: true | null;
  readonly redisTraces: Readonly<Record<string, number>> | null;
  /** The UUIDs of the collections that the run replaces, by namespace. */
  readonly collections: Readonly<Record<string, string>> | null;
}

const TARGET = journalKey<TargetAtStart>('engine.target');

/** Leaves the run's trace on the servers, and records its target in the journal. A resumed run has done that before. */
export async function recordTarget(execution: RunExecutionContext): Promise<void> {
  const { runbook, view, steps, observer } = execution;
  const [journal, claim] = [journalOfRun(execution), claimOf(runbook, view.record(), steps)];
  if (claim === null || journal.recorded(TARGET) !== undefined) return;
  const areas = runbookTargetAreas(runbook, view.record().data);
  const [redis, mongo] = [
    areas.includes('redis') ? observer.redis : null,
    areas.includes('mongo') ? observer.mongo : null,
  ];
  const [kind, replaced] = [redisTraceKindOf(claim), replacedCollectionsOf(steps)];
  const isListed = claim.namespaces.length > 0 || claim.isRevertible;
  const [isListedInMongo, redisTraces, collections] = await Promise.all([
    mongo && isListed ? addToMongoRunList(mongo, claim).then(() => true as const, unknownIf(isServerFailure)) : null,
    redis && kind ? countRedisTraces(redis, kind, true).catch(unknownIf(isServerFailure)) : null,
    mongo && replaced.length > 0 ? readCollectionIds(mongo, replaced).catch(unknownIf(isServerFailure)) : null,
  ]);
  if (isListedInMongo || redisTraces || collections)
    await journal.record(TARGET, { isListedInMongo, redisTraces, collections });
}

async function readCollectionIds(
  mongo: MongoAccess,
  patterns: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const databases = await readCollectionsOfDatabases(
    mongo.client(),
    patterns.map((pattern) => pattern.split('.', 1)[0]!),
  );
  const ids = [...databases].flatMap(([database, collections]) =>
    [...collections]
      .filter(([name]) => !name.startsWith('system.') && !isStagingCollection(name))
      .map(([name, { uuid, type }]) => [`${database}.${name}`, uuid ?? type] as const),
  );
  return Object.fromEntries(
    ids.filter(([namespace]) => patterns.some((pattern) => matchesWildcard(pattern, namespace))),
  );
}

export interface InterruptedRun {
  readonly runbook: Runbook;
  readonly record: RunRecord;
  readonly steps: readonly Step[];
  readonly journal: StepJournal;
  /** The acts that began, and whose effect the servers show. */
  readonly effective: readonly string[];
  /** The later runs in this machine's journals. */
  readonly laterRuns: readonly { readonly claim: RunClaim; readonly hasActed: boolean }[];
}

/** Returns a sentence for each change. Throws if the servers cannot be read. */
export async function findChangesSince(run: InterruptedRun, context: RunbookContext): Promise<readonly Wording[]> {
  const found = await Promise.all([
    collidingRuns(run, context),
    replacedCollections(run, context),
    replacedPrimary(run, context),
  ]);
  return found.flat();
}

async function collidingRuns(
  { runbook, record, steps, journal, laterRuns }: InterruptedRun,
  { redis, mongo }: RunbookContext,
): Promise<readonly Wording[]> {
  const own = claimOf(runbook, record, steps);
  if (own === null) return [];
  const { isListedInMongo, redisTraces } = journal.recorded(TARGET) ?? {};
  const listed = mongo && isListedInMongo ? await mongoRunsAfter(mongo, own) : [];
  const others = [
    ...laterRuns.filter(({ hasActed }) => hasActed).map(({ claim }) => claim),
    ...listed.filter(({ runId }) => !laterRuns.some(({ claim }) => claim.runId === runId)),
  ];
  const colliding = others.filter((other) => doClaimsCollide(own, other));
  if (colliding.length > 0)
    return colliding
      .slice(0, 3)
      .map(({ runId, runbookId, operator }) => errorPart('stale.run', { runId, runbookId, operator }));
  const kind = redisTraceKindOf(own);
  if (!redis || !redisTraces || !kind) return [];
  const known = laterRuns.filter(({ claim }) => redisTraceKindOf(claim) === kind).length;
  const now = Object.entries(await countRedisTraces(redis, kind, false));
  return now.some(([process, count]) => count > (redisTraces[process] ?? Infinity) + known)
    ? [errorPart(`stale.${kind}`)]
    : [];
}

/** Once the act has begun, it knows each collection by its UUID, and refuses any other. */
async function replacedCollections(
  { record, steps, journal }: InterruptedRun,
  { mongo }: RunbookContext,
): Promise<readonly Wording[]> {
  const before = journal.recorded(TARGET)?.collections;
  const patterns = replacedCollectionsOf(steps);
  if (!mongo || !before || replacedCollectionsOf(steps.filter(({ id }) => record.begun.includes(id))).length > 0)
    return [];
  const changed = Object.entries(await readCollectionIds(mongo, patterns)).filter(([name, id]) => before[name] !== id);
  return changed.length === 0 ? [] : [errorPart('stale.collections', { names: someOf(changed.map(([name]) => name)) })];
}

/** A failover with a condition, as in a rolling restart, decides by itself whether it is still needed. */
async function replacedPrimary(
  { record, steps, journal, effective }: InterruptedRun,
  { redis, mongo }: RunbookContext,
): Promise<readonly Wording[]> {
  const next = steps.find(
    (step): step is ActStep =>
      step.kind === 'act' && step.replacesPrimary !== undefined && record.state.steps[step.id]?.status !== 'done',
  );
  if (next === undefined || next.when || effective.includes(next.id)) return [];
  const { primary, successors } = next.replacesPrimary!;
  const changed = [errorPart('stale.failover', { primary })];
  const known = {
    ...journal.recorded(continuityKey('mongo'))?.servers,
    ...journal.recorded(continuityKey('redis'))?.servers,
  };
  const history = known[primary]?.history;
  if (history?.kind === 'mongo') return mongo && (await mongo.read()).summary.term > history.term ? changed : [];
  const nodes = Object.values((await redis?.read().catch(unknownIf(isServerFailure)))?.nodes ?? {});
  const hasChanged = [primary, ...successors].flatMap((name) => {
    const then = known[name]?.history;
    const now = nodes.find((node) => formatAddress(node) === name && node.presence === 'live');
    return then?.kind === 'redis' && now?.replicationId ? [now.replicationId !== then.id] : [];
  });
  if (!record.begun.includes(next.id)) return hasChanged.includes(true) ? changed : [];
  // The act's own work changes a successor's history early, and the old primary's last. A resumable act changes them in any order.
  return hasChanged[0] === true && !next.isResumable ? changed : [];
}
