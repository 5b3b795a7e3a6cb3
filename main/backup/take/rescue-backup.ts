// Saves what one server holds, or some of its keys, before a run replaces it. The server is asked at its own address, because no topology may hold.

import { usersAndRolesScope } from '../../../shared/backups/users/mongo-accounts.ts';
import { parseAddress } from '../../../shared/address.ts';
import type { DatabaseKind } from '../../../shared/backups/annotations.ts';
import { AppError } from '../../../shared/errors.ts';
import { rescueOwnerOf } from '../../../shared/model/backup.ts';
import { journalKey, stepJournalOver } from '../../../shared/model/runs/journal-key.ts';
import { SLOT_COUNT } from '../../../shared/slots.ts';
import { appError } from '../../kit/app-error.ts';
import { groupDatabasesByAccess } from '../../servers/mongo/collections/list-collections.ts';
import { withMongoErrors } from '../../servers/mongo/errors.ts';
import { movedMemberKey } from '../../servers/mongo/mongo-access.ts';
import { parseHelloReply } from '../../servers/mongo/reading/set-status.ts';
import { hasSnapshotReads } from '../../servers/mongo/withheld.ts';
import { countHiddenKeys } from '../../servers/redis/keys/hidden-keys.ts';
import { parseInfo } from '../../servers/redis/reading/parse-info.ts';
import { unjoinedNodeId, type RedisAccess } from '../../servers/redis/redis-access.ts';
import type { ReplayContext, RunContext } from '../context.ts';
import { dumpMongo } from '../mongo/copy/dump-mongo.ts';
import { requireMemoryForBacklog } from '../../servers/redis/replication/backlog-room.ts';
import { dumpShard, shardManifestFields } from '../redis/copy/dump-shard.ts';
import { requirePsyncSupport } from '../../servers/redis/replication/replication-stream.ts';
import { requireScanAndDumpSupport } from '../redis/scan/scan-checks.ts';
import { scanShard, type KeyListing } from '../redis/scan/scan-shard.ts';
import type { BackupWriteContext } from '../set/file-writer.ts';
import type { Manifest } from '../set/manifest.ts';
import { damagedBackupError, verifyBackupSet } from '../verify/verify-set.ts';
import { NO_RATE_LIMIT } from '../workers/pace.ts';
import { withWorkerPool } from '../workers/worker-pool.ts';
import {
  backupInProgress,
  finaliseBackup,
  observeBackupFinished,
  openBackupPart,
  removeUnfinishedBackup,
} from './new-set.ts';
import { mongoManifestOf } from './read-servers.ts';

export interface RescueSource {
  readonly database: DatabaseKind;
  readonly address: string;
  /** Only these keys of a node are saved. `serial` tells apart the backups that one run takes of a node. */
  readonly keys?: { readonly serial: number; readonly list: KeyListing };
}

type RescueName = Pick<RescueSource, 'address'> & { readonly keys?: { readonly serial: number } };

interface Transfer {
  readonly format: BackupWriteContext;
  onBytes(bytes: number): void;
}

type Contents = Pick<Manifest, 'mongo' | 'redis' | 'files'>;

/** Throws why the server does not hand out its data. */
export async function requireRescuable({ mongo, redis }: ReplayContext, source: RescueSource): Promise<void> {
  const { database, address } = source;
  if (database === 'redis') return void (await chooseRedisMethod(redis!, source));
  const client = mongo!.member(movedMemberKey(address));
  await withMongoErrors(address, async () => {
    const [refusal] = (await groupDatabasesByAccess(client)).denied.values();
    if (refusal !== undefined) throw refusal;
  });
}

/** Returns the id of the backup, once every byte of it has been read back. Safe to repeat. */
export async function takeRescueBackup(
  run: RunContext,
  source: RescueSource,
  store: string,
  expectedBytes: number,
): Promise<string> {
  const context = contextFor(run, source);
  const { backups, signal } = context;
  if ((await observeBackupFinished(context, backups, store)) === 'not-done') {
    const parameters = { server: source.address, run: run.runId };
    const data = { store, compression: 'zstd', parameters } as const;
    let done = 0;
    const onBytes = (bytes: number): void => {
      done += bytes;
      run.progress({ done, total: Math.max(done, expectedBytes), unit: 'bytes', detail: null });
    };
    await withWorkerPool(async (pool) => {
      const format = await openBackupPart(context, backups, data, source.database, pool, expectedBytes);
      const contents = await (source.database === 'redis' ? copyRedis : copyMongo)(context, source, {
        format,
        onBytes,
      });
      await format.files.flush();
      await finaliseBackup(context, backups, data, contents);
    });
  }
  const { id } = backupInProgress(context)!;
  const target = await backups.find(store);
  const { faults } = await verifyBackupSet({ files: await target.files(id, signal), keys: backups.keys, signal });
  const verified = { atMs: run.clock.now(), ok: faults.length === 0, by: run.operator, faults: [...faults] };
  await target.recordVerification(id, { verified });
  if (!verified.ok) throw damagedBackupError(id, faults);
  return id;
}

export async function discardUnfinishedRescue(run: RunContext, source: RescueName, store: string): Promise<void> {
  const context = contextFor(run, source);
  if ((await observeBackupFinished(context, run.backups, store)) === 'not-done')
    await removeUnfinishedBackup(context, run.backups, store);
}

