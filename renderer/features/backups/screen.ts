import { Archive } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'backups',
  letter: 'b',
  Icon: Archive,
  words,
  load: () => import('./BackupsScreen.tsx').then((file) => file.BackupsScreen),
};
