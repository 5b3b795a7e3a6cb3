// The runbooks of the console, in the order they are offered. A runbook is a folder named after its id. The file of the same name says
// its steps in order: what is checked, what is sent, what is verified. Where they are long, plan.ts says what would change, and checks.ts
// what must hold before. Its words are in en.json and ar.json. A new one needs its line here.

import type { Runbook } from '../runbook/runbook.ts';
import { appsDeploy } from './apps/deploy/deploy.ts';
import { appsDrain } from './apps/drain/drain.ts';
import { appsLoad } from './apps/load/load.ts';
import { appsUndrain } from './apps/undrain/undrain.ts';
import { backupAcceptSize } from './backup/accept-size/accept-size.ts';
import { backupAdoptDump } from './backup/adopt-dump/adopt-dump.ts';
import { backupAdoptRdb } from './backup/adopt-rdb/adopt-rdb.ts';
import { backupCopy } from './backup/copy/copy.ts';
import { backupCutBack } from './backup/cut-back/cut-back.ts';
import { backupCutOver } from './backup/cut-over/cut-over.ts';
import { backupDrill } from './backup/drill/drill.ts';
import { backupImport } from './backup/import/import.ts';
import { backupOplogSlice } from './backup/oplog-slice/oplog-slice.ts';
import { backupRelease } from './backup/release/release.ts';
import { backupRestore } from './backup/restore/restore.ts';
import { backupResume } from './backup/resume/resume.ts';
import { backupRetain } from './backup/retain/retain.ts';
import { backupRotateKey } from './backup/rotate-key/rotate-key.ts';
import { backupTake } from './backup/take/take.ts';
import { backupUnpack } from './backup/unpack/unpack.ts';
import { backupVerify } from './backup/verify/verify.ts';
import { cdnPurgeCloudflare } from './cdn/purge-cloudflare/purge-cloudflare.ts';
import { cdnPurgeNginx } from './cdn/purge-nginx/purge-nginx.ts';
import { mongoAddMember } from './mongo/add-member/add-member.ts';
import { mongoArchive } from './mongo/archive/archive.ts';
import { mongoChangeMember } from './mongo/change-member/change-member.ts';
import { mongoChangeUser } from './mongo/change-user/change-user.ts';
import { mongoCompact } from './mongo/compact/compact.ts';
import { mongoCreateIndex } from './mongo/create-index/create-index.ts';
import { mongoCreateUsers } from './mongo/create-users/create-users.ts';
import { mongoDropIndex } from './mongo/drop-index/drop-index.ts';
import { mongoAggregate } from './mongo/aggregate/aggregate.ts';
import { mongoDeleteDocuments } from './mongo/delete-documents/delete-documents.ts';
import { mongoImport } from './mongo/import/import.ts';
import { mongoInsertDocument } from './mongo/insert-document/insert-document.ts';
import { mongoUpdateDocuments } from './mongo/update-documents/update-documents.ts';
import { mongoEditDocument } from './mongo/edit-document/edit-document.ts';
import { mongoForceReconfigure } from './mongo/force-reconfigure/force-reconfigure.ts';
import { mongoInitiate } from './mongo/initiate/initiate.ts';
import { mongoRemoveMember } from './mongo/remove-member/remove-member.ts';
import { mongoRequireLogin } from './mongo/require-login/require-login.ts';
import { mongoRenewCertificates } from './mongo/renew-certificates/renew-certificates.ts';
import { mongoResizeOplog } from './mongo/resize-oplog/resize-oplog.ts';
import { mongoRestartMembers } from './mongo/restart-members/restart-members.ts';
import { mongoResyncMember } from './mongo/resync-member/resync-member.ts';
import { mongoRollIndex } from './mongo/roll-index/roll-index.ts';
import { mongoFailover } from './mongo/failover/failover.ts';
import { mongoKillOperation } from './mongo/kill-operation/kill-operation.ts';
import { mongoMeasureWrites } from './mongo/measure-writes/measure-writes.ts';
import { mongoProfiler } from './mongo/profiler/profiler.ts';
import { mongoReindex } from './mongo/reindex/reindex.ts';
import { mongoRotatePassword } from './mongo/rotate-password/rotate-password.ts';
import { mongoSetValidator } from './mongo/set-validator/set-validator.ts';
import { mongoTryIndex } from './mongo/try-index/try-index.ts';
import { mongoValidate } from './mongo/validate/validate.ts';
import { redisAclUser } from './redis/acl-user/acl-user.ts';
import { redisAddNode } from './redis/add-node/add-node.ts';
import { redisCommand } from './redis/command/command.ts';
import { redisConfigure } from './redis/configure/configure.ts';
import { redisCreateCluster } from './redis/create-cluster/create-cluster.ts';
import { redisDeleteKeys } from './redis/delete-keys/delete-keys.ts';
import { redisDisconnectClient } from './redis/disconnect-client/disconnect-client.ts';
import { redisEditKey } from './redis/edit-key/edit-key.ts';
import { redisExpireKeys } from './redis/expire-keys/expire-keys.ts';
import { redisFailover } from './redis/failover/failover.ts';
import { redisFollow } from './redis/follow/follow.ts';
import { redisGiveUpShard } from './redis/give-up-shard/give-up-shard.ts';
import { redisInvalidateKeys } from './redis/invalidate-keys/invalidate-keys.ts';
import { redisKillScript } from './redis/kill-script/kill-script.ts';
import { redisMeetNodes } from './redis/meet-nodes/meet-nodes.ts';
import { redisMoveSlots } from './redis/move-slots/move-slots.ts';
import { redisNodePassword } from './redis/node-password/node-password.ts';
import { redisRebalance } from './redis/rebalance/rebalance.ts';
import { redisRemoveNode } from './redis/remove-node/remove-node.ts';
import { redisRenameKeys } from './redis/rename-keys/rename-keys.ts';
import { redisRepairSlots } from './redis/repair-slots/repair-slots.ts';
import { redisRestartNodes } from './redis/restart-nodes/restart-nodes.ts';
import { redisSentinelFailover } from './redis/sentinel-failover/sentinel-failover.ts';
import { redisSentinelMonitor } from './redis/sentinel-monitor/sentinel-monitor.ts';
import { redisSentinelReset } from './redis/sentinel-reset/sentinel-reset.ts';
import { redisSentinelSet } from './redis/sentinel-set/sentinel-set.ts';
import { redisWatchMisses } from './redis/watch-misses/watch-misses.ts';
import { roadAddApps } from './road/add-apps/add-apps.ts';
import { roadClusterMode } from './road/cluster-mode/cluster-mode.ts';
import { roadGrowCluster } from './road/grow-cluster/grow-cluster.ts';
import { roadGrowSet } from './road/grow-set/grow-set.ts';
import { roadPlainRedis } from './road/plain-redis/plain-redis.ts';
import { roadReplicaSet } from './road/replica-set/replica-set.ts';
import { roadSpreadSlots } from './road/spread-slots/spread-slots.ts';
import { roadSwitchApps } from './road/switch-apps/switch-apps.ts';
import { backupProveReplay } from './backup/prove-replay/prove-replay.ts';
import { backupRevert } from './backup/revert/revert.ts';

