import { Database } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'mongo',
  letter: 'o',
  needs: 'servers',
  Icon: Database,
  words,
  load: () => import('./MongoScreen.tsx').then((file) => file.MongoScreen),
};
