// The typed commands that are answered without a plan and an audit record. The connection's guard allows more, because Marsad ends only its
// own cursors and hashes only scratch servers. Typed, `killCursors` may end an application's cursor, and `dbHash` stalls all writes.

import type { Document } from 'mongodb';
import { isReadOnlyCommand, mongoCommandName } from '../guard.ts';
import { documentEntries, isDocument } from '../values/documents.ts';

const OF_ANY_COMMAND = ['comment', 'maxTimeMS', 'readConcern', 'apiVersion', 'apiStrict', 'apiDeprecationErrors'];
const OF_QUERY = ['hint', 'collation', 'let', 'allowDiskUse', 'rawData'];

/** These have further fields that change something: `term` of `find` makes a primary step down, and `hello` sets up its connection. */
const WITH_FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ...['hello', 'isMaster', 'ismaster'].map((name): [string, string[]] => [name, ['saslSupportedMechs']]),
  ['features', []],
  ['aggregate', [...OF_QUERY, 'pipeline', 'cursor', 'explain', 'bypassDocumentValidation']],
  [
    'find',
    [
      ...[...OF_QUERY, 'filter', 'sort', 'projection', 'skip', 'limit', 'batchSize', 'singleBatch', 'min', 'max'],
      ...[
        'returnKey',
        'showRecordId',
        'tailable',
        'awaitData',
        'oplogReplay',
        'noCursorTimeout',
        'allowPartialResults',
      ],
    ],
  ],
]);

const WITH_ANY_FIELD: ReadonlySet<string> = new Set([
  ...['ping', 'whatsmyuri', 'connectionStatus', 'buildInfo', 'buildinfo', 'connPoolStats', 'getCmdLineOpts', 'getLog'],
  ...['getDefaultRWConcern', 'getDiagnosticData', 'getParameter', 'hostInfo', 'listCommands', 'lockInfo', 'top'],
  ...['replSetGetConfig', 'replSetGetRBID', 'replSetGetStatus', 'rolesInfo', 'usersInfo', 'serverStatus', 'currentOp'],
  ...['balancerStatus', 'getShardMap', 'listShards', 'shardingState', 'profile', 'planCacheListFilters'],
  ...['collStats', 'collstats', 'count', 'dataSize', 'dbStats', 'dbstats', 'distinct'],
  ...['listCollections', 'listDatabases', 'listIndexes', 'listSearchIndexes'],
]);

/** A backup cursor pins a checkpoint, and a server has only one. Names with `$_` are for the servers themselves. */
const INTERNAL = /^\$(?:_|backupCursor)/;

export function isHarmlessRead(command: Document): boolean {
  if (!isReadOnlyCommand(command) || hasInternalName(command)) return false;
  const name = mongoCommandName(command);
  if (name === 'explain') return isHarmlessRead(command['explain']);
  const fields = WITH_FIELDS.get(name);
  if (fields === undefined) return WITH_ANY_FIELD.has(name);
  return Object.keys(command).every(
    (field) => field === name || fields.includes(field) || OF_ANY_COMMAND.includes(field),
  );
}

function hasInternalName(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasInternalName);
  return (
    isDocument(value) && documentEntries(value).some(([name, inner]) => INTERNAL.test(name) || hasInternalName(inner))
  );
}
