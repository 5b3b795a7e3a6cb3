// Which moments of MongoDB can be restored, and what retention makes of that.

import { evaluateRetention, type StoreRetention } from '../../../shared/backups/retention.ts';
import type { BackupSet } from '../../../shared/model/backup.ts';
import type { OplogCoverage } from '../../../shared/model/coverage.ts';
import { call } from '../../rpc/connection.ts';
import { useNow } from '../../stores/now-store.ts';
import { useSelectedProfileRow, useShownProfileId } from '../../stores/profile-store.ts';
import { usePolledQuery } from '../../stores/use-asked-again.ts';

/** Undefined until that is known, and where there is no backup. A new `stamp` asks again. */
export function useOplogCoverage(sets: readonly { readonly id: string }[], stamp = ''): OplogCoverage | undefined {
  const profileId = useShownProfileId();
  const about = [stamp, ...sets.map(({ id }) => id)].join(' ');
  return usePolledQuery(sets.length === 0 ? null : profileId, about, (signal) =>
    call('backups.coverage', { profileId }, { signal }),
  );
}

/** Of the stores that have a rule; none until it is known which sets the oplog's slices need. */
export function useBackupRetention(sets: readonly BackupSet[]): readonly StoreRetention[] {
  const profile = useSelectedProfileRow()?.profile;
  const coverage = useOplogCoverage(sets);
  const nowMs = useNow();
  if (profile === undefined || coverage === undefined) return [];
  const slices = coverage.spans.flatMap((span) => span.slices);
  return evaluateRetention(profile, sets, slices, nowMs);
}
