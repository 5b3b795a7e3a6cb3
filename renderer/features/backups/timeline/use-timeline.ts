// The timeline of the connection on screen, read again every few seconds.

import type { BackupTimeline } from '../../../../shared/model/timeline.ts';
import { call } from '../../../rpc/connection.ts';
import { useShownProfileId } from '../../../stores/profile-store.ts';
import { usePolledQuery } from '../../../stores/use-asked-again.ts';

export const TIMELINE_POLL_INTERVAL_MS = 4000;

/** Without `toMs` it ends now. Undefined until the first answer. */
export function useBackupTimeline(lengthMs: number, toMs?: number): BackupTimeline | undefined {
  const profileId = useShownProfileId();
  const input = { profileId, lengthMs, ...(toMs !== undefined && { toMs }) };
  const read = (signal: AbortSignal): Promise<BackupTimeline> => call('timeline.read', input, { signal });
  return usePolledQuery(profileId, `${lengthMs} ${toMs}`, read, TIMELINE_POLL_INTERVAL_MS);
}
