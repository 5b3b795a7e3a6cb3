import type { Services } from '../feature.ts';

export type IncidentsServices = Services<
  | 'host'
  | 'clock'
  | 'lifetime'
  | 'report'
  | 'reportFile'
  | 'operator'
  | 'language'
  | 'audit'
  | 'fleet'
  | 'library'
  | 'runbooks'
  | 'notifier'
  | 'team'
>;
