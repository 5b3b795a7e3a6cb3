// MongoDB in one place, one tab for each question. The address knows the tab, so that it can be linked to.

import { NavigationTabs, Panel, ScreenBody, ScreenHeader } from '../../components/Screen.tsx';
import { StreamLoader } from '../../components/States.tsx';
import { href, useRoute } from '../../route.ts';
import { useFleet } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import { NoServersState } from '../../views/MultiServerListPanel.tsx';
import { lazyComponent } from '../../lazy-component.tsx';
import en from './en.json';
import { MongoUsersTab } from './MongoUsersTab.tsx';
import { IndexesTab } from './IndexesTab.tsx';
import { MongoMembersTab } from './MongoMembersTab.tsx';
import { SlowQueriesTab } from './SlowQueriesTab.tsx';

const ROOMS = {
  members: MongoMembersTab,
  queries: SlowQueriesTab,
  indexes: IndexesTab,
  data: lazyComponent(async () => (await import('./DataTab.tsx')).DataTab),
  users: MongoUsersTab,
  ask: lazyComponent(async () => (await import('./MongoCommandLineTab.tsx')).MongoCommandLineTab),
} as const;
type Tab = keyof typeof ROOMS;
const TABS = Object.keys(ROOMS) as readonly Tab[];

export function MongoScreen() {
  const t = useWords(en);
  const { parameters } = useRoute();
  const here = TABS.find((tab) => tab === parameters['tab']) ?? TABS[0]!;
  const Shown = ROOMS[here];
  const stream = useFleet(({ data, ...state }) => ({
    ...state,
    data: data && { isThere: data.mongo !== null, trouble: data.trouble.mongo },
  }));
  return (
    <ScreenBody>
      <NavigationTabs
        label={t('tabs')}
        tabs={TABS.map((tab) => ({
          name: t(`tab.${tab}`),
          href: href('mongo', undefined, { tab }),
          isHere: tab === here,
        }))}
      />
      <ScreenHeader title={t(`tab.${here}`)} subtitle={t(`about.${here}`)} />
      <StreamLoader stream={stream}>
        {({ isThere, trouble }) =>
          isThere ? (
            <Shown />
          ) : (
            <Panel fill>
              <NoServersState of="mongo" trouble={trouble} text={t('noneText')} />
            </Panel>
          )
        }
      </StreamLoader>
    </ScreenBody>
  );
}
