// How a run reaches the servers of a second saved connection, as a restore drill does that is given its servers.

import { hostname } from 'node:os';
import type { AppError } from '../../../shared/errors.ts';
import type { LeasedRun, LeaseName, OpenLeasedRun, LeaseTarget } from '../lease/lease.ts';
import type { LeaseArea, LeaseHolder } from '../../../shared/contract/runs.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { Fleet } from '../../fleet/fleet.ts';
import type { OpenedStores } from '../../fleet/profiles/offline-stores.ts';
import type { ServerContext } from '../../steps/step.ts';

/** What users have said about a connection's data. */
export type DataSettings = Required<Pick<ServerContext, 'readDeclarations' | 'readValueFormats'>>;
export type OtherStores = OpenedStores & DataSettings;

export interface CrossConnectionAccess {
  /** Null if no connection has this id. It asks no server. */
  saved(profileId: string): Promise<Profile | null>;
  /** Connects with the passwords that are known. The result only reads. Throws `not_found`, and `denied` if a password is missing. */
  read(profileId: string, signal: AbortSignal): Promise<LeaseTarget & { readonly isReadOnly: boolean }>;
  /** Takes leases there, by default those of a restore. It checks no rule but read-only: production and approvals are the caller's concern. */
  hold(request: HoldOtherRequest): Promise<LeasedRun>;
  /** Sends nothing to the connection's servers. Throws `not_found`. */
  openStores(profileId: string): Promise<OtherStores>;
}

interface HoldOtherRequest extends Pick<LeaseHolder, 'operator' | 'runId' | 'runbookId'> {
  readonly profileId: string;
  readonly areas: readonly LeaseArea[];
  readonly scopes?: readonly LeaseName['scope'][];
  readonly isAllowed?: boolean;
  hasEnded?(holder: LeaseHolder): Promise<boolean>;
  readonly signal: AbortSignal;
  onLost(error: AppError): void;
}

interface OtherConnectionsOptions {
  readonly fleet: Pick<Fleet, 'newestProfile' | 'connect' | 'storesOnly'>;
  dataSettingsOf(profileId: string): DataSettings;
  contextOf(profileId: string, signal: AbortSignal): Promise<LeaseTarget>;
  readonly openRun: OpenLeasedRun;
}

export function createCrossConnectionAccess({
  fleet,
  dataSettingsOf,
  contextOf,
  openRun,
}: OtherConnectionsOptions): CrossConnectionAccess {
  return {
    saved: fleet.newestProfile,
    async read(profileId, signal) {
      const session = await fleet.connect(profileId, {});
      return { ...(await contextOf(profileId, signal)), isReadOnly: session.isReadOnly() };
    },
    openStores: async (profileId) => ({ ...(await fleet.storesOnly.open(profileId)), ...dataSettingsOf(profileId) }),
    hold: ({ profileId, areas, scopes = ['change', 'content'], isAllowed = false, hasEnded, signal, onLost, ...run }) =>
      openRun({
        profileId,
        names: areas.flatMap((area) => scopes.map((scope) => ({ area, scope, writes: true }))),
        holder: { ...run, host: hostname(), pid: process.pid },
        mayWrite: true,
        isAllowed,
        ...(hasEnded && { hasEnded }),
        takeOver: null,
        signal,
        onLost,
      }),
  };
}
