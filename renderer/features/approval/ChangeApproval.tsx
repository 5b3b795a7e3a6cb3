// Asks through the store for the approval of a change to a connection's rules. The engine checks the approval when the change is saved.

import { useEffect, useEffectEvent, useState } from 'react';
import { Send } from 'lucide-react';
import type { Profile } from '../../../shared/model/profile.ts';
import { AsyncActionButton } from '../../components/Button.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { call } from '../../rpc/connection.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

export interface ChangeApprovalProps {
  readonly profileId: string;
  /** Null: the connection is removed. */
  readonly after: Profile | null;
  readonly reason: string;
  readonly onApproval: (approval: string) => void;
}

/** Give it the change as its key. Asking again for the same change finds the open request, and its approval. */
export function ChangeApproval({ profileId, after, reason, onApproval }: ChangeApprovalProps) {
  const t = useWords(en);
  const [sentId, setSentId] = useState('');
  const isShared = useStream('team.watch', {}, ({ data }) => data?.connections[profileId] !== undefined);
  const posted = useStream('approvals.watch', {}, ({ data }) => data?.requests[sentId]);
  const signed = posted?.approval?.text;
  const take = useEffectEvent(onApproval);
  useEffect(() => void (signed !== undefined && take(signed)), [signed]);
  if (!isShared || signed !== undefined) return null;
  if (posted) return <p role="status">{t('panel.waiting')}</p>;
  const send = (): Promise<void> =>
    call('approvals.sendChange', { id: profileId, profile: after, reason }).then(
      ({ id }) => setSentId(id),
      showErrorToast,
    );
  return (
    <AsyncActionButton act={send}>
      <Send size={14} aria-hidden /> {t('panel.send')}
    </AsyncActionButton>
  );
}
