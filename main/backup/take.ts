// Takes a backup, resumes one that failed, or saves one slice of the oplog. Nothing here writes to a server.

export { oplogSliceJob } from './jobs/take/oplog-slice.ts';
export { backupResumeJob } from './jobs/take/resume.ts';
export { takeBackupJob } from './jobs/take/take.ts';
export { BACKUP_READ_PREFERENCES } from './mongo/copy/backup-source.ts';
export { BackupPartTicket } from './parts/exchange.ts';
export { copyBackupPart } from './parts/in-parts.ts';
export { REDIS_BACKUP_METHODS } from './redis/copy/dump-redis.ts';
export { REDIS_BACKUP_SOURCE_ROLES } from './redis/copy/shard-sources.ts';
export { COMPRESSIONS } from './set/compression.ts';
export {
  discardUnfinishedRescue,
  requireRescuable,
  takeRescueBackup,
  type RescueSource,
} from './take/rescue-backup.ts';
export { findAdminCollections, findUsersAndRoles, mergeUsersAndRoles } from './mongo/collections/accounts.ts';
