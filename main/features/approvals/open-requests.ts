// The requests for approval that travel through the team's history: it lists, sends, answers and withdraws them. It approves nothing: the
// runbook engine checks the signature again when the run starts.

import { isDeepStrictEqual } from 'node:util';
import { APPROVAL_REQUEST_TABLES, canSendPlan, type OpenApprovalRequests } from '../../../shared/contract/approvals.ts';
import { parsedOr } from '../../../shared/errors/discard.ts';
import { appError } from '../../kit/app-error.ts';
import { activateWhileSubscribed, createLiveState, type Live } from '../../kit/live.ts';
import { parseApproval, parseApprovalRequest } from '../../runbooks/approvals/approval-files.ts';
import type { PlanToApprove } from '../../runbooks/approvals/approvals.ts';
import type { Services } from '../feature.ts';
import { openOwnApprovalLines } from './own-lines.ts';
import { idOfRequestText, openRequestsIn, type PostedLines, type PostedRequest } from './request-log.ts';

/** Requests expire, and a command on this machine may have sent or signed one. */
const READ_AGAIN_MS = 10_000;

export type OpenRequestsServices = Services<'host' | 'clock' | 'lifetime' | 'report' | 'approvals' | 'fleet' | 'team'>;

export interface OpenRequests {
  watch(): Promise<Live<OpenApprovalRequests>>;
  list(): Promise<readonly PostedRequest[]>;
  /** Throws `not_found`. */
  find(id: string): Promise<PostedRequest>;
  /** Returns the id. A plan for which this console has an open request gets no second one. */
  send(what: PlanToApprove, reason: string): Promise<string>;
  answer(to: PostedRequest, approvalText: string): Promise<void>;
  withdraw(id: string): Promise<void>;
}

export function createOpenRequests(engine: OpenRequestsServices): OpenRequests {
  const { host, clock, lifetime, report, approvals, fleet, team } = engine;
  const own = openOwnApprovalLines(host.paths.data, team);
  const state = createLiveState<OpenApprovalRequests>({ requests: {} }, APPROVAL_REQUEST_TABLES);
  /** The history keeps every request. A log without an open one is read again only when it has grown. */
  const closedAt = new Map<string, number | undefined>();
  let [reads, shownRead] = [0, 0];

  async function list(): Promise<readonly PostedRequest[]> {
    const read = ++reads;
    const ownLines = await own.all();
    const sizes = team.names('approval');
    const found = [...new Set([...ownLines.keys(), ...sizes.keys()])].flatMap((requestId) => {
      const mine = ownLines.get(requestId);
      if (mine === undefined && closedAt.get(requestId) === sizes.get(requestId)) return [];
      const logs = [...(mine ? [mine] : []), ...team.logs('approval', requestId)];
      const open = openRequestsIn(requestId, logs, (profileId) => fleet.profile(profileId), clock.now());
      if (open.length === 0) closedAt.set(requestId, sizes.get(requestId));
      return open.map((each) => withOwnSignature(each, mine));
    });
    // Of two consoles that posted the same text, the more credible one is named.
    const byId = new Map(found.toSorted((a, b) => credit(a) - credit(b)).map((each) => [each.row.id, each]));
    shownRead = Math.max(shownRead, read);
    if (read === shownRead)
      state.update(() => ({ requests: Object.fromEntries([...byId].map(([id, { row }]) => [id, row])) }));
    return [...byId.values()];
  }

  /** An approver's own connection need not list the approvers, and a request that was signed here waits no longer. */
  function withOwnSignature(posted: PostedRequest, mine: PostedLines | undefined): PostedRequest {
    const [text = ''] = mine?.lines ?? [];
    const signed = posted.row.approval === null ? parsedOr(null, () => parseApproval(text)) : null;
    if (signed?.planHash !== posted.row.planHash || Date.parse(signed.expiresAt) <= clock.now()) return posted;
    return { ...posted, row: { ...posted.row, approval: { approvedBy: signed.approver, text } } };
  }

  async function find(id: string): Promise<PostedRequest> {
    const found = (await list()).find(({ row }) => row.id === id);
    if (found) return found;
    throw appError('not_found', 'approvals.no-open-request', { id });
  }

  const live = activateWhileSubscribed(state, () => {
    const readAgain = (): void => void list().catch(report);
    const timer = setInterval(readAgain, READ_AGAIN_MS).unref();
    const stop = team.onChange((kind) => kind === 'approval' && readAgain());
    const end = lifetime.add(() => {
      clearInterval(timer);
      stop();
    });
    return () => void end();
  });

  return {
    list,
    find,
    watch: () => list().then(() => live),
    async send(what, reason) {
      const { plan, profile } = what;
      if (!team.isShared(profile.id))
        throw appError('bad_request', 'approvals.no-shared-store', { name: profile.name });
      if (!canSendPlan(plan)) throw appError('bad_request', 'approvals.plan-shows-values');
      if (plan.blocked) throw appError('blocked', 'approvals.plan-is-blocked');
      const earlier = (await list()).filter(
        ({ row, request }) =>
          row.console === null &&
          row.profileId === profile.id &&
          row.runbookId === plan.runbookId &&
          isDeepStrictEqual({ ...request.plan.parameters }, { ...plan.parameters }),
      );
      const same = earlier.find(({ row }) => row.planHash === plan.hash);
      if (same) return same.row.id;
      // The servers have changed since, so nobody should review those plans.
      for (const { request } of earlier) await own.end(request.id, 'withdrawn');
      const { content } = await approvals.request(what, reason);
      const line = asLine(content);
      await own.post(profile.id, parseApprovalRequest(line).id, line);
      await list();
      return idOfRequestText(line);
    },
    async answer({ row, request }, approvalText) {
      await own.post(row.profileId, request.id, asLine(approvalText));
      await list();
    },
    async withdraw(id) {
      const { row, request } = await find(id);
      if (row.console !== null)
        throw appError('denied', 'approvals.request-of-other-console', { machine: row.console.machine });
      await approvals.withdraw(request.id);
      await list();
    },
  };
}

function credit({ row: { console } }: PostedRequest): number {
  return console === null ? 2 : Number(console.isTrusted);
}

function asLine(file: string): string {
  return JSON.stringify(JSON.parse(file));
}
