// What was slow, as events that hold their cause: by morning the servers' own logs have turned over. Values belong to the user's customers, and
// stay out of a file that is kept for two years.

import type { RecordedSlowOperations, SlowOperationGroup } from '../../../../shared/contract/recorder.ts';
import type { SlowCommand } from '../../../../shared/contract/redis/insight.ts';
import type { FleetEvent } from '../../../../shared/model/health.ts';
import type { Text } from '../../../../shared/text.ts';
import { eventOfKind, engineText } from '../../../../shared/texts/texts.ts';
import { queryShapeOf } from '../../../servers/mongo/queries/query-shape.ts';
import { isApplicationQuery, parseSlowQueryLine } from '../../../servers/mongo/queries/slow-log.ts';
import type { NodeReplies } from '../../redis-insight/each-node.ts';
import { redisReplyRows } from '../../server-logs/redis-log.ts';
import type { HistoryFile } from '../history-file.ts';

/** A slow command counts from this time on: Redis does nothing else meanwhile. */
const SLOW_MS = 100;
/** A slow query counts from this time on: MongoDB has other work to do meanwhile. */
const SLOW_QUERY_MS = 1000;
const MAX_QUERIES = 20;
const MAX_LETTERS = 120;
const MAX_KINDS = 5;
/** More would hold up the charts. */
const MAX_READ = 10_000;

/** Of a member that has hundreds of them, the slowest. `lines`: new ones only, or old queries would keep their places from them. */
export function slowQueryEvents(lines: readonly string[], server: string): FleetEvent[] {
  return lines
    .flatMap((line) => parseSlowQueryLine(line) ?? [])
    .filter((query) => query.tookMs >= SLOW_QUERY_MS && isApplicationQuery(query))
    .sort((a, b) => b.tookMs - a.tookMs)
    .slice(0, MAX_QUERIES)
    .map(({ atMs, tookMs, namespace, command, plan, examined, returned, application }): FleetEvent => {
      const shape = queryShapeOf(command);
      const operation = shape?.operation ?? Object.keys(command)[0] ?? '';
      const more = [shape && truncateEventText(shape.text), plan === 'COLLSCAN' && plan]
        .filter(Boolean)
        .map((each) => ` · ${each}`);
      const about = { server, tookMs, namespace, operation, plan: more.join('') };
      return {
        id: `slow ${server} ${atMs} ${namespace}`,
        atMs,
        area: 'mongo',
        health: 'attention',
        ...eventOfKind('log.slow-query', {
          ...about,
          examined,
          returned,
          sender: truncateEventText(application),
        }),
      };
    });
}

export function slowCommandEvents({
  id,
  atMs,
  server,
  tookMs,
  command,
  client,
  clientName,
}: SlowCommand): FleetEvent[] {
  if (tookMs < SLOW_MS) return [];
  const sender = truncateEventText(clientName || client);
  const what = eventOfKind('log.slow', { server, tookMs, command: nameAndKey(command), sender });
  return [{ id: `slow ${id}`, atMs, area: 'redis', health: 'attention', ...what }];
}

/** What stopped a node and was no command: a fork, a slow disk, many keys that expire at once. Redis tells only the last of each kind. */
export function latencySpikeEvents({ server, replies: [latest] }: NodeReplies): FleetEvent[] {
  return redisReplyRows(latest).flatMap(([name, at, lastMs]): FleetEvent[] => {
    const [command, tookMs] = [truncateEventText(String(name)), Number(lastMs)];
    if (tookMs < SLOW_MS || command.endsWith('command')) return []; // the slow log says which
    const what = eventOfKind('log.slow', { server, tookMs, command });
    return [{ id: `slow ${server} ${command}`, atMs: Number(at) * 1000, area: 'redis', health: 'attention', ...what }];
  });
}

function nameAndKey(command: string): string {
  const [name = '', key, ...rest] = command.split(' ');
  return truncateEventText([name, key, rest.length > 0 ? '…' : undefined].filter(Boolean).join(' '));
}

export function truncateEventText(words: string): string {
  return words.length <= MAX_LETTERS ? words : `${words.slice(0, MAX_LETTERS - 1)}…`;
}

/** One query that ran all night is one line, and does not hide the others. */
export function readRecordedSlowOperations(
  file: HistoryFile,
  profileId: string,
  fromMs: number,
  toMs: number,
): RecordedSlowOperations {
  const events = file.events(profileId, fromMs, toMs, MAX_READ);
  const slow = events.filter(({ id }) => id.startsWith('slow '));
  const kinds = [...Map.groupBy(slow, kindOf).values()].map((same): SlowOperationGroup => {
    const worst = same.reduce((a, b) => (tookMsOf(b) > tookMsOf(a) ? b : a));
    const totalMs = same.reduce((sum, event) => sum + tookMsOf(event), 0);
    return { worst, why: whyOf(worst), count: same.length, totalMs };
  });
  return {
    kinds: kinds.sort((a, b) => b.totalMs - a.totalMs).slice(0, MAX_KINDS),
    sinceMs: events.length < MAX_READ ? null : events.at(-1)!.atMs,
  };
}

const tookMsOf = (event: FleetEvent): number => Number(event.facts?.tookMs);

function kindOf({ area, facts = {} }: FleetEvent): string {
  const { command, operation, namespace, plan } = facts;
  return area === 'redis' ? String(command).split(' ')[0]!.toLowerCase() : JSON.stringify([operation, namespace, plan]);
}

/** Only what the server wrote down with it. */
function whyOf({ area, facts = {} }: FleetEvent): readonly Text[] {
  const { examined, returned = 0, operation, plan, sender } = facts;
  const read = String(plan).endsWith('COLLSCAN') ? 'slow.no-index' : 'slow.read';
  return [
    ...(area === 'redis' ? [engineText('slow.others-waited')] : []),
    ...(examined ? [engineText(read, { examined })] : []),
    ...(examined && operation === 'find' ? [engineText('slow.returned', { returned })] : []), // a count returns none
    ...(sender ? [engineText('slow.sender', { sender })] : []),
  ];
}
