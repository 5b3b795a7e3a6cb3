// The requests that have come through the store and wait for a second person. Each leads to its plan.

import type { OpenApprovalRequest } from '../../../shared/contract/approvals.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { Notice } from '../../components/States.tsx';
import { href } from '../../route.ts';
import { useStream } from '../../stores/use-stream.ts';
import { sayWording, useWords } from '../../words/words.ts';
import { usePersonAt } from '../run/team/people.ts';
import en from './en.json';

export interface PendingApprovalsProps {
  /** Absent: those of all connections. */
  readonly profileId?: string;
  readonly most?: number;
}

export function PendingApprovals({ profileId, most }: PendingApprovalsProps) {
  const requests = useStream('approvals.watch', {}, ({ data }) =>
    Object.values(data?.requests ?? {})
      .filter((request) => request.approval === null && request.profileId === (profileId ?? request.profileId))
      .sort((a, b) => b.createdMs - a.createdMs),
  );
  return requests.slice(0, most).map((request) => <Pending key={request.id} request={request} />);
}

function Pending({ request }: { readonly request: OpenApprovalRequest }) {
  const t = useWords(en);
  const personAt = usePersonAt();
  const { id, title, requester, console, reason, createdMs } = request;
  return (
    <Notice
      health="attention"
      title={t('pending.title', { title: sayWording(title) })}
      action={<ButtonLink href={href('approvals', undefined, { request: id })}>{t('pending.review')}</ButtonLink>}
    >
      <p className="line-clamp-2 wrap-anywhere">
        {personAt(requester, console)} · <RelativeTime atMs={createdMs} />
        {reason !== '' && ' · '}
        <bdi>{reason}</bdi>
      </p>
    </Notice>
  );
}
