import { FilePen } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'editor',
  Icon: FilePen,
  words,
  load: () => import('./OwnFiles.tsx').then((file) => file.OwnFiles),
  loadOne: () => import('./RunbookFileEditor.tsx').then((file) => file.EditorScreen),
};
