// The schedules of one connection that take backups, or that run another backup runbook.

import type { ScheduleRow } from '../../../../shared/model/schedule.ts';
import { useStream } from '../../../stores/use-stream.ts';

export function useBackupSchedules(profileId: string, runbookId = 'backup.take'): readonly ScheduleRow[] {
  return useStream('schedules.watch', {}, ({ data }) =>
    Object.values(data?.schedules ?? {}).filter(
      ({ schedule }) => schedule.profileId === profileId && schedule.runbookId === runbookId,
    ),
  );
}
