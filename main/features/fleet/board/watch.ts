// What `marsad fleet --watch` needs: one frame for each reading, until Ctrl-C.

import type { FleetState } from '../../../../shared/model/fleet.ts';
import { EXIT, type ExitCode } from '../../../terminal/exit-codes.ts';
import { styleTerminalText } from '../../../terminal/printer.ts';
import { awaitStreamState, type AppSession } from '../../../terminal/session.ts';
import { stdoutClosedSignal } from '../../../terminal/terminal.ts';
import { terminalWords } from '../../../terminal/words.ts';
import ar from '../ar.json' with { type: 'json' };
import en from '../en.json' with { type: 'json' };

const t = terminalWords(en, ar);

/** Far more than the longest poll interval. */
const NEXT_READING_MS = 300_000;

/** Ctrl-C is how it is meant to end, and so is a reader that went away, as `head` does. */
export async function repeatUntilInterrupted({ signal }: AppSession, frame: () => Promise<void>): Promise<ExitCode> {
  try {
    while (!signal.aborted && !stdoutClosedSignal.aborted) await frame();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return EXIT.done;
}

export function awaitNextFleetState(session: AppSession, { profile, clock }: FleetState): Promise<FleetState> {
  return awaitStreamState(
    session,
    'fleet.watch',
    { profileId: profile.id },
    (now) => now.clock.tick > clock.tick,
    NEXT_READING_MS,
  );
}

/** A frame that stands still must not pass for the present. */
export function formatLastReadTime(atMs: number): string {
  return styleTerminalText('dim', t('watch.readAt', { atMs }));
}

/** Symptoms that keep changing would keep the probes going. */
const DIAGNOSIS_MS = 25_000;

export async function untilDiagnosed(session: AppSession, first: FleetState): Promise<FleetState> {
  let fleet = first;
  for (const endMs = performance.now() + DIAGNOSIS_MS; fleet.isDiagnosing && performance.now() < endMs;)
    fleet = await awaitNextFleetState(session, fleet);
  return fleet;
}
