// The one comparison of a node that is about to serve clients with a node that serves them now. Redis replicates keys and functions, but
// neither users nor settings nor modules, so every runbook that sends clients to another node asks here first.

import { AppError } from '../../../../shared/errors.ts';
import type { Text } from '../../../../shared/text.ts';
import { redisOf } from '../../../readings/shared-reading.ts';
import { attachedReplicas } from '../../../redis/reading/parse-info.ts';
import type { CheckStep, RunbookContext } from '../../../runbook/runbook.ts';
import { check, offer } from '../../parts.ts';
import type { ServerName } from '../nodes/meeting.ts';
import { commandFindings, userFindings } from './compare-access.ts';
import { settingFindings, type NewRole } from './compare-settings.ts';
import { harmful, notable, readingOf, warningsIn, type ParityFinding, type WithImpact } from './findings.ts';
import { requiredReplicas, traitsOf } from './node-traits.ts';
import { formatAddress } from '../../../../shared/address.ts';
import { clusterReading } from '../../../readings/cluster-reading.ts';

export interface NodePair {
  readonly serving: ServerName;
  readonly node: ServerName;
  readonly role: NewRole;
}

export async function compareNodes(
  context: RunbookContext,
  pairs: readonly NodePair[],
): Promise<readonly ParityFinding[]> {
  const redis = redisOf(context);
  const each = pairs.map((pair) =>
    unlessSilent(pair.node, async () => {
      const [serving, node] = await Promise.all([traitsOf(context, pair.serving), traitsOf(context, pair.node)]);
      const access = await Promise.all([userFindings(redis, serving, node), commandFindings(redis, serving, node)]);
      return [...access.flat(), ...settingFindings(serving, node, pair.role)];
    }),
  );
  return (await Promise.all(each)).flat();
}

/** For a node that leaves its shard. Only a connected replica of a primary with slots is missed there. */
export async function leavingShard(context: RunbookContext, { id }: ServerName): Promise<readonly ParityFinding[]> {
  const { nodes } = await clusterReading(context);
  const primary = nodes[nodes[id]?.primary ?? ''];
  if (nodes[id]?.replicationLink !== 'up' || nodes[id].presence !== 'live' || !primary?.ranges.length) return [];
  return losingReplica(context, { id: primary.id, label: formatAddress(primary) });
}

/** For a primary that is about to lose one of its connected replicas. */
export function losingReplica(context: RunbookContext, primary: ServerName): Promise<readonly ParityFinding[]> {
  return unlessSilent(primary, async () => {
    const node = await traitsOf(context, primary);
    const needed = requiredReplicas(node);
    const replicas = attachedReplicas(node.info).filter(({ state }) => state === 'online').length - 1;
    if (replicas < 0 || replicas >= needed) return [];
    const lower = offer('configure', 'redis.configure', { setting: 'min-replicas-to-write', value: String(replicas) });
    return [harmful('minReplicas', { node: primary.label, needed, replicas }, lower)];
  });
}

/** Other checks decide whether a runbook can do without a node. Here its silence is only reported. */
export async function unlessSilent(
  { label }: ServerName,
  find: () => Promise<readonly ParityFinding[]>,
): Promise<readonly ParityFinding[]> {
  try {
    return await find();
  } catch (error) {
    if (!(error instanceof AppError) || ['internal', 'cancelled'].includes(error.code)) throw error;
    return [notable('unread', { node: label })];
  }
}

/** A runbook's findings, as the warnings of its plan and as its check. Both come from one reading. */
export function clientImpact<Data extends WithImpact>(
  find: (context: RunbookContext, data: Data) => Promise<readonly ParityFinding[]>,
) {
  const planned = new WeakMap<RunbookContext, { readonly data: Data; readonly findings: readonly ParityFinding[] }>();
  return {
    async warnings(context: RunbookContext, data: Data): Promise<readonly Text[]> {
      const findings = await find(context, data);
      planned.set(context, { data, findings });
      return warningsIn(findings, data);
    },
    check: (data: Data): CheckStep =>
      check('impact', async (context) => {
        const known = planned.get(context);
        return readingOf(known?.data === data ? known.findings : await find(context, data), data);
      }),
  };
}
