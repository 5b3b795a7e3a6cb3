// `marsad run --wait-for-approval`: sends the request through the store, and waits for its signature. Without that option no command waits.

import { waitUntil } from '../../../shared/errors/retry.ts';
import { parseDuration } from '../../../shared/input/numbers.ts';
import type { Plan } from '../../../shared/model/run.ts';
import { appError } from '../../kit/app-error.ts';
import { systemClock } from '../../kit/system-clock.ts';
import { awaitStreamState, type AppSession } from '../../terminal/session.ts';
import { catchUpWithTeam } from '../../terminal/team.ts';
import { terminalWords } from '../../terminal/words.ts';
import ar from './ar.json' with { type: 'json' };
import en from './en.json' with { type: 'json' };

const t = terminalWords(en, ar);

const SYNC_EVERY_MS = 3000;
const LONGEST_WAIT_MS = 24 * 3_600_000;

export function parseApprovalWait(typed: string): number {
  const waitMs = parseDuration(typed) ?? 0;
  if (waitMs >= 1000 && waitMs <= LONGEST_WAIT_MS) return waitMs;
  throw appError('bad_request', 'approvals.wait-takes-duration');
}

/** Returns the approval file. Throws `blocked` when the time is over, and `not_found` when the request has been withdrawn. */
export async function waitForApproval(
  session: AppSession,
  plan: Plan,
  reason: string,
  waitMs: number,
): Promise<string> {
  const { app, printer, signal } = session;
  const { profileId, runbookId, parameters, from, hash: planHash } = plan;
  const choice = { profileId, runbookId, parameters: { ...parameters }, from, planHash, reason };
  const { id } = await app.call('approvals.send', choice, { signal });
  await catchUpWithTeam(session);
  printer.note(t('waiting', { id, waitMs }));
  const approval = await waitUntil(
    async (tries) => {
      if (tries > 1) await app.call('team.sync', { profileId }, { signal });
      const request = (await awaitStreamState(session, 'approvals.watch', {})).requests[id];
      if (request === undefined) throw appError('not_found', 'approvals.no-open-request', { id });
      return request.approval;
    },
    { clock: systemClock, signal, pauseMs: Math.min(SYNC_EVERY_MS, waitMs), withinMs: waitMs },
  );
  if (approval === undefined) throw appError('blocked', 'approvals.not-signed-in-time', { id, waitMs });
  printer.note(t('signed', { name: approval.approvedBy }));
  return approval.text;
}
