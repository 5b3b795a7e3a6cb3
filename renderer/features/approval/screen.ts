import { Signature } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'approvals',
  letter: 'p',
  Icon: Signature,
  words,
  load: () => import('./ApprovalScreen.tsx').then((file) => file.ApprovalScreen),
};
