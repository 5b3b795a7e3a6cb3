// Between the shell and the screens: says how to get a profile and asks for missing passwords. Once there is a session the screens
// are shown, whatever the servers do: what cannot be read is a problem on the board. Screens that need no server never wait for one.

import { type ReactNode, useEffect, useState } from 'react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { Secrets } from '../../../shared/model/profile.ts';
import { Button, ButtonLink } from '../../components/Button.tsx';
import { EmptyState, ErrorNote, ErrorState, Notice, Skeleton } from '../../components/States.tsx';
import { Panel, ScreenBody } from '../../components/Screen.tsx';
import { lazyComponent } from '../../lazy-component.tsx';
import { useWords } from '../../words/words.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { href, type Route, useRoute } from '../../route.ts';
import { screenDefinition } from '../../screens.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { TextField } from '../../components/Field.tsx';
import { openProfileEditor } from './use-chosen-profile.ts';
import en from './en.json';

const TRY_AGAIN_MS = 1_000;

/** The first screen ever seen: what would put something here. */
const FirstStart = lazyComponent(() => screenDefinition('start').load(), <Waiting />);

export function RequireConnection({ children }: { readonly children: ReactNode }) {
  const t = useWords(en);
  const route = useRoute();
  const row = useSelectedProfileRow();
  const { count, error } = useStream('profiles.watch', {}, (stream) => ({
    count: stream.data && Object.keys(stream.data.profiles).length + (stream.data.awaited ? 1 : 0),
    error: stream.error,
  }));
  if (error && count === undefined)
    return <ErrorState error={error} onRetry={() => streamStore('profiles.watch', {}).retry()} />;
  if (screenDefinition(route.screen).needs === 'nothing') return children;
  if (count === 0) return <FirstStart />;
  if (!row) return <Waiting />;
  if (row.connection !== 'idle') return children;
  if (row.missingSecrets.length === 0) return <Connect key={row.profile.id} row={row} />;
  if (needsServers(route)) return <AskSecrets key={row.profile.id} row={row} />;
  return (
    <>
      <div className="px-20 pt-20 pb-0">
        <Notice
          health="unknown"
          title={t('connect.missing', { name: row.profile.name })}
          action={<ButtonLink href={href('fleet')}>{t('connect.enter')}</ButtonLink>}
        >
          {t('connect.missingText')}
        </Notice>
      </div>
      {children}
    </>
  );
}

/** A plan reads the servers it is for; the list of runbooks does not. */
function needsServers({ screen, id }: Route): boolean {
  return screenDefinition(screen).needs === 'servers' || (screen === 'runbooks' && id !== undefined);
}

/** Opens the session, and tries again until there is one: the engine may just be starting anew. */
function Connect({ row }: { readonly row: ProfileRow }) {
  const t = useWords(en);
  const [error, setError] = useState<AppError>();
  const { profile } = row;
  const { id, name } = profile;

  useEffect(() => {
    const left = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const connect = (): void => {
      call('profiles.connect', { profileId: id, secrets: {} }, { signal: left.signal }).catch((failure: unknown) => {
        if (left.signal.aborted) return;
        setError(toAppError(failure));
        timer = setTimeout(connect, TRY_AGAIN_MS);
      });
    };
    connect();
    return () => {
      left.abort();
      clearTimeout(timer);
    };
  }, [id]);

  return (
    <ScreenBody>
      {error ? (
        <ErrorState
          error={error}
          action={
            row.fromLab ? undefined : (
              <Button aria-haspopup="dialog" onPress={() => openProfileEditor(profile)}>
                {t('connect.edit')}
              </Button>
            )
          }
        />
      ) : (
        <EmptyState title={t('connect.connecting', { name })} />
      )}
    </ScreenBody>
  );
}

export function AskSecrets({
  row,
  onConnected,
}: {
  readonly row: ProfileRow;
  readonly onConnected?: (() => void) | undefined;
}) {
  const t = useWords(en);
  const [error, setError] = useState<AppError>();
  const [isSent, setSent] = useState(false);
  const { id, name } = row.profile;
  const connect = (secrets: Secrets): void => {
    setError(undefined);
    setSent(true);
    call('profiles.connect', { profileId: id, secrets })
      .then(onConnected)
      .catch((failure: unknown) => setError(toAppError(failure)))
      .finally(() => setSent(false));
  };
  if (!isSent) return <SecretsForm row={row} error={error} onConnect={connect} />;
  return (
    <ScreenBody>
      <EmptyState title={t('connect.connecting', { name })} />
    </ScreenBody>
  );
}

interface AskMissingSecretsProps {
  readonly profileIds: readonly string[];
  readonly onConnected?: () => void;
  /** Shown when none lacks a password. */
  readonly children?: ReactNode;
}

/** For work that also needs other connections than the shown one. It asks for one after the other. */
export function AskMissingSecrets({ profileIds, onConnected, children }: AskMissingSecretsProps) {
  const row = useStream('profiles.watch', {}, ({ data }) =>
    profileIds
      .map((id) => data?.profiles[id])
      .find((each) => each?.connection === 'idle' && each.missingSecrets.length > 0),
  );
  return row ? <AskSecrets key={row.profile.id} row={row} onConnected={onConnected} /> : children;
}

function Waiting() {
  return (
    <ScreenBody>
      <Skeleton lines={2} height={22} />
    </ScreenBody>
  );
}

export interface SecretsFormProps {
  readonly row: ProfileRow;
  readonly error: AppError | undefined;
  readonly onConnect: (secrets: Secrets) => void;
}

/** Passwords the keystore does not hold, asked for when connecting. They go to the engine and are forgotten here at once. */
function SecretsForm({ row, error, onConnect }: SecretsFormProps) {
  const t = useWords(en);
  const [secrets, setSecrets] = useState<Secrets>({});
  const { profile, missingSecrets } = row;
  const users = {
    redisPassword: profile.redis?.username ?? 'default',
    sentinelPassword: profile.redis?.sentinel?.username ?? 'default',
    mongoPassword: profile.mongo?.username ?? '',
    cloudflareToken: '',
    sshPassword: profile.ssh === undefined ? '' : `${profile.ssh.username}@${profile.ssh.host}`,
    backupPassphrase: profile.name,
    backupKey: profile.name,
  };
  return (
    <ScreenBody>
      <form
        className="w-[min(440px,_100%)] m-auto"
        onSubmit={(event) => {
          event.preventDefault();
          onConnect(secrets);
        }}
      >
        <Panel title={t('connect.secrets', { name: profile.name })}>
          <div className="stack gap-14">
            <p className="text-muted">{t('connect.secretsText')}</p>
            {missingSecrets.map((name, index) => (
              <TextField
                key={name}
                type="password"
                label={t(`connect.${name}`, { user: users[name] })}
                {...((name === 'backupPassphrase' || name === 'backupKey') && {
                  help: t('connect.backupPassphraseHelp'),
                })}
                value={secrets[name] ?? ''}
                onChange={(value) => setSecrets({ ...secrets, [name]: value })}
                autoFocus={index === 0}
              />
            ))}
            {error && <ErrorNote error={error} />}
            <Button kind="primary" type="submit">
              {t('connect.connect')}
            </Button>
          </div>
        </Panel>
      </form>
    </ScreenBody>
  );
}
