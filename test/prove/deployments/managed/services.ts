// What each managed service withholds, and in which words, from its public documentation. Where that leaves something open, the imitation
// takes the harder case: a service lists the commands that it refuses.

import type { Document } from 'mongodb';
import type { MongoService, RedisService } from '../../../fixtures/network/service-proxy.ts';

const under = (container: string, subcommands: string): string[] =>
  subcommands.split(' ').map((subcommand) => `${container} ${subcommand}`);

const CLUSTER_CHANGES = under(
  'CLUSTER',
  'ADDSLOTS ADDSLOTSRANGE BUMPEPOCH DELSLOTS DELSLOTSRANGE FAILOVER FLUSHSLOTS FORGET LINKS MEET SETSLOT',
);
const REPLICATION = 'BGREWRITEAOF BGSAVE DEBUG MIGRATE PSYNC REPLICAOF SAVE SHUTDOWN SLAVEOF SYNC'.split(' ');

/** docs.aws.amazon.com/AmazonElastiCache/latest/dg/SupportedCommands.html */
export const ELASTICACHE: RedisService = {
  withholds: [...REPLICATION, 'CONFIG', ...CLUSTER_CHANGES, ...under('ACL', 'SETUSER LOAD SAVE DELUSER')],
};

export const ELASTICACHE_SERVERLESS: RedisService = {
  withholds: [
    ...ELASTICACHE.withholds,
    ...under('CLIENT', 'CACHING GETREDIR ID INFO KILL LIST NO-EVICT PAUSE TRACKING TRACKINGINFO UNBLOCK UNPAUSE'),
    ...'COMMANDLOG FCALL FCALL_RO FUNCTION KEYS LASTSAVE LATENCY MEMORY MONITOR MOVE OBJECT'.split(' '),
    ...'PSUBSCRIBE PUNSUBSCRIBE SLOWLOG SWAPDB WAIT'.split(' '),
    ...['ACL LOG', 'CLUSTER COUNT-FAILURE-REPORTS', 'SCRIPT KILL'],
  ],
  // As its users report it: nothing of memory, clients, persistence or keys.
  infoFields: 'redis_version redis_mode arch_bits run_id:0 role connected_slaves slave0 cluster_enabled'.split(' '),
};

/** docs.aws.amazon.com/memorydb/latest/devguide/restrictedcommands.html */
export const MEMORYDB: RedisService = { withholds: [...ELASTICACHE.withholds, 'MODULE'] };

/** cloud.google.com/memorystore/docs/redis/product-constraints, which is stricter than the list for newer versions. */
export const MEMORYSTORE: RedisService = {
  withholds: [...REPLICATION, ...'ACL CLIENT CLUSTER COMMAND CONFIG LASTSAVE MONITOR OBJECT'.split(' ')],
};

/** learn.microsoft.com/azure/azure-cache-for-redis/cache-configure */
export const AZURE_CACHE: RedisService = {
  withholds: [...REPLICATION, 'ACL', 'CONFIG', 'REPLCONF', ...CLUSTER_CHANGES],
};

/** redis.io/docs/latest/operate/rs/references/compatibility/commands. Azure Managed Redis runs the same software. */
export const REDIS_CLOUD: RedisService = {
  withholds: [
    ...REPLICATION,
    ...'ASKING CLUSTER FAILOVER LASTSAVE MOVE READONLY READWRITE REPLCONF RESET ROLE SWAPDB WAIT'.split(' '),
    ...under('ACL', 'DELUSER GENPASS LOAD LOG SAVE SETUSER'),
    ...under('CLIENT', 'GETREDIR NO-EVICT PAUSE UNPAUSE'),
    ...under('LATENCY', 'DOCTOR GRAPH HISTORY LATEST RESET'),
    ...under('MEMORY', 'DOCTOR MALLOC-STATS PURGE STATS'),
  ],
  refusal: (command) => (command === 'CLUSTER' ? 'ERR command is not allowed' : `ERR unknown command '${command}'`),
};

/** Under its default OSS policy. Of CLUSTER it has only HELP, INFO, KEYSLOT, NODES and SLOTS. */
export const AZURE_MANAGED_REDIS: RedisService = {
  withholds: [
    ...REDIS_CLOUD.withholds.filter((command) => command !== 'CLUSTER'),
    ...CLUSTER_CHANGES,
    ...under('CLUSTER', 'COUNT-FAILURE-REPORTS COUNTKEYSINSLOT GETKEYSINSLOT MYID MYSHARDID REPLICAS REPLICATE'),
    ...under('CLUSTER', 'RESET SAVECONFIG SET-CONFIG-EPOCH SHARDS SLAVES'),
  ],
  refusal: (command) => REDIS_CLOUD.refusal!(command.split(' ')[0]!),
};

const stagesOf = (command: Document): string[] => (command['pipeline'] ?? []).flatMap(Object.keys);
const isOnCollection = (name: string, command: Document): boolean =>
  /^(find|aggregate|count|distinct|insert|update|delete|findAndModify|create|drop|listIndexes)$/.test(name) &&
  typeof command[name] === 'string';
const keepOnly = (reply: Document, fields: string): void => {
  for (const field of Object.keys(reply)) if (!fields.split(' ').includes(field)) delete reply[field];
};

