// Opening a class. It is the one thing that makes Marsad listen on the network, so it says so before the button.

import { useState } from 'react';
import { Button } from '../../../components/Button.tsx';
import { ConfirmActionDialog } from '../../../components/Dialog.tsx';
import { SelectField, TextField } from '../../../components/Field.tsx';
import { Panel } from '../../../components/Screen.tsx';
import { call } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import en from './en.json';

interface OpenProps {
  readonly addresses: readonly string[];
  readonly onOpened: (classId: string) => void;
}

export function OpenClassPanel(props: OpenProps) {
  const t = useWords(en);
  const [isAsking, setIsAsking] = useState(false);
  return (
    <Panel title={t('open.panel')}>
      <div className="stack items-start gap-12">
        <p className="text-muted">{t('open.why')}</p>
        <Button aria-haspopup="dialog" onPress={() => setIsAsking(true)}>
          {t('open.new')}
        </Button>
      </div>
      {isAsking && <OpenClassDialog {...props} onClose={() => setIsAsking(false)} />}
    </Panel>
  );
}

interface OpenDialogProps extends OpenProps {
  /** Of the class that is opened again. */
  readonly known?: { readonly name: string; readonly address: string } | undefined;
  readonly onClose: () => void;
}

export function OpenClassDialog({ addresses, known, onOpened, onClose }: OpenDialogProps) {
  const t = useWords(en);
  const [name, setName] = useState(known?.name ?? '');
  const [address, setAddress] = useState(addresses.find((each) => each === known?.address) ?? addresses[0]!);
  return (
    <ConfirmActionDialog
      title={t('open.title')}
      action={t('open.action')}
      isReady={name.trim() !== ''}
      onClose={onClose}
      onAct={async () => onOpened((await call('classroom.open', { name, address })).classId)}
    >
      <TextField
        label={t('open.name')}
        value={name}
        onChange={setName}
        isDisabled={known !== undefined}
        autoFocus
        isRequired
      />
      <SelectField
        label={t('open.address')}
        help={t(address.startsWith('127.') ? 'open.local' : 'open.network')}
        value={address}
        onChange={setAddress}
        choices={addresses.map((value) => ({ value, label: value }))}
      />
      <p className="text-muted">{t('open.listens')}</p>
    </ConfirmActionDialog>
  );
}
