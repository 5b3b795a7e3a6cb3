// Continuous backup: it follows MongoDB's oplog and Redis' replication stream into slices, and merges old slices.
// main/features/continuous decides when.

export { CONTINUOUS_BACKUP_ADAPTERS } from './continuous/databases.ts';
export { BACKUP_SLICE_INTERVAL_MS, type BackupFollowerContext } from './continuous/follower.ts';
export { runSliceHousekeeping } from './continuous/housekeeping.ts';
export type { BackupSliceAdapter } from './continuous/slice-kind.ts';
export { ActiveBackupStore } from './continuous/active-store.ts';
export { BACKUP_HEARTBEAT_INTERVAL_MS } from './continuous/heartbeat.ts';
export { isStoreFailure } from './set/errors.ts';
export { WorkerPool } from './workers/worker-pool.ts';
export { prepareMongoUserComparison, prepareRedisUserComparison, type UserComparison } from './users/changed-users.ts';
