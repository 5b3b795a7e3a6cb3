// What can be restored and what would be lost now; then the timeline and the list of backups. Stores and settings are folded.

import { Archive } from 'lucide-react';
import { Fold, FoldList, Panel, ScreenBody, ScreenHeader, Scrollable } from '../../components/Screen.tsx';
import { EmptyState, StreamLoader } from '../../components/States.tsx';
import { sortBackupsNewestFirst, type BackupsState } from '../../../shared/model/backup.ts';
import { ButtonLink } from '../../components/Button.tsx';
import { useViewWords } from '../../views/view-words.ts';
import { useWords } from '../../words/words.ts';
import { goTo, href, useRoute } from '../../route.ts';
import { useShownProfileId, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { streamStore, useStream } from '../../stores/use-stream.ts';
import { BackupSummaryPanel } from './sets/BackupSummaryPanel.tsx';
import { MenuButton } from '../../components/Menu.tsx';
import { RestoreTestDaysSetting } from './BackupReliabilityLine.tsx';
import { NoStoreAnswer, RestoreAnswerPanel } from './RestoreAnswerPanel.tsx';
import { RtoSetting } from './timeline/Rto.tsx';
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
import { OtherConnectionBackupsPanel } from './OtherConnectionBackupsPanel.tsx';
import { EditConnectionButton, FirstStore } from '../profiles/first-store/FirstStore.tsx';
import { countsFor, isKnownOwn } from '../../../shared/backups/stores/own-sets.ts';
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
      {hasStore ? stream.data && <RestoreAnswerPanel state={stream.data} /> : <NoStoreAnswer />}
      {!hasStore && <FirstStore />}
      <RecentDataLossNotice isOnTimeline />
      <RunningBackup />
      <RestoreLeftoversPanel />
      <StreamLoader stream={stream} onRetry={() => streamStore('backups.watch', { profileId }).retry()}>
        {(state) => hasStore && <Backups state={state} />}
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
  const ownSets = sets.filter((set) => countsFor(set, profileId));
  const hasOwn = ownSets.some(isKnownOwn);
  const asked = parameters['set'];
  const selected =
    asked === undefined ? (ownSets[0] ?? sets[0] ?? rescued[0]) : (state.sets[asked] ?? state.rescued?.[asked]);
  const isUnread = hasUnreadStore(state);
  const select = (id: string): void => goTo('backups', undefined, { set: id });
  return (
    <div className="stack gap-14">
      <OwnershipQuestions sets={sets} />
      {!hasOwn && <OtherConnectionBackupsPanel sets={sets} />}
      {sets.length > 0 && <BackupTimelinePanel sets={sets} ownSets={ownSets} />}
      {sets.length === 0 && (
        <Panel>
          <EmptyState
            icon={<Archive size={22} />}
            title={t(isUnread ? 'empty.unread' : 'empty.title')}
            text={t(isUnread ? 'empty.unreadText' : 'empty.text')}
            action={
              <>
                <ButtonLink href={href('runbooks', 'backup.take')}>{t('take')}</ButtonLink>
                <ImportMenu />
              </>
            }
          />
        </Panel>
      )}
      {sets.length + rescued.length > 0 && (
        <div className="grid gap-14 grid-cols-[minmax(0,1fr)] @min-[960px]/screen:grid-cols-[minmax(0,1.9fr)_minmax(300px,1fr)]">
          <div className="stack gap-14">
            {sets.length > 0 && (
              <Panel title={say('backup.sets')} aside={<ImportMenu />} className="flex-1 py-10!">
                <Scrollable label={t('sets.all')} className="max-h-190">
                  <BackupTable sets={sets} retention={retention} selectedId={selected?.id} onSelect={select} />
                </Scrollable>
              </Panel>
            )}
            {rescued.length > 0 && (
              <Panel title={say('backup.rescued')}>
                <BackupTable sets={rescued} retention={[]} selectedId={selected?.id} onSelect={select} showsIds />
              </Panel>
            )}
          </div>
          <BackupInspector set={selected} retention={retention} />
        </div>
      )}
      <FoldList inRow>
        <BackupStoreList stores={Object.values(state.stores)} retention={retention} />
        <BackupSummaryPanel state={state} sets={sets.filter(isKnownOwn)} selectedId={selected?.id} onSelect={select} />
        <Fold title={t('objectives')}>
          <RtoSetting />
          <RestoreTestDaysSetting />
        </Fold>
      </FoldList>
      {hasOwn && <OtherConnectionBackupsPanel sets={sets} />}
    </div>
  );
}

/** For what lies elsewhere: a set on a disk or in another machine's store, a dump of mongodump, the files of a Redis. */
function ImportMenu() {
  const t = useWords(en);
  const runbooks = [
    ['import', 'backup.import'],
    ['adopt', 'backup.adopt-dump'],
    ['adoptRdb', 'backup.adopt-rdb'],
  ] as const;
  return (
    <MenuButton
      label={t('imports')}
      actions={runbooks.map(([name, id]) => ({ id, label: t(name), onAction: () => goTo('runbooks', id) }))}
    />
  );
}
