// The runbooks of the core, in the order they are offered. A runbook is a folder named after its id. The file of the same name says
// its steps in order: what is checked, what is sent, what is verified. Where they are long, plan.ts says what would change, and checks.ts
// what must hold before. Its words are in en.json and ar.json. A new one needs its line here.

import { claimBackupsRunbook } from './backup/claim/claim.ts';
import { acceptStoreRunbook } from './backup/accept-store/accept-store.ts';
import { copyMissedBackupsRunbook } from './backup/copy-missed/copy-missed.ts';
import type { Runbook } from './engine/runbook.ts';
import { acceptBackupSizeRunbook } from './backup/accept-size/accept-size.ts';
import { importMongodumpRunbook } from './backup/adopt-dump/adopt-dump.ts';
import { importRdbRunbook } from './backup/adopt-rdb/adopt-rdb.ts';
import { backupCopyRunbook } from './backup/copy/copy.ts';
import { backupCutBackRunbook } from './backup/cut-back/cut-back.ts';
import { backupCutOverRunbook } from './backup/cut-over/cut-over.ts';
import { backupDrillRunbook } from './backup/drill/drill.ts';
import { backupImportRunbook } from './backup/import/import.ts';
import { backupOplogSliceRunbook } from './backup/oplog-slice/oplog-slice.ts';
import { dropRestoreLeftoversRunbook } from './backup/release/release.ts';
import { backupRestoreRunbook } from './backup/restore/restore.ts';
import { backupResumeRunbook } from './backup/resume/resume.ts';
import { deleteBackupRunbook } from './backup/delete/delete.ts';
import { backupRetentionRunbook } from './backup/retain/retain.ts';
import { backupRotateKeyRunbook } from './backup/rotate-key/rotate-key.ts';
import { rescueBackupRunbook } from './backup/rescue/rescue.ts';
import { takeBackupRunbook } from './backup/take/take.ts';
import { backupUnpackRunbook } from './backup/unpack/unpack.ts';
import { backupVerifyRunbook } from './backup/verify/verify.ts';
import { mongoAddMemberRunbook } from './mongo/add-member/add-member.ts';
import { mongoArchiveRunbook } from './mongo/archive/archive.ts';
import { mongoChangeMemberRunbook } from './mongo/change-member/change-member.ts';
import { mongoChangeUserRunbook } from './mongo/change-user/change-user.ts';
import { mongoCompactRunbook } from './mongo/compact/compact.ts';
import { mongoCreateIndexRunbook } from './mongo/create-index/create-index.ts';
import { mongoCreateUserRunbook } from './mongo/create-user/create-user.ts';
import { mongoCreateUsersRunbook } from './mongo/create-users/create-users.ts';
import { mongoDropIndexRunbook } from './mongo/drop-index/drop-index.ts';
import { mongoAggregateRunbook } from './mongo/aggregate/aggregate.ts';
import { mongoDeleteDocumentsRunbook } from './mongo/delete-documents/delete-documents.ts';
import { mongoCreateCollectionRunbook } from './mongo/create-collection/create-collection.ts';
import { mongoRenameCollectionRunbook } from './mongo/rename-collection/rename-collection.ts';
import { mongoDropCollectionRunbook } from './mongo/drop-collection/drop-collection.ts';
import { mongoDropDatabaseRunbook } from './mongo/drop-database/drop-database.ts';
import { mongoUndropDatabaseRunbook } from './mongo/undrop-database/undrop-database.ts';
import { mongoImportRunbook } from './mongo/import/import.ts';
import { mongoInsertDocumentRunbook } from './mongo/insert-document/insert-document.ts';
import { mongoUnblockRunbook } from './mongo/unblock/unblock.ts';
import { mongoUpdateDocumentsRunbook } from './mongo/update-documents/update-documents.ts';
import { mongoEditDocumentRunbook } from './mongo/edit-document/edit-document.ts';
import { mongoForceReconfigureRunbook } from './mongo/force-reconfigure/force-reconfigure.ts';
import { mongoInitiateRunbook } from './mongo/initiate/initiate.ts';
import { mongoRemoveMemberRunbook } from './mongo/remove-member/remove-member.ts';
import { mongoRequireLoginRunbook } from './mongo/require-login/require-login.ts';
import { renewMongoCertsRunbook } from './mongo/renew-certificates/renew-certificates.ts';
import { mongoResizeOplogRunbook } from './mongo/resize-oplog/resize-oplog.ts';
import { mongoFinishUpgradeRunbook } from './mongo/finish-upgrade/finish-upgrade.ts';
import { mongoRestartMembersRunbook } from './mongo/restart-members/restart-members.ts';
import { mongoResyncMemberRunbook } from './mongo/resync-member/resync-member.ts';
import { rollingIndexBuildRunbook } from './mongo/roll-index/roll-index.ts';
import { mongoFailoverRunbook } from './mongo/failover/failover.ts';
import { mongoKillOperationRunbook } from './mongo/kill-operation/kill-operation.ts';
import { mongoMeasureWritesRunbook } from './mongo/measure-writes/measure-writes.ts';
import { mongoCommandRunbook } from './mongo/command/command.ts';
import { applicationsWatchRunbook } from './applications/watch/watch.ts';
import { mongoProfilerRunbook } from './mongo/profiler/profiler.ts';
import { mongoReindexRunbook } from './mongo/reindex/reindex.ts';
import { mongoRotatePasswordRunbook } from './mongo/rotate-password/rotate-password.ts';
import { mongoSetValidatorRunbook } from './mongo/set-validator/set-validator.ts';
import { mongoTryIndexRunbook } from './mongo/try-index/try-index.ts';
import { mongoValidateRunbook } from './mongo/validate/validate.ts';
import { redisAclUserRunbook } from './redis/acl-user/acl-user.ts';
import { redisAddNodeRunbook } from './redis/add-node/add-node.ts';
import { redisAnnounceRunbook } from './redis/announce/announce.ts';
import { redisCommandRunbook } from './redis/command/command.ts';
import { redisConfigureRunbook } from './redis/configure/configure.ts';
import { redisCreateClusterRunbook } from './redis/create-cluster/create-cluster.ts';
import { mongoCopyFromRunbook } from './mongo/copy-from/copy-from.ts';
import { redisCopyFromRunbook } from './redis/copy-from/copy-from.ts';
import { redisDeleteKeysRunbook } from './redis/delete-keys/delete-keys.ts';
import { redisDisconnectClientRunbook } from './redis/disconnect-client/disconnect-client.ts';
import { redisConsumerGroupRunbook } from './redis/consumer-group/consumer-group.ts';
import { redisConsumerRunbook } from './redis/consumer/consumer.ts';
import { redisPendingEntriesRunbook } from './redis/pending-entries/pending-entries.ts';
import { redisEditKeyRunbook } from './redis/edit-key/edit-key.ts';
import { redisExpireKeysRunbook } from './redis/expire-keys/expire-keys.ts';
import { redisFailoverRunbook } from './redis/failover/failover.ts';
import { reassignReplicaRunbook } from './redis/follow/follow.ts';
import { redisGiveUpShardRunbook } from './redis/give-up-shard/give-up-shard.ts';
import { redisImportRunbook } from './redis/import/import.ts';
import { redisInvalidateKeysRunbook } from './redis/invalidate-keys/invalidate-keys.ts';
import { redisKillScriptRunbook } from './redis/kill-script/kill-script.ts';
import { redisMeetNodesRunbook } from './redis/meet-nodes/meet-nodes.ts';
import { redisMoveSlotsRunbook } from './redis/move-slots/move-slots.ts';
import { redisReplicaLoginRunbook } from './redis/replica-login/replica-login.ts';
import { redisNodePasswordRunbook } from './redis/node-password/node-password.ts';
import { redisRebalanceRunbook } from './redis/rebalance/rebalance.ts';
import { redisRemoveNodeRunbook } from './redis/remove-node/remove-node.ts';
import { redisRenameKeysRunbook } from './redis/rename-keys/rename-keys.ts';
import { redisRepairSlotsRunbook } from './redis/repair-slots/repair-slots.ts';
import { redisRestartNodesRunbook } from './redis/restart-nodes/restart-nodes.ts';
import { redisSentinelFailoverRunbook } from './redis/sentinel-failover/sentinel-failover.ts';
import { redisSentinelLoginRunbook } from './redis/sentinel-login/sentinel-login.ts';
import { redisSentinelMonitorRunbook } from './redis/sentinel-monitor/sentinel-monitor.ts';
import { redisSentinelResetRunbook } from './redis/sentinel-reset/sentinel-reset.ts';
import { redisSentinelSetRunbook } from './redis/sentinel-set/sentinel-set.ts';
import { redisBenchmarkRunbook } from './redis/benchmark/benchmark.ts';
import { redisSetPrimaryRunbook } from './redis/set-primary/set-primary.ts';
import { redisWatchMissesRunbook } from './redis/watch-misses/watch-misses.ts';
import { backupProveReplayRunbook } from './backup/prove-replay/prove-replay.ts';
import { backupRevertRunbook } from './backup/revert/revert.ts';
import { discardUndoRunbook } from './runs/discard-undo/discard-undo.ts';
import { stagingRefreshRunbook } from './staging/refresh/refresh.ts';
import { undoRunbook } from './runs/undo/undo.ts';
import { moveStartRunbook } from './move/start/start.ts';
import { moveSwitchRunbook } from './move/switch/switch.ts';
import { moveBackRunbook } from './move/back/back.ts';
import { moveFinishRunbook } from './move/finish/finish.ts';
import { moveResyncRunbook } from './move/resync/resync.ts';

