// Tells from a server's own counters that nobody has written to it between two moments. A reader may then leave out the commands that only
// guard against concurrent writes. Any doubt counts as a write.

import { isKnownReadOnlyCommand } from '../guard.ts';
import { parseInfo } from '../reading/parse-info.ts';
import type { RedisCommand } from '../redis-access.ts';
import { callsIn, parseCommandStats } from '../traffic/command-stats.ts';

export const WRITE_COUNTER_COMMANDS: readonly RedisCommand[] = [
  ['INFO', 'commandstats'],
  ['INFO', 'persistence'],
];

/** They create and change no key. Replicas, Sentinels and consoles send them all day. */
const WRITES_NO_KEY = /^(?:client|memory|replconf|publish)(?:\||$)/;

export interface WriteCounters {
  /** The calls of every command that is not known to only read, and the count of changes, which has those of modules too. */
  readonly writes: string;
  readonly dumps: number;
}

/** From the replies to `WRITE_COUNTER_COMMANDS`. Null if the server does not tell. */
export function parseWriteCounters(replies: readonly unknown[]): WriteCounters | null {
  const info = parseInfo(replies.join('\r\n'));
  const [stats, changes] = [parseCommandStats(info), info.get('rdb_changes_since_last_save')];
  if (stats.length === 0 || changes === undefined) return null;
  const writing = stats.filter(({ name }) => !WRITES_NO_KEY.test(name) && !isKnownReadOnlyCommand(name.split('|')));
  const calls = writing.map(({ name, calls: count }) => `${name} ${count}`);
  return { writes: [changes, ...calls.toSorted()].join(), dumps: callsIn(info, 'dump') };
}

/**
 * `dumps`: how often the caller has sent DUMP to these nodes meanwhile. The counters must show that, so those of a service that caches or
 * invents them prove nothing.
 */
export function wereOnlyRead(
  before: readonly (WriteCounters | null)[],
  after: readonly (WriteCounters | null)[],
  dumps: number,
): boolean {
  if (!before.every((each, node) => each !== null && each.writes === after[node]?.writes)) return false;
  return dumps > 0 && before.reduce((sum, each, node) => sum + after[node]!.dumps - each!.dumps, 0) >= dumps;
}
