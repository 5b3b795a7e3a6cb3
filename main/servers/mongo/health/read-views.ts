// The probe of MongoDB. It connects anew to each server, as an application would, and only reads. It needs no primary and no valid
// configuration.

import type { Document, MongoClient } from 'mongodb';
import type { Clock } from '../../../../shared/clock.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import { toMongoError, NOT_IN_CONFIGURATION } from '../errors.ts';
import { SYSTEM_DATABASES } from '../mongo-access.ts';
import { SERVER_STATUS_COMMAND } from '../reading/member-figures.ts';
import { parseHelloReply, parseReplicaSetConfig, parseReplicaSetStatus } from '../reading/set-status.ts';
import { possibleBlockersOf } from './lock-holders.ts';
import { parseLogEvidence } from './log-evidence.ts';
import type { LongOperation, MongoServerView } from './server-view.ts';
import { errorIdOf } from '../../../../shared/errors/kinds.ts';

const TIMEOUT_MS = 4000;
const COMMAND_MS = 1000;

const LONG_MS = 3000;
const MAX_OPERATIONS = 50;

export async function readMongoServerView(
  address: string,
  client: MongoClient,
  clock: Clock,
): Promise<MongoServerView> {
  // The monitor notices a refused connection at once, while a command would wait for the server to come back.
  const refused = new Promise<never>((_, reject) =>
    client.on('serverHeartbeatFailed', ({ failure }) => reject(failure)),
  );
  try {
    await withTimeout(Promise.race([refused, client.connect()]), { clock, timeoutMs: TIMEOUT_MS });
    return { address, ...(await withTimeout(readDetails(client), { clock, timeoutMs: TIMEOUT_MS })) };
  } catch (error) {
    const failure = toMongoError(error, address);
    return { address, failure: errorIdOf(failure) ?? failure.code };
  }
}

async function readDetails(client: MongoClient): Promise<Omit<MongoServerView, 'address'>> {
  const admin = client.db('admin');
  const hello = await admin.command({ hello: 1 });
  const ask = (command: Document): Promise<Document> =>
    admin.command({ ...command, maxTimeMS: COMMAND_MS }).catch((error: Document) => ({ code: error['code'] }));
  const isMember = parseHelloReply(hello).state !== 'STANDALONE';
  const [status, configuration, { parsed }, { log, totalLinesWritten }, current, { databases }, { metrics }] =
    await Promise.all([
      isMember ? ask({ replSetGetStatus: 1 }) : ({} as Document),
      isMember ? ask({ replSetGetConfig: 1 }) : ({} as Document),
      ask({ getCmdLineOpts: 1 }),
      ask({ getLog: 'global' }),
      ask({
        aggregate: 1,
        pipeline: [{ $currentOp: { allUsers: true, idleConnections: true } }, { $project: OPERATION_FIELDS }],
        cursor: { batchSize: 100_000 },
      }),
      ask({ listDatabases: 1, nameOnly: true }),
      hello['secondary'] ? ask({ ...SERVER_STATUS_COMMAND, metrics: 1, wiredTiger: 0 }) : ({} as Document),
    ]);
  const self = (status['members'] as Document[] | undefined)?.find((member) => member['self']) ?? {};
  const operations: Document[] = current['cursor']?.firstBatch ?? [];
  const locks = operations.some((each) => kindOf(each) === 'waits')
    ? (await ask({ lockInfo: 1 }))['lockInfo']
    : undefined;
  return {
    hello: parseHelloReply(hello),
    ...(status['members'] && { status: parseReplicaSetStatus(status) }),
    isRemoved: status['code'] === NOT_IN_CONFIGURATION,
    isTooStale: status['tooStale'] === true || self['tooStale'] === true,
    isInMaintenance: Number(self['maintenanceMode'] ?? status['maintenanceMode']) > 0,
    ...(metrics?.repl?.buffer &&
      current['cursor'] && { hasAppliedAll: hasAppliedAll(metrics.repl.buffer, operations) }),
    ...(configuration['config'] && {
      config: { ...parseReplicaSetConfig(configuration), name: String(configuration['config']._id) },
    }),
    ...(parsed && { options: optionsIn(parsed) }),
    ...(databases && {
      databases: (databases as Document[])
        .map(({ name }) => String(name))
        .filter((name) => !SYSTEM_DATABASES.has(name)),
    }),
    operations: longOperationsIn(operations, locks),
    ...longestWorkIn(operations),
    ...topClientIn(operations),
    senders: sendersIn(operations),
    ...(Array.isArray(log) && {
      log: { ...parseLogEvidence(log, Number(hello['localTime'])), isWhole: log.length >= Number(totalLinesWritten) },
    }),
  };
}

