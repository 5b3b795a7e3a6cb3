import type { Services } from '../../../features/feature.ts';

export type ScorecardServices = Services<
  | 'host'
  | 'clock'
  | 'report'
  | 'reportFile'
  | 'operator'
  | 'settings'
  | 'audit'
  | 'fleet'
  | 'notifier'
  | 'self'
  | 'contextOf'
>;
