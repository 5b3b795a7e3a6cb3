// What lies between the servers and a visitor, one tool for each part. The address names the tool, so that it can be linked to. A tool is
// loaded when it is opened, and brings its own `ScreenHeader`.

import type { ComponentType } from 'react';
import { ScreenBody } from '../../components/Screen.tsx';
import { Skeleton } from '../../components/States.tsx';
import { lazyComponent } from '../../lazy-component.tsx';
import { goTo, useRoute } from '../../route.ts';
import { ReadinessTabs } from '../readiness/ReadinessTabs.tsx';
import { SegmentedControl } from '../../components/Field.tsx';
import { useWords } from '../../words/words.ts';
import en from './en.json';

const TOOLS = ['cdn', 'images', 'vitals'] as const;

const room = (load: () => Promise<ComponentType>) => lazyComponent(load, <Skeleton lines={3} height={22} />);

const ROOMS = {
  cdn: room(() => import('./cdn/CdnTab.tsx').then((file) => file.CdnTab)),
  images: room(() => import('./images/ImagesTab.tsx').then((file) => file.ImagesTab)),
  vitals: room(() => import('./vitals/VitalsTab.tsx').then((file) => file.VitalsTab)),
};

export function EdgeScreen() {
  const t = useWords(en);
  const { parameters } = useRoute();
  const here = TOOLS.find((name) => name === parameters['tab']) ?? 'cdn';
  const Shown = ROOMS[here];
  return (
    <ScreenBody>
      <ReadinessTabs here="site" />
      <div className="row">
        <SegmentedControl
          label={t('tools')}
          value={here}
          onChange={(tab) => goTo('edge', undefined, { tab })}
          choices={TOOLS.map((value) => ({ value, label: t(`tab.${value}`) }))}
        />
      </div>
      <Shown />
    </ScreenBody>
  );
}
