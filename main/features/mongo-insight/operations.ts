// What clients keep the members busy with now.

import type { Document, MongoClient } from 'mongodb';
import type { MultiServerList } from '../../../shared/contract/redis/insight.ts';
import type { RunningOperationRow } from '../../../shared/contract/mongo/insight.ts';
import type { Session } from '../../fleet/session.ts';
import { queryShapeOf } from '../../servers/mongo/queries/query-shape.ts';
import { isNonSystemNamespace, type RunningQueryEntry } from '../../servers/mongo/queries/slow-log.ts';
import { queryEachMongoMember, MONGO_INSPECT_READ_OPTIONS } from '../ask-members.ts';
import { buildRankedList } from '../server-lists.ts';

export const MAX_ROWS = 500;

/** Lists operations of all users, and no more than a screen can use. */
export function operationsOn(
  client: MongoClient,
  idleConnections: boolean,
  stages: readonly Document[],
): Promise<Document[]> {
  const pipeline = [{ $currentOp: { allUsers: true, idleConnections } }, ...stages, { $limit: MAX_ROWS }];
  return client.db('admin').aggregate(pipeline, MONGO_INSPECT_READ_OPTIONS).toArray();
}

/** What clients keep a member busy with, the longest first. */
function busyOn(client: MongoClient): Promise<Document[]> {
  return operationsOn(client, false, [
    {
      $match: {
        active: true,
        client: { $exists: true },
        op: { $in: ['query', 'getmore', 'insert', 'update', 'remove', 'command'] },
        ns: { $not: /^local\./ },
        'cursor.tailable': { $ne: true }, // change streams wait by design
        appName: { $ne: 'marsad' },
        'command.hello': { $exists: false },
        'command.isMaster': { $exists: false },
      },
    },
    { $sort: { microsecs_running: -1 } },
  ]);
}

/** A further page belongs to the query that began it. */
function commandOf(found: Document): Document {
  return (found['cursor']?.['originatingCommand'] ?? found['command'] ?? {}) as Document;
}

/** Those that have run for longer than `slowMs` by now. The log has an operation only once it has ended. */
export async function readSlowRunningOperations(
  client: MongoClient,
  slowMs: number,
  atMs: number,
): Promise<readonly RunningQueryEntry[]> {
  return (await busyOn(client))
    .map((found) => ({
      namespace: namespaceOf(found),
      command: commandOf(found),
      tookMs: Math.round(Number(found['microsecs_running'] ?? 0) / 1000),
      plan: String(found['planSummary'] ?? ''),
      application: String(found['appName'] ?? ''),
      atMs,
    }))
    .filter(({ namespace, tookMs }) => tookMs > slowMs && isNonSystemNamespace(namespace));
}

export async function readRunningOperations(
  session: Session,
  atMs: number,
  signal: AbortSignal,
): Promise<MultiServerList<RunningOperationRow>> {
  const asked = await queryEachMongoMember(session, busyOn, { signal });
  const rows = asked.answered.flatMap(({ of: member, server, answer }) =>
    answer.map((found): RunningOperationRow => {
      return {
        id: `${server} ${String(found['opid'])}`,
        opid: String(found['opid']),
        server,
        isPrimary: member.state === 'PRIMARY',
        kind: String(found['op'] ?? ''),
        namespace: namespaceOf(found),
        shape: queryShapeOf(commandOf(found))?.text ?? null,
        runningMs: Number(found['microsecs_running'] ?? 0) / 1000,
        plan: typeof found['planSummary'] === 'string' ? found['planSummary'] : null,
        application: String(found['appName'] ?? ''),
        client: String(found['client'] ?? ''),
        isWaiting: found['waitingForLock'] === true,
        reason: reasonToEnd(found, answer),
      };
    }),
  );
  return buildRankedList(asked, rows, ({ runningMs }) => runningMs, { atMs, most: MAX_ROWS });
}

const LONG_MS = 60_000;
const SCANS_MS = 5_000;

/** Of a command the server names only the database. */
function namespaceOf({ ns, command = {} }: Document): string {
  const [wanted] = Object.values(command as Document);
  const isCommand = String(ns).endsWith('.$cmd') && typeof wanted === 'string';
  return isCommand ? String(ns).replace('$cmd', () => wanted) : String(ns ?? '');
}

/** `all`: that run on the same member. One that began later, and waits for a lock on the same collection, waits for this one. */
function reasonToEnd(found: Document, all: readonly Document[]): RunningOperationRow['reason'] {
  const runningMs = (one: Document): number => Number(one['microsecs_running'] ?? 0) / 1000;
  const waits = (one: Document): boolean => one['waitingForLock'] === true;
  const isBefore = (other: Document): boolean =>
    namespaceOf(other) === namespaceOf(found) && runningMs(other) < runningMs(found);
  if (!waits(found) && all.some((other) => waits(other) && isBefore(other))) return 'blocks';
  if (found['planSummary'] === 'COLLSCAN' && runningMs(found) >= SCANS_MS) return 'scans';
  return runningMs(found) >= LONG_MS ? 'long' : null;
}
