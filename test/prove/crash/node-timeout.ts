// A cluster with a short node timeout fails over after a stall. A proof keeps it short only while it waits for a FAIL flag.

import { Redis } from 'ioredis';
import { STEADY_CLUSTER } from '../../fixtures/servers.ts';

export const QUICK_NODE_TIMEOUT_MS = 2000;

export async function setNodeTimeout(
  seeds: readonly string[],
  ms: number = STEADY_CLUSTER.nodeTimeoutMs,
): Promise<void> {
  for (const seed of seeds) {
    const node = new Redis(`redis://${seed}`);
    await node.config('SET', 'cluster-node-timeout', ms).finally(() => node.disconnect());
  }
}
