import { ClipboardCheck } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'readiness',
  letter: 'y',
  needs: 'servers',
  Icon: ClipboardCheck,
  words,
  load: () => import('./ReadinessScreen.tsx').then((file) => file.ReadinessScreen),
};
