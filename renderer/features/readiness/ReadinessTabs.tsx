// The tabs of Readiness. The tools for a web site are a screen of their own folder, and stand among them.

import { NavigationTabs } from '../../components/Screen.tsx';
import { href } from '../../route.ts';
import { useWords } from '../../words/words.ts';
import en from './en.json';
import { READINESS_TABS, WEB_TABS } from './tabs.ts';

export function ReadinessTabs({ here }: { readonly here: string }) {
  const t = useWords(en);
  const tabs = [...READINESS_TABS, ...WEB_TABS].map((tab) => ({
    name: t(`tab.${tab}`),
    href: href(WEB_TABS.some((each) => each === tab) ? 'edge' : 'readiness', undefined, { tab }),
    isHere: tab === here,
  }));
  return <NavigationTabs label={t('tabs')} tabs={tabs} />;
}
