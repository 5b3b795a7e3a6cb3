import { BellRing } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'alerts',
  letter: 'n',
  Icon: BellRing,
  words,
  load: () => import('./AlertsScreen.tsx').then((file) => file.AlertsScreen),
};
