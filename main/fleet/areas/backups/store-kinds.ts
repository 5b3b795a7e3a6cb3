// The problems that can be found without the servers. Alerts load this list without the rules of the board.

import type { Problem } from '../../../../shared/model/health.ts';

export const STORE_CHECK_KINDS: ReadonlySet<Problem['kind']> = new Set([
  'backup.store',
  'backup.store-behind',
  'backup.none',
  'backup.owner',
  'backup.old',
  'backup.unverified',
  'backup.damaged',
  'backup.drill',
  'backup.rpo',
] as const);
