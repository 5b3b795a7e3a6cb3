import { KeyRound } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'redis',
  letter: 'k',
  needs: 'servers',
  Icon: KeyRound,
  words,
  load: () => import('./RedisScreen.tsx').then((file) => file.RedisScreen),
};
