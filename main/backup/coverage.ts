// Which times can be restored, from which backup and slices, and how long that would take. It also reads the settings of Redis
// in a backup. It loads no driver.

export { lookUpRedisRestorePoint, planMongoPitr } from './recovery/planner.ts';
export { readMongoPitrCoverage, withOplogRolloverCheck } from './recovery/read-coverage.ts';
export { restorableUpToMs } from './recovery/restorable-end.ts';
export { readRtoForecast } from './recovery/rto-forecast.ts';
export { readBackedUpRedisSettings } from './redis/copy/server-settings.ts';
export { readRedisPitrCoverage } from './redis/stream/read-stream.ts';
export { prepareRedisUserComparison } from './users/changed-users.ts';
