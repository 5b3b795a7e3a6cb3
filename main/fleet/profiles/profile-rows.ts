// The list of connections that screens and commands show: the stored ones and the labs', each with its status.

import type { ProfileRow, ProfilesState } from '../../../shared/contract/fleet.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { createLiveState, type Live } from '../../kit/live.ts';
import type { FleetOptions } from '../fleet-options.ts';
import type { ProfileSecrets } from './profile-secrets.ts';

export interface ProfileRows {
  readonly state: Live<ProfilesState>;
  /** One at a time and in order, so the last refresh sees the last change. */
  refresh(): Promise<void>;
  /** For callers that do not wait. A failure is reported. */
  refreshSoon(): void;
  /** Resolves when the refreshes so far are over. Never rejects. */
  idle(): Promise<void>;
}

export function createProfileRows(
  { profiles: store, lab, report }: Pick<FleetOptions, 'profiles' | 'lab' | 'report'>,
  secrets: ProfileSecrets,
  statusOf: (profile: Profile) => Pick<ProfileRow, 'connection' | 'readOnly' | 'locksAtMs'>,
): ProfileRows {
  const state = createLiveState<ProfilesState>({ profiles: {} }, ['profiles']);
  const isOfLab = (profileId: string): boolean => lab.profiles().some(({ id }) => id === profileId);
  let refreshing: Promise<void> = Promise.resolve();

  async function rowOf(profile: Profile): Promise<ProfileRow> {
    const missingSecrets = await secrets.missing(profile);
    return { profile, ...statusOf(profile), missingSecrets, fromLab: isOfLab(profile.id) };
  }

  function refresh(): Promise<void> {
    const next = refreshing.then(async () => {
      for (const one of lab.profiles()) {
        const known = lab.secrets?.()[one.id];
        if (known) await secrets.hold(one, known);
      }
      const stored = Object.values(store.state.get().state.profiles);
      const all = [...stored.filter(({ id }) => !isOfLab(id)), ...lab.profiles()];
      const awaited = lab.awaited?.();
      const rows = await Promise.all(all.map(rowOf));
      state.update(() => ({
        profiles: Object.fromEntries(rows.map((row) => [row.profile.id, row])),
        ...(awaited && { awaited }),
      }));
    });
    refreshing = next.catch(report);
    return next;
  }

  return { state, refresh, refreshSoon: () => void refresh(), idle: () => refreshing };
}
