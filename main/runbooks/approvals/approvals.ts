// Approval by a second person without a server: one console writes a request file, another signs it, and the first checks the signature and
// uses it once. Anyone who can write this machine's profiles.json can name approvers; the audit log shows such a change.

import { randomUUID } from 'node:crypto';
import type { ApprovalKey, ApprovalVerdict, ApprovalRequestDetails } from '../../../shared/contract/approvals.ts';
import type { Clock } from '../../../shared/clock.ts';
import { AppError } from '../../../shared/errors.ts';
import type { Profile } from '../../../shared/model/profile.ts';
import type { ExportedDocument, Plan, RunbookInfo } from '../../../shared/model/run.ts';
import type { SecretStore } from '../../kit/host.ts';
import {
  APPROVAL_FORMAT,
  hashRunbookTexts,
  parseApprovalRequest,
  APPROVAL_REQUEST_FORMAT,
  approvalBytesToSign,
  type Approval,
  type ApprovalRequest,
} from './approval-files.ts';
import { createOperatorSigningKey } from './operator-key.ts';
import { createApprovalRequestStore, approvalAlreadyUsedError } from './request-ledger.ts';
import { verifyApproval, type VerifiedApproval } from './verify-approval.ts';
import { appError, errorPart, type ErrorKey } from '../../kit/app-error.ts';

export interface ApprovalsOptions {
  readonly settingsFolder: string;
  readonly dataFolder: string;
  readonly secrets: SecretStore;
  readonly clock: Clock;
  /** Who asks, signs and runs here. A name that is typed would let one person do all three. */
  readonly login: string;
  /** Tells the other consoles. It must not reject, since the request is already spent. */
  readonly onEnd?: (requestId: string, end: 'used' | 'withdrawn') => Promise<void>;
}

/** A plan, the profile it is for, and the words it is shown in. */
export interface PlanToApprove {
  readonly plan: Plan;
  readonly profile: Profile;
  readonly texts: RunbookInfo['texts'];
}

export interface Approvals {
  key(): Promise<ApprovalKey>;
  createKey(options: { readonly passphrase: string | null; readonly replace: boolean }): Promise<ApprovalKey>;
  request(what: PlanToApprove, reason: string): Promise<ExportedDocument>;
  /** No approval of this request starts a run afterwards. */
  withdraw(requestId: string): Promise<void>;
  inspect(requestText: string): Promise<ApprovalRequestDetails>;
  sign(options: {
    readonly request: string;
    readonly hours: number;
    readonly reason: string;
    readonly passphrase: string | null;
  }): Promise<ExportedDocument>;
  /** Throws what speaks against it; uses nothing up. */
  check(what: PlanToApprove, approvalText: string): Promise<ApprovalVerdict>;
  /**
   * For the engine, right before a run begins: throws unless the approval is good. `use` makes it good for nothing else any
   * more, on disk before it resolves.
   */
  approve(what: PlanToApprove, approvalText: string): Promise<{ readonly approvedBy: string; use(): Promise<void> }>;
}

type Problem = ApprovalRequestDetails['problems'][number];