/** From MongoDB 8.0 on, entries wait in one buffer to be written and in another to be applied. */
function hasAppliedAll(buffer: Document, operations: readonly Document[]): boolean {
  const isEmpty = [buffer, buffer['write'], buffer['apply']].every((each) => !(Number(each?.count) > 0));
  const isSlowBatch = ({ desc, microsecs_running: micros }: Document): boolean =>
    /^ReplWriterWorker/.test(desc) && Number(micros) / 1000 >= COMMAND_MS;
  return isEmpty && !operations.some(isSlowBatch);
}

function optionsIn({ replication, storage, security }: Document): NonNullable<MongoServerView['options']> {
  return {
    replSet: replication?.replSetName ?? replication?.replSet ?? null,
    dbPath: storage?.dbPath ?? '/data/db',
    keyFile: security?.keyFile ?? null,
  };
}

const OPERATION_FIELDS = Object.fromEntries(
  [
    'type',
    'desc',
    'opid',
    'op',
    'cursor.tailable',
    'ns',
    'msg',
    'client',
    'appName',
    'clientMetadata.driver.name',
    'locks',
    'waitingForLock',
    'writeConflicts',
    'microsecs_running',
    'lsid.id',
    'transaction.timeInactiveMicros',
    'command.createIndexes',
  ].map((name) => [name, 1]),
);

function kindOf({
  type,
  desc,
  msg,
  waitingForLock,
  writeConflicts,
  locks,
  client,
}: Document): LongOperation['kind'] | null {
  if (type === 'idleSession') return 'idle-transaction';
  if (/^IndexBuildsCoordinator/.test(desc))
    return /draining|commit|waiting/i.test(msg ?? 'waiting') ? 'awaits-quorum' : null;
  if (waitingForLock === true || Number(writeConflicts) > 0) return 'waits';
  return client !== undefined && Object.values(locks ?? {}).some((mode) => mode === 'W' || mode === 'R')
    ? 'holds-lock'
    : null;
}

function longOperationsIn(
  operations: readonly Document[],
  locks: readonly Document[] | undefined,
): readonly LongOperation[] {
  const found = operations.flatMap((operation): LongOperation[] => {
    const [kind, { opid, lsid, ns = '', appName, transaction, microsecs_running: micros, command }] = [
      kindOf(operation),
      operation,
    ];
    const ageMs = Number(micros ?? transaction?.timeInactiveMicros ?? 0) / 1000;
    if (kind === null || appName === 'marsad' || (kind !== 'waits' && ageMs < LONG_MS)) return [];
    const namespace = command?.createIndexes ? `${String(ns).split('.', 1)[0]}.${command.createIndexes}` : String(ns);
    const blockers = kind === 'waits' && locks && { blockers: possibleBlockersOf(operation, locks) };
    return [{ kind, id: String(opid ?? lsid?.id), namespace, client: clientOf(operation), ageMs, ...blockers }];
  });
  return found.toSorted((a, b) => b.ageMs - a.ageMs).slice(0, MAX_OPERATIONS);
}

function longestWorkIn(operations: readonly Document[]): Pick<MongoServerView, 'longestWork'> {
  // Change streams, replication and the drivers' monitors wait by design.
  const [longest] = operations
    .filter(({ client, appName, ns, cursor }) => client && appName !== 'marsad' && ns && !cursor?.tailable)
    .filter(({ ns }) => !SYSTEM_DATABASES.has(String(ns).split('.', 1)[0]!))
    .map((operation) => ({
      id: String(operation['opid']),
      namespace: String(operation['ns']),
      client: clientOf(operation),
      ageMs: Number(operation['microsecs_running'] ?? 0) / 1000,
      isWrite: ['insert', 'update', 'remove'].includes(operation['op']),
    }))
    .toSorted((a, b) => b.ageMs - a.ageMs);
  return longest && longest.ageMs >= LONG_MS ? { longestWork: longest } : {};
}

function clientOf({ client = '', appName }: Document): string {
  return String(client).replace(/:\d+$/, '') + (appName ? ` (${appName})` : '');
}

function topClientIn(operations: readonly Document[]): Pick<MongoServerView, 'topClient'> {
  const connections = operations.filter(({ client, appName }) => client !== undefined && appName !== 'marsad');
  const [most] = [...Map.groupBy(connections, clientOf)].toSorted((a, b) => b[1].length - a[1].length);
  return most ? { topClient: { name: most[0], count: most[1].length } } : {};
}

function sendersIn(operations: readonly Document[]): readonly string[] {
  const connections = operations.filter(
    ({ client, appName, clientMetadata }) =>
      client && appName !== 'marsad' && !/^(?:NetworkInterface|MongoDB Internal)/.test(clientMetadata?.driver?.name),
  );
  return [...Map.groupBy(connections, clientOf)]
    .toSorted((a, b) => b[1].length - a[1].length)
    .slice(0, MAX_OPERATIONS)
    .map(([name]) => name);
}
