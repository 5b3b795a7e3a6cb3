// The trainee's side: joining, leaving, handing in a file, and everything that the trainer is sent.

import { useState } from 'react';
import type { AppError } from '../../../../shared/errors.ts';
import type { TraineeClassState } from '../../../../shared/model/school/classroom.ts';
import { Button } from '../../../components/Button.tsx';
import { CodeBlock } from '../../../components/Code.tsx';
import { TextField } from '../../../components/Field.tsx';
import { Disclosure, Panel } from '../../../components/Screen.tsx';
import { ErrorNote } from '../../../components/States.tsx';
import { showErrorToast } from '../../../components/toasts.ts';
import { call, toAppError } from '../../../rpc/connection.ts';
import { useWords } from '../../../words/words.ts';
import { downloadDocument } from '../../run/save-document.ts';
import { TrainerMessage, TraineeStatusBar } from './TraineeClassNotice.tsx';
import en from './en.json';

const handIn = (name: string): void => void call('classroom.handIn', { name }).then(downloadDocument, showErrorToast);

export function JoinClassPanel({ seat }: { readonly seat: TraineeClassState }) {
  const t = useWords(en);
  const [token, setToken] = useState('');
  const [name, setName] = useState(seat.name);
  const [isPending, setIsPending] = useState(false);
  const [error, setError] = useState<AppError>();
  const hasName = name.trim() !== '';
  const join = (): void => {
    setIsPending(true);
    setError(undefined);
    call('classroom.join', { token, name })
      .catch((failure: unknown) => setError(toAppError(failure)))
      .finally(() => setIsPending(false));
  };
  return (
    <Panel title={t('join.panel')}>
      <form
        className="stack gap-12 max-w-640"
        onSubmit={(event) => {
          event.preventDefault();
          join();
        }}
      >
        <TextField label={t('join.name')} value={name} onChange={setName} />
        <TextField label={t('token')} help={t('join.help')} value={token} onChange={setToken} code />
        {error && <ErrorNote error={error} />}
        <div className="row flex-wrap gap-10">
          <Button type="submit" kind="primary" isPending={isPending} isDisabled={!hasName || token.trim() === ''}>
            {t('join.action')}
          </Button>
          <Button isDisabled={!hasName} onPress={() => handIn(name)}>
            {t('handIn')}
          </Button>
        </div>
        <Sent seat={seat} />
      </form>
    </Panel>
  );
}

export function TraineeClassPanel({ seat }: { readonly seat: TraineeClassState }) {
  const t = useWords(en);
  return (
    <div className="stack gap-14">
      <TraineeStatusBar seat={seat} />
      <Panel title={t('messages')}>
        <div className="stack gap-6" role="log" aria-label={t('messages')}>
          {seat.messages.length === 0 && <p className="text-muted">{t('messages.none')}</p>}
          {seat.messages.map((message, index) => (
            <TrainerMessage key={`${message.atMs} ${index}`} {...message} />
          ))}
        </div>
      </Panel>
      <Panel title={t('sent')} aside={<bdi dir="ltr">{seat.address}</bdi>}>
        <div className="stack gap-12">
          <Sent seat={seat} />
          <div className="row gap-10">
            <Button onPress={() => handIn(seat.name)}>{t('handIn')}</Button>
            <Button onPress={() => void call('classroom.leave', {}).catch(showErrorToast)}>{t('leave')}</Button>
          </div>
        </div>
      </Panel>
    </div>
  );
}

function Sent({ seat }: { readonly seat: TraineeClassState }) {
  const t = useWords(en);
  return (
    <div className="stack gap-6">
      <p className="text-muted">{t('sent.what')}</p>
      <p className="text-muted">{t('sent.orders')}</p>
      <Disclosure summary={t('sent.exactly')}>
        <CodeBlock>{JSON.stringify(seat.report, null, 2)}</CodeBlock>
      </Disclosure>
    </div>
  );
}
