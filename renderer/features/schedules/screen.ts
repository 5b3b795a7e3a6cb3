import { CalendarClock } from 'lucide-react';
import type { ScreenDefinition } from '../../screens.ts';
import words from './en.json';

export const screen: ScreenDefinition = {
  id: 'schedules',
  letter: 'd',
  Icon: CalendarClock,
  words,
  load: () => import('./SchedulesScreen.tsx').then((file) => file.SchedulesScreen),
};