export function createApprovals({
  settingsFolder,
  dataFolder,
  secrets,
  clock,
  login,
  onEnd,
}: ApprovalsOptions): Approvals {
  const ownKey = createOperatorSigningKey({ settingsFolder, secrets, now: clock.now });
  const ledger = createApprovalRequestStore(dataFolder, clock);

  async function verified({ plan, profile, texts }: PlanToApprove, approvalText: string): Promise<VerifiedApproval> {
    const { publicKey } = await ownKey.info();
    const nowMs = clock.now();
    const good = verifyApproval({
      plan,
      profile,
      texts,
      approvalText,
      ownPublicKey: publicKey,
      operator: login,
      nowMs,
    });
    await ledger.find(good.approval.requestId);
    if (await ledger.isUsed(good.approval.requestId)) throw approvalAlreadyUsedError();
    return good;
  }

  async function spend(requestId: string, end: 'used' | 'withdrawn'): Promise<void> {
    await ledger.use(requestId);
    await onEnd?.(requestId, end);
  }

  async function problemsOf(request: ApprovalRequest): Promise<ApprovalRequestDetails['problems']> {
    const { publicKey } = await ownKey.info();
    const isOwn = (publicKey !== null && request.requesterKey === publicKey) || request.requester === login;
    const problem = (kind: Problem['kind']): Problem => ({
      kind,
      text: errorPart(AGAINST_SIGNING[kind]),
      blocks: true,
    });
    return [
      ...(isOwn ? [problem('own')] : []),
      ...(request.plan.blocked ? [problem('blocked')] : []),
      ...(publicKey === null ? [problem('no-key')] : []),
    ];
  }

  return {
    key: ownKey.info,
    createKey: ownKey.create,
    async request({ plan, profile, texts }, reason) {
      const { publicKey } = await ownKey.info();
      const request: ApprovalRequest = {
        format: APPROVAL_REQUEST_FORMAT,
        id: randomUUID(),
        plan,
        texts,
        profileName: profile.name,
        requester: login,
        requesterKey: publicKey,
        reason,
        created: new Date(clock.now()).toISOString(),
      };
      await ledger.remember(request);
      return jsonDocument(`marsad-request-${plan.runbookId}-${request.id.slice(0, 8)}.json`, request);
    },
    withdraw: (requestId) => spend(requestId, 'withdrawn'),
    async inspect(requestText) {
      const request = parseApprovalRequest(requestText);
      const { id, plan, texts, profileName, requester, reason, created } = request;
      const problems = await problemsOf(request);
      return { requestId: id, plan, texts, profileName, requester, reason, createdMs: Date.parse(created), problems };
    },
    async sign({ request: requestText, hours, reason, passphrase }) {
      const request = parseApprovalRequest(requestText);
      const against = (await problemsOf(request)).find(({ blocks }) => blocks);
      if (against) throw againstSigning(against.kind);
      const { plan } = request;
      const { publicKey } = await ownKey.info();
      const nowMs = clock.now();
      const unsigned: Omit<Approval, 'signature'> = {
        format: APPROVAL_FORMAT,
        requestId: request.id,
        planHash: plan.hash,
        textsHash: hashRunbookTexts(request.texts),
        runbookId: plan.runbookId,
        profileId: plan.profileId,
        target: plan.target,
        requester: request.requester,
        approver: login,
        publicKey: publicKey ?? '',
        issuedAt: new Date(nowMs).toISOString(),
        expiresAt: new Date(nowMs + hours * 3_600_000).toISOString(),
        reason,
      };
      const { signature } = await ownKey.sign(approvalBytesToSign(unsigned), passphrase);
      const approval: Approval = { ...unsigned, signature };
      return jsonDocument(`marsad-approval-${plan.runbookId}-${request.id.slice(0, 8)}.json`, approval);
    },
    async check(what, approvalText) {
      const { approvedBy, approval } = await verified(what, approvalText);
      return { approvedBy, reason: approval.reason, expiresMs: Date.parse(approval.expiresAt) };
    },
    async approve(what, approvalText) {
      const { approvedBy, approval } = await verified(what, approvalText);
      return { approvedBy, use: () => spend(approval.requestId, 'used') };
    },
  };
}

function jsonDocument(fileName: string, value: unknown): ExportedDocument {
  return { fileName, mediaType: 'application/json', encoding: 'utf8', content: `${JSON.stringify(value, null, 2)}\n` };
}

const AGAINST_SIGNING = {
  own: 'approvals.asked-yourself',
  blocked: 'approvals.plan-is-blocked',
  'no-key': 'approvals.no-own-key',
} as const satisfies Record<Problem['kind'], ErrorKey>;

function againstSigning(kind: Problem['kind']): AppError {
  return appError('denied', AGAINST_SIGNING[kind]);
}
