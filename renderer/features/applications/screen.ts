import { AppWindow } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'applications',
  needs: 'servers',
  Icon: AppWindow,
  words,
  load: () => import('./ApplicationsScreen.tsx').then((file) => file.ApplicationsScreen),
};
