import { GitCompareArrows } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'compare',
  needs: 'servers',
  Icon: GitCompareArrows,
  words,
  load: () => import('./CompareScreen.tsx').then((file) => file.CompareScreen),
};
