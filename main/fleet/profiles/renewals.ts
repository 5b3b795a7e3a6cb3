// A run may change which servers a profile has: one becomes a set, nodes join. The profile is stored at once, so that a crash does not lose
// it. Its old session is closed only when the last run has ended, because runs work, and give their leases back, through it.

import type { Profile } from '../../../shared/model/profile.ts';
import { isJsonEqual } from '../../../shared/wire/same.ts';
import { appError } from '../../kit/app-error.ts';
import type { ProfileStore } from '../../kit/settings/profile-store.ts';
import type { ProfileSecrets } from './profile-secrets.ts';

export interface SessionRenewals {
  /** A run begins. It calls the result when it has ended. */
  keep(profileId: string): () => Promise<void>;
  /** For a profile that has changed. True if a run keeps its session, which is renewed later. */
  postpones(profileId: string): boolean;
  /** Closes a replaced session: at once, or when the runs that use it have ended. */
  afterRuns(profileId: string, close: () => Promise<void>): Promise<void>;
  /** Only for runs. The passwords stay: the run has signed in with them at these servers. Throws `not_found` for a profile of a lab. */
  store(profileId: string, change: (profile: Profile) => Profile): Promise<void>;
}

interface RenewalsOptions {
  readonly store: ProfileStore;
  readonly secrets: Pick<ProfileSecrets, 'extend'>;
  renew(profileId: string): Promise<void>;
  report(error: unknown): void;
}

export function createSessionRenewals({ store, secrets, renew, report }: RenewalsOptions): SessionRenewals {
  const kept = new Set<{ readonly profileId: string; readonly ended: Promise<void> }>();
  const due = new Set<string>();
  const isKept = (profileId: string): boolean => [...kept].some((one) => one.profileId === profileId);
  return {
    keep(profileId) {
      let end!: () => void;
      const run = { profileId, ended: new Promise<void>((resolve) => (end = resolve)) };
      kept.add(run);
      return async () => {
        kept.delete(run);
        end();
        if (!isKept(profileId) && due.delete(profileId)) await renew(profileId).catch(report);
      };
    },
    postpones(profileId) {
      if (isKept(profileId)) due.add(profileId);
      return isKept(profileId);
    },
    async afterRuns(profileId, close) {
      const ends = [...kept].filter((run) => run.profileId === profileId).map(({ ended }) => ended);
      if (ends.length === 0) await close();
      else Promise.all(ends).then(close).catch(report);
    },
    async store(profileId, change) {
      await store.reload();
      const before = store.get(profileId);
      if (before === undefined) throw appError('not_found', 'fleet.no-profile', { profileId });
      const after = change(before);
      if (isJsonEqual(before, after)) return;
      await secrets.extend(before, after);
      await store.save(after, before);
    },
  };
}
