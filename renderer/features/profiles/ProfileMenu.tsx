// The chip that says which servers these are, in the colour of the profile; opens the list of connections.

import { useState } from 'react';
import { Button, Header, Menu, MenuItem, MenuSection, MenuTrigger, Popover, Separator } from 'react-aria-components';
import { Activity, Check, ChevronDown, Eye, FileUp, Pencil, Plus } from 'lucide-react';
import type { ProfileRow } from '../../../shared/contract/fleet.ts';
import { fleetHealth } from '../../../shared/model/fleet.ts';
import { Code } from '../../components/Code.tsx';
import { HealthIcon } from '../../components/Health.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { lazyComponent } from '../../lazy-component.tsx';
import { useWords } from '../../words/words.ts';
import { call } from '../../rpc/connection.ts';
import { goTo, parseRoute } from '../../route.ts';
import { useSelectedProfileRow } from '../../stores/profile-store.ts';
import { useStream } from '../../stores/use-stream.ts';
import { openProfileEditor, selectAndRememberProfile } from './use-chosen-profile.ts';
import type { StreamStateOf } from '../../../shared/contract/index.ts';
import { profileDisplayName } from './profile-name.ts';
import en from './en.json';
import shellEn from '../shell/en.json';
import { CLASS_LAB_PROFILE } from '../../../shared/model/places/class-lab-profile.ts';

const ShareConnectionsDialog = lazyComponent(
  async () => (await import('../connections/ShareConnectionsDialog.tsx')).ShareConnectionsDialog,
);

const ITEM = 'row gap-10 px-10 py-7 rounded-small cursor-pointer outline-none data-focused:bg-hover';

const BOTH = ['startSentinel', 'startSecure'] as const;
const ONLY_SENTINEL = ['startSentinel'] as const;
const ONLY_SECURE = ['startSecure'] as const;
const NOTHING = [] as const;

/** What the running lab can have beside its main servers, and has not yet. */
function lackingIn(lab: StreamStateOf<'lab.watch'>['lab'] | undefined) {
  if (lab?.running !== true) return NOTHING;
  if (lab.hasSentinels) return lab.hasSecure ? NOTHING : ONLY_SECURE;
  return lab.hasSecure ? ONLY_SENTINEL : BOTH;
}

export function ProfileMenu() {
  const [isSharing, setSharing] = useState(false);
  return (
    <>
      <ConnectionsMenu onShare={() => setSharing(true)} />
      {isSharing && <ShareConnectionsDialog onClose={() => setSharing(false)} />}
    </>
  );
}

