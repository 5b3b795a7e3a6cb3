// Chooses the replica to which the proof fails over.

import { setTimeout as delay } from 'node:timers/promises';
import { STEADY_CLUSTER } from '../../fixtures/servers.ts';
import { askNode, primaryPorts, type World } from './world.ts';

/** By the id of a node: its role at the last look, and when it was last seen to have become a primary. */
const roles = new Map<string, { readonly isReplica: boolean; readonly electedMs: number }>();

/** Redis lets a node stand again only four node timeouts after its last election, and a new console cannot know of that one. */
export async function electableReplica({ cluster }: World): Promise<string> {
  const lines = (await askNode((await primaryPorts(cluster))[0]!, 'cluster', 'nodes')).trim().split('\n');
  for (const line of lines) {
    const [id, isReplica] = [line.split(' ')[0]!, /[ ,]slave\b/.test(line)];
    const { isReplica: wasReplica = false, electedMs = 0 } = roles.get(id) ?? {};
    roles.set(id, { isReplica, electedMs: wasReplica && !isReplica ? Date.now() : electedMs });
  }
  const replicas = lines
    .filter((line) => / slave /.test(line) && !/fail/.test(line))
    .map((line) => line.split(' ')[0]!);
  const [replica] = replicas.toSorted((a, b) => roles.get(a)!.electedMs - roles.get(b)!.electedMs);
  if (replica === undefined) throw new Error(`no replica in ${lines.join('\n')}`);
  await delay(Math.max(0, roles.get(replica)!.electedMs + 4 * STEADY_CLUSTER.nodeTimeoutMs - Date.now()));
  return replica;
}
