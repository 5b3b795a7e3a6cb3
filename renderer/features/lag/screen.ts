import { Activity } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'lag',
  letter: 'l',
  needs: 'servers',
  Icon: Activity,
  words,
  load: () => import('./LagScreen.tsx').then((file) => file.LagScreen),
};
