// Finds in serverStatus that clients fail, or cause far more work than results, whatever the cause may be. It asks the servers nothing.

import type { Document } from 'mongodb';
import type { TrafficReport } from '../../../../shared/model/health.ts';
import {
  BUSY_SHARE,
  growsFasterThan,
  isFailing,
  isCommandFailing,
  joinTrafficReports,
  ERRORS_RECUR_MS,
  type TrafficRules,
  TrafficWatch,
  type Counters,
  type TrafficRule,
  EVER_FAILED,
  type SettledCounterStore,
} from '../../connect/traffic/traffic-watch.ts';
import type { MongoHelloReply } from '../reading/set-status.ts';
import type { OpcounterValues } from '../wire/own-operations.ts';
import { EXAMINED_PER_RESULT, statusFigures } from './hints.ts';
import { DATA_CHANGE_MARKERS, type DataTally } from '../../connect/traffic/data-tally.ts';
import { StallWatch } from '../../connect/traffic/stall-watch.ts';
import { REPEATED_QUERY_MS } from './server-view.ts';

/** These report most errors for each document, and succeed as commands. The value is the counter of the documents that they changed. */
const WRITES = { insert: 'inserted', update: 'updated', delete: 'deleted' } as const;
/** Applications expect some writes to fail, but no read. The calls of other queries, and the getMore of replication, must not hide one that does. */
const READS = ['find', 'getMore', 'aggregate', 'count', 'distinct', 'mapReduce'];
const COMMANDS = [...Object.keys(WRITES), ...READS, 'createIndexes', 'commitTransaction'];
/** The default of `slowms`. */
const SLOW_MICROS = 100_000;
/** An operation on so many documents is a batch of an import or a backup, which may take its time. */
const BATCH_DOCUMENTS = 100;
const CONFLICTS_PER_SECOND = 10;
const MANY_EXAMINED_PER_SECOND = 20_000;
/** Members count some errors of their own, such as missed heartbeats. */
const BACKGROUND_ERRORS_PER_SECOND = 5;

interface MemberAnswer {
  readonly atMs: number;
  readonly tookMs?: number;
  readonly serverStatus: Document | null;
  readonly hello: MongoHelloReply;
  readonly own?: OpcounterValues;
}

function countersIn({ serverStatus, hello, own }: MemberAnswer): Counters {
  const figure = statusFigures(serverStatus!);
  const counters = new Map(
    Object.entries({
      errors: figure('asserts', 'user'),
      // The server counts these as errors too, although no client gets one.
      unseen:
        figure('connections', 'totalCreated') -
        figure('connections', 'current') +
        figure('metrics', 'commands', 'endSessions', 'failed') +
        figure('metrics', 'commands', 'currentOp', 'total') +
        figure('metrics', 'aggStageCounters', '$currentOp'),
      misdirected: hello.state === 'SECONDARY' ? figure('opLatencies', 'writes', 'ops') : 0,
      documents: figure('metrics', 'queryExecutor', 'scannedObjects'),
      keys: figure('metrics', 'queryExecutor', 'scanned'),
      'results:reads': figure('metrics', 'document', 'returned'),
      'results:writes': Object.values(WRITES).reduce((sum, name) => sum + figure('metrics', 'document', name), 0),
      mirrored: figure('mirroredReads', 'processedAsSecondary'),
      slowMicros: slowMicrosIn(serverStatus!),
      getMores: figure('opcounters', 'getmore'),
      conflicts: figure('metrics', 'operation', 'writeConflicts'),
      engineConflicts: figure('wiredTiger', 'transaction', 'update conflicts'),
      cursors: figure('metrics', 'cursor', 'open', 'total'),
      connections: figure('connections', 'totalCreated'),
      clients: figure('connections', 'current'),
      own: own ? own.getmore + own.insert + own.update + own.delete : 0,
    }),
  );
  for (const kind of ['reads', 'writes', 'commands']) {
    counters.set(kind, figure('opLatencies', kind, 'ops'));
    counters.set(`micros:${kind}`, figure('opLatencies', kind, 'latency'));
  }
  if (!('metrics' in serverStatus!)) return counters;
  for (const name of [...COMMANDS, 'findAndModify']) {
    counters.set(`calls:${name}`, figure('metrics', 'commands', name, 'total'));
    counters.set(`failures:${name}`, figure('metrics', 'commands', name, 'failed'));
  }
  // The oplog cursor of each secondary fails when its initial sync ends, or its source changes.
  const ofReplication = 2 * (serverStatus!['repl']?.hosts?.length ?? 0);
  counters.set('failures:getMore', Math.max(0, counters.get('failures:getMore')! - ofReplication));
  for (const [name, done] of Object.entries(WRITES))
    counters.set(`fruitless:${name}`, figure('opcounters', name) - figure('metrics', 'document', done));
  const failed = ['failures:find', 'failures:getMore', 'failures:commitTransaction', 'fruitless:insert'];
  return counters.set(
    EVER_FAILED,
    failed.reduce((sum, name) => sum + Math.max(0, counters.get(name)!), 0),
  );
}

