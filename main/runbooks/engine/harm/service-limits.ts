// Which runbooks cannot work because the servers do not offer a command to anybody, or because a Kubernetes operator would undo them. The servers
// are asked, and their host names mean nothing. Apart from the administration of a replica set, what a user may not do is left to each runbook.

import type { AppError } from '../../../../shared/errors.ts';
import type { Text } from '../../../../shared/text.ts';
import { appError } from '../../../kit/app-error.ts';
import { unknownIf, isServerFailure } from '../../../kit/evidence.ts';
import type { WithholdableRedisCommand } from '../../../servers/redis/withheld.ts';
import type { Runbook, RunbookContext } from '../runbook.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import type { DeniedCommand } from '../../../servers/mongo/rights.ts';
import { mergeNeeds } from '../../../steps/needs.ts';

/** Without one of these, a server cannot keep a lease. */
const REDIS_LEASE_COMMANDS = ['CLIENT ID', 'CLIENT SETNAME', 'CLIENT LIST'] as const;
const MONGO_LEASE_COMMANDS = ['find', 'findAndModify', 'update'] as const;

type Servers = Pick<RunbookContext, 'mongo' | 'redis' | 'podOperatorOf'>;

/** Before a runbook is planned, called by another, or resumed. */
export async function requireRunbookAvailable(servers: Servers, runbook: Runbook): Promise<void> {
  const refusal = (await unavailableRunbooks(servers, [runbook])).get(runbook.id);
  if (refusal !== undefined) throw refusal;
}

/** Throws `unsupported` if the servers withhold a command that this plan needs. Returns the warnings of what it has to do without. */
export async function checkPlanCommands({ redis, mongo }: Servers, runbook: Runbook, data: unknown): Promise<Text[]> {
  const leased = runbook.effect === 'read' ? [] : runbookTargetAreas(runbook, data);
  const needs = runbook.needs?.ofPlan?.(data) ?? {};
  const ofMongo = [...(needs.mongoCommands ?? []), ...(leased.includes('mongo') ? MONGO_LEASE_COMMANDS : [])];
  const [[command], ofLease] = await Promise.all([
    withheldOf({ redis, mongo }, needs.redisCommands ?? [], ofMongo),
    withheldOf({ redis, mongo }, leased.includes('redis') ? REDIS_LEASE_COMMANDS : [], []),
  ]);
  if (command !== undefined) throw withheldError(redis, command);
  return ofLease.length > 0 ? [engineText('engine.noRedisLease')] : [];
}

async function withheldOf<OfRedis extends WithholdableRedisCommand, OfMongo extends string>(
  { redis, mongo }: Pick<Servers, 'redis' | 'mongo'>,
  ofRedis: readonly OfRedis[],
  ofMongo: readonly OfMongo[],
): Promise<(OfRedis | OfMongo)[]> {
  const [inRedis, inMongo] = await Promise.all([
    redis && ofRedis.length > 0 ? redis.withheld(ofRedis) : [],
    mongo && ofMongo.length > 0 ? mongo.withheld(ofMongo) : [],
  ]);
  return [...inRedis, ...inMongo];
}

function withheldError(redis: Servers['redis'], command: string): AppError {
  const isOfProxy = command === command.toUpperCase() && redis?.isBehindProxy();
  return isOfProxy
    ? appError('unsupported', 'runbook.command-not-proxied', { command }, { advice: 'redis.proxy-withholds.hint' })
    : appError('unsupported', 'runbook.command-removed', { command });
}

const deniedError = ({ command, role }: DeniedCommand): AppError =>
  appError('denied', 'runbook.command-denied', { command, role });

/** For a plan that restarts the primary. */
export async function requireStepDownPrivilege({ mongo }: Pick<Servers, 'mongo'>): Promise<void> {
  const [denied] = (await mongo?.denied(['replSetStepDown'])) ?? [];
  if (denied !== undefined) throw deniedError(denied);
}

/** By runbook id: why it cannot work here. The servers are asked only about what these runbooks need. */
export async function unavailableRunbooks(
  { mongo, redis, podOperatorOf }: Servers,
  runbooks: readonly Runbook[],
): Promise<Map<string, AppError>> {
  const reasons = new Map<string, AppError>();
  function refuse(
    need: 'redisCommands' | 'mongoCommands' | 'mongoPrivileges' | 'noOperatorOn',
    name: string,
    reason: AppError,
  ): void {
    for (const { id, needs } of runbooks)
      if (!reasons.has(id) && needs?.[need]?.some((each) => each === name)) reasons.set(id, reason);
  }
  const all = mergeNeeds(runbooks.map(({ needs: { ofPlan: _ofPlan, ...always } = {} }) => always));
  for (const part of all.noOperatorOn ?? []) {
    // Where nobody can tell, the list marks nothing, and a plan fails with the reason.
    const operator = await (runbooks.length > 1
      ? podOperatorOf?.(part).catch(unknownIf(isServerFailure))
      : podOperatorOf?.(part));
    if (operator)
      refuse('noOperatorOn', part, appError('blocked', 'runbook.operator-undoes', { owner: operator.owner }));
  }
  for (const command of await withheldOf({ redis, mongo }, all.redisCommands ?? [], all.mongoCommands ?? []))
    for (const need of ['redisCommands', 'mongoCommands'] as const)
      refuse(need, command, withheldError(redis, command));
  for (const denied of mongo && all.mongoPrivileges ? await mongo.denied(all.mongoPrivileges) : [])
    refuse('mongoPrivileges', denied.command, deniedError(denied));
  return reasons;
}
