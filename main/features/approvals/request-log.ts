// Reads the lines that consoles have posted about one request: the request, approvals, and its end. Anybody who can write to the store can
// add lines, so only a signature approves, and only the console that asked can end its request.

import { hash } from 'node:crypto';
import { z } from 'zod';
import type { OpenApprovalRequest } from '../../../shared/contract/approvals.ts';
import { parsedOr } from '../../../shared/errors/discard.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import { inBothLanguages, say } from '../../../shared/text.ts';
import { parseApprovalRequest, type ApprovalRequest } from '../../runbooks/approvals/approval-files.ts';
import { verifyApproval } from '../../runbooks/approvals/verify-approval.ts';

/** A request that nobody has signed leaves the list after this time. */
const OPEN_MS = 24 * 3_600_000;
const ID_LENGTH = 16;

export const RequestEnd = z.strictObject({ end: z.enum(['used', 'withdrawn']) });

export interface PostedLines {
  readonly profileId: string;
  /** Null for this console. */
  readonly console: OpenApprovalRequest['console'];
  readonly lines: readonly string[];
}

export interface PostedRequest {
  readonly row: OpenApprovalRequest;
  readonly request: ApprovalRequest;
  readonly text: string;
}

/** The id covers the whole text, so `sign <id>` signs what `show <id>` has shown. */
export function idOfRequestText(text: string): string {
  return hash('sha256', text).slice(0, ID_LENGTH);
}

/** The requests that still wait for a signature or for their run. More than one means that a console has copied the request's name. */
export function openRequestsIn(
  requestId: string,
  logs: readonly PostedLines[],
  profileOf: (profileId: string) => Profile,
  nowMs: number,
): readonly PostedRequest[] {
  const allLines = logs.flatMap(({ lines }) => lines);

  /** A request is the first line of its console. */
  function read({ profileId, console, lines: [text = ''] }: PostedLines): PostedRequest[] {
    const request = parseApprovalRequest(text);
    const { id, plan, texts, requester, requesterKey, reason } = request;
    if (id !== requestId) return [];
    const about = {
      plan,
      texts,
      profile: profileOf(profileId),
      ownPublicKey: requesterKey,
      operator: requester,
      nowMs,
    };
    const [approval = null] = allLines.flatMap((approvalText) => {
      const good = parsedOr(null, () => verifyApproval({ ...about, approvalText }));
      return good?.approval.requestId === id
        ? [{ approvedBy: good.approvedBy, text: JSON.stringify(good.approval) }]
        : [];
    });
    const createdMs = Date.parse(request.created);
    // A date in the future must not keep a request listed for ever.
    if (approval === null && Math.abs(nowMs - createdMs) > OPEN_MS) return [];
    const title = inBothLanguages((language) => say({ ...texts.en, ...texts[language] }, plan.title, language));
    const { runbookId, hash: planHash } = plan;
    const row = { id: idOfRequestText(text), profileId, console, requester, reason, createdMs, runbookId, planHash };
    return [{ row: { ...row, title, approval }, request, text }];
  }

  return logs.filter(({ lines }) => !lines.some(isEnd)).flatMap((log) => parsedOr([], () => read(log)));
}

function isEnd(line: string): boolean {
  return line.length < 100 && parsedOr(false, () => RequestEnd.safeParse(JSON.parse(line)).success);
}