/** Fast operations hide the slow ones in an average, but not in the histogram. A bucket is named by its lower bound. */
function slowMicrosIn({ opLatencies }: Document): number {
  return ['reads', 'writes']
    .flatMap((kind): Document[] => opLatencies?.[kind]?.histogram ?? [])
    .reduce(
      (sum, { micros, count }) => sum + (Number(micros) >= SLOW_MICROS * 0.9 ? Number(micros) * Number(count) : 0),
      0,
    );
}

const clientErrors: TrafficRule = (growth) => {
  const { of, seconds, isOnePoll } = growth;
  const misdirected = Math.min(of('misdirected'), of('errors'));
  if (isFailing(misdirected, of('misdirected')))
    return { kind: 'mongo.writes-to-secondary', perSecond: misdirected / seconds };
  // An update that matches nothing has not failed, so the errors that no client got say nothing about it.
  const errorsOf = (name: string): number => of('errors') - (name === 'insert' ? 0 : of('unseen'));
  const failuresOf = (name: string): number =>
    Math.max(of(`failures:${name}`), Math.min(of(`fruitless:${name}`), errorsOf(name)));
  function isAffected(name: string): boolean {
    const [failures, calls] = [failuresOf(name), of(`calls:${name}`)];
    if (READS.includes(name)) return isCommandFailing(failures, 0, growth);
    // Drivers retry a transaction after a conflict. An update or a delete may match nothing while the errors are those of another command.
    const isAlone = [...READS, 'insert', 'findAndModify'].every((other) => failuresOf(other) === 0);
    const isCertain =
      of(`failures:${name}`) > 0 ? of('engineConflicts') === 0 : name === 'insert' || (isAlone && !isOnePoll);
    return isCertain ? isCommandFailing(failures, calls, growth) : !isOnePoll && isFailing(failures, calls);
  }
  const commands = COMMANDS.filter((name) => of(`calls:${name}`) > 0 && isAffected(name));
  if (of('calls:findAndModify') > 2 * Math.max(1, seconds) && of('failures:findAndModify') >= of('calls:findAndModify'))
    commands.push('findAndModify');
  if (commands.length > 0)
    return {
      kind: 'mongo.client-errors',
      commands,
      perSecond: commands.reduce((sum, name) => sum + failuresOf(name), 0) / seconds,
    };
  // Applications build locks on a findAndModify that fails with a duplicate key, but some of its calls succeed.
  const isLocking = of('failures:findAndModify') > 0 && of('failures:findAndModify') < of('calls:findAndModify');
  const operations = of('reads') + of('writes') + of('commands');
  const errors = of('errors') - of('unseen');
  return !isLocking &&
    !isOnePoll &&
    errors > Math.max(BACKGROUND_ERRORS_PER_SECOND * Math.max(1, seconds), operations / 2)
    ? { kind: 'mongo.client-errors', perSecond: Math.min(errors, operations) / seconds }
    : null;
};

const wastedReads: TrafficRule = ({ of, seconds }) => {
  const examined = Math.max(of('documents'), of('keys'));
  const amount = examined / Math.max(1, of('results:reads') + of('results:writes'));
  const isBusy = of('micros:reads') + of('micros:writes') >= seconds * 1e6 * BUSY_SHARE;
  return of('own') === 0 && isBusy && amount >= EXAMINED_PER_RESULT && examined >= MANY_EXAMINED_PER_SECOND * seconds
    ? { kind: 'mongo.wasted-reads', perSecond: examined / seconds, amount }
    : null;
};

