import { LayoutGrid } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'fleet',
  letter: 'f',
  needs: 'servers',
  Icon: LayoutGrid,
  words,
  load: () => import('./FleetScreen.tsx').then((file) => file.FleetScreen),
};
