import type { Services } from '../feature.ts';

export type ContinuousServices = Services<
  | 'host'
  | 'clock'
  | 'lifetime'
  | 'log'
  | 'report'
  | 'reportFile'
  | 'operator'
  | 'audit'
  | 'fleet'
  | 'runbooks'
  | 'contextOf'
  | 'scheduledBackupsOf'
>;
