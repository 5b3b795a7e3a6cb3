import type { SchoolServices } from '../school-engine.ts';

export type ExamServices = SchoolServices<
  | 'host'
  | 'clock'
  | 'lifetime'
  | 'log'
  | 'report'
  | 'reportFile'
  | 'operator'
  | 'language'
  | 'audit'
  | 'fleet'
  | 'library'
  | 'runbooks'
  | 'contextOf'
  | 'notifier'
  | 'team'
  | 'alerts'
  | 'recallWith'
  | 'setOutlook'
  | 'self'
  | 'classLab'
>;
