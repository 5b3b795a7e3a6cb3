// What the engine adds to every plan about where it acts: the Redis database, and a refusal where MongoDB is one shard of a cluster.

import type { Profile } from '../../../../shared/model/profile.ts';
import type { Plan } from '../../../../shared/model/run.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { isShard } from '../../../servers/mongo/reading/set-status.ts';
import type { CheckStep, Runbook, RunbookContext } from '../runbook.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import { ANY_COLLECTION } from './losses.ts';
import { unknownIf, isServerFailure } from '../../../kit/evidence.ts';

export function databaseOfPlan(runbook: Runbook, data: unknown, { redis }: Profile): Pick<Plan, 'database'> {
  if (redis === undefined || !runbookTargetAreas(runbook, data).includes('redis')) return {};
  return { database: runbook.touches?.(data).database ?? 'all' };
}

/** Patterns of the namespaces that a run may write to. One that changes collections and does not say which may write to any. */
export function claimedNamespaces(runbook: Runbook, data: unknown): readonly string[] {
  const changesAny = runbook.intends?.(data).includes('changes-collections');
  return runbook.touches?.(data).collections ?? (changesAny ? [ANY_COLLECTION] : []);
}

/** Patterns of the keys that a run may remove. One that removes keys and does not say which, as a repair of the cluster, may remove any. */
export function claimedKeys(runbook: Runbook, data: unknown): readonly string[] {
  if (!runbook.intends?.(data).includes('removes-keys')) return [];
  const keys = runbook.touches?.(data).keys ?? [];
  return keys.length > 0 ? keys : ['*'];
}

/**
 * A check that never holds, or nothing. What is written to a shard directly bypasses the routers: they do not find new collections, other shards
 * lack a new index, and a rule meets orphaned documents. A set that does not answer is left to the runbook's own checks.
 */
export async function directShardWriteCheck(
  runbook: Runbook,
  data: unknown,
  { mongo }: RunbookContext,
): Promise<readonly CheckStep[]> {
  if (mongo === null || !runbook.intends?.(data).includes('changes-collections')) return [];
  if (!(await isShard(mongo.client()).catch(unknownIf(isServerFailure)))) return [];
  const read = async () => ({ ok: false, text: engineText('engine.shard.refused') });
  return [{ kind: 'check', id: 'not-a-shard', title: engineText('engine.shard'), read }];
}
