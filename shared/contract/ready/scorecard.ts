// How ready a connection is for production. All of it only reads the servers, so it works on a read-only connection.

import { z } from 'zod';
import type { JudgedPoint, ScorecardReading, PastLook } from '../../model/ready/scorecard.ts';
import type { ExportedDocument } from '../../model/run.ts';
import { call, OnProfile } from '../define.ts';

export const scorecardContract = {
  /** Reads all points now, and keeps the look in the history. */
  'scorecard.read': call<ScorecardReading>()('read', OnProfile),
  /** The newest look as it counts now, with what has gone stale since. Asks no server. Null: nobody has read the card yet. */
  'scorecard.latest': call<ScorecardReading | null>()('read', OnProfile),
  /** Oldest first. */
  'scorecard.history': call<readonly PastLook[]>()('read', OnProfile),
  /** A look of the history, as it was then. */
  'scorecard.look': call<ScorecardReading>()('read', OnProfile.extend({ atMs: z.number() })),
  /** The newest look on one page. Throws `not_found` where there is none. */
  'scorecard.pdf': call<ExportedDocument>()('read', OnProfile.extend({ language: z.enum(['en', 'ar']) })),
  /** Reads these points now, and keeps nothing. An id that no point has is left out. */
  'scorecard.judge': call<readonly JudgedPoint[]>()(
    'read',
    OnProfile.extend({ points: z.array(z.string().max(100)).min(1).max(200) }),
  ),
};
