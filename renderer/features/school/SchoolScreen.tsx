// The school, one tab for each of its rooms. The address knows the tab, so that it can be linked to. A room is loaded when it is opened,
// and brings its own `ScreenHeader`.

import type { ComponentType } from 'react';
import { NavigationTabs, ScreenBody } from '../../components/Screen.tsx';
import { Skeleton } from '../../components/States.tsx';
import { lazyComponent } from '../../lazy-component.tsx';
import { href, useRoute } from '../../route.ts';
import { useWords } from '../../words/words.ts';
import { TraineeClassNotice } from './class/TraineeClassNotice.tsx';
import en from './en.json';

const TABS = ['course', 'lab', 'shop', 'exam', 'class'] as const;

const room = (load: () => Promise<ComponentType>) => lazyComponent(load, <Skeleton lines={3} height={22} />);

const ROOMS: Readonly<Record<(typeof TABS)[number], ComponentType>> = {
  course: room(() => import('./course/CourseTab.tsx').then((file) => file.CourseTab)),
  lab: room(() => import('./lab/LabTab.tsx').then((file) => file.LabTab)),
  shop: room(() => import('./shop/ShopTab.tsx').then((file) => file.ShopTab)),
  exam: room(() => import('./exam/ExamTab.tsx').then((file) => file.ExamTab)),
  class: room(() => import('./class/ClassTab.tsx').then((file) => file.ClassTab)),
};

export function SchoolScreen() {
  const t = useWords(en);
  const { parameters } = useRoute();
  const here = TABS.find((name) => name === parameters['tab']) ?? 'course';
  const Shown = ROOMS[here];
  return (
    <ScreenBody>
      <NavigationTabs
        label={t('tabs')}
        tabs={TABS.map((tab) => ({
          name: t(`tab.${tab}`),
          href: href('school', undefined, { tab }),
          isHere: tab === here,
        }))}
      />
      {here !== 'class' && <TraineeClassNotice />}
      <Shown />
    </ScreenBody>
  );
}
