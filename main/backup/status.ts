// What continuous backup last said of itself, and how far the saved oplog reaches. The board reads it on every tick and every command
// loads it, so it must load no driver and no planner.

export {
  type BackupHeartbeat,
  type HeartbeatByDatabase,
  createBackupHeartbeatReader,
  enabledBackupHeartbeat,
  readNewestBackupHeartbeat,
  writeBackupHeartbeat,
} from './continuous/heartbeat.ts';
export { inFirstWorkingStore } from './stores/store-answers.ts';
export { type NewestBackups, readNewestBackups } from './recovery/newest-backups.ts';
export { type OplogBackupStatus, type SavedOplogSlice, readOplogBackupStatus } from './recovery/read-coverage.ts';
export { copyRtoTarget, readRtoTarget, writeRtoTarget } from './recovery/rto-files.ts';
export { findBackupDamage } from './verify/find-damage.ts';