function ConnectionsMenu({ onShare }: { readonly onShare: () => void }) {
  const t = useWords(en);
  const shell = useWords(shellEn);
  const shown = useSelectedProfileRow();
  const rows = useStream('profiles.watch', {}, ({ data }) => Object.values(data?.profiles ?? {}));
  const isRead = useStream('profiles.watch', {}, ({ data }) => data !== undefined);
  const load = useStream('lab.watch', {}, ({ data }) => (data?.lab.running ? data.lab.load : undefined));
  const lacking = useStream('lab.watch', {}, ({ data }) => lackingIn(data?.lab));
  const isDemo = shown?.fromLab === true && shown.profile.id !== CLASS_LAB_PROFILE;
  const environment = shown ? shell(`environment.${shown.profile.environment}`) : '';
  return (
    <MenuTrigger>
      <Button
        className="inline-flex items-center gap-8 min-h-30 flex-none max-w-[min(320px,_100%)] px-10 py-3 border border-line-strong rounded-[8px] bg-transparent text-[12px] cursor-pointer data-hovered:bg-raised aria-[expanded=true]:bg-raised"
        style={shown ? { borderColor: shown.profile.colour } : {}}
      >
        {shown ? (
          <>
            <span className="sr-only">{t('choose')}</span>
            {shown.connection === 'idle' ? (
              <HealthIcon health="unknown" decorative />
            ) : (
              <FleetMark profileId={shown.profile.id} />
            )}
            <span className="truncate min-w-0 font-semibold">{profileDisplayName(shown.profile)}</span>
            <span className="flex-none text-muted">
              {profileDisplayName(shown.profile).toLowerCase() === environment.toLowerCase() ? (
                <Code>{hostOf(shown)}</Code>
              ) : (
                environment
              )}
            </span>
          </>
        ) : (
          t(isRead ? 'none' : 'reading')
        )}
        <ChevronDown size={13} aria-hidden className="flex-none text-muted" />
      </Button>
      <Popover className="border border-line-strong rounded-panel bg-panel shadow-raised w-320">
        <Menu
          className="max-h-[60vh] p-6 overflow-auto focus-visible:outline-none"
          onAction={(key) => act(String(key), rows, shown?.profile.id)}
        >
          <MenuSection>
            <Header className="px-10 pt-6 pb-4 text-muted text-[11px] font-semibold">{t('title')}</Header>
            {rows.map((row) => (
              <Entry key={row.profile.id} row={row} isShown={row.profile.id === shown?.profile.id} />
            ))}
          </MenuSection>
          <Separator className="h-1 mx-0 my-6 bg-line" />
          {shown && !shown.fromLab && (
            <MenuItem
              id="edit"
              className={ITEM}
              textValue={t('edit', { name: profileDisplayName(shown.profile) })}
              onAction={() => openProfileEditor(shown.profile)}
            >
              <Pencil size={14} aria-hidden />
              {t('edit', { name: profileDisplayName(shown.profile) })}
            </MenuItem>
          )}
          {isDemo && load !== undefined && (
            <MenuItem
              id="load"
              className={ITEM}
              textValue={load === 'on' ? t('loadOff') : t('loadOn')}
              onAction={() => setLoad(load === 'on' ? 'off' : 'on')}
            >
              <Activity size={14} aria-hidden />
              {load === 'on' ? t('loadOff') : t('loadOn')}
            </MenuItem>
          )}
          {isDemo &&
            lacking.map((name) => (
              <MenuItem
                key={name}
                id={name}
                className={ITEM}
                textValue={t(name)}
                onAction={() => void call(`lab.${name}`, {}).catch(showErrorToast)}
              >
                <Eye size={14} aria-hidden />
                {t(name)}
              </MenuItem>
            ))}
          <MenuItem id="add" className={ITEM} textValue={t('add')} onAction={() => openProfileEditor(null)}>
            <Plus size={14} aria-hidden />
            {t('add')}
          </MenuItem>
          <MenuItem id="share" className={ITEM} textValue={t('share')} onAction={onShare}>
            <FileUp size={14} aria-hidden />
            {t('share')}
          </MenuItem>
        </Menu>
      </Popover>
    </MenuTrigger>
  );
}

/** The worst that is known now; figures that are old say nothing of now. */
function FleetMark({ profileId }: { readonly profileId: string }) {
  const health = useStream('fleet.watch', { profileId }, ({ data, status }) =>
    data === undefined || status !== 'live' ? 'unknown' : fleetHealth(data),
  );
  return <HealthIcon health={health} />;
}

function Entry({ row, isShown }: { readonly row: ProfileRow; readonly isShown: boolean }) {
  const t = useWords(en);
  const shell = useWords(shellEn);
  const { profile } = row;
  const seed = profile.redis?.seeds[0] ?? profile.mongo?.seeds[0];
  return (
    <MenuItem id={`profile ${profile.id}`} className={ITEM} textValue={profileDisplayName(profile)}>
      <span className="flex-none w-10 h-10 rounded-[3px]" style={{ background: profile.colour }} aria-hidden />
      <span className="stack flex-1 min-w-0">
        <span className="truncate min-w-0 font-semibold">{profileDisplayName(profile)}</span>
        <span className="truncate small">
          {shell(`environment.${profile.environment}`)}
          {row.fromLab && ` · ${t('fromLab')}`}
          {seed !== undefined && (
            <>
              {' · '}
              <Code>{seed}</Code>
            </>
          )}
        </span>
      </span>
      {isShown && <Check size={14} aria-hidden />}
    </MenuItem>
  );
}

/** The host of the first server: says more than an environment that only repeats the name. */
function hostOf({ profile }: ProfileRow): string {
  return (profile.redis?.seeds[0] ?? profile.mongo?.seeds[0] ?? '').replace(/:\d+$/, '');
}

function act(key: string, rows: readonly ProfileRow[], shownId: string | undefined): void {
  const row = rows.find(({ profile }) => key === `profile ${profile.id}`);
  if (!row) return;
  const { screen, id } = parseRoute(window.location.hash);
  // A run belongs to one connection, and would look like a run of the new one.
  if (screen === 'runs' && id !== undefined && row.profile.id !== shownId) goTo('runs');
  selectAndRememberProfile(row.profile.id);
}

function setLoad(load: 'on' | 'off'): void {
  call('lab.setLoad', { load }).catch(showErrorToast);
}
