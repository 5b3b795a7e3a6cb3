import type { Services } from '../feature.ts';

export type SchedulesServices = Services<
  | 'host'
  | 'clock'
  | 'lifetime'
  | 'log'
  | 'reportFile'
  | 'operator'
  | 'audit'
  | 'fleet'
  | 'keyRing'
  | 'library'
  | 'runbooks'
  | 'scratch'
  | 'notifier'
  | 'alerts'
  | 'team'
  | 'watchSchedules'
>;
