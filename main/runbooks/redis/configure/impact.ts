// What a new value would do to clients the moment it is set.

import { attachedReplicas, numericInfoField } from '../../../servers/redis/reading/parse-info.ts';
import type { ServerName } from '../nodes/meeting.ts';
import {
  harmfulFinding,
  warningFinding,
  type ClientImpactFinding,
  type WithClientImpactPolicy,
} from '../parity/findings.ts';
import { canEvict, isEvictingCache, isNearMaxmemory, parseNodeMemoryUsage } from '../parity/memory.ts';
import { minReplicasToWrite, readNodeConfigSnapshot, type NodeConfigSnapshot } from '../parity/node-traits.ts';
import { defineClientImpactCheck, findingsUnlessUnreachable } from '../parity/parity.ts';
import { parseRedisConfigNumber, canonicalSettingName } from './settings.ts';

interface Change extends WithClientImpactPolicy {
  readonly setting: string;
  readonly value: string;
  readonly nodes: readonly ServerName[];
}

export const configSetClientImpact = defineClientImpactCheck(async (context, { setting, value, nodes }: Change) => {
  const each = nodes.map((node) =>
    findingsUnlessUnreachable(node, async () =>
      findingsAt(await readNodeConfigSnapshot(context, node), canonicalSettingName(setting), value.toLowerCase()),
    ),
  );
  return (await Promise.all(each)).flat();
});

function findingsAt(node: NodeConfigSnapshot, setting: string, value: string): readonly ClientImpactFinding[] {
  // Replicas neither evict nor take writes, and their primaries get the same value.
  if (node.info.get('role') !== 'master') return [];
  const memory = parseNodeMemoryUsage(node.info);
  const number = parseRedisConfigNumber(value) ?? 0;
  switch (setting) {
    case 'maxmemory': {
      const isLower = number > 0 && (memory.limit === 0 || number < memory.limit);
      const total = numericInfoField(node.info, 'total_system_memory') || Infinity;
      if (number > total) return [warningFinding('aboveMachine', { node: node.label, total })];
      return isLower && memory.used > number ? [harmfulFinding('belowUse', { node: node.label, limit: number })] : [];
    }
    case 'repl-backlog-size': {
      if (memory.limit === 0 || number <= (numericInfoField(node.info, 'repl_backlog_size') ?? 0)) return [];
      const growth = number - (numericInfoField(node.info, 'repl_backlog_histlen') ?? 0);
      // A cache that is full by design only becomes smaller, as long as some memory is left for keys.
      const fits = isEvictingCache(memory) ? number < memory.limit : memory.used + growth < memory.limit;
      const values = { node: node.label, size: number, limit: memory.limit };
      return [fits ? warningFinding('backlogCounts', values) : harmfulFinding('backlogTooLarge', values)];
    }
    case 'maxmemory-policy': {
      const after = { ...memory, policy: value };
      const values = { node: node.label, policy: value };
      if (isEvictingCache(memory) && !canEvict(after)) return [harmfulFinding('stopsEvicting', values)];
      if (isNearMaxmemory(memory) && !canEvict(memory) && canEvict(after))
        return [warningFinding('startsEvicting', values)];
      const exposesKeys = value.startsWith('allkeys') && !memory.policy.startsWith('allkeys');
      return exposesKeys && memory.limit > 0 && (memory.keys === null || memory.keys !== memory.keysWithTtl)
        ? [warningFinding('allKeys', values)]
        : [];
    }
    case 'min-replicas-to-write':
    case 'min-replicas-max-lag': {
      const needed = minReplicasToWrite({ ...node, settings: new Map(node.settings).set(setting, value) });
      const replicas = attachedReplicas(node.info).filter(({ state }) => state === 'online').length;
      const isWorse = needed > replicas && needed > minReplicasToWrite(node);
      const isServing = node.info.get('cluster_enabled') !== '1' || memory.keys !== 0 || replicas > 0;
      return isWorse
        ? [(isServing ? harmfulFinding : warningFinding)('minReplicas', { node: node.label, needed, replicas })]
        : [];
    }
    case 'maxclients':
      return (numericInfoField(node.info, 'connected_clients') ?? 0) >= number
        ? [warningFinding('fewerClients', { node: node.label, maxClients: number })]
        : [];
    default:
      return [];
  }
}
