// Generated histories on real MongoDB servers, in parts: `--only restores`, `--only restores/8.0`.

import { partsIn } from './parts.ts';

export const prove = partsIn('histories');
