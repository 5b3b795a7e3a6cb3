// Says in `marsad fleet` who is working on the servers now. The leases tell that, so the board waits for no store.

import { discardAs } from '../../../../shared/errors/discard.ts';
import type { LeaseHolder } from '../../../../shared/contract/runs.ts';
import { viewText } from '../../../../shared/views/view.ts';
import { marsadCommand } from '../../../../shared/writers/marsad-command.ts';
import { systemClock } from '../../../kit/system-clock.ts';
import { withTimeout } from '../../../kit/within-time.ts';
import type { TerminalRenderer } from '../../../terminal/draw.ts';
import type { AppSession } from '../../../terminal/session.ts';

/** A silent server is a problem on the board already, and must not hold it up a second time. */
const TIMEOUT_MS = 1000;

/** One for each run. Null if none was found and a server could not be read. */
export async function readHolders({ app, signal }: AppSession, profileId: string): Promise<LeaseHolder[] | null> {
  const asked = app.call('leases.list', { profileId }, { signal });
  const read = await withTimeout(asked, { clock: systemClock, timeoutMs: TIMEOUT_MS }).catch(discardAs('unknown'));
  const holders =
    read?.leases.filter(({ scope }) => scope !== 'watch' && scope !== 'move').map(({ holder }) => holder) ?? [];
  if (holders.length === 0 && read?.unknown.length !== 0) return null;
  return [...new Map(holders.map((holder) => [holder.runId, holder])).values()];
}

/** `hasStore`: without one, the run of another machine cannot be followed from here. */
export function holderLine(
  { operator, host, runbookId, runId }: LeaseHolder,
  hasStore: boolean,
  draw: TerminalRenderer,
): string {
  return (
    draw.say(viewText('fleet.runningNow.run', { operator, host, runbook: runbookId })) +
    (hasStore ? draw.command(marsadCommand('runs follow', [runId])) : '')
  );
}
