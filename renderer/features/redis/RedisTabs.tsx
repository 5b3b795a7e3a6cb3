// The tabs of Redis. The slot map and the cache are screens of their own folders, and stand among them.

import { NavigationTabs } from '../../components/Screen.tsx';
import { href } from '../../route.ts';
import { useFleet, useSelectedProfileRow } from '../../stores/profile-store.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';

const TABS = ['slots', 'cache', 'keys', 'slowlog', 'settings', 'ask', 'sentinel'] as const;
export type RedisTab = (typeof TABS)[number];

export function RedisTabs({ here }: { readonly here: RedisTab }) {
  const t = useWords(en);
  const shown = useRedisTabs();
  return (
    <NavigationTabs
      label={t('tabs')}
      tabs={shown.map((tab) => ({
        name: t(`tab.${tab}`),
        href: tab === 'slots' || tab === 'cache' ? href(tab) : href('redis', undefined, { tab }),
        isHere: tab === here,
      }))}
    />
  );
}

/** Leaves out those that this connection has nothing for. */
export function useRedisTabs(): readonly RedisTab[] {
  const hasSentinels = useSelectedProfileRow()?.profile.redis?.sentinel !== undefined;
  const isStandalone = useFleet(({ data }) => data?.redis?.mode === 'standalone');
  return TABS.filter((tab) => (tab === 'sentinel' ? hasSentinels : tab !== 'slots' || !isStandalone));
}
