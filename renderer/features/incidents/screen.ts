import { Siren } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'incidents',
  letter: 'i',
  Icon: Siren,
  words,
  load: () => import('./IncidentsScreen.tsx').then((file) => file.IncidentsScreen),
  loadOne: () => import('./IncidentScreen.tsx').then((file) => file.IncidentScreen),
};
