// Readiness for production, one tab for each question. The address knows the tab, so that it can be linked to. A tab is loaded when it is
// opened, and brings its own `ScreenHeader`.

import type { ComponentType } from 'react';
import { ScreenBody } from '../../components/Screen.tsx';
import { Skeleton } from '../../components/States.tsx';
import { lazyComponent } from '../../lazy-component.tsx';
import { useRoute } from '../../route.ts';
import { READINESS_TABS } from './tabs.ts';
import { ReadinessTabs } from './ReadinessTabs.tsx';

const part = (load: () => Promise<ComponentType>) => lazyComponent(load, <Skeleton lines={3} height={22} />);

const PARTS: Readonly<Partial<Record<(typeof READINESS_TABS)[number], ComponentType>>> = {
  scorecard: part(() => import('./scorecard/ScorecardTab.tsx').then((file) => file.ScorecardTab)),
  security: part(() => import('./security/SecurityTab.tsx').then((file) => file.SecurityTab)),
  road: part(() => import('./road/RoadTab.tsx').then((file) => file.RoadTab)),
  provisioning: part(() => import('./provisioning/ProvisioningTab.tsx').then((file) => file.ProvisioningTab)),
  roadmap: part(() => import('./roadmap/RoadmapTab.tsx').then((file) => file.RoadmapTab)),
};

export function ReadinessScreen() {
  const { parameters } = useRoute();
  const here = READINESS_TABS.find((name) => name === parameters['tab']) ?? 'scorecard';
  const Shown = PARTS[here];
  return (
    <ScreenBody>
      <ReadinessTabs here={here} />
      {Shown && <Shown />}
    </ScreenBody>
  );
}
