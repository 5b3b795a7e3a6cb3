// All connections at a glance. Opening it connects those whose passwords are known; it asks for none.

import { useEffect, useState } from 'react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import type { AppError } from '../../../shared/errors.ts';
import type { FleetState } from '../../../shared/model/fleet.ts';
import { CONNECTION_COLUMNS, connectionRow } from '../../../shared/views/connections.ts';
import { cellForColumn, viewText } from '../../../shared/views/view.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { href } from '../../route.ts';
import { call, toAppError } from '../../rpc/connection.ts';
import { useStream } from '../../stores/use-stream.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewCell } from '../../views/ViewTable.tsx';
import { translateError, sayText, useWords } from '../../words/words.ts';
import { profileDisplayName } from '../profiles/profile-name.ts';
import { selectAndRememberProfile } from '../profiles/use-chosen-profile.ts';
import en from './en.json';
import shellEn from '../shell/en.json';

const { name, health, lag, rpo } = CONNECTION_COLUMNS;

export function ConnectionsScreen() {
  const t = useWords(en);
  const say = useViewWords();
  const rows = useStream('profiles.watch', {}, ({ data }) => Object.values(data?.profiles ?? {}));
  const headings = [name.title, health.title, 'connections.worst', lag.title, rpo.title] as const;
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('screen')}
        subtitle={t('subtitle')}
        actions={
          <>
            <ButtonLink href={href('compare')}>{t('compareOrCopy')}</ButtonLink>
            <ButtonLink href={href('move')}>{t('move')}</ButtonLink>
          </>
        }
      />
      <Panel>
        <table
          className="w-full table-fixed border-collapse [&_:is(th,td)]:px-8 [&_:is(th,td)]:py-10 [&_:is(th,td)]:text-start"
          aria-label={t('screen')}
        >
          <thead>
            <tr>
              {headings.map((title, index) => (
                <th
                  key={title}
                  scope="col"
                  className={`small font-medium first-letter:uppercase ${['w-1/4', 'w-120', '', 'w-110', 'w-110'][index]}`}
                >
                  {say(title)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {[...rows]
              .sort((a, b) => a.profile.name.localeCompare(b.profile.name))
              .map((row) =>
                row.connection === 'idle' ? (
                  <Idle key={row.profile.id} row={row} />
                ) : (
                  <Live key={row.profile.id} row={row} />
                ),
              )}
          </tbody>
        </table>
      </Panel>
    </ScreenBody>
  );
}

function Idle({ row }: { readonly row: ProfileRow }) {
  const t = useWords(en);
  const [error, setError] = useState<AppError>();
  const profileId = row.profile.id;
  const lacksPassword = row.missingSecrets.length > 0;
  useEffect(() => {
    if (!lacksPassword)
      call('profiles.connect', { profileId, secrets: {} }).catch((failure) => setError(toAppError(failure)));
  }, [profileId, lacksPassword]);
  return (
    <Line row={row} fleet={null} why={translateError(error).message ?? t(lacksPassword ? 'password' : 'reading')} />
  );
}

function Live({ row }: { readonly row: ProfileRow }) {
  const t = useWords(en);
  // Old figures say nothing of now.
  const fleet = useStream('fleet.watch', { profileId: row.profile.id }, ({ data, status }) =>
    status === 'live' && data !== undefined && data.clock.tick > 0 ? data : null,
  );
  return <Line row={row} fleet={fleet} why={t('reading')} />;
}

interface LineProps {
  readonly row: ProfileRow;
  readonly fleet: FleetState | null;
  /** Why there is no fleet. */
  readonly why: string;
}

function Line({ row: { profile }, fleet, why }: LineProps) {
  const t = useWords(en);
  const shell = useWords(shellEn);
  const say = useViewWords();
  const row = connectionRow(profile, fleet);
  return (
    <tr className="border-t border-line">
      <th scope="row" className="font-normal wrap-anywhere">
        <a
          className="font-semibold underline"
          href={href('fleet')}
          onClick={() => selectAndRememberProfile(profile.id)}
        >
          <bdi>{profileDisplayName(profile)}</bdi>
        </a>{' '}
        <span className="small">{shell(`environment.${profile.environment}`)}</span>
      </th>
      <td>
        <ViewCell cell={cellForColumn(health, row)} isHealth />
      </td>
      <td className="wrap-anywhere">
        {row.worst ? sayText(row.worst.title) : <span className="text-muted">{fleet ? t('none') : why}</span>}{' '}
        {row.problems > 1 && (
          <span className="small">{say(viewText('connections.more', { more: row.problems - 1 }))}</span>
        )}
      </td>
      <td>
        <ViewCell cell={cellForColumn(lag, row)} />
      </td>
      <td>
        <ViewCell cell={cellForColumn(rpo, row)} />
      </td>
    </tr>
  );
}
