import { ScrollText } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'audit',
  letter: 'a',
  Icon: ScrollText,
  words,
  load: () => import('./AuditScreen.tsx').then((file) => file.AuditScreen),
};
