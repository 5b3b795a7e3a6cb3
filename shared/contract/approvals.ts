import { z } from 'zod';
import { defineRpcCall, defineRpcStream, EmptyInput } from './define.ts';
import type { ExportedDocument, Plan, RunbookInfo } from '../model/run.ts';
import { Profile } from '../model/profile.ts';
import type { TeamConsole } from '../model/team.ts';
import type { Wording } from '../text.ts';
import type { KeystoreUnavailableReason } from './app.ts';
import { WorkerLocationInput } from './runs.ts';

/** The operator's own key pair. The private part is shown to nobody. */
export interface ApprovalKey {
  /** Ed25519, SPKI, base64; what stands in other people's profiles. Null: there is no key yet. */
  readonly publicKey: string | null;
  /** `SHA256:…`, to be compared by voice. */
  readonly fingerprint: string | null;
  /** Where the private key lies. `file`: encrypted with a passphrase that is asked for whenever it is used. */
  readonly place: 'keystore' | 'file' | null;
  /** The file's path where it is one. */
  readonly file: string | null;
  /** True if this face reaches a keystore. Otherwise a new key needs a passphrase. */
  readonly keystore: { readonly available: boolean; readonly reason: KeystoreUnavailableReason | null };
}

/** What a request asks for, as the one who approves sees it. */
export interface ApprovalRequestDetails {
  readonly requestId: string;
  readonly plan: Plan;
  /** The words of the runbook, as they came with the request; the run is refused where the engine has others. */
  readonly texts: RunbookInfo['texts'];
  readonly profileName: string;
  readonly requester: string;
  readonly reason: string;
  readonly createdMs: number;
  /** What speaks against signing it. `blocks`: it cannot be signed at all. */
  readonly problems: readonly {
    readonly kind: 'own' | 'blocked' | 'no-key';
    readonly text: Wording;
    readonly blocks: boolean;
  }[];
}

export interface ApprovalVerdict {
  readonly approvedBy: string;
  readonly reason: string;
  readonly expiresMs: number;
}

/** A request in the team's history that waits for a signature, or for its run. */
export interface OpenApprovalRequest {
  /** The beginning of the hash of its text. */
  readonly id: string;
  readonly profileId: string;
  /** Null if this console made it. */
  readonly console: TeamConsole | null;
  readonly requester: string;
  readonly reason: string;
  readonly createdMs: number;
  readonly runbookId: string;
  readonly planHash: string;
  readonly title: Wording;
  /** `text` is the approval file. */
  readonly approval: { readonly approvedBy: string; readonly text: string } | null;
}

export interface OpenApprovalRequests {
  readonly requests: Readonly<Record<string, OpenApprovalRequest>>;
}
export const APPROVAL_REQUEST_TABLES = ['requests'] as const;

/** The history is kept for good, so a plan that shows data which no journal may record travels only as a file. */
export function canSendPlan({ changes }: Plan): boolean {
  return changes.every(({ value }) => value !== 'unrecorded');
}

const PlanChoice = z.strictObject({
  profileId: z.string().max(100),
  runbookId: z.string().max(200),
  parameters: z.record(z.string(), z.string()),
  from: z.string().max(200).nullable().default(null),
  planHash: z.string().max(100),
  on: WorkerLocationInput,
});
const RequestId = z.strictObject({ id: z.string().max(100) });
const FileText = z.string().max(1_000_000);
const Passphrase = z.string().max(500).nullable().default(null);

export const approvalsContract = {
  'approvals.key': defineRpcCall<ApprovalKey>()('read', EmptyInput),
  'approvals.createKey': defineRpcCall<ApprovalKey>()(
    'write',
    z.strictObject({ passphrase: Passphrase, replace: z.boolean().default(false) }),
  ),
  /** A file for the one who approves. Refused with `conflict` when planning again gives another hash. */
  'approvals.request': defineRpcCall<ExportedDocument>()('read', PlanChoice.extend({ reason: z.string().max(2000) })),
  /** Sends the request to the other consoles through the connection's stores. */
  'approvals.send': defineRpcCall<{ readonly id: string }>()(
    'read',
    PlanChoice.extend({ reason: z.string().max(2000) }),
  ),
  /** The same for loosening the rules of a connection. `profile` is null for its removal. */
  'approvals.sendChange': defineRpcCall<{ readonly id: string }>()(
    'read',
    z.strictObject({ id: z.string().max(100), profile: Profile.nullable(), reason: z.string().max(2000) }),
  ),
  'approvals.watch': defineRpcStream<OpenApprovalRequests>()(EmptyInput, APPROVAL_REQUEST_TABLES),
  /** The file of an open request. */
  'approvals.read': defineRpcCall<string>()('read', RequestId),
  /** Ends a request of this console. Its approval then starts no run. */
  'approvals.withdraw': defineRpcCall<null>()(
    'read',
    RequestId.extend({ profileId: z.string().max(100).optional(), on: WorkerLocationInput }),
  ),
  'approvals.inspect': defineRpcCall<ApprovalRequestDetails>()('read', z.strictObject({ request: FileText })),
  /** `isSent`: the request is open in the history, so the approval goes back the same way. */
  'approvals.sign': defineRpcCall<ExportedDocument & { readonly isSent: boolean }>()(
    'write',
    z.strictObject({
      request: FileText,
      /** How long it can be used. */
      hours: z.number().min(0.25).max(720),
      reason: z.string().max(2000),
      passphrase: Passphrase,
    }),
  ),
  /** Checks that the approval would let the plan run, and uses nothing up. Throws what speaks against it. */
  'approvals.check': defineRpcCall<ApprovalVerdict>()('read', PlanChoice.extend({ approval: z.string().max(100_000) })),
};
