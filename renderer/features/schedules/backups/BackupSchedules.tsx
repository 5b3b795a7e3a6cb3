// On Backups: when the next backup is taken and how long backups are kept, with the form that changes both.

import { useWords, sayWording } from '../../../words/words.ts';
import en from '../en.json';
import commonEn from '../../../words/en.json';
import { useShownProfileId, useSelectedProfileRow } from '../../../stores/profile-store.ts';
import { useBackupSchedules } from './use-backup-schedules.ts';
import { useRoute, updateRouteParams, href } from '../../../route.ts';
import { CalendarClock } from 'lucide-react';
import { ErrorNote } from '../../../components/States.tsx';
import { Button, ButtonLink } from '../../../components/Button.tsx';
import { formatDueTime } from '../format-due.ts';
import { type ScheduleEditorProps, ScheduleEditor } from '../ScheduleEditor.tsx';
import { useAnswer } from '../../../rpc/use-answer.ts';
import { call } from '../../../rpc/connection.ts';
import { useSharedSchedules } from '../team/use-shared-schedules.ts';
import { RemoveScheduleButton } from '../RemoveSchedule.tsx';

export function BackupSchedules() {
  const [t, common] = [useWords(en), useWords(commonEn)];
  const profileId = useShownProfileId();
  const rows = useBackupSchedules(profileId);
  const shared = useSharedSchedules(profileId).filter(
    ({ runbookId, enabled }) => enabled && runbookId === 'backup.take',
  );
  const isRetaining = useBackupSchedules(profileId, 'backup.retain').some(({ schedule }) => schedule.enabled);
  const stores = useSelectedProfileRow()?.profile.stores ?? [];
  const kept = stores.flatMap(({ id, keep }) =>
    keep?.days === undefined
      ? []
      : t(stores.length > 1 ? 'backups.keptIn' : 'backups.kept', { store: id, days: keep.days }),
  );
  const asked = useRoute().parameters['schedule'];
  const edited = rows.find(({ id }) => id === asked)?.schedule ?? null;
  const edit = (id?: string): void => updateRouteParams({ schedule: id }, true);
  return (
    <>
      {shared.map(({ id, inWords, timeZone, console: { id: consoleId, operator, machine } }) => (
        <div key={`${consoleId} ${id}`} className="row flex-wrap gap-8">
          <CalendarClock size={14} className="text-muted" aria-hidden />
          <p className="flex-[1_1_320px]">
            <span className="font-medium">
              {sayWording(inWords)} <bdi>({timeZone})</bdi>
            </span>{' '}
            <span className="ms-8 text-muted">{t('shared.by', { operator, machine })}</span>
          </p>
        </div>
      ))}
      {rows.length + shared.length === 0 && (
        <div className="row flex-wrap gap-8">
          <CalendarClock size={14} className="text-muted" aria-hidden />
          <p className="flex-[1_1_320px]">{t('backups.none')}</p>
          <Button aria-haspopup="dialog" onPress={() => edit('new')}>
            {t('backups.add')}
          </Button>
        </div>
      )}
      {rows.map(({ id, schedule, inWords, nextMs: [nextMs] }) => (
        <div key={id} className="row flex-wrap gap-8">
          <CalendarClock size={14} className="text-muted" aria-hidden />
          <p className="flex-[1_1_320px]">
            <span className="font-medium">
              {sayWording(inWords)} <bdi>({schedule.timeZone})</bdi>
            </span>{' '}
            <span className="ms-8 text-muted">
              {nextMs === undefined
                ? t('backups.notDue')
                : t('backups.next', { when: formatDueTime(nextMs, schedule.timeZone) })}{' '}
              {isRetaining && kept.join(' ')}
            </span>
          </p>
          <ButtonLink kind="quiet" href={href('schedules', id)}>
            {t('backups.results')}
          </ButtonLink>
          <RemoveScheduleButton schedule={schedule} />
          <Button aria-haspopup="dialog" onPress={() => edit(id)}>
            {common('edit')}
          </Button>
        </div>
      ))}
      {(asked === 'new' || edited) && <Editor profileId={profileId} schedule={edited} onClose={() => edit()} />}
    </>
  );
}

function Editor(props: Pick<ScheduleEditorProps, 'profileId' | 'schedule' | 'onClose'>) {
  const { profileId, onClose } = props;
  const { data, error } = useAnswer(profileId, (signal) => call('schedules.choices', { profileId }, { signal }));
  return error ? (
    <ErrorNote error={error} />
  ) : (
    <ScheduleEditor {...props} presetId="backup" choices={data} onSaved={onClose} />
  );
}
