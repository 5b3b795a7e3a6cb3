import { History } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'runs',
  letter: 'u',
  Icon: History,
  words,
  load: () => import('./RunsScreen.tsx').then((file) => file.RunsScreen),
  loadOne: () => import('./RunScreen.tsx').then((file) => file.RunScreen),
};
