import { Layers } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'cache',
  letter: 'c',
  needs: 'servers',
  Icon: Layers,
  words,
  load: () => import('./CacheScreen.tsx').then((file) => file.CacheScreen),
};
