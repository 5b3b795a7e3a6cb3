// What a new value would do to clients the moment it is set.

import { attachedReplicas, numericInfoField } from '../../../redis/reading/parse-info.ts';
import type { ServerName } from '../nodes/meeting.ts';
import { harmful, notable, type ParityFinding, type WithImpact } from '../parity/findings.ts';
import { canEvict, isEvictingCache, isFull, memoryIn } from '../parity/memory.ts';
import { requiredReplicas, traitsOf, type NodeTraits } from '../parity/node-traits.ts';
import { clientImpact, unlessSilent } from '../parity/parity.ts';
import { numberIn, settingName } from './settings.ts';

interface Change extends WithImpact {
  readonly setting: string;
  readonly value: string;
  readonly nodes: readonly ServerName[];
}

export const settingImpact = clientImpact(async (context, { setting, value, nodes }: Change) => {
  const each = nodes.map((node) =>
    unlessSilent(node, async () =>
      findingsAt(await traitsOf(context, node), settingName(setting), value.toLowerCase()),
    ),
  );
  return (await Promise.all(each)).flat();
});

function findingsAt(node: NodeTraits, setting: string, value: string): readonly ParityFinding[] {
  // Replicas neither evict nor take writes, and their primaries get the same value.
  if (node.info.get('role') !== 'master') return [];
  const memory = memoryIn(node.info);
  const number = numberIn(value) ?? 0;
  switch (setting) {
    case 'maxmemory': {
      const isLower = number > 0 && (memory.limit === 0 || number < memory.limit);
      return isLower && memory.used > number ? [harmful('belowUse', { node: node.label, limit: number })] : [];
    }
    case 'maxmemory-policy': {
      const after = { ...memory, policy: value };
      const values = { node: node.label, policy: value };
      if (isEvictingCache(memory) && !canEvict(after)) return [harmful('stopsEvicting', values)];
      if (isFull(memory) && !canEvict(memory) && canEvict(after)) return [notable('startsEvicting', values)];
      const exposesKeys = value.startsWith('allkeys') && !memory.policy.startsWith('allkeys');
      return exposesKeys && memory.limit > 0 && memory.keys > memory.keysWithTtl ? [notable('allKeys', values)] : [];
    }
    case 'min-replicas-to-write':
    case 'min-replicas-max-lag': {
      const needed = requiredReplicas({ ...node, settings: new Map(node.settings).set(setting, value) });
      const replicas = attachedReplicas(node.info).filter(({ state }) => state === 'online').length;
      const isWorse = needed > replicas && needed > requiredReplicas(node);
      const isServing = node.info.get('cluster_enabled') !== '1' || memory.keys > 0 || replicas > 0;
      return isWorse ? [(isServing ? harmful : notable)('minReplicas', { node: node.label, needed, replicas })] : [];
    }
    case 'maxclients':
      return (numericInfoField(node.info, 'connected_clients') ?? 0) >= number
        ? [notable('fewerClients', { node: node.label, maxClients: number })]
        : [];
    default:
      return [];
  }
}
