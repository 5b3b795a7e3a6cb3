// The tabs of Readiness. The last one leads to the tools for a web site, which are a screen of their own folder.

import { NavigationTabs } from '../../components/Screen.tsx';
import { href } from '../../route.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { READINESS_TABS } from './tabs.ts';

export function ReadinessTabs({ here }: { readonly here: (typeof READINESS_TABS)[number] | 'site' }) {
  const t = useWords(en);
  const tabs = [...READINESS_TABS, 'site' as const].map((tab) => ({
    name: t(`tab.${tab}`),
    href: tab === 'site' ? href('edge') : href('readiness', undefined, { tab }),
    isHere: tab === here,
  }));
  return <NavigationTabs label={t('tabs')} tabs={tabs} />;
}