const NOT_ON_ATLAS_FREE = new RegExp(
  `^(${[
    'appendOplogNote|applyOps|compact|createRole|createUser|dataSize|dbHash|dropRole|fsync|fsyncUnlock|getDiagnosticData|hostInfo',
    'grantRolesToUser|killAllSessions|killSessions|lockInfo|logRotate|mapReduce|planCache.*|reIndex|replSet.*|setParameter|shutdown',
    'updateUser|usersInfo|validate|getParameter|getLog|profile',
  ].join('|')})$`,
);

/** mongodb.com/docs/atlas/unsupported-commands and mongodb.com/docs/atlas/reference/flex-limitations */
export const ATLAS_FREE: MongoService = {
  refusal(name, command) {
    const { $db: database } = command;
    const refused = (errmsg: string) => ({ code: 8000, codeName: 'AtlasError', errmsg });
    const isOfServer = ['admin', 'config', 'local'].includes(database);
    const stages = stagesOf(command);
    if (command['noCursorTimeout']) return refused('noTimeout cursors are disallowed in this atlas tier');
    if (stages.length > 50) return refused('Pipeline length greater than 50 not supported');
    if (NOT_ON_ATLAS_FREE.test(name) || stages.some((stage) => /^\$(currentOp|list.*Sessions|planCache)/.test(stage)))
      return refused(`${name} is not allowed or the syntax is incorrect, see the Atlas documentation`);
    const isOplogRead = database === 'local' && command['find'] === 'oplog.rs';
    if (isOfServer && (isOnCollection(name, command) || /Stats$/.test(name)) && !isOplogRead)
      return refused(`(Unauthorized) not authorized on ${database} to execute command ${name}`);
    return undefined;
  },
  replies: {
    serverStatus: (reply) =>
      keepOnly(
        reply,
        'ok asserts connections extra_info host localTime mem network opcounters opcountersRepl pid process repl storageEngine uptime uptimeEstimate uptimeMillis version',
      ),
  },
};

const ON_DOCUMENTDB = [
  'collMod create createIndexes currentOp drop dropDatabase dropIndexes killCursors killOp listCollections listDatabases listIndexes',
  'reIndex renameCollection aggregate count distinct authenticate logout buildInfo collStats connectionStatus dataSize dbStats explain',
  'hostInfo listCommands serverStatus top delete find findAndModify getMore insert update abortTransaction commitTransaction',
  'createRole rolesInfo createUser dropUser grantRolesToUser updateUser usersInfo hello isMaster ismaster ping saslStart saslContinue',
].flatMap((line) => line.split(' '));

/** Version 5.0: mongo-apis.html and functional-differences.html of docs.aws.amazon.com/documentdb/latest/developerguide */
export const DOCUMENTDB: MongoService = {
  refusal(name, command) {
    if ('txnNumber' in command && !('autocommit' in command))
      return { code: 9, errmsg: "Unrecognized field: 'txnNumber'" };
    const updates = [command['update'], ...(command['updates'] ?? []).map(({ u }: Document) => u)];
    const feature = [
      !ON_DOCUMENTDB.includes(name) && name,
      ['noCursorTimeout', 'min', 'max', 'tailable', 'collation'].find((option) => option in command),
      stagesOf(command).find((stage) => /^\$(set|unset|facet|replaceWith|unionWith|documents|merge)$/.test(stage)),
      command['readConcern']?.level === 'snapshot' && !('autocommit' in command) && 'snapshot',
      updates.some(Array.isArray) && 'update with a pipeline',
      ['admin', 'local'].includes(command['$db']) && (isOnCollection(name, command) || /Stats$/.test(name)) && name,
    ].find(Boolean);
    return feature ? { code: 303, errmsg: `Feature not supported: ${feature}` } : undefined;
  },
  replies: {
    // It has no oplog, and the manual promises no UUIDs.
    hello: (reply) => delete reply['lastWrite'],
    listCollections: (reply) => reply['cursor'].firstBatch.forEach(({ info }: Document) => delete info?.uuid),
    listCommands: (reply) => keepOnly(reply['commands'], ON_DOCUMENTDB.join(' ')),
  },
};

/** A server that lacks these commands, and says so with `code`. */
export function withoutMongoCommands(commands: readonly string[], code: number): MongoService {
  return {
    refusal: (name) => (commands.includes(name) ? { code, errmsg: `${name} timed out over TLS` } : undefined),
    replies: { listCommands: (reply) => commands.forEach((name) => delete reply['commands'][name]) },
  };
}

/** Somebody kills the first read of each kind in each database, and every seventh after it. */
export function killingReads(): MongoService {
  const counts = new Map<string, number>();
  return {
    refusal(name, command) {
      if (!/^(find|getMore|aggregate|count|list.*|.*Stats|.*Status|replSetGet.*|getParameter)$/.test(name))
        return undefined;
      const kind = `${name} ${command['$db']}`;
      const count = counts.get(kind) ?? 0;
      counts.set(kind, count + 1);
      return count % 7 === 0 ? { code: 11_601, errmsg: 'operation was interrupted' } : undefined;
    },
  };
}
