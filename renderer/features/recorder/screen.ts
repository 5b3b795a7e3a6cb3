import { ChartSpline } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'recorder',
  letter: 'w',
  Icon: ChartSpline,
  words,
  load: () => import('./RecorderScreen.tsx').then((file) => file.RecorderScreen),
};
