import { Truck } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'move',
  Icon: Truck,
  words,
  load: () => import('./MoveScreen.tsx').then((file) => file.MoveScreen),
};
