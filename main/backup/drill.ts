// Proves backups: it compares a restore on scratch servers with its set, and a replay of saved writes with the next full backup.

export { drillJob } from './jobs/drill/drill.ts';
export { proveReplayJob } from './jobs/drill/prove-replay.ts';
export { planMongoReplayCheck, planRedisReplayCheck } from './drill/plan-proof.ts';
