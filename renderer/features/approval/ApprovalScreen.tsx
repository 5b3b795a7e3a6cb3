// For the second person: read what somebody asks for, exactly as their plan shows it, and sign it or not. And the key to sign with.

import { useEffect, useEffectEvent, useState } from 'react';
import type { ApprovalKey, ApprovalRequestDetails } from '../../../shared/contract/approvals.ts';
import type { AppError } from '../../../shared/errors.ts';
import { Button } from '../../components/Button.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { ErrorState } from '../../components/States.tsx';
import { LayoutColumn, LayoutColumns, Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { TextFilePicker } from './TextFilePicker.tsx';
import { ApprovalKeyPanel } from './ApprovalKeyPanel.tsx';
import { ApprovalRequestReview } from './ApprovalRequestReview.tsx';
import { PendingApprovals } from './PendingApprovals.tsx';
import { updateRouteParams, useRoute } from '../../route.ts';
import en from './en.json';
import { Code } from '../../components/Code.tsx';
import { NameValueList } from '../../components/MetricTile.tsx';
import { TextField } from '../../components/Field.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { useAppInfo } from '../../stores/use-app-info.ts';
import { useStream } from '../../stores/use-stream.ts';

interface Open {
  readonly text: string;
  readonly request: ApprovalRequestDetails;
}

export function ApprovalScreen() {
  const t = useWords(en);
  const [key, setKey] = useState<ApprovalKey>();
  const [open, setOpen] = useState<Open>();
  const [error, setError] = useState<AppError>();
  const inspect = (text: string): Promise<void> =>
    call('approvals.inspect', { request: text }).then(
      (request) => {
        setError(undefined);
        setOpen({ text, request });
      },
      (failure: unknown) => setError(toAppError(failure)),
    );
  useEffect(() => {
    void call('approvals.key', {}).then(setKey, (failure: unknown) => setError(toAppError(failure)));
  }, []);
  const postedId = useRoute().parameters['request'];
  const posted = useStream('approvals.watch', {}, ({ data }) => data?.requests[postedId ?? '']);
  const openPosted = useEffectEvent((id: string) =>
    call('approvals.read', { id }).then(inspect, (failure: unknown) => setError(toAppError(failure))),
  );
  useEffect(() => {
    if (postedId === undefined) return undefined;
    void openPosted(postedId);
    return () => setOpen(undefined);
  }, [postedId]);
  const close = (): void => {
    setOpen(undefined);
    if (postedId !== undefined) updateRouteParams({ request: undefined });
  };
  const takeKey = (made: ApprovalKey): void => {
    setKey(made);
    if (open) void inspect(open.text); // what spoke against signing may be settled
  };
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('title')}
        subtitle={t('subtitle')}
        actions={open && <Button onPress={close}>{t('other')}</Button>}
      />
      {!open && <PendingApprovals />}
      {open && key ? (
        <ApprovalRequestReview
          text={open.text}
          request={open.request}
          posted={posted}
          onSent={close}
          ownKey={key}
          aside={<ApprovalKeyPanel ownKey={key} onKey={takeKey} />}
        />
      ) : (
        <LayoutColumns className="grid-cols-[minmax(0,1.6fr)_minmax(320px,1fr)] items-start @max-[960px]/screen:grid-cols-1">
          <Panel title={t('choose.title')} aside={<HelpLink task="approval" />}>
            <LayoutColumn>
              {error && <ErrorState error={error} />}
              <TextFilePicker
                kind="approvalRequest"
                large
                label={t('choose.button')}
                onText={(text) => void inspect(text)}
              />
            </LayoutColumn>
          </Panel>
          <div className="grid gap-16">
            {key && <ApprovalKeyPanel ownKey={key} onKey={takeKey} />}
            <OwnName />
          </div>
        </LayoutColumns>
      )}
    </ScreenBody>
  );
}

/** The login name, which nobody can type, and beside it the name that somebody on a shared account gives. */
function OwnName() {
  const t = useWords(en);
  const said = useStream('settings.watch', {}, ({ data }) => data?.settings.operator ?? '');
  const login = useAppInfo()?.login ?? '';
  const [typed, setTyped] = useState<string>();
  const name = typed ?? said;
  const save = (): void => {
    call('settings.save', { operator: name.trim() }).then(() => setTyped(undefined), showErrorToast);
  };
  return (
    <Panel title={t('name.title')}>
      <LayoutColumn>
        <NameValueList facts={[[t('name.login'), <Code key="login">{login}</Code>]]} />
        <TextField label={t('name.said')} help={t('name.help')} value={name} onChange={setTyped} />
        <div className="row flex-wrap gap-8">
          <Button onPress={save} isDisabled={name.trim() === said}>
            {t('name.save')}
          </Button>
        </div>
      </LayoutColumn>
    </Panel>
  );
}