export const library: readonly Runbook[] = [
  redisFailover,
  redisMoveSlots,
  redisRebalance,
  redisRepairSlots,
  redisCreateCluster,
  redisAddNode,
  redisRemoveNode,
  redisMeetNodes,
  redisGiveUpShard,
  redisFollow,
  redisRestartNodes,
  redisConfigure,
  redisSentinelFailover,
  redisSentinelMonitor,
  redisSentinelSet,
  redisSentinelReset,
  redisAclUser,
  redisNodePassword,
  redisEditKey,
  redisExpireKeys,
  redisInvalidateKeys,
  redisRenameKeys,
  redisDeleteKeys,
  redisWatchMisses,
  redisDisconnectClient,
  redisKillScript,
  redisCommand,
  mongoFailover,
  mongoInitiate,
  mongoAddMember,
  mongoRemoveMember,
  mongoForceReconfigure,
  mongoChangeMember,
  mongoRestartMembers,
  mongoResyncMember,
  mongoResizeOplog,
  mongoRenewCertificates,
  backupTake,
  backupResume,
  backupOplogSlice,
  backupVerify,
  backupDrill,
  backupProveReplay,
  backupRestore,
  backupRevert,
  backupCutOver,
  backupCutBack,
  backupRelease,
  backupCopy,
  backupImport,
  backupAdoptDump,
  backupAdoptRdb,
  backupUnpack,
  backupRetain,
  backupAcceptSize,
  backupRotateKey,
  mongoArchive,
  mongoTryIndex,
  mongoCreateIndex,
  mongoRollIndex,
  mongoDropIndex,
  mongoReindex,
  mongoCompact,
  mongoValidate,
  mongoSetValidator,
  mongoEditDocument,
  mongoInsertDocument,
  mongoUpdateDocuments,
  mongoDeleteDocuments,
  mongoAggregate,
  mongoImport,
  mongoCreateUsers,
  mongoChangeUser,
  mongoRotatePassword,
  mongoRequireLogin,
  mongoMeasureWrites,
  mongoKillOperation,
  mongoProfiler,
  roadAddApps,
  roadReplicaSet,
  roadGrowSet,
  roadClusterMode,
  roadGrowCluster,
  roadSwitchApps,
  roadSpreadSlots,
  roadPlainRedis,
  appsDeploy,
  appsDrain,
  appsUndrain,
  appsLoad,
  cdnPurgeNginx,
  cdnPurgeCloudflare,
];
