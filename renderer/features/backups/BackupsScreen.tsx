// Which sets there are, whether they can be trusted, and where they lie; with the one action this screen is for.

import { Archive } from 'lucide-react';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { sortBackupsNewestFirst, type BackupsState } from '../../../shared/model/backup.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import { goTo, href, useRoute } from '../../route.ts';
import { useShownProfileId, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { BackupSummaryPanel } from './sets/BackupSummaryPanel.tsx';
import { BackupReliabilityPanel } from './BackupReliabilityPanel.tsx';
import { RestoreLeftoversPanel } from './RestoreLeftoversPanel.tsx';
import { RunningBackup } from './RunningBackup.tsx';
import { BackupInspector } from './sets/BackupInspector.tsx';
import { BackupTable } from './sets/BackupTable.tsx';
import { BackupStoreList } from './stores/BackupStoreList.tsx';
import { RecentDataLossNotice } from './timeline/RecentDataLossNotice.tsx';
import { BackupTimelinePanel } from './timeline/BackupTimelinePanel.tsx';
import { useBackupRetention } from './use-retention.ts';
import { hasUnreadStore } from '../../../shared/views/backups.ts';
import en from './en.json';
import styles from './BackupsScreen.module.css';
import { OtherConnectionBackupsPanel } from './OtherConnectionBackupsPanel.tsx';
import { EditConnectionButton, FirstStore } from '../profiles/first-store/FirstStore.tsx';
import { BackupSchedules } from '../schedules/backups/BackupSchedules.tsx';
import { isKnownOwn } from '../../../shared/backups/stores/own-sets.ts';
import { OwnershipQuestions } from './OwnershipQuestions.tsx';

export function BackupsScreen() {
  const t = useWords(en);
  const profileId = useShownProfileId();
  const stream = useStream('backups.watch', { profileId });
  const hasStore = useSelectedProfileRow()?.profile.stores.length !== 0;
  const sets = stream.data && Object.values(stream.data.sets);
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('title')}
        subtitle={
          sets === undefined || (sets.length === 0 && hasUnreadStore(stream.data!))
            ? '\u00a0'
            : t('subtitle', { count: sets.length, size: sets.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) })
        }
        actions={
          hasStore && (
            <>
              <EditConnectionButton opens="stores" />
              {Boolean(sets?.length || stream.data?.rescued) && (
                <ButtonLink href={href('runbooks', 'backup.restore')}>{t('restoreAny')}</ButtonLink>
              )}
              <ButtonLink kind="primary" href={href('runbooks', 'backup.take')}>
                {t('take')}
              </ButtonLink>
            </>
          )
        }
      />
      {hasStore ? <BackupSchedules /> : <FirstStore />}
      <RunningBackup />
      <RestoreLeftoversPanel />
      <RecentDataLossNotice isOnTimeline />
      <StreamLoader stream={stream} onRetry={() => streamStore('backups.watch', { profileId }).retry()}>
        {(state) => <Backups state={state} />}
      </StreamLoader>
    </ScreenBody>
  );
}

function Backups({ state }: { readonly state: BackupsState }) {
  const t = useWords(en);
  const say = useViewWords();
  const { parameters } = useRoute();
  const sets = sortBackupsNewestFirst(Object.values(state.sets));
  const rescued = sortBackupsNewestFirst(Object.values(state.rescued ?? {}));
  const retention = useBackupRetention(sets);
  const profileId = useShownProfileId();
  const ownSets = sets.filter((set) => set.profileId === profileId);
  const hasOwn = ownSets.some(isKnownOwn);
  const asked = parameters['set'];
  const selected =
    asked === undefined ? (ownSets[0] ?? sets[0] ?? rescued[0]) : (state.sets[asked] ?? state.rescued?.[asked]);
  const isUnread = hasUnreadStore(state);
  const select = (id: string): void => goTo('backups', undefined, { set: id });
  return (
    <div className={styles.screen}>
      <OwnershipQuestions sets={sets} />
      {!hasOwn && <OtherConnectionBackupsPanel sets={sets} />}
      <BackupReliabilityPanel state={state} />
      <BackupTimelinePanel sets={sets} ownSets={ownSets} />
      <div className={styles.top}>
        <BackupSummaryPanel state={state} sets={sets.filter(isKnownOwn)} selectedId={selected?.id} onSelect={select} />
        <BackupStoreList stores={Object.values(state.stores)} retention={retention} />
      </div>
      {sets.length === 0 && (
        <Panel fill={rescued.length === 0}>
          <EmptyState
            icon={<Archive size={22} />}
            title={t(isUnread ? 'empty.unread' : 'empty.title')}
            text={t(isUnread ? 'empty.unreadText' : 'empty.text')}
            action={
              <>
                <ButtonLink href={href('runbooks', 'backup.take')}>{t('take')}</ButtonLink>
                <ImportLinks />
              </>
            }
          />
        </Panel>
      )}
      {sets.length + rescued.length > 0 && (
        <div className={styles.sets}>
          <div className="stack gap-14">
            {sets.length > 0 && (
              <Panel title={say('backup.sets')} aside={<ImportLinks />} className={styles.table}>
                <BackupTable sets={sets} retention={retention} selectedId={selected?.id} onSelect={select} />
              </Panel>
            )}
            {rescued.length > 0 && (
              <Panel title={say('backup.rescued')}>
                <BackupTable sets={rescued} retention={[]} selectedId={selected?.id} onSelect={select} showsIds />
              </Panel>
            )}
          </div>
          <div className={styles.inspector}>
            <BackupInspector set={selected} retention={retention} />
          </div>
        </div>
      )}
      {hasOwn && <OtherConnectionBackupsPanel sets={sets} />}
    </div>
  );
}

/** For what lies elsewhere: a set on a disk or in another machine's store, a dump of mongodump, the files of a Redis. */
function ImportLinks() {
  const t = useWords(en);
  return (
    <span className={styles.imports}>
      <ButtonLink href={href('runbooks', 'backup.import')}>{t('import')}</ButtonLink>
      <ButtonLink href={href('runbooks', 'backup.adopt-dump')}>{t('adopt')}</ButtonLink>
      <ButtonLink href={href('runbooks', 'backup.adopt-rdb')}>{t('adoptRdb')}</ButtonLink>
    </span>
  );
}
