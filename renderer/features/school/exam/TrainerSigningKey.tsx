// The key that signs certificates. It is the operator's own, which signs approvals too.

import { useState } from 'react';
import { Button, CopyButton } from '../../../components/Button.tsx';
import { Code } from '../../../components/Code.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { useWords } from '../../../words/words.ts';
import { CreateApprovalKeyDialog, type ApprovalKeyPanelProps } from '../../approval/ApprovalKeyPanel.tsx';
import en from './en.json';

export function TrainerSigningKey({ ownKey, onKey }: ApprovalKeyPanelProps) {
  const t = useWords(en);
  const [isMaking, setIsMaking] = useState(false);
  const { publicKey, fingerprint } = ownKey;
  return (
    <Panel title={t('key')}>
      <div className="stack gap-10 items-start">
        <p className="text-muted">{t(publicKey === null ? 'key.none' : 'key.give')}</p>
        {publicKey === null ? (
          <Button aria-haspopup="dialog" onPress={() => setIsMaking(true)}>
            {t('key.create')}
          </Button>
        ) : (
          <>
            <Code className="wrap-anywhere whitespace-normal!">{fingerprint}</Code>
            <CopyButton label={t('key.copy')} text={publicKey} />
          </>
        )}
      </div>
      {isMaking && <CreateApprovalKeyDialog ownKey={ownKey} onKey={onKey} onClose={() => setIsMaking(false)} />}
    </Panel>
  );
}
