// The maxmemory that advice proposes.

import type { CacheServerStats } from '../contract/redis/cache-advice.ts';

const MIB = 2 ** 20;
const LEAST_LIMIT_BYTES = 256 * MIB;

type ServerMemory = Pick<CacheServerStats, 'server' | 'usedBytes' | 'machineBytes'>;

/** Twice what the fullest node holds, within half of its machine. Null where that leaves no room: Redis would evict, or refuse writes. */
export function suggestedMaxmemory(servers: readonly ServerMemory[], leastBytes = LEAST_LIMIT_BYTES): string | null {
  const hosts = servers.map(({ server }) => server.replace(/:\d+$/, ''));
  const neighbours = (at: number): number => hosts.filter((host) => host === hosts[at]).length;
  const room = Math.min(...servers.map(({ machineBytes }, at) => machineBytes / neighbours(at)));
  const fullest = Math.max(...servers.map(({ usedBytes }) => usedBytes));
  const bytes = Math.min(Math.max(2 * fullest, leastBytes), room / 2);
  return bytes < fullest * 1.25 ? null : `${Math.ceil(bytes / MIB)}mb`;
}