const slowOperations: TrafficRule = ({ of, seconds }) => {
  const kind = ['reads', 'writes'].find((each) => {
    // No client waits for the reads that a primary mirrors to warm this member's cache.
    if (each === 'reads' && of('mirrored') > 0) return false;
    const isBatch =
      each === 'reads' ? of('getMores') >= of('reads') : of('results:writes') >= BATCH_DOCUMENTS * of('writes');
    return !isBatch && of(`micros:${each}`) >= Math.max(of(each) * SLOW_MICROS, seconds * 1e6 * BUSY_SHARE);
  });
  return kind && of('own') === 0
    ? { kind: 'mongo.slow-operations', perSecond: of(kind) / seconds, amount: of(`micros:${kind}`) / of(kind) / 1000 }
    : null;
};

/** `writeConflicts` has those that the server retries. In a transaction the command fails instead, and only WiredTiger counts the conflict. */
const conflicts: TrafficRule = ({ of, seconds }) => {
  const failed = [...Object.keys(WRITES), 'findAndModify'].reduce((sum, name) => sum + of(`failures:${name}`), 0);
  const count = Math.max(of('conflicts'), Math.min(of('engineConflicts'), failed));
  return count > Math.max(CONFLICTS_PER_SECOND * Math.max(1, seconds), (of('writes') - failed) / 2)
    ? { kind: 'mongo.write-conflicts', perSecond: count / seconds }
    : null;
};

const RULES: TrafficRules = {
  symptoms: [
    clientErrors,
    wastedReads,
    slowOperations,
    conflicts,
    growsFasterThan('mongo.connection-churn', 'connections', 20),
    growsFasterThan('mongo.connection-leak', 'clients', 4),
    growsFasterThan('mongo.cursor-leak', 'cursors', 4),
  ],
  intermittentMs: { 'mongo.client-errors': ERRORS_RECUR_MS },
  suspicions: ({ of }) => ({ slow: of('slowMicros') >= REPEATED_QUERY_MS.together * 1000 }),
};

export class MemberTraffic {
  readonly #watch: TrafficWatch;
  readonly #stalls = new StallWatch('mongo.stalls');

  constructor(settled?: SettledCounterStore) {
    this.#watch = new TrafficWatch(RULES, settled);
  }

  get suspicions(): TrafficWatch['suspicions'] {
    return this.#watch.suspicions;
  }

  read(server: string, answer: MemberAnswer | null): TrafficReport {
    if (!answer?.serverStatus) return {};
    const { atMs, tookMs, hello, serverStatus } = answer;
    const isServing = ['PRIMARY', 'SECONDARY', 'STANDALONE'].includes(hello.state);
    // A secondary is asked for its metrics only in the first poll.
    const status = hello.state === 'SECONDARY' ? withoutMetrics(serverStatus) : serverStatus;
    const counted = this.#watch.take({
      server,
      atMs,
      life: `${serverStatus['pid']} ${hello.state} ${'metrics' in status}`,
      counters: () => (isServing ? countersIn({ ...answer, serverStatus: status }) : new Map()),
    });
    return joinTrafficReports([
      counted,
      this.#stalls.take(server, { atMs, tookMs, serverMs: Number(serverStatus['localTime']) }),
    ]);
  }
}

function withoutMetrics({ asserts, opLatencies, opcounters, connections, mirroredReads }: Document): Document {
  return { asserts, opLatencies, opcounters, connections, mirroredReads };
}

/** Null for a member that takes no writes. */
export function mongoTally(server: string, { serverStatus: status, hello }: MemberAnswer): DataTally | null {
  if (!status || !('metrics' in status) || !['PRIMARY', 'STANDALONE'].includes(hello.state)) return null;
  const figure = statusFigures(status);
  const succeeded = (name: string): number =>
    figure('metrics', 'commands', name, 'total') - figure('metrics', 'commands', name, 'failed');
  const beyondStatements = (name: 'update' | 'delete'): number =>
    figure('metrics', 'document', WRITES[name]) - figure('opcounters', name) - succeeded('findAndModify');
  return {
    server,
    life: `${server} ${status['pid']} ${status['repl']?.electionId}`,
    wipes: succeeded('drop') + succeeded('dropDatabase'),
    expired: figure('metrics', 'ttl', 'deletedDocuments'),
    bulkDeleted: beyondStatements('delete'),
    bulkUpdated: beyondStatements('update'),
    timedOutCursors: figure('metrics', 'cursor', 'timedOut'),
    runMarkers: succeeded(DATA_CHANGE_MARKERS.mongo),
    failedGetMores: figure('metrics', 'commands', 'getMore', 'failed'),
  };
}
