// The operator's own key pair: what others put into their profiles, and where the private part lies.

import { useState } from 'react';
import type { ApprovalKey } from '../../../shared/contract/approvals.ts';
import { ConfirmActionDialog } from '../../components/Dialog.tsx';
import { Button, CopyButton } from '../../components/Button.tsx';
import { Code } from '../../components/Code.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { TextField } from '../../components/Field.tsx';
import { LayoutColumn, Panel } from '../../components/Screen.tsx';
import { useWords } from '../../words/words.ts';
import { call } from '../../rpc/connection.ts';
import en from './en.json';

export interface ApprovalKeyPanelProps {
  readonly ownKey: ApprovalKey;
  readonly onKey: (key: ApprovalKey) => void;
}

export function ApprovalKeyPanel({ ownKey, onKey }: ApprovalKeyPanelProps) {
  const t = useWords(en);
  const [isMaking, setIsMaking] = useState(false);
  const { publicKey, fingerprint, place, file, keystore } = ownKey;
  return (
    <Panel title={t('key.title')}>
      <LayoutColumn>
        {publicKey === null ? (
          <>
            <p className="text-muted">{t('key.none')}</p>
            <div className="row flex-wrap gap-8">
              <Button aria-haspopup="dialog" onPress={() => setIsMaking(true)}>
                {t('key.create')}
              </Button>
            </div>
          </>
        ) : (
          <>
            <Code className="wrap-anywhere whitespace-normal!">{publicKey}</Code>
            <div className="row flex-wrap gap-8">
              <CopyButton label={t('key.copy')} text={publicKey} />
              <Button kind="quiet" aria-haspopup="dialog" onPress={() => setIsMaking(true)}>
                {t('key.replace')}
              </Button>
            </div>
            <NameValueList
              facts={[
                [
                  t('key.fingerprint'),
                  <Code key="fingerprint" className="wrap-anywhere whitespace-normal!">
                    {fingerprint ?? ''}
                  </Code>,
                ],
                [t('key.place'), t(place === 'file' ? 'key.inFile' : 'key.inKeystore')],
                ...(file === null
                  ? []
                  : [
                      [
                        t('key.file'),
                        <Code key="file" className="wrap-anywhere whitespace-normal!">
                          {file}
                        </Code>,
                      ] as const,
                    ]),
              ]}
            />
            <p className="text-muted">{t('key.give')}</p>
          </>
        )}
        {!keystore.available && <p className="text-muted">{t('key.noKeystore')}</p>}
      </LayoutColumn>
      {isMaking && <CreateApprovalKeyDialog ownKey={ownKey} onKey={onKey} onClose={() => setIsMaking(false)} />}
    </Panel>
  );
}

const MIN_PASSPHRASE = 10;

export function CreateApprovalKeyDialog({
  ownKey: { publicKey, keystore },
  onKey,
  onClose,
}: ApprovalKeyPanelProps & { readonly onClose: () => void }) {
  const t = useWords(en);
  const [passphrase, setPassphrase] = useState('');
  const [again, setAgain] = useState('');
  const isNew = publicKey === null;
  const make = async (): Promise<void> => {
    onKey(await call('approvals.createKey', { passphrase: keystore.available ? null : passphrase, replace: !isNew }));
  };
  return (
    <ConfirmActionDialog
      title={t(isNew ? 'key.create' : 'key.replace')}
      action={t('key.make')}
      kind={isNew ? 'primary' : 'danger'}
      isReady={keystore.available || (passphrase.length >= MIN_PASSPHRASE && passphrase === again)}
      onClose={onClose}
      onAct={make}
    >
      {!isNew && <p>{t('key.replaceText')}</p>}
      {keystore.available ? (
        <p>{t('key.toKeystore')}</p>
      ) : (
        <>
          <p>{t('key.toFile')}</p>
          <TextField
            type="password"
            label={t('key.passphrase')}
            help={t('key.passphraseHelp', { count: MIN_PASSPHRASE })}
            value={passphrase}
            onChange={setPassphrase}
            autoFocus
          />
          <TextField
            type="password"
            label={t('key.again')}
            value={again}
            onChange={setAgain}
            error={again !== '' && again !== passphrase ? t('key.differ') : undefined}
          />
        </>
      )}
    </ConfirmActionDialog>
  );
}
