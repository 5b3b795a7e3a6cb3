import { Waypoints } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'topology',
  letter: 't',
  needs: 'servers',
  Icon: Waypoints,
  words,
  load: () => import('./TopologyScreen.tsx').then((file) => file.TopologyScreen),
};
