import { Rows3 } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'connections',
  Icon: Rows3,
  words,
  load: () => import('./ConnectionsScreen.tsx').then((file) => file.ConnectionsScreen),
};
