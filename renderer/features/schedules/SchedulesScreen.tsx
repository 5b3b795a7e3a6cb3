// What runs by itself: a picture of what comes, a line for each schedule, and one of them in full.

import { useCallback, useEffect, useState } from 'react';
import { CalendarClock } from 'lucide-react';
import type { ScheduleChoices } from '../../../shared/contract/schedules.ts';
import type { SchedulesState } from '../../../shared/model/schedule.ts';
import { Button } from '../../components/Button.tsx';
import { HelpLink } from '../../components/HelpLink.tsx';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { LayoutColumns, Panel, LayoutRows, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { showErrorToast } from '../../components/toasts.ts';
import { sayText, useWords } from '../../words/words.ts';
import { goTo, useRoute } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useShownProfileId } from '../../stores/profile-store.ts';
import { useRunbooks } from '../../stores/runbooks-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { NotificationsDialog } from './NotificationsDialog.tsx';
import { schedulePresetName } from './format-due.ts';
import { ScheduleEditor } from './ScheduleEditor.tsx';
import { ScheduleInspector } from './ScheduleInspector.tsx';
import { ScheduleTable } from './ScheduleTable.tsx';
import { ScheduleTimeline } from './ScheduleTimeline.tsx';
import { SchedulerUnitFilesDialog } from './SchedulerUnitFilesDialog.tsx';
import { SharedScheduleTable } from './team/SharedScheduleTable.tsx';
import { useSharedSchedules } from './team/use-shared-schedules.ts';
import en from './en.json';

type Open =
  | { readonly what: 'editor'; readonly id: string | null; readonly presetId: string | null }
  | { readonly what: 'channels' | 'units' };

export function SchedulesScreen() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const stream = useStream('schedules.watch', {});
  // `#/schedules?new=backup` opens the editor with that preset.
  const presetAsked = useRoute().parameters['new'];
  const [open, setOpen] = useState<Open | undefined>(
    presetAsked === undefined ? undefined : { what: 'editor', id: null, presetId: presetAsked },
  );
  const { choices, ask } = useChoices(profileId);
  const on = Object.values(stream.data?.schedules ?? {}).filter(
    ({ schedule }) => schedule.enabled && schedule.profileId === profileId,
  );
  const close = (): void => setOpen(undefined);
  const edit = (id: string | null, presetId: string | null): void => {
    ask();
    setOpen({ what: 'editor', id, presetId });
  };
  const edited = open?.what === 'editor' && open.id !== null ? stream.data?.schedules[open.id]?.schedule : undefined;
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('title')}
        subtitle={stream.data === undefined ? '\u00a0' : t('subtitle', { count: on.length })}
        actions={
          <>
            <HelpLink task="schedule" />
            <Button aria-haspopup="dialog" onPress={() => setOpen({ what: 'channels' })}>
              {t('notifications')}
            </Button>
            <Button aria-haspopup="dialog" onPress={() => setOpen({ what: 'units' })}>
              {t('units')}
            </Button>
            <Button kind="primary" aria-haspopup="dialog" onPress={() => edit(null, null)}>
              {t('add')}
            </Button>
          </>
        }
      />
      <StreamLoader stream={stream} onRetry={() => streamStore('schedules.watch', {}).retry()}>
        {(state) => (
          <Schedules
            state={state}
            profileId={profileId}
            choices={choices}
            onEdit={(id) => edit(id, null)}
            onPreset={(presetId) => edit(null, presetId)}
          />
        )}
      </StreamLoader>
      {open?.what === 'editor' && (
        <ScheduleEditor
          profileId={profileId}
          schedule={edited ?? null}
          presetId={open.presetId}
          choices={choices}
          onClose={close}
          onSaved={({ id }) => {
            close();
            goTo('schedules', id);
          }}
        />
      )}
      {open?.what === 'channels' && <NotificationsDialog onClose={close} />}
      {open?.what === 'units' && <SchedulerUnitFilesDialog onClose={close} />}
    </ScreenBody>
  );
}

