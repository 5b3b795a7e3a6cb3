import { BookOpenCheck } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'runbooks',
  letter: 'r',
  Icon: BookOpenCheck,
  words,
  load: () => import('./RunbooksScreen.tsx').then((file) => file.RunbooksScreen),
  loadOne: () => import('./PlanScreen.tsx').then((file) => file.PlanScreen),
};
