import { Rows3 } from 'lucide-react';
import type { ScreenDoor } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDoor = {
  id: 'connections',
  Icon: Rows3,
  words,
  load: () => import('./ConnectionsScreen.tsx').then((file) => file.ConnectionsScreen),
};
