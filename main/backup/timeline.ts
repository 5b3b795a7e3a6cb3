// The marks of writes that deleted or overwrote data, and the restores and reverts that are offered for them. It asks no server, and loads a
// driver only to read the oplog around a mark.

export { listBackedUpDeployments } from './recovery/offers/deployments.ts';
export {
  type BackupTimelineReader,
  createBackupTimelineReader,
  readRecentLosses,
  type HarmlessBursts,
} from './timeline/read-timeline.ts';
