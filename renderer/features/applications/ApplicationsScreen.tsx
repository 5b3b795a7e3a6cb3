// Who uses the servers, and for what. It is read when the screen opens and when somebody asks, and never by a timer.

import { useState } from 'react';
import type { DataGroup, InventorySystem } from '../../../shared/model/apps/inventory.ts';
import {
  hasUnseenUse,
  inventoryNotes,
  inventorySummary,
  systemInventory,
} from '../../../shared/views/applications/inventory.ts';
import { NODE_READ_FAILURE_COLUMNS } from '../../../shared/views/redis/load.ts';
import { Button } from '../../components/Button.tsx';
import { RelativeTime } from '../../components/RelativeTime.tsx';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { ErrorState, Notice, Skeleton } from '../../components/States.tsx';
import { showToast } from '../../components/toasts.ts';
import { updateRouteParams, useRoute } from '../../route.ts';
import { call } from '../../rpc/connection.ts';
import { useAnswer } from '../../rpc/use-answer.ts';
import { useSelectedProfileRow, useShownProfileId } from '../../stores/profile-store.ts';
import { useViewWords } from '../../views/view-words.ts';
import { ViewTable } from '../../views/ViewTable.tsx';
import { useWords } from '../../words/words.ts';
import { ChangeDialog } from '../data/ChangeDialog.tsx';
import { MongoConnectionList, RedisConnectionList } from './ConnectionLists.tsx';
import en from './en.json';
import { PurposeDialog } from './PurposeDialog.tsx';
import { UsageTable } from './UsageTable.tsx';

const SYSTEMS = { redis: 'Redis', mongo: 'MongoDB' } as const;
const NO_PARAMETERS = {};

export function ApplicationsScreen() {
  const t = useWords(en);
  const say = useViewWords();
  const profileId = useShownProfileId();
  const row = useSelectedProfileRow();
  const { list } = useRoute().parameters;
  const { data, error, isAsking, ask } = useAnswer(profileId, (signal) =>
    call('applications.read', { profileId }, { signal }),
  );
  const clients = useAnswer(profileId, (signal) =>
    call('applications.read', { profileId, withData: false }, { signal }),
  );
  const shown = data ?? (error ? undefined : clients.data);
  const [corrected, setCorrected] = useState<DataGroup>();
  const [isWatching, setIsWatching] = useState(false);
  const systems = (Object.keys(SYSTEMS) as InventorySystem[]).filter((system) => row?.profile[system] !== undefined);
  return (
    <ScreenBody>
      <ScreenHeader
        title={t('screen')}
        subtitle={data ? inventorySummary(data).map(say).join(' ') : t('reading')}
        actions={
          <>
            <span className="small self-center">{data && <RelativeTime atMs={data.atMs} />}</span>
            <Button isPending={isAsking} onPress={ask}>
              {t('readAgain')}
            </Button>
            <Button kind="primary" aria-haspopup="dialog" onPress={() => setIsWatching(true)}>
              {t('watch')}
            </Button>
          </>
        }
      />
      {data && data.unread.length > 0 && (
        <Notice health="attention" title={say('load.unread')}>
          <ViewTable
            title="load.unread"
            columns={NODE_READ_FAILURE_COLUMNS}
            rows={data.unread}
            rowKey={({ server }) => server}
          />
        </Notice>
      )}
      {data && inventoryNotes(data).length > 0 && <Notice title={inventoryNotes(data).map(say).join(' ')} />}
      {error && <ErrorState error={error} onRetry={ask} />}
      {systems.map((system) => {
        const own = shown && systemInventory(shown, system);
        const isListed = list === system;
        const toggle = (
          <Button kind="quiet" onPress={() => updateRouteParams({ list: isListed ? undefined : system })}>
            {t(isListed ? 'showMap' : `list.${system}`)}
          </Button>
        );
        if (isListed) {
          const List = system === 'redis' ? RedisConnectionList : MongoConnectionList;
          return <List key={system} aside={toggle} />;
        }
        return (
          <Panel key={system} title={SYSTEMS[system]} aside={toggle}>
            {own && hasUnseenUse(own) && <p className="small mb-6">{t(`unseen.${system}`)}</p>}
            {own ? (
              <UsageTable inventory={own} isReading={!data} onCorrect={setCorrected} />
            ) : (
              !error && <Skeleton lines={4} height={44} />
            )}
          </Panel>
        );
      })}
      {data && <p className="small">{t('legend')}</p>}
      {isWatching && (
        <ChangeDialog
          title={t('watch.title')}
          runbookId="applications.watch"
          parameters={NO_PARAMETERS}
          action={t('watch.start')}
          hasDraft={false}
          preview={() => <p>{t(row?.readOnly ? 'watch.refused' : 'watch.does')}</p>}
          onSuccess={() => showToast({ health: 'healthy', text: t('watch.done') })}
          onClose={(hasRun) => {
            setIsWatching(false);
            if (hasRun) ask();
          }}
        />
      )}
      {data && corrected && (
        <PurposeDialog
          inventory={systemInventory(data, corrected.system)}
          group={corrected}
          onClose={() => setCorrected(undefined)}
          onSaved={ask}
        />
      )}
    </ScreenBody>
  );
}
