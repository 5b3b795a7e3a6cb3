// The audit log of the whole team: the newest entries of all consoles, and the check of every chain. That check reads all files of the
// stores, so it runs only when somebody asks for it.

import {
  AUDIT_TABLES,
  auditEntryKey,
  teamAuditStatus,
  type AuditState,
  type AuditTeamVerdict,
} from '../../../shared/model/audit.ts';
import { AppError } from '../../../shared/errors.ts';
import type { ChainFault, TeamVerdict } from '../../../shared/model/team.ts';
import { engineTextToWording } from '../../../shared/texts/say-server.ts';
import { appError } from '../../kit/app-error.ts';
import { findSharedChainFault, type SharedAuditChain } from '../../kit/audit/shared-chains.ts';
import { activateWhileSubscribed, createLiveState, type Live } from '../../kit/live.ts';
import type { Services } from '../feature.ts';

export interface TeamAudit {
  /** It has the entries of all consoles from its first state on. */
  watch(): Promise<Live<AuditState>>;
  /** Null where no connection shares its history. */
  verify(profileIds?: readonly string[]): Promise<AuditTeamVerdict | null>;
}

const NEWEST = 100;

export function createTeamAudit(
  { audit, team, clock, report }: Services<'audit' | 'team' | 'clock' | 'report'>,
  local: Live<AuditState>,
): TeamAudit {
  const state = createLiveState<AuditState>(local.get().state, AUDIT_TABLES);
  let reading = Promise.resolve();

  /** One after the other, so that an older reading never replaces a newer one. */
  function refresh(): Promise<void> {
    reading = reading.then(read).catch(report);
    return reading;
  }

  async function read(): Promise<void> {
    const { entries } = await audit.search({}, { limit: NEWEST, cursor: null, team });
    const sharedEntries = (await audit.sharedChains(team)).reduce((sum, { lines }) => sum + lines.length, 0);
    state.update((before) => ({
      ...before,
      log: local.get().state.log,
      sharedEntries,
      entries: Object.fromEntries(entries.map((entry) => [auditEntryKey(entry), entry])),
    }));
  }

  /** The history checks only the connections that it has opened, and one that cannot be opened must not pass for intact. */
  async function verifyFiles(profileIds: readonly string[]): Promise<TeamVerdict> {
    const unread: ChainFault[] = [];
    const noteUnread = (error: unknown): undefined => {
      if (!(error instanceof AppError)) throw error;
      if (unread.every((fault) => fault.error.message !== error.message))
        unread.push({ kind: 'unread', error: error.toData() });
    };
    const closed = [...new Set(profileIds)].filter((id) => !Object.hasOwn(team.state.get().state.connections, id));
    await Promise.all(closed.map((id) => team.sync(id).catch(noteUnread)));
    const { chains = [], faults = [] } = (await team.verify().catch(noteUnread)) ?? {};
    return { chains, faults: [...faults, ...unread] };
  }

  const watched = activateWhileSubscribed(state, () => {
    const stops = [local.subscribe(() => void refresh()), team.onChange((kind) => kind === 'audit' && void refresh())];
    void refresh();
    return () => stops.forEach((stop) => stop());
  });

  return {
    watch: () => refresh().then(() => watched),
    async verify(profileIds) {
      const files = await verifyFiles(profileIds ?? (await audit.sharedChains(team)).map(({ profileId }) => profileId));
      const shared = await audit.sharedChains(team);
      const chains = files.chains.map((chain) => {
        const its = shared.filter(
          ({ console, profileId }) => console.id === chain.console.id && profileId === chain.profileId,
        );
        const faults = [...chain.faults, ...its.flatMap(entryFaultsOf)];
        return { ...chain, faults, status: teamAuditStatus(faults) };
      });
      const faults = [...files.faults, ...chains.flatMap((chain) => chain.faults)];
      const verdict =
        chains.length + faults.length === 0
          ? null
          : { status: teamAuditStatus(faults), chains, faults: files.faults, checkedMs: clock.now() };
      state.update((before) => ({ ...before, team: verdict }));
      return verdict;
    },
  };
}

function entryFaultsOf(chain: SharedAuditChain): ChainFault[] {
  const fault = findSharedChainFault(chain);
  if (fault === null) return [];
  const values = { number: fault.number, reason: engineTextToWording(fault.text) };
  return [{ kind: 'changed', error: appError('damaged', 'audit.shared-entry', values).toData() }];
}
