// Compares the replication histories of two servers, as PSYNC does. Pure.

import { numericInfoField, type RedisInfo } from '../reading/parse-info.ts';

/** True if `other` has applied every write in the replication stream of `server`. */
export function isHistoryWithin(server: RedisInfo, other: RedisInfo): boolean {
  const [history, offset] = [server.get('master_replid'), numericInfoField(server, 'master_repl_offset') ?? 0];
  if (history === undefined) return false;
  if (history === other.get('master_replid')) return offset <= (numericInfoField(other, 'master_repl_offset') ?? 0);
  // A promoted replica remembers the history that it left, and where.
  return history === other.get('master_replid2') && offset < (numericInfoField(other, 'second_repl_offset') ?? 0);
}
