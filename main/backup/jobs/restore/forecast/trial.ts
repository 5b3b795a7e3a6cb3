// Some losses show only after a replay. Where one is possible and the data is small, the plan replays on a temporary server to find out.
// The run always does, before it changes anything.

import { AppError } from '../../../../../shared/errors.ts';
import { textsOf } from '../../../../../shared/text.ts';
import type { Reading } from '../../../../steps/step.ts';
import type { JobContext } from '../../../context.ts';
import type { RestoreWords } from '../../word-keys.ts';
import { unprovenCheck } from '../../../../steps/make-steps.ts';

const text = textsOf<RestoreWords>();

/** A plan must come within seconds. */
const LARGEST_TRIAL_BYTES = 64 * 1024 * 1024;

/** `bytes`: about what would be loaded. */
export async function checkByTrialRestore(
  context: JobContext,
  bytes: number,
  trial: (context: JobContext) => Promise<Reading>,
): Promise<Reading> {
  // In a run, a later step has the evidence.
  if ('runId' in context) return { ok: true, text: text('trial.later') };
  const later = unprovenCheck(text('trial.later'));
  if (bytes > LARGEST_TRIAL_BYTES) return later;
  const busy = new AbortController();
  const open: JobContext['scratch']['open'] = (options) =>
    context.scratch.open({ ...options, onWaiting: () => busy.abort() });
  try {
    return await trial({
      ...context,
      scratch: { ...context.scratch, open },
      signal: AbortSignal.any([context.signal, busy.signal]),
    });
  } catch (error) {
    if (context.signal.aborted || !(error instanceof AppError || busy.signal.aborted)) throw error;
    return later;
  }
}