/** One run may save several servers, so each has its own id and its own part of the journal. */
function contextFor(run: RunContext, { address, keys }: RescueName): RunContext {
  const subject = keys ? `${address}#${keys.serial}` : address;
  const keyOf = (name: string) => journalKey<unknown>(`rescue ${subject} ${name}`);
  return {
    ...run,
    ...stepJournalOver(
      (name, value) => run.record(keyOf(name), value),
      (name) => run.recorded(keyOf(name)),
    ),
    runId: `${run.runId} ${subject}`,
    profile: { ...run.profile, id: rescueOwnerOf(run.profile.id) },
  };
}

/** A replica without a link refuses PSYNC. A cluster that is down refuses DUMP, and so does a replica that may not serve stale data. */
async function chooseRedisMethod(redis: RedisAccess, { address, keys }: RescueSource) {
  const id = unjoinedNodeId(address);
  const info = parseInfo(String(await redis.command(id, ['INFO'])));
  const node = { id, ...parseAddress(address), role: info.get('role') === 'master' ? 'primary' : 'replica' } as const;
  const found = { node, info, isCluster: info.get('cluster_enabled') === '1' };
  if (keys) return { ...found, isScan: true };
  if (node.role === 'primary' || info.get('master_link_status') === 'up') {
    try {
      await Promise.all([requirePsyncSupport(redis, node), requireMemoryForBacklog(redis, node)]);
      return { ...found, isScan: false };
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
    }
  }
  await requireScanAndDumpSupport(redis, node);
  await redis.command(id, ['SCAN', '0', 'COUNT', '1']);
  if (found.isCluster && !String(await redis.command(id, ['CLUSTER', 'INFO'])).includes('cluster_state:ok'))
    throw appError('blocked', 'backup.rescue-cluster-down', { server: address });
  // SCAN would leave out the keys that the node hides.
  if (found.isCluster && node.role === 'primary' && (await countHiddenKeys((commands) => redis.pipeline(id, commands))))
    throw appError('blocked', 'backup.rescue-hidden-keys', { server: address });
  return { ...found, isScan: true };
}

async function copyRedis(context: RunContext, source: RescueSource, transfer: Transfer): Promise<Contents> {
  const file = 'redis/server.rdb';
  const { address, keys } = source;
  const [redis, { clock, signal }] = [context.redis!, context];
  const { node, info, isCluster, isScan } = await chooseRedisMethod(redis, source);
  const { id, host, port, role } = node;
  const map = isCluster ? await redis.viewOf(id) : [];
  const self = map.find(({ isMyself }) => isMyself);
  const owned = (map.find((each) => each.id === self?.primary) ?? self)?.ranges ?? [];
  const ranges = keys || owned.length === 0 ? [{ from: 0, to: SLOT_COUNT - 1 }] : owned;
  const scan = {
    ...transfer,
    redis,
    clock,
    signal,
    isCluster,
    socket: redis.socketOptions(id),
    path: file,
    pace: NO_RATE_LIMIT,
    nodes: [id],
    ranges: null,
    ...(keys && { only: keys.list }),
  };
  const startedMs = clock.now();
  const copy = await (isScan ? scanShard(scan) : dumpShard(scan, (path) => scanShard({ ...scan, path })));
  const nodeId = self?.id ?? address;
  const shard = {
    primary: nodeId,
    ranges: ranges.map(({ from, to }) => ({ from, to })),
    readFrom: { nodeId, role, host, port },
    ...shardManifestFields(copy),
    startedMs,
    finishedMs: clock.now(),
  };
  return {
    mongo: null,
    redis: {
      version: info.get('valkey_version') ?? info.get('redis_version') ?? '',
      mode: isCluster ? 'cluster' : 'standalone',
      consistency: isScan ? 'each-key' : 'each-shard',
      members: [{ id: nodeId, host, port, role, primary: null }],
      shards: [shard],
    },
    files: [copy.file, ...(copy.snapshot ? [copy.snapshot] : [])],
  };
}

function copyMongo(
  { mongo, clock, signal }: RunContext,
  { address }: RescueSource,
  { format, onBytes }: Transfer,
): Promise<Contents> {
  const client = mongo!.member(movedMemberKey(address));
  return withMongoErrors(address, async () => {
    const { state, setName } = parseHelloReply(await client.db('admin').command({ hello: 1 }));
    const { version } = await client.db('admin').command({ buildInfo: 1 });
    const startedMs = clock.now();
    const dumped = await dumpMongo({
      source: { client: () => client, renew: async () => undefined },
      level: setName && (await hasSnapshotReads(client)) ? 'snapshot' : 'local',
      accounts: usersAndRolesScope('auto', format.seal !== null),
      pace: NO_RATE_LIMIT,
      bytesPerSecond: null,
      isGentle: false,
      format,
      clock,
      signal,
      onBegin: () => undefined,
      onBatch: ({ bytes }) => onBytes(bytes),
      onEnd: () => undefined,
    });
    const [unread] = dumped.missing;
    if (unread) throw appError('blocked', 'backup.rescue-incomplete', { server: address, ...unread });
    const members = [{ key: address, ...parseAddress(address), state }];
    const about = { version: String(version), replicaSet: setName ?? '', members, startedMs, finishedMs: clock.now() };
    return { redis: null, mongo: { ...about, ...mongoManifestOf(dumped) }, files: [...dumped.files] };
  });
}
