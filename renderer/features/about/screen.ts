import { Info } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'about',
  letter: 'm',
  needs: 'nothing',
  Icon: Info,
  words,
  load: () => import('./AboutScreen.tsx').then((file) => file.AboutScreen),
};
