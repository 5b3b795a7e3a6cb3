// Makes the new servers of a move take the writes.

import { defineSwitch } from './switch-runbook.ts';

export const moveSwitchRunbook = defineSwitch('move.switch', 'new', import.meta.dirname);
