import { Footprints } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'start',
  Icon: Footprints,
  words,
  load: () => import('./StartScreen.tsx').then((file) => file.StartScreen),
};
