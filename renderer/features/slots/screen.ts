import { Grid3x3 } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'slots',
  letter: 's',
  needs: 'servers',
  Icon: Grid3x3,
  words,
  load: () => import('./SlotsScreen.tsx').then((file) => file.SlotsScreen),
};
