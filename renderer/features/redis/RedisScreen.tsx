// What Redis is filled and busy with, one tab for each question. The address knows the tab, so that it can be linked to.

import { useEffect } from 'react';
import { Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { StreamLoader } from '../../components/States.tsx';
import { useRoute } from '../../route.ts';
import { useFleet } from '../../stores/profile-store.ts';
import { NoServersState } from '../../views/MultiServerListPanel.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { KeyBrowser, KeysTab } from './KeysTab.tsx';
import { RedisCommandLineTab } from './RedisCommandLineTab.tsx';
import { RedisTabs, useRedisTabs } from './RedisTabs.tsx';
import { SlotsScreen } from '../slots/SlotsScreen.tsx';
import { SentinelTab } from './SentinelTab.tsx';
import { RedisConfigTab } from './RedisConfigTab.tsx';
import { CommandsTab } from './CommandsTab.tsx';

const ROOMS = {
  keys: KeysTab,
  slowlog: CommandsTab,
  settings: RedisConfigTab,
  ask: RedisCommandLineTab,
  sentinel: SentinelTab,
} as const;

export function RedisScreen() {
  const t = useWords(en);
  const { parameters } = useRoute();
  const tabs = useRedisTabs().filter((name) => name !== 'cache'); // it has an address of its own
  const tab = tabs.find((name) => name === parameters['tab']) ?? tabs[0]!;
  const stream = useFleet(({ data, ...state }) => ({
    ...state,
    data: data && (data.redis === null ? (data.trouble.redis === null ? 'none' : 'unreadable') : 'there'),
  }));
  useEffect(() => KeyBrowser.preload(), []);
  if (tab === 'slots') return <SlotsScreen />;
  const Shown = ROOMS[tab];
  return (
    <ScreenBody>
      <RedisTabs here={tab} />
      <ScreenHeader title={t(`tab.${tab}`)} subtitle={t(`about.${tab}`)} />
      <StreamLoader stream={stream}>
        {(redis) =>
          redis === 'none' ? (
            <Panel fill>
              <NoServersState of="redis" trouble={null} text={t('noRedisText')} />
            </Panel>
          ) : (
            <Shown />
          )
        }
      </StreamLoader>
    </ScreenBody>
  );
}