interface SchedulesProps {
  readonly state: SchedulesState;
  readonly profileId: string;
  readonly choices: ScheduleChoices | undefined;
  readonly onEdit: (id: string) => void;
  readonly onPreset: (id: string) => void;
}

function Schedules({ state, profileId, choices, onEdit, onPreset }: SchedulesProps) {
  const t = useWords(en);
  const { id: asked } = useRoute();
  const shared = useSharedSchedules(profileId);
  const all = Object.values(state.schedules);
  const rows = all
    .filter(({ schedule }) => schedule.profileId === profileId)
    .sort((a, b) => a.schedule.name.localeCompare(b.schedule.name));
  const elsewhere = all.length - rows.length;
  const selected = rows.find(({ id }) => id === asked) ?? rows[0];
  const select = (id: string): void => goTo('schedules', id);
  const outcomes = Object.values(state.outcomes)
    .filter(({ scheduleId }) => scheduleId === selected?.id)
    .sort((a, b) => b.dueMs - a.dueMs);
  return (
    <LayoutRows>
      {shared.length > 0 && <SharedScheduleTable schedules={shared} />}
      {selected === undefined ? (
        shared.length === 0 && <NothingYet choices={choices} onPreset={onPreset} />
      ) : (
        <>
          <ScheduleTimeline rows={rows} selectedId={selected.id} onSelect={select} />
          <LayoutColumns className="grid-cols-[minmax(0,2.2fr)_minmax(300px,1fr)] @max-[1000px]/screen:flex-none @max-[1000px]/screen:grid-cols-1">
            <Panel title={t('table.title')} className="min-h-200">
              <ScheduleTable rows={rows} selectedId={selected.id} />
            </Panel>
            <div className="sticky top-20 self-start @max-[1000px]/screen:static @max-[1000px]/screen:self-stretch">
              <ScheduleInspector
                key={selected.id}
                row={selected}
                outcomes={outcomes}
                onEdit={() => onEdit(selected.id)}
              />
            </div>
          </LayoutColumns>
        </>
      )}
      {elsewhere > 0 && <p className="small">{t('elsewhere', { count: elsewhere })}</p>}
    </LayoutRows>
  );
}

function NothingYet({ choices, onPreset }: Pick<SchedulesProps, 'choices' | 'onPreset'>) {
  const t = useWords(en);
  const { runbooks } = useRunbooks();
  const titleOf = (id: string): string => {
    const runbook = runbooks.find((each) => each.id === id);
    return runbook === undefined ? id : sayText({ key: 'title' }, runbook.texts);
  };
  return (
    <Panel fill>
      <EmptyState
        icon={<CalendarClock size={22} />}
        title={t('empty.title')}
        text={t('empty.text')}
        action={
          <div className="flex flex-wrap justify-center gap-8 max-w-640" role="group" aria-label={t('empty.presets')}>
            {choices?.presets
              .filter(({ parameters }) => parameters['namespace'] !== '')
              .map((preset) => (
                <Button key={preset.id} aria-haspopup="dialog" onPress={() => onPreset(preset.id)}>
                  {schedulePresetName(preset, titleOf(preset.runbookId))}
                </Button>
              ))}
          </div>
        }
      />
    </Panel>
  );
}

/** What may be scheduled on this profile. `ask` again when it is about to be used: more collections may be known by then. */
function useChoices(profileId: string): { readonly choices: ScheduleChoices | undefined; readonly ask: () => void } {
  const [read, setRead] = useState<{ readonly profileId: string; readonly choices: ScheduleChoices }>();
  const ask = useCallback(() => {
    call('schedules.choices', { profileId }).then((choices) => setRead({ profileId, choices }), showErrorToast);
  }, [profileId]);
  useEffect(ask, [ask]);
  return { choices: read?.profileId === profileId ? read.choices : undefined, ask };
}
