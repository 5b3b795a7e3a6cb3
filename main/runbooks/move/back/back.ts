// Makes the old servers of a move take the writes again.

import { defineSwitch } from '../switch/switch-runbook.ts';

export const moveBackRunbook = defineSwitch('move.back', 'old', import.meta.dirname);
