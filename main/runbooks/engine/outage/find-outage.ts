// Finds out what a run lacks at this moment: its link to the servers, a primary, the confirmation of its lease, or its store.

import { AppError } from '../../../../shared/errors.ts';
import type { Wording } from '../../../../shared/text.ts';
import { errorPart, errorWording } from '../../../kit/app-error.ts';
import { isMongoDriverError } from '../../../kit/evidence.ts';
import { LEASE_TARGET_LABELS } from '../../lease/lease-errors.ts';
import type { RunExecutionContext } from '../step-context.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import { isOutageError } from '../../../servers/connect/server-error.ts';
import { needsOf } from '../../../steps/needs.ts';
import { reactionTo, type Reaction } from '../../../../shared/errors/kinds.ts';

export interface Outage {
  readonly of: 'link' | 'primary' | 'lease' | 'store';
  /** Completes "Waiting for". */
  readonly what: Wording;
}

type Area = 'redis' | 'mongo';

/**
 * A guide or a repair runs while servers are down, and a cluster serves a run without one of its primaries. So those count only if
 * `isSuspected`: a step has failed for the lack of a server.
 */
export async function findOutage(execution: RunExecutionContext, isSuspected: boolean): Promise<Outage | null> {
  const { runbook, view, opened } = execution;
  const { data } = view.record();
  const needs = needsOf(runbook, data);
  const isRepair = needs.bringsPrimary || needs.restartsRedis || needs.healsRedis;
  const changes = runbook.effect !== 'read';
  if (!isSuspected && (isRepair || !(changes || runbook.copiesContent))) return null;
  const needsPrimary = (area: Area): boolean => !isRepair && (isSuspected || (changes && area === 'mongo'));
  const found = await Promise.all(
    runbookTargetAreas(runbook, data).map(async (area): Promise<Outage[]> => {
      const of = await lackOf(execution, area);
      if (of === null || (of === 'primary' && !needsPrimary(area))) return [];
      return [{ of, what: errorPart(`outage.${of}`, { target: LEASE_TARGET_LABELS[area] }) }];
    }),
  );
  const outages = found.flat();
  if (outages.length > 0) return outages.find(({ of }) => of === 'link') ?? outages[0]!;
  try {
    opened.assertHeld();
  } catch (error) {
    if (isOutageError(error)) return { of: 'lease', what: errorPart('outage.lease') };
  }
  return null;
}

const isLive = ({ presence }: { readonly presence: string }): boolean => presence === 'live';

async function lackOf(
  { observer: { redis, mongo } }: RunExecutionContext,
  area: Area,
): Promise<'link' | 'primary' | null> {
  try {
    if (area === 'mongo' && mongo) {
      const live = Object.values((await mongo.read()).members).filter(isLive);
      if (live.length === 0) return 'link';
      return live.some(({ state }) => state === 'PRIMARY' || state === 'STANDALONE') ? null : 'primary';
    }
    if (area === 'redis' && redis) {
      const nodes = Object.values((await redis.read()).nodes);
      if (!nodes.some(isLive)) return 'link';
      const primaries = nodes.filter(({ role }) => role === 'primary');
      return primaries.some(isLive) && primaries.every((node) => isLive(node) || node.ranges.length === 0)
        ? null
        : 'primary';
    }
    return null;
  } catch (error) {
    return error instanceof AppError && ['unreachable', 'timeout'].includes(error.code) ? 'link' : null;
  }
}

/** A bucket may be behind the same link as the servers. Only the step's next try tells whether it is back. */
export function storeOutageOf(error: AppError): Outage {
  return { of: 'store', what: errorPart('outage.store', { message: errorWording(error) }) };
}

/** A step may also throw the error of the MongoDB driver as it is. */
export async function reactionToThrown(thrown: unknown): Promise<Reaction> {
  if (thrown instanceof AppError) return reactionTo(thrown);
  if (!isMongoDriverError(thrown)) return 'doubt';
  const { toMongoError } = await import('../../../servers/mongo/errors.ts');
  return reactionTo(toMongoError(thrown, '')) === 'fail' ? 'fail' : 'wait';
}
