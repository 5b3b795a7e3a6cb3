// The schedules that other consoles have for a connection.

import type { SharedSchedule } from '../../../../shared/model/places/shared-schedule.ts';
import { call } from '../../../rpc/connection.ts';
import { usePolledQuery } from '../../../stores/use-asked-again.ts';

/** The engine answers from its copy of the history, so asking costs no request to a store. */
const PERIOD_MS = 3000;

export function useSharedSchedules(profileId: string): readonly SharedSchedule[] {
  return (
    usePolledQuery(profileId, '', (signal) => call('schedules.shared', { profileId }, { signal }), PERIOD_MS) ?? []
  );
}
