// Tells the team's history which runs this process executes, and finds those of other consoles whose machine has gone.

import { discardAs } from '../../../../shared/errors/discard.ts';
import { isRunActive } from '../../../../shared/model/run.ts';
import type { RunWatcher, SharedRuns, SignOfLife } from '../../../team/team-history.ts';
import type { RunbookEngineOptions } from '../engine-options.ts';
import type { RunList } from '../records/run-list.ts';
import type { RunRecord } from '../records/run-record.ts';

/** Four beats have not come. */
const SILENT_MS = 45_000;
/** For a beat that is read for the first time, whose age only the other console's clock tells. */
const CLOCKS_DIFFER_MS = 15 * 60_000;

export function createRunWatcher(
  options: RunbookEngineOptions,
  team: SharedRuns,
  list: RunList,
  isOwn: (runId: string) => boolean,
): RunWatcher {
  const activeOn = (profileId: string): readonly RunRecord[] =>
    list.open().filter(({ state: { run } }) => run.profileId === profileId && isRunActive(run.status));

  /** The servers' leases decide, because a console may only have lost its way to the store. Without one, its silence does. */
  async function isAbandoned({ state: { run }, leases: held }: RunRecord, sign: SignOfLife): Promise<boolean> {
    const found = held.length === 0 ? null : await readLeases(run.profileId).catch(discardAs('unknown', null));
    if (found && held.every(({ area }) => !found.unknown.includes(area))) return !found.liveRunIds.includes(run.id);
    const nowMs = options.clock.now();
    return nowMs - sign.heardMs > SILENT_MS || nowMs - sign.writtenMs > CLOCKS_DIFFER_MS;
  }

  async function readLeases(profileId: string) {
    const context = await options.contextOf(profileId, new AbortController().signal);
    const { readLeaseHolders } = await import('../../lease/holders.ts');
    const { isLeaseHolderSilent } = await import('../../lease/lease-errors.ts');
    const { leases, unknown } = await readLeaseHolders(context);
    const lacking = (['redis', 'mongo'] as const).filter((area) => context[area] === null);
    const live = leases.filter((lease) => lease.silentMs === null || !isLeaseHolderSilent(lease));
    return { unknown: [...unknown, ...lacking], liveRunIds: live.map(({ holder }) => holder.runId) };
  }

  return {
    beats: (profileId) =>
      activeOn(profileId)
        .filter(({ state }) => isOwn(state.run.id))
        .map(({ state: { run, steps } }) => ({
          runId: run.id,
          progress: Object.fromEntries(
            Object.values(steps).flatMap(({ id, status, progress }) =>
              status === 'running' && progress ? [[id, progress]] : [],
            ),
          ),
        })),
    isBusyElsewhere: (profileId) =>
      activeOn(profileId).some(({ state: { run } }) => run.console !== undefined && run.status === 'running'),
    async findAbandoned(profileId) {
      const abandoned: SignOfLife[] = [];
      for (const record of activeOn(profileId)) {
        const { id, console } = record.state.run;
        const sign = console && team.signOfLife(console.id, id);
        if (sign && (await isAbandoned(record, sign))) abandoned.push(sign);
      }
      return abandoned;
    },
    refresh: list.refresh,
  };
}