export const coreRunbooks: readonly Runbook[] = [
  redisFailoverRunbook,
  redisMoveSlotsRunbook,
  redisRebalanceRunbook,
  redisRepairSlotsRunbook,
  redisCreateClusterRunbook,
  redisAddNodeRunbook,
  redisRemoveNodeRunbook,
  redisMeetNodesRunbook,
  redisGiveUpShardRunbook,
  reassignReplicaRunbook,
  redisRestartNodesRunbook,
  redisConfigureRunbook,
  redisSentinelFailoverRunbook,
  redisSentinelMonitorRunbook,
  redisSentinelSetRunbook,
  redisSentinelResetRunbook,
  redisSentinelLoginRunbook,
  redisSetPrimaryRunbook,
  redisAnnounceRunbook,
  redisAclUserRunbook,
  redisNodePasswordRunbook,
  redisReplicaLoginRunbook,
  redisEditKeyRunbook,
  redisPendingEntriesRunbook,
  redisConsumerGroupRunbook,
  redisConsumerRunbook,
  redisExpireKeysRunbook,
  redisInvalidateKeysRunbook,
  redisRenameKeysRunbook,
  redisDeleteKeysRunbook,
  redisCopyFromRunbook,
  redisImportRunbook,
  redisWatchMissesRunbook,
  redisBenchmarkRunbook,
  redisDisconnectClientRunbook,
  redisKillScriptRunbook,
  redisCommandRunbook,
  mongoFailoverRunbook,
  mongoInitiateRunbook,
  mongoAddMemberRunbook,
  mongoRemoveMemberRunbook,
  mongoForceReconfigureRunbook,
  mongoChangeMemberRunbook,
  mongoRestartMembersRunbook,
  mongoFinishUpgradeRunbook,
  mongoResyncMemberRunbook,
  mongoResizeOplogRunbook,
  renewMongoCertsRunbook,
  takeBackupRunbook,
  rescueBackupRunbook,
  backupResumeRunbook,
  backupOplogSliceRunbook,
  backupVerifyRunbook,
  backupDrillRunbook,
  backupProveReplayRunbook,
  backupRestoreRunbook,
  backupRevertRunbook,
  backupCutOverRunbook,
  backupCutBackRunbook,
  dropRestoreLeftoversRunbook,
  backupCopyRunbook,
  copyMissedBackupsRunbook,
  backupImportRunbook,
  importMongodumpRunbook,
  importRdbRunbook,
  backupUnpackRunbook,
  backupRetentionRunbook,
  deleteBackupRunbook,
  acceptBackupSizeRunbook,
  acceptStoreRunbook,
  claimBackupsRunbook,
  backupRotateKeyRunbook,
  mongoArchiveRunbook,
  mongoTryIndexRunbook,
  mongoCreateIndexRunbook,
  rollingIndexBuildRunbook,
  mongoDropIndexRunbook,
  mongoReindexRunbook,
  mongoCompactRunbook,
  mongoValidateRunbook,
  mongoSetValidatorRunbook,
  mongoEditDocumentRunbook,
  mongoInsertDocumentRunbook,
  mongoUpdateDocumentsRunbook,
  mongoDeleteDocumentsRunbook,
  mongoAggregateRunbook,
  mongoImportRunbook,
  mongoCopyFromRunbook,
  stagingRefreshRunbook,
  moveStartRunbook,
  moveSwitchRunbook,
  moveBackRunbook,
  moveResyncRunbook,
  moveFinishRunbook,
  mongoCreateCollectionRunbook,
  mongoRenameCollectionRunbook,
  mongoDropCollectionRunbook,
  mongoDropDatabaseRunbook,
  mongoUndropDatabaseRunbook,
  mongoCreateUserRunbook,
  mongoCreateUsersRunbook,
  mongoChangeUserRunbook,
  mongoRotatePasswordRunbook,
  mongoRequireLoginRunbook,
  mongoMeasureWritesRunbook,
  mongoKillOperationRunbook,
  mongoUnblockRunbook,
  mongoProfilerRunbook,
  applicationsWatchRunbook,
  mongoCommandRunbook,
  undoRunbook,
  discardUndoRunbook,
];
