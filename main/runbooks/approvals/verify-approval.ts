// Checks that an approval fits this plan, is still valid, and comes from another person whom the profile trusts. request-ledger.ts knows
// whether it was used before.

import { createPublicKey, verify, type KeyObject } from 'node:crypto';
import { AppError } from '../../../shared/errors.ts';
import { discard } from '../../../shared/errors/discard.ts';
import type { Approver, Profile } from '../../../shared/model/profile.ts';
import type { Plan, RunbookInfo } from '../../../shared/model/run.ts';
import { hashRunbookTexts, parseApproval, approvalBytesToSign, type Approval } from './approval-files.ts';
import { appError, errorPart } from '../../kit/app-error.ts';
import type { Wording } from '../../../shared/text.ts';

export interface VerifyApprovalOptions {
  readonly plan: Plan;
  readonly profile: Profile;
  readonly approvalText: string;
  /** The words this console shows the plan in. */
  readonly texts: RunbookInfo['texts'];
  /** Of whoever runs it; null without a key. */
  readonly ownPublicKey: string | null;
  /** The login name of whoever runs it. */
  readonly operator: string;
  readonly nowMs: number;
}

export interface VerifiedApproval {
  /** The name the profile knows the key by, not the one the file gives itself. */
  readonly approvedBy: string;
  readonly approval: Approval;
}

/** Two machines' clocks may be this far apart. */
const CLOCK_SKEW_MS = 5 * 60_000;

/** Throws `bad_request`, `conflict` (another plan or target) or `denied` (the approver, the time, the signature). */
export function verifyApproval(check: VerifyApprovalOptions): VerifiedApproval {
  const approval = parseApproval(check.approvalText);
  const approver = trustedApprover(check, approval);
  requireSignature(approval, approver);
  requireSecondPerson(check, approval, approver);
  requireSamePlan(check, approval);
  requireTime(check, approval);
  return { approvedBy: approver.name, approval };
}

/** For a run that another console began, and that this one takes over. Its approval may have expired since, and its approver may be the one who goes on. */
export function verifyPastApproval(plan: Plan, profile: Profile, approvalText: string): void {
  const approval = parseApproval(approvalText);
  const approver = trustedApprover({ profile }, approval);
  requireSignature(approval, approver);
  requireSecondPerson({ profile, ownPublicKey: null, operator: approval.requester }, approval, approver);
  if (approval.planHash === plan.hash) return;
  const values = {
    what: errorPart('thing.plan'),
    approved: approval.planHash.slice(0, 12),
    now: plan.hash.slice(0, 12),
  };
  throw appError('conflict', 'approvals.approval-not', values, { retryable: false });
}

function trustedApprover(
  { profile }: Pick<VerifyApprovalOptions, 'profile'>,
  { publicKey, approver }: Approval,
): Approver {
  const approvers = profile.approval?.approvers ?? [];
  const known = approvers.find((each) => each.publicKey === publicKey);
  if (known) return known;
  throw appError(
    'denied',
    'approvals.does-not-know-key',
    { name: profile.name, approver, names: approvers.map(({ name }) => name).join(', ') },
    { advice: approvers.length === 0 ? 'approvals.trusts-nobody.hint' : 'approvals.trusts.hint' },
  );
}

function requireSignature(approval: Approval, { name, publicKey }: Approver): void {
  const signature = Buffer.from(approval.signature, 'base64');
  if (verify(null, approvalBytesToSign(approval), publicKeyOf(publicKey), signature)) return;
  throw appError('denied', 'approvals.signature-not-one-approval-changed', { name });
}

function requireSecondPerson(
  { ownPublicKey, operator, profile }: Pick<VerifyApprovalOptions, 'ownPublicKey' | 'operator' | 'profile'>,
  approval: Approval,
  { name, publicKey }: Approver,
): void {
  const asks = [operator, approval.requester];
  // The login name the approver signed under counts as much as the name this profile gives the key.
  if (publicKey !== ownPublicKey && !asks.includes(name) && !asks.includes(approval.approver)) return;
  throw appError('denied', 'approvals.both-asks-approves-second-person', { name, name2: profile.name });
}

function requireSamePlan({ plan, texts }: VerifyApprovalOptions, approval: Approval): void {
  const other = (what: Wording, approved: string, now: string | Wording): AppError =>
    appError('conflict', 'approvals.approval-not', { what, approved, now }, { retryable: false });
  if (approval.runbookId !== plan.runbookId)
    throw other(errorPart('thing.runbook'), approval.runbookId, plan.runbookId);
  if (approval.profileId !== plan.profileId)
    throw other(errorPart('thing.this-connection'), approval.profileId, plan.profileId);
  if (approval.target !== plan.target) throw other(errorPart('thing.target'), approval.target, plan.target);
  if (approval.planHash !== plan.hash)
    throw other(
      errorPart('thing.plan'),
      approval.planHash.slice(0, 12),
      errorPart('approvals.plan-now', { hash: plan.hash.slice(0, 12) }),
    );
  if (approval.textsHash !== hashRunbookTexts(texts)) {
    throw appError('conflict', 'approvals.plan-approved-other-words-than', {}, { retryable: false });
  }
}

function requireTime({ nowMs }: VerifyApprovalOptions, { issuedAt, expiresAt }: Approval): void {
  if (Date.parse(issuedAt) > nowMs + CLOCK_SKEW_MS) {
    throw appError('denied', 'approvals.approval-valid-from', { issuedAt });
  }
  if (Date.parse(expiresAt) > nowMs) return;
  throw appError('denied', 'approvals.approval-expired-at', { expiresAt });
}

/** Throws `bad_request` unless it is an Ed25519 key: SPKI, base64. */
function publicKeyOf(base64: string): KeyObject {
  try {
    const key = createPublicKey({ key: Buffer.from(base64, 'base64'), format: 'der', type: 'spki' });
    if (key.asymmetricKeyType === 'ed25519') return key;
  } catch (error) {
    discard('reported', error);
    // said below
  }
  throw appError('bad_request', 'approvals.not-public-key-approver');
}
