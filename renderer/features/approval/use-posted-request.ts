// The request that this console has sent for a plan. It is found again when the plan is opened later.

import { useState } from 'react';
import { canSendPlan, type OpenApprovalRequest } from '../../../shared/contract/approvals.ts';
import type { WorkerLocation } from '../../../shared/model/places/worker.ts';
import type { Plan } from '../../../shared/model/run.ts';
import { useStream } from '../../stores/use-stream.ts';

export interface PostedRequestState {
  readonly canSend: boolean;
  /** Null while no request is open. */
  readonly id: string | null;
  readonly approval: OpenApprovalRequest['approval'];
  /** The store cannot be reached, so the request or its approval may be held up. */
  readonly isBehind: boolean;
  readonly setSentId: (id: string | null) => void;
}

export function usePostedRequest(plan: Plan, on: WorkerLocation | null): PostedRequestState {
  const [sentId, setSentId] = useState<string | null>(null);
  const history = useStream('team.watch', {}, ({ data }) => data?.connections[plan.profileId]);
  // A worker is a console of its own, so its request arrives here only with the next exchange.
  const posted = useStream('approvals.watch', {}, ({ data }) =>
    Object.values(data?.requests ?? {}).find(({ id, console, planHash }) =>
      on === null ? console === null && planHash === plan.hash : id === sentId,
    ),
  );
  return {
    canSend: history !== undefined && canSendPlan(plan),
    id: on === null ? (posted?.id ?? null) : sentId,
    approval: posted?.approval ?? null,
    isBehind: (history?.behind.length ?? 0) > 0,
    setSentId,
  };
}
