// What lies between the servers and a visitor, one tab for each part. The address knows the tab, so that it can be linked to. A tab is
// loaded when it is opened, and brings its own `ScreenHeader`.

import { lazy, Suspense, type ComponentType } from 'react';
import { ScreenBody } from '../../components/Screen.tsx';
import { Skeleton } from '../../components/States.tsx';
import { useRoute } from '../../route.ts';
import { ReadinessTabs } from '../readiness/ReadinessTabs.tsx';
import { WEB_TABS } from '../readiness/tabs.ts';

const room = (load: () => Promise<ComponentType>) => lazy(async () => ({ default: await load() }));

const ROOMS = {
  cdn: room(() => import('./cdn/CdnTab.tsx').then((file) => file.CdnTab)),
  images: room(() => import('./images/ImagesTab.tsx').then((file) => file.ImagesTab)),
  vitals: room(() => import('./vitals/VitalsTab.tsx').then((file) => file.VitalsTab)),
};

export function EdgeScreen() {
  const { parameters } = useRoute();
  const here = WEB_TABS.find((name) => name === parameters['tab']) ?? 'cdn';
  const Shown = ROOMS[here];
  return (
    <ScreenBody>
      <ReadinessTabs here={here} />
      <Suspense key={here} fallback={<Skeleton lines={3} height={22} />}>
        <Shown />
      </Suspense>
    </ScreenBody>
  );
}
