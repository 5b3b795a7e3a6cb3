// Finds out in the plan whether the connection's users may take the leases of a run and make its changes, so that no run fails at its first write.

import { joinWordings, type Text } from '../../../../shared/text.ts';
import { engineText } from '../../../../shared/texts/texts.ts';
import { errorPart, errorWordingWithHint } from '../../../kit/app-error.ts';
import { MARSAD_DATABASE } from '../../../servers/mongo/mongo-access.ts';
import { grantCommand, missingActions, roleOfAction } from '../../../servers/mongo/rights.ts';
import { needsOf } from '../../../steps/needs.ts';
import type { CheckStep, Runbook, RunbookContext } from '../runbook.ts';
import { runbookTargetAreas } from '../plan/target-areas.ts';
import { redisPermissionGap } from './redis-privileges.ts';

const LEASE = { namespace: `${MARSAD_DATABASE}.leases`, actions: ['find', 'insert', 'update'] };

export interface PrivilegeLimits {
  /** One check that fails, or none. */
  readonly checks: readonly CheckStep[];
  readonly warnings: readonly Text[];
}

const NONE: PrivilegeLimits = { checks: [], warnings: [] };

export async function privilegeLimits(
  runbook: Runbook,
  data: unknown,
  context: RunbookContext,
): Promise<PrivilegeLimits> {
  const leased = runbook.effect === 'read' ? [] : runbookTargetAreas(runbook, data);
  const [redis, mongo] = await Promise.all([
    leased.includes('redis') ? redisLimits(runbook, data, context) : NONE,
    leased.includes('mongo') ? mongoLimits(runbook, data, context) : NONE,
  ]);
  return { checks: [...redis.checks, ...mongo.checks], warnings: [...redis.warnings, ...mongo.warnings] };
}

function refusal(id: string, text: Text): PrivilegeLimits {
  const read = async () => ({ ok: false, text });
  return { checks: [{ kind: 'check', id, title: engineText('engine.privileges'), read }], warnings: [] };
}

async function redisLimits(runbook: Runbook, data: unknown, context: RunbookContext): Promise<PrivilegeLimits> {
  const gap = await redisPermissionGap(context, needsOf(runbook, data));
  if (gap === null) return NONE;
  const text = engineText('engine.privileges.redis', { reason: errorWordingWithHint(gap.error) });
  return gap.isBlocking ? refusal('may-lease', text) : { checks: [], warnings: [text] };
}

/** Servers that list no privileges, or do not respond, are left to the runbook's own checks. */
async function mongoLimits(
  runbook: Runbook,
  data: unknown,
  { mongo, profile }: RunbookContext,
): Promise<PrivilegeLimits> {
  const signsIn = (profile.mongo?.username ?? profile.mongo?.signIn) !== undefined;
  if (mongo === null || !signsIn || needsOf(runbook, data).bringsPrimary) return NONE;
  const privileges = await mongo.privileges();
  if (privileges.length === 0) return NONE;

  const { collections = [], collectionActions: own } = runbook.touches?.(data) ?? {};
  const needs = own === undefined ? [LEASE] : collections.map((namespace) => ({ namespace, actions: own }));
  const missing = needs.flatMap(({ namespace, actions }) => {
    const lacking = missingActions(privileges, namespace, actions);
    const database = namespace.slice(0, namespace.indexOf('.'));
    return lacking.length === 0 ? [] : [{ namespace, lacking, role: roleOfAction(lacking.at(-1)!), database }];
  });
  if (missing.length > 0) {
    const values = {
      privileges: joinWordings(
        missing.map(({ namespace, lacking }) =>
          errorPart('rights.on-collection', { actions: lacking.join(', '), namespace }),
        ),
      ),
      grant: grantCommand(profile.mongo?.username, missing),
    };
    return refusal(
      'may-write',
      engineText(own === undefined ? 'engine.privileges.noLease' : 'engine.privileges.missing', values),
    );
  }
  if (missingActions(privileges, LEASE.namespace, LEASE.actions).length === 0) return NONE;
  const grant = grantCommand(profile.mongo?.username, [{ role: 'readWrite', database: MARSAD_DATABASE }]);
  return { checks: [], warnings: [engineText('engine.noMongoLease', { grant })] };
}
