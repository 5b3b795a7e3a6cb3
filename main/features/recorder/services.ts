import type { Services } from '../feature.ts';

export type RecorderServices = Services<
  | 'host'
  | 'clock'
  | 'lifetime'
  | 'log'
  | 'report'
  | 'reportFile'
  | 'audit'
  | 'fleet'
  | 'notifier'
  | 'alerts'
  | 'recallWith'
  | 'setOutlook'
>;
